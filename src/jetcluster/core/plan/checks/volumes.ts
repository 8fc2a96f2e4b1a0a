import { keepsStateOnMemberVolumes } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { formatAllMembers } from "../../../../lib/format.ts";
import type { ClusterContext } from "../../model/cluster-context.ts";
import { isStampedByThisCluster } from "../../model/membership/recovered-state.ts";
import { findWarningEvent } from "../../model/pods/warning-events.ts";
import { planEffect } from "../step/effect.ts";
import type { Step } from "../step/step.ts";
import type { Gate } from "./gates.ts";

/**
 * Requires the PVCs of all members, because a lossless restart needs every member to come back. This is checked before
 * any pod exists, because the StatefulSet controller would recreate a missing PVC empty. A PVC that is restored from a
 * snapshot may bind only once its pod exists (`WaitForFirstConsumer`), so it is not waited for.
 */
export function memberVolumesExist(size: number): Gate {
  return (context) => {
    if (!keepsStateOnMemberVolumes(context)) return undefined;
    const { name } = context.cluster.metadata;
    const lacking = Array.from({ length: size }, (_, ordinal) => {
      const claim = context.claims.find((c) => c.ordinal === ordinal);
      if (!claim) return `data-${name}-${ordinal} does not exist`;
      if (claim.deleting) return `data-${name}-${ordinal} is being deleted`;
      if (claim.bound || claim.restored) return undefined;
      const why = findWarningEvent(context, `PersistentVolumeClaim/${claim.name}`);
      return `${claim.name} is not bound${why ? ` (${why})` : ""}`;
    }).filter((lack) => lack !== undefined);
    if (lacking.length === 0) return undefined;
    return {
      check: "VolumesMissing",
      observed: lacking.join("; "),
      needed: `the volumes of ${formatAllMembers(size)}`,
      remedy:
        "restore these PVCs from a backup of the volumes (spec.dataSource or spec.volumeName), with the label app.kubernetes.io/managed-by=jet-operator; the operator starts and deletes nothing meanwhile",
    };
  };
}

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
