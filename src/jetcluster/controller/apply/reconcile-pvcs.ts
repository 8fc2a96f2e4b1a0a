import { isDeepStrictEqual } from "node:util";
import type { V1PersistentVolumeClaim } from "@kubernetes/client-node";
import {
  annotation,
  childNames,
  fieldManager,
  jetClusterKind,
} from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { usesArchive } from "../../../api/jetcluster/spec/lossless-restart.ts";
import { wantsTls } from "../../../api/jetcluster/spec/tls.ts";
import type { JsonPatchOperation, KubeClient } from "../../../kube/client/client.ts";
import { type KubeObject, resources } from "../../../kube/resource-types.ts";
import { parseQuantity } from "../../../lib/quantity.ts";
import type { WriteTracker } from "../../../runtime/rejected-write-backoff.ts";
import { archivePvc } from "../../core/desired/archive/archive-pvc.ts";
import { type DesiredContext, desiredClusterName } from "../../core/desired/desired-state-inputs.ts";
import { isLedgerIdle, type Ledger } from "../../core/ledger/ledger.ts";
import { hasReadableCopy } from "../../core/ledger/loss-record.ts";
import { type ClaimRecord, toClaimRecord, writeStamp } from "../../core/ledger/pvc-recovery-annotation.ts";
import { passedOverUntil } from "../../core/model/archive/newer-copy-search.ts";
import { mayReplaceVolume } from "../../core/model/archive/restore-request-annotation.ts";
import type { ClaimFacts } from "../../core/model/child-object-facts.ts";
import type { Observation } from "../../core/model/observation.ts";
import { observedLedger } from "../../core/model/observed-ledger.ts";
import { ownedPvcs, shouldDeletePvcsWithCluster } from "../../core/model/pods/owned-pvcs.ts";
import { recoverState } from "../../core/model/reconstruct-lost-ledger.ts";

/**
 * Reconciles three things on each PVC of a cluster, and writes nothing in steady state:
 * - the claim record annotation, which identifies the cluster after its StatefulSet is deleted;
 * - the owner reference, which deletes the PVC with the JetCluster if the retention policy requires it;
 * - the size, which can only grow.
 */
export async function ensurePvcs(
  client: KubeClient,
  context: DesiredContext,
  observation: Observation,
  writes: WriteTracker,
  signal: AbortSignal,
): Promise<KubeObject[]> {
  const ledger = observedLedger(observation);
  const created = await createArchivePvc(client, context, observation, ledger, writes, signal);
  const written: KubeObject[] = created ? [created] : [];
  for (const claim of ownedPvcs(observation)) {
    const stamp = ledger ? desiredStamp(context, ledger) : claim.stamp;
    if (!stamp) continue;
    const { namespace } = context.cluster.metadata;
    const ref = { resource: resources.persistentVolumeClaims, namespace, name: claim.name };
    const desired = nextPvcChange(claim, stamp, context, observation);
    if (!desired) continue;
    const patch = buildPvcPatch(claim, stamp, context, desired);
    const object = `PersistentVolumeClaim/${claim.name}`;
    const done = await writes.attempt({ object }, async () => {
      const applied = await client.apply<KubeObject>(ref, patch, { fieldManager, force: true }, { signal });
      const { uid } = context.cluster.metadata;
      const removal = desired.deletedWithCluster ? undefined : ownerRemoval(applied, uid);
      return removal ? client.jsonPatch<KubeObject>(ref, removal, { fieldManager }, { signal }) : applied;
    });
    if (done) written.push(done);
  }
  return written;
}

/** Omitting an owner reference from an apply does not remove it if another field manager has applied it too. */
function ownerRemoval({ metadata }: KubeObject, uid: string): JsonPatchOperation[] | undefined {
  const index = (metadata.ownerReferences ?? []).findIndex((owner) => owner.uid === uid);
  if (index < 0) return undefined;
  const path = `/metadata/ownerReferences/${index}`;
  return [
    { op: "test", path: `${path}/uid`, value: uid },
    { op: "remove", path },
  ];
}

function desiredStamp(context: DesiredContext, ledger: Ledger): ClaimRecord {
  const { metadata, spec } = context.cluster;
  // Use this JetCluster's UID, because the StatefulSet and its ledger may have been adopted from an earlier JetCluster
  // with the same name.
  const fromLedger = toClaimRecord({ ...ledger, uid: metadata.uid }, desiredClusterName(context));
  const stamp = wantsTls(spec) ? { ...fromLedger, hasTls: true as const } : fromLedger;
  // The cutoff changes with every operation, and only a cluster with a bucket needs it.
  const cutoff = spec.backup?.to && passedOverUntil(ledger);
  return cutoff ? { ...stamp, passedOverUntil: cutoff } : stamp;
}

/**
 * Creates the archive PVC, but never while an archive is expected to be on it. If the user deleted the PVC at such a
 * time, the loss must be reported instead of being hidden by an empty volume.
 */
