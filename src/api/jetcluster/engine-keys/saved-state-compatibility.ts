import { hazelcastKeys } from "./hazelcast-yaml-key-policies.ts";
import type { FullRestartPolicy } from "./key-change-policy-types.ts";
import { lookUpKeyPolicy } from "./look-up-key-policy.ts";

/**
 * The values in the `serialization` section that determine whether saved state can be read, by key path. Default values
 * are omitted.
 */
export type SerializationSettings = Readonly<Record<string, string>>;

/** Whether members with a different value can read state that was saved with the value `before`. */
export function keepsStateReadable({ state }: FullRestartPolicy, before: string | undefined): boolean {
  return state === "Kept" || (state === "KeptAtFirst" && before === undefined);
}

/** Returns the keys whose desired values would prevent members from reading the saved state. */
export function incompatibleSerializationKeys(saved: SerializationSettings, desired: SerializationSettings): string[] {
  return [...new Set([...Object.keys(saved), ...Object.keys(desired)])].filter((key) => {
    const policy = lookUpKeyPolicy(hazelcastKeys, key.split("."));
    return saved[key] !== desired[key] && policy.kind === "Together" && !keepsStateReadable(policy, saved[key]);
  });
}
