import { isDeepStrictEqual } from "node:util";
import type { V1PersistentVolumeClaim } from "@kubernetes/client-node";
import { usesArchive } from "../api/lossless-restart.ts";
import { annotation, apiVersion, childNames, fieldManager, kind } from "../api/names.ts";
import { archiveClaim } from "../core/desired/archive-claim.ts";
import { clusterNameOf, type DesiredContext } from "../core/desired/context.ts";
import { numberOf } from "../core/desired/quantity.ts";
import type { ClaimFacts, Observation } from "../core/evidence/observation.ts";
import { ownClaims } from "../core/evidence/own-claims.ts";
import { isAtRest, type Ledger } from "../core/ledger.ts";
import { ledgerOf } from "../core/plan/evidence.ts";
import { type Stamp, stampOf } from "../core/stamp.ts";
import type { KubeClient } from "../kube/client.ts";
import { type KubeObject, resources } from "../kube/objects.ts";
import type { Writes } from "./refusals.ts";

/**
 * Reconciles three things on each PVC of a cluster, and writes nothing in steady state:
 * - the claim record annotation, which identifies the cluster after its StatefulSet is deleted;
 * - the owner reference, which deletes the PVC with the JetCluster if the retention policy requires it;
 * - the size, which can only grow.
 */
export async function ensureClaims(
  client: KubeClient,
  context: DesiredContext,
  observation: Observation,
  writes: Writes,
  signal: AbortSignal,
): Promise<KubeObject[]> {
  const ledger = ledgerOf(observation);
  const made = await makeArchiveClaim(client, context, observation, ledger, writes, signal);
  const written: KubeObject[] = made ? [made] : [];
  // Use this JetCluster's UID, because the StatefulSet and its ledger may have been adopted from a predecessor.
  const { uid } = context.cluster.metadata;
  for (const claim of ownClaims(observation)) {
    const stamp = ledger ? stampOf({ ...ledger, uid }, clusterNameOf(context)) : claim.stamp;
    if (!stamp) continue;
    const { namespace } = context.cluster.metadata;
    const ref = { resource: resources.persistentVolumeClaims, namespace, name: claim.name };
    const wanted = nextWrite(claim, stamp, context, ledger);
    if (!wanted) continue;
    const patch = claimPatch(claim, stamp, context, wanted);
    const object = `PersistentVolumeClaim/${claim.name}`;
    const done = await writes.attempt({ object }, () =>
      client.apply<KubeObject>(ref, patch, { fieldManager, force: true }, { signal }),
    );
    if (done) written.push(done);
  }
  return written;
}

/**
 * Creates the archive PVC, but never while an archive is expected to be on it. If the user deleted the PVC at such a
 * time, the loss must be reported instead of being hidden by an empty volume.
 */
async function makeArchiveClaim(
  client: KubeClient,
  context: DesiredContext,
  observation: Observation,
  ledger: Ledger | undefined,
  writes: Writes,
  signal: AbortSignal,
): Promise<KubeObject | undefined> {
  const claim = archiveClaim(context);
  // Before a ledger exists, the PVC is needed only if the new cluster restores from a backup.
  const isWanted = ledger ? isNothingExpected(ledger) : !observation.statefulSet && context.cluster.spec.restoreFrom;
  if (!claim || observation.archive?.claim || !isWanted) return undefined;
  const { name = "", namespace = "" } = claim.metadata ?? {};
  const ref = { resource: resources.persistentVolumeClaims, namespace, name };
  const stamp = ledger && stampOf({ ...ledger, uid: context.cluster.metadata.uid }, clusterNameOf(context));
  const annotations = stamp && { [annotation.stamp]: JSON.stringify(stamp), ...sharedIdentity };
  const stamped = { ...claim, metadata: { ...claim.metadata, ...(annotations && { annotations }) } };
  return writes.attempt({ object: `PersistentVolumeClaim/${name}` }, () =>
    client.create<KubeObject>(ref, stamped, { fieldManager }, { signal }),
  );
}

/**
 * Written together with the claim record, so that an archive from this operator version is never mistaken for a legacy
 * one.
 */
const sharedIdentity = { [annotation.sharedIdentity]: "true" };

function isNothingExpected({ stopped, operation }: Ledger): boolean {
  return stopped === undefined && operation?.kind !== "Stop" && operation?.kind !== "Start";
}

type AnyClaim = Pick<ClaimFacts, "name" | "uid" | "requested" | "stamp" | "tied">;

/**
 * Chooses the next change to a PVC. The claim record is written first, with the owner and size unchanged. It is then
 * stored even if an admission plugin rejects the owner reference or the storage class cannot expand volumes.
 */
function nextWrite(
  claim: AnyClaim,
  stamp: Stamp,
  context: DesiredContext,
  ledger: Ledger | undefined,
): Pick<AnyClaim, "tied" | "requested"> | undefined {
  const { tied, requested } = claim;
  if (isOutdated(claim.stamp, stamp)) return { tied, requested };
  const tie = context.cluster.spec.persistentVolumeClaimRetentionPolicy.whenDeleted === "Delete";
  if (tied !== tie) return { tied: tie, requested };
  const mayGrow = ledger && isAtRest(ledger) && grows(claim, context);
  return mayGrow ? { tied, requested: wantedSizeOf(context) } : undefined;
}

/**
 * Compares claim records. The epoch is ignored, so that a PVC is not written at every step. The comparison is
 * structural, because a parsed record has a different key order than a newly built one.
 */
function isOutdated(written: Stamp | undefined, stamp: Stamp): boolean {
  return !isDeepStrictEqual({ ...written, epoch: 0 }, { ...stamp, epoch: 0 });
}

/**
 * Returns whether the desired size is larger. Sizes are compared numerically, because the API server normalizes `1.5Gi`
 * to `1536Mi` and a PVC can only grow.
 */
function grows(claim: AnyClaim, context: DesiredContext): boolean {
  const wanted = numberOf(wantedSizeOf(context) ?? "");
  const now = numberOf(claim.requested ?? "");
  return wanted !== undefined && now !== undefined && wanted > now;
}

function wantedSizeOf(context: DesiredContext): string | undefined {
  const { hotRestart, archive } = context.cluster.spec.losslessRestart;
  const size = (usesArchive(context) ? archive : hotRestart)?.storage.size;
  return size === undefined ? undefined : String(size);
}

function claimPatch(
  claim: AnyClaim,
  stamp: Stamp,
  { cluster, archiveHasLegacyOwner }: DesiredContext,
  { tied, requested }: Pick<AnyClaim, "tied" | "requested">,
): V1PersistentVolumeClaim {
  const { name, namespace, uid } = cluster.metadata;
  const sharesIdentity = claim.name === childNames(name).archiveClaim && !archiveHasLegacyOwner;
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: {
      name: claim.name,
      namespace,
      uid: claim.uid,
      annotations: { [annotation.stamp]: JSON.stringify(stamp), ...(sharesIdentity && sharedIdentity) },
      ...(tied && { ownerReferences: [{ apiVersion, kind, name, uid, controller: false, blockOwnerDeletion: false }] }),
    },
    ...(requested !== undefined && { spec: { resources: { requests: { storage: requested } } } }),
  };
}
