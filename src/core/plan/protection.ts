import { countText } from "../evidence/amounts.ts";
import type { Observation, Protection } from "../evidence/observation.ts";
import { oddAtLeast } from "../evidence/quorum.ts";
import type { Gate } from "./gates.ts";
import type { Unmet } from "./step.ts";

/** Below the minimum of Hazelcast's own split-brain protection, the protected data can be neither used nor saved. */
export function runningProtectionMet(size: number): Gate {
  return ({ config }) => belowMinimum(config?.running?.protection, size);
}

/** The same check for the configuration that new members will get. */
export function wantedProtectionMet(size: number): Gate {
  return ({ config }) => belowMinimum(config?.wanted?.protection, size);
}

/** Refuses an edit that raises the minimum above the size of the cluster. An edit that does not raise it is harmless. */
export function protectionNotRaisedAbove(observation: Observation, size: number): Unmet | undefined {
  const { running, wanted } = observation.config ?? {};
  const isRaised = (wanted?.protection?.minimum ?? 0) > (running?.protection?.minimum ?? 0);
  return isRaised ? belowMinimum(wanted?.protection, size) : undefined;
}

function belowMinimum(protection: Protection | undefined, size: number): Unmet | undefined {
  if (!protection || size >= protection.minimum) return undefined;
  const { name, minimum } = protection;
  return {
    check: "BelowProtectionMinimum",
    observed: `data structures with the split-brain protection ${name} cannot be used with ${countText(size, "member")}`,
    needed: `at least ${countText(minimum, "member")}`,
    remedy: `run the cluster with spec.replicas of ${oddAtLeast(minimum)} or more, or lower minimum-cluster-size in spec.config.hazelcast.split-brain-protection.${name}`,
  };
}
