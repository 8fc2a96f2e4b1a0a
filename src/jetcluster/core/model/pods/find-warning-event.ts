import type { Observation } from "../observation.ts";

/**
 * Returns the text of the warning event about an object (`Kind/name`) that has been unavailable for a long time.
 * @param uid The UID of an existing pod. Omit it for a pod that has not been created.
 */
export function findWarningEvent({ warningEvents }: Observation, object: string, uid?: string): string | undefined {
  return warningEvents.find((event) => event.object === object && event.uid === uid)?.message;
}
