import { keepsStateOnMemberVolumes } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { ClusterContext } from "../../model/cluster-context.ts";
import { isStampedByThisCluster } from "../../model/reconstruct-lost-ledger.ts";
import { planEffect } from "../step/build-effect-step.ts";
import type { Step } from "../step/step.ts";

/**
 * With `whenScaled: Delete`, deletes the PVCs of members that a finished scale-down removed. This never happens after a
 * stop, whatever the replica count, because the cluster returns to its recorded size. In a mode without member volumes,
 * the PVCs belong to an earlier cluster.
 */
export function deleteSurplusClaim(context: ClusterContext): Step | undefined {
  const size = context.replicas;
  const { persistentVolumeClaimRetentionPolicy: policy } = context.cluster.spec;
  if (policy.whenScaled !== "Delete" || !keepsStateOnMemberVolumes(context)) return undefined;
  const surplus = context.claims.filter((c) => c.ordinal >= size && !c.deleting && isStampedByThisCluster(c, context));
  const last = surplus[surplus.length - 1];
  if (!last) return undefined;
  return planEffect(
    context,
    { kind: "DeleteClaim", name: last.name, uid: last.uid },
    `deleting ${last.name}: its member left, and whenScaled is Delete`,
  );
}