async function createArchivePvc(
  client: KubeClient,
  context: DesiredContext,
  observation: Observation,
  ledger: Ledger | undefined,
  writes: WriteTracker,
  signal: AbortSignal,
): Promise<KubeObject | undefined> {
  const claim = archivePvc(context);
  // Before a ledger exists, the PVC is needed only if the new cluster reads a bucket or another cluster.
  const isNeeded = ledger
    ? isNoArchiveExpected(ledger, context)
    : !observation.statefulSet &&
      (context.cluster.spec.restoreFrom ?? (context.cluster.spec.backup?.to && !recoverState(observation)));
  if (!claim || observation.archive?.claim || !isNeeded) return undefined;
  const { name = "", namespace = "" } = claim.metadata ?? {};
  const ref = { resource: resources.persistentVolumeClaims, namespace, name };
  const stamp = ledger && desiredStamp(context, ledger);
  const annotations = stamp && { [annotation.stamp]: writeStamp(stamp), ...sharedIdentity };
  const stamped = { ...claim, metadata: { ...claim.metadata, ...(annotations && { annotations }) } };
  return writes.attempt({ object: `PersistentVolumeClaim/${name}` }, () =>
    client.create<KubeObject>(ref, stamped, { fieldManager }, { signal }),
  );
}

/**
 * This annotation records that the pods that write to the archive PVC run with the same identity as the members. It is
 * written together with the claim record, so that an archive from this operator version is never mistaken for one that
 * an earlier version wrote with another identity.
 */
const sharedIdentity = { [annotation.sharedIdentity]: "true" };

function isNoArchiveExpected(ledger: Ledger, { cluster }: DesiredContext): boolean {
  return mayReplaceVolume(ledger, cluster.metadata) && !hasReadableCopy(ledger);
}

type PvcState = Pick<ClaimFacts, "name" | "uid" | "requested" | "stamp" | "deletedWithCluster">;

/**
 * Chooses the next change to a PVC. The claim record is written first, with the owner and size unchanged. It is then
 * stored even if an admission plugin rejects the owner reference or the storage class cannot expand volumes.
 */
function nextPvcChange(
  claim: PvcState,
  stamp: ClaimRecord,
  context: DesiredContext,
  observation: Observation,
): Pick<PvcState, "deletedWithCluster" | "requested"> | undefined {
  const { deletedWithCluster, requested } = claim;
  if (isClaimRecordOutdated(claim.stamp, stamp)) return { deletedWithCluster, requested };
  const shouldBeOwned = shouldDeletePvcsWithCluster(observation);
  if (deletedWithCluster !== shouldBeOwned) return { deletedWithCluster: shouldBeOwned, requested };
  const ledger = observedLedger(observation);
  const mayGrow = ledger && isLedgerIdle(ledger) && needsExpansion(claim, context);
  return mayGrow ? { deletedWithCluster, requested: desiredPvcSize(context) } : undefined;
}

/**
 * Compares claim records. The ledger epoch in them is ignored, so that a PVC is not written at every step of an
 * operation. The comparison is structural, because a parsed record has a different key order than a newly built one.
 */
function isClaimRecordOutdated(written: ClaimRecord | undefined, stamp: ClaimRecord): boolean {
  return !isDeepStrictEqual({ ...written, epoch: 0 }, { ...stamp, epoch: 0 });
}

/**
 * Returns whether the desired size is larger. Sizes are compared numerically, because the API server normalizes `1.5Gi`
 * to `1536Mi` and a PVC can only grow.
 */
function needsExpansion(claim: PvcState, context: DesiredContext): boolean {
  const desired = parseQuantity(desiredPvcSize(context) ?? "");
  const now = parseQuantity(claim.requested ?? "");
  return desired !== undefined && now !== undefined && desired > now;
}

function desiredPvcSize(context: DesiredContext): string | undefined {
  const { hotRestart, archive } = context.cluster.spec.losslessRestart;
  const size = (usesArchive(context) ? archive : hotRestart)?.storage.size;
  return size === undefined ? undefined : String(size);
}

function buildPvcPatch(
  claim: PvcState,
  stamp: ClaimRecord,
  { cluster, archiveHasLegacyOwner }: DesiredContext,
  { deletedWithCluster, requested }: Pick<PvcState, "deletedWithCluster" | "requested">,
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
      annotations: { [annotation.stamp]: writeStamp(stamp), ...(sharesIdentity && sharedIdentity) },
      ...(deletedWithCluster && {
        ownerReferences: [
          {
            apiVersion: jetClusterKind.apiVersion,
            kind: jetClusterKind.kind,
            name,
            uid,
            controller: false,
            blockOwnerDeletion: false,
          },
        ],
      }),
    },
    ...(requested !== undefined && { spec: { resources: { requests: { storage: requested } } } }),
  };
}
