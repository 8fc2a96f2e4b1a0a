/** What is known about the settings that can change in place. */

import type { SettingsVerdict } from "../../../../hazelcast/agent/settings-report.ts";

/** The settings of the spec, compared with those in the members' files. */
export interface DesiredSettings {
  readonly hash: string;
  /** The text of `settings.yaml`. */
  readonly file: string;
  readonly isInConfigMap: boolean;
  /** Set if they differ from the recorded ones, and neither the rest of the template nor the kind of change needs a restart. */
  readonly edit?: SettingsEdit;
  /** Set instead of `edit` if they add a key with which no member would start. */
  readonly unknownKey?: { readonly reason: string; readonly edit?: SettingsEdit };
  /** What the difference does to existing data. */
  readonly consequences: readonly string[];
}

export interface SettingsEdit {
  /** The hash of the template if the edit is applied in place. */
  readonly templateHash: string;
  readonly addsOrRemovesEntries: boolean;
}

/** Each list is absent unless its question matters and all members are connected. It then covers every member. */
export interface MemberSettings {
  /** The answers to the edit of the spec. */
  readonly verdicts?: readonly (SettingsVerdict & { readonly pod: string })[];
  /** The members that are known to lack the recorded settings. With a `failure`, waiting does not help. */
  readonly behind?: readonly { readonly pod: string; readonly failure?: string }[];
}
