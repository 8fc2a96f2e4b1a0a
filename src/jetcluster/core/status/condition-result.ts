/** A status condition as it is computed, before `observedGeneration` and `lastTransitionTime` are added. */
export interface ConditionResult {
  readonly type: string;
  readonly status: "True" | "False" | "Unknown";
  readonly reason: string;
  readonly message: string;
}
