/**
 * Changes the settings of data structures and the log level without a restart. Every member checks an edit first. One write
 * to the StatefulSet then commits it, after which the ConfigMap follows the spec, and the agents follow the ConfigMap.
 */

import { truncateText } from "../../../../lib/truncate-text-and-format-time.ts";
import { withNextEpoch } from "../../ledger/transition-helpers.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { anyPodStuck, noPodRuns } from "../../model/pods/find-stuck-and-non-member-pods.ts";
import { heldPods } from "../../model/pods/held-pods.ts";
import { editForMembers, isEditInPlace, membersBehind, reasonLimit } from "../../model/settings/edit-in-place.ts";
import { recordForRestart, recordInPlace } from "../../model/settings/settings-record.ts";
import { isStopRequested, podSpecChanged } from "../../model/spec/stop-or-restart-needed.ts";
import { healthy } from "../checks/cluster-health.ts";
import { runningBackups } from "../checks/jet-jobs-and-lock.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Blocker, type Step, waitFor, waitOrBlocked } from "../step/step.ts";
import { settingsNotRefused } from "./keep-refused-settings-out.ts";

/** @returns undefined if the edit needs a restart. A pod that cannot run may need exactly the new settings. */
export function changeSettingsInPlace(context: LedgerContext): Step | undefined {
  const { settings, statefulSet, specHash } = context;
  const refusal = settingsNotRefused(context);
  // Another change that waits for the refused settings may be what makes the cluster healthy.
  if (refusal) return waitOrBlocked(podSpecChanged(context) ? refusal : (healthy(context) ?? refusal));
  if (!settings || !statefulSet?.settings || !isEditInPlace(context)) return undefined;
  if (noPodRuns(context) || anyPodStuck(context)) return undefined;
  const blocker = healthy(context) ?? acceptedByAll(context) ?? noBackupOfEntries(context);
  if (blocker) return waitOrBlocked(blocker);
  const record = recordInPlace(statefulSet.settings, settings.hash);
  return planEffect(
    context,
    { kind: "WriteLedger", ledger: withNextEpoch(context.ledger), settings: { record, specHash } },
    truncateText(["changing the settings without a restart", ...settings.consequences].join("; "), 2 * reasonLimit),
  );
}

function acceptedByAll({ memberSettings, pods }: LedgerContext): Blocker | undefined {
  const verdicts = memberSettings?.verdicts;
  const checking =
    verdicts?.flatMap(({ kind, pod }) => (kind === "Accepted" ? [] : [pod])) ?? pods.map(({ name }) => name);
  if (checking.length === 0) return undefined;
  return pending(`the edited settings are being checked by ${checking.join(", ")}`, "an answer from every member");
}

/** A backup knows the declared names from its start, and would save a newer entry as one that a client has added. */
function noBackupOfEntries(context: LedgerContext): Blocker | undefined {
  const backup = runningBackups(context).find(({ unstarted, silentSince }) => !unstarted && silentSince === undefined);
  if (!backup || !editForMembers(context)?.addsOrRemovesEntries) return undefined;
  return pending(
    `backup ${backup.name} is running`,
    "the end of that backup before a data structure is added or removed",
  );
}

/** Waits until every member has the committed settings. If one cannot apply them, the edit becomes one that restarts the members. */
export function awaitSettings(context: LedgerContext): Step | undefined {
  const record = context.statefulSet?.settings;
  const behind = membersBehind(context);
  if (!record || behind.length === 0) return undefined;
  const failed = behind.find(({ failure }) => failure !== undefined);
  if (failed?.failure === undefined) {
    const names = behind.map(({ pod }) => pod).join(", ");
    return waitFor(pending(`the new settings are not in effect yet on ${names}`, "every member to apply them"));
  }
  return planEffect(
    context,
    {
      kind: "WriteLedger",
      ledger: withNextEpoch(context.ledger),
      settings: { record: recordForRestart(record), specHash: "none" },
    },
    `the settings need a restart, because ${failed.pod} cannot apply them: ${truncateText(failed.failure, reasonLimit)}`,
    "SettingsNeedRestart",
  );
}

/** A save would keep a removed entry that a member still has, as if a client had added it. A deletion has no time to wait. */
export function awaitSettingsBeforeStop(context: LedgerContext): Step | undefined {
  const hasTime = isStopRequested(context) && !context.deleting && heldPods(context).length === 0;
  return hasTime ? awaitSettings(context) : undefined;
}

function pending(observed: string, needed: string): Blocker {
  return { check: "SettingsPending", observed, needed, remedies: [] };
}
