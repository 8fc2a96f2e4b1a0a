/**
 * A map whose content the simulation follows through every copy. It exists only once a user has filled it, so the other
 * workloads spend no steps on it.
 */

import type { Entries } from "./maps.ts";

export const stockMap = "stock";
export const stockSize = 60;

export interface Stock {
  /** When the user last replaced all entries, which identifies them. */
  readonly writtenAt: number;
  /** The nonce of the copy that has the entries which an unfinished restore has erased. */
  readonly restIn?: string;
}

export const stockIn = (entries: Entries | undefined) => (entries?.value ?? undefined) as Stock | undefined;
