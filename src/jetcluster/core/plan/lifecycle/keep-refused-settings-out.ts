/**
 * Keeps settings that have an unknown key, or that a member has refused, out of the members' files. Only running members of the
 * current template can be asked, so the StatefulSet remembers a refusal through a stop, a failing pod and an operator upgrade.
 */

import { truncateText } from "../../../../lib/truncate-text-and-format-time.ts";
import { withNextEpoch } from "../../ledger/transition-helpers.ts";
import { editCommand } from "../../messages/kubectl-commands.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { anyPodStuck } from "../../model/pods/find-stuck-and-non-member-pods.ts";
import { editForMembers, reasonLimit, standingRefusal } from "../../model/settings/edit-in-place.ts";
import type { DesiredSettings } from "../../model/settings/settings-facts.ts";
import type { SettingsRefusal } from "../../model/settings/settings-record.ts";
import { podSpecChanged } from "../../model/spec/stop-or-restart-needed.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Blocker, blocked, type Step } from "../step/step.ts";

export function trackRefusedSettings(context: LedgerContext): Step | undefined {
  const record = context.statefulSet?.settings;
  const refused = currentRefusal(context);
  if (!record || refused?.specHash === record.refused?.specHash) return undefined;
  return planEffect(
    context,
    { kind: "WriteLedger", ledger: withNextEpoch(context.ledger), settings: { record: { ...record, refused } } },
    refused ? "recording that the edited settings are refused" : "the settings are no longer refused",
  );
}

function currentRefusal(context: LedgerContext): SettingsRefusal | undefined {
  const { settings, specHash, memberSettings } = context;
  if (settings?.unknownKey) return unknownKeyToRecord(context, settings);
  const isAsked = editForMembers(context) !== undefined;
  const reason = isAsked ? reasonOfMembers(context) : unrecordedReason(context);
  if (settings && reason !== undefined) return { hash: settings.hash, specHash, reason };
  const verdicts = (isAsked && memberSettings?.verdicts) || [];
  const isWithdrawn = verdicts.length > 0 && verdicts.every(({ kind }) => kind !== "Checking");
  return isWithdrawn ? undefined : standingRefusal(context);
}

/**
 * A recorded refusal lets the members start with the template that they have, so the edit must change nothing else. If a pod
 * cannot run, the edit may be meant as its repair, and the pod's failure would hide a recorded refusal.
 */
function unknownKeyToRecord(context: LedgerContext, settings: DesiredSettings): SettingsRefusal | undefined {
  const recorded = context.statefulSet?.settings?.refused;
  if (recorded?.specHash === context.specHash) return recorded;
  const edit = settings.unknownKey?.edit;
  const changesNothingElse = edit && editForMembers({ ...context, settings: { ...settings, edit } });
  return changesNothingElse && !anyPodStuck(context) ? standingRefusal(context) : undefined;
}

function reasonOfMembers({ memberSettings }: LedgerContext): string | undefined {
  const invalid = memberSettings?.verdicts?.find(({ kind }) => kind === "Invalid");
  if (invalid?.kind !== "Invalid") return undefined;
  return `${invalid.pod} refuses the edit of spec.config.hazelcast: ${truncateText(invalid.reason, reasonLimit)}`;
}

/** An earlier operator has kept its refusal only in the status, and the upgrade must not restart the members with that edit. */
function unrecordedReason(context: LedgerContext): string | undefined {
  const { metadata, status } = context.cluster;
  if (context.statefulSet?.settings?.refused || status?.observedGeneration !== metadata.generation) return undefined;
  const isReported = status?.blockedBy?.some(({ check }) => check === "InvalidSettings");
  return isReported && podSpecChanged(context) ? "a member has refused the edit of spec.config.hazelcast" : undefined;
}

export function settingsNotRefused(context: LedgerContext): Blocker | undefined {
  const refusal = standingRefusal(context);
  if (!refusal) return undefined;
  const action =
    podSpecChanged(context) && !context.settings?.unknownKey
      ? "revert those settings, so that the other changes can be applied, and add them again afterward"
      : "correct or revert the edit";
  return {
    check: "InvalidSettings",
    observed: reasonOfMembers(context) ?? refusal.reason,
    needed: "settings that every member can use",
    remedies: [{ action, command: editCommand("jetcluster", context.cluster.metadata) }],
  };
}

/** Holds back a template with refused settings, whichever rule has planned it. */
export function unlessSettingsRefused(context: LedgerContext, step: Step): Step {
  const blocker = step.kind === "effect" && step.effect.kind === "WriteTemplate" && settingsNotRefused(context);
  return blocker ? blocked(blocker) : step;
}
