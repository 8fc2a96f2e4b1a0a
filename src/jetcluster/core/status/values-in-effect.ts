import type { JetClusterStatus } from "../../../api/jetcluster/jet-cluster.ts";
import type { Assessment } from "./condition-inputs.ts";

/** Returns the values in effect for settings whose defaults the operator chooses. */
export function inEffectStatus({ context }: Assessment): Pick<JetClusterStatus, "inEffect"> {
  // A deleted StatefulSet is recreated with the same defaults, even if no PVC has a record of them.
  const { resources } = context.statefulSet ?? context.cluster.status?.inEffect ?? {};
  const inEffect = {
    ...(resources && { resources }),
  };
  return Object.keys(inEffect).length > 0 ? { inEffect } : {};
}
