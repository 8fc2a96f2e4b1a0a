/** Whether an edit of the settings is applied in place, and how far it has come. */

import type { SettingsVerdict } from "../../../../hazelcast/agent/settings-report.ts";
import { truncateText } from "../../../../lib/truncate-text-and-format-time.ts";
import type { Observation } from "../observation.ts";
import type { SettingsEdit } from "./settings-facts.ts";
import type { SettingsRefusal } from "./settings-record.ts";

/** The longest part of a member's reason that a message quotes. */
export const reasonLimit = 400;

type Facts = Pick<
  Observation,
  "statefulSet" | "pods" | "settings" | "memberSettings" | "restartHash" | "sharedChanges" | "templateHash"
>;

/** Returns the edit if only the members' verdicts can still make it restart them. */
export function editForMembers(facts: Facts): SettingsEdit | undefined {
  const { statefulSet, pods, settings, restartHash, sharedChanges } = facts;
  const edit = settings?.edit;
  if (!edit || statefulSet?.restartHash !== restartHash || sharedChanges.length > 0 || pods.length === 0)
    return undefined;
  return [statefulSet, ...pods].every(({ templateHash }) => templateHash === edit.templateHash) ? edit : undefined;
}

/** Whether an edit is pending that restarts nothing, as far as the members have answered. */
export function isEditInPlace(facts: Facts): boolean {
  const verdicts = facts.memberSettings?.verdicts ?? [];
  const has = (wanted: SettingsVerdict["kind"]) => verdicts.some(({ kind }) => kind === wanted);
  return editForMembers(facts) !== undefined && (has("Invalid") || has("Checking") || !has("NeedsRestart"));
}

/**
 * Returns the refusal of an unknown key, or the recorded refusal if the spec still has those settings. Another operator
 * version may hash them differently.
 */
export function standingRefusal({
  statefulSet,
  settings,
  specHash,
}: Pick<Observation, "statefulSet" | "settings" | "specHash">): SettingsRefusal | undefined {
  // Without a hash of the settings, it ends with any edit that makes the key acceptable, such as another version.
  if (settings?.unknownKey && statefulSet?.specHash !== specHash)
    return { hash: "none", specHash, reason: settings.unknownKey.reason };
  const refused = statefulSet?.settings?.refused;
  return refused?.specHash === specHash || refused?.hash === settings?.hash ? refused : undefined;
}

/** Returns a clause for a message, or an empty string unless a member has answered that the edit needs a restart. */
export function whySettingsNeedRestart({ memberSettings }: Pick<Observation, "memberSettings">): string {
  const verdict = memberSettings?.verdicts?.find(({ kind }) => kind === "NeedsRestart");
  if (verdict?.kind !== "NeedsRestart") return "";
  return `; the settings cannot change in place on ${verdict.pod}: ${truncateText(verdict.reason, reasonLimit)}`;
}

/** Whether the members were given the settings of the spec in place. A pending template will restart them anyway. */
export function wasChangedInPlace({ statefulSet, templateHash, settings }: Facts): boolean {
  const record = statefulSet?.settings;
  return record?.inPlace === true && record.hash === settings?.hash && statefulSet?.templateHash === templateHash;
}

export function membersBehind({ memberSettings }: Pick<Observation, "memberSettings">) {
  return memberSettings?.behind ?? [];
}
