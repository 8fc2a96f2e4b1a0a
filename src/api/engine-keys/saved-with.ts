import type { Together } from "./decision.ts";
import { hazelcastKeys } from "./hazelcast.ts";
import { consequenceOf } from "./look-up.ts";

/**
 * The values in the `serialization` section that determine whether saved state can be read, by key path. Default values
 * are omitted.
 */
export type SavedWith = Readonly<Record<string, string>>;

/** Whether members with a different value can read state that was saved with the value `before`. */
export function keepsState({ state }: Together, before: string | undefined): boolean {
  return state === "Kept" || (state === "KeptAtFirst" && before === undefined);
}

/** Returns the keys whose desired values would prevent members from reading the saved state. */
export function unreadableBy(saved: SavedWith, wanted: SavedWith): string[] {
  return [...new Set([...Object.keys(saved), ...Object.keys(wanted)])].filter((key) => {
    const decision = consequenceOf(hazelcastKeys, key.split("."));
    return saved[key] !== wanted[key] && decision.kind === "Together" && !keepsState(decision, saved[key]);
  });
}
