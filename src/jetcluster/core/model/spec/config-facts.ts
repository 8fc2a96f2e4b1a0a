/** What an observation contains about the engine's configuration. */

import type { DeclaredNames } from "../../../../hazelcast/data-structure-config.ts";

export interface ConfigFacts {
  readonly declared: DeclaredNames;
  /** User code deployment is enabled, so the members may use classes that they lose when they stop. */
  readonly loadsClientClasses: boolean;
  /** Absent for the engine's default. */
  readonly partitionCount?: number;
  /** The split-brain protection of data structures that needs the most members. */
  readonly protection?: StructureProtection;
}

export interface StructureProtection {
  readonly name: string;
  readonly minimum: number;
}

export interface SharedSettingChange {
  /** The key as it appears in the spec, such as `hazelcast.serialization.enable-compression`. */
  readonly key: string;
  /** False if members with the new value could not read what was saved with the old one. */
  readonly keepsState: boolean;
  /** True if the members run with a user-defined value that the spec removes or replaces. */
  readonly replaces: boolean;
}
