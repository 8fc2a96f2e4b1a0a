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
 * Keeps what every claim says of its cluster: the stamp, by which a cluster is known again when its StatefulSet is gone,
 * the owner, by which it goes with the JetCluster where the policy says so, and the size, which only grows. At rest it
 * writes nothing.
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
  // The StatefulSet of a predecessor may have been taken over, with its ledger.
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
 * The volume of archives. Never while one may be expected on it: a claim that a user deleted then is a loss to be told
 * of, not one to be covered by an empty one.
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
  // Before there is a ledger only a backup needs it, that a new cluster begins with.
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

/** Written together with the stamp, so that an archive from this operator version is never mistaken for a legacy one. */
const sharedIdentity = { [annotation.sharedIdentity]: "true" };

function isNothingExpected({ stopped, operation }: Ledger): boolean {
  return stopped === undefined && operation?.kind !== "Stop" && operation?.kind !== "Start";
}

type AnyClaim = Pick<ClaimFacts, "name" | "uid" | "requested" | "stamp" | "tied">;

/**
 * The stamp first, with owner and size as they are: where an admission plugin refuses the owner, or a storage class cannot grow its
 * volumes, only the write after it is refused.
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
 * Of the epoch alone nothing follows: a claim is not written at each step. What was read has its fields in another order than
 * what is created again.
 */
function isOutdated(written: Stamp | undefined, stamp: Stamp): boolean {
  return !isDeepStrictEqual({ ...written, epoch: 0 }, { ...stamp, epoch: 0 });
}

/** By number: the API server writes `1.5Gi` back as `1536Mi`, and a claim can only grow. */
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
