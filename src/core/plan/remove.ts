import { keepsStateWhenStopped, usesArchive } from "../../api/lossless-restart.ts";
import { finalizer } from "../../api/names.ts";
import { nameAndId, unfinishedJobs } from "../evidence/jobs.ts";
import type { Observation } from "../evidence/observation.ts";
import { type AnyClaim, ownClaims } from "../evidence/own-claims.ts";
import type { Ledger } from "../ledger.ts";
import { noteUnsaved } from "../ledger-transitions.ts";
import { stampOf } from "../stamp.ts";
import { planEffect, timeOf } from "./evidence.ts";
import { done, type Step, type Unmet, waitFor } from "./step.ts";

/**
 * Adds or removes the finalizer. A cluster has it only if a deletion can preserve its state. Any other cluster is
 * deleted immediately.
 */
export function keepFinalizer(observation: Observation): Step | undefined {
  const { cluster } = observation;
  const wanted = keepsStateWhenStopped(observation) && cluster.spec.deletion.graceful;
  const there = cluster.metadata.finalizers?.includes(finalizer) ?? false;
  if (wanted === there || cluster.metadata.deletionTimestamp !== undefined) return undefined;
  return wanted
    ? planEffect(observation, { kind: "AddFinalizer" }, "a deletion will stop the cluster gracefully first")
    : planEffect(observation, { kind: "RemoveFinalizer" }, "a deletion need not wait for a graceful stop");
}

/**
 * Plans the deletion of a JetCluster. The cluster first stops gracefully, but it is deleted within
 * `deletion.timeoutSeconds` whatever the engine does. If its namespace is being deleted too, it is deleted immediately.
 * @param stopFirst plans the graceful stop
 */
export function remove(observation: Observation, ledger: Ledger | undefined, stopFirst: () => Step): Step {
  const { statefulSet, pods } = observation;
  const { metadata, spec } = observation.cluster;
  const nobody = !statefulSet || (statefulSet.replicas === 0 && pods.length === 0);
  if (!metadata.finalizers?.includes(finalizer)) return done;
  // The timeout starts when the operator first sees the deletion, because an operator that was down has not tried to
  // save anything yet.
  const since = observation.deletionSeenAt ?? Date.parse(metadata.deletionTimestamp ?? "");
  const late = observation.now - since > spec.deletion.timeoutSeconds * 1_000;
  const saved = ledger?.operation?.step === "Halting" ? ledger.archive : undefined;
  if (!late && saved) return stopFirst();
  const why = whyLetGo(observation, nobody || ledger?.stopped !== undefined, late);
  // A member that runs a stuck job terminates only when the grace period of its pod expires.
  const isKept = late && saved && ledger?.operation?.lossless;
  const says = why && isKept ? `archive ${saved.generation} is verified, and its members are still ending` : why;
  if (says === undefined) return stopFirst();
  const unsaved = late && ledger ? noteUnsavedState(observation, ledger) : undefined;
  if (unsaved) return unsaved;
  const unsaid = observation.namespaceTerminating ? undefined : claimsReady(observation, ledger, late);
  if (unsaid) return waitFor(unsaid);
  const unseen = !statefulSet && whyLetGo(observation, false, late) === undefined;
  const lost = ledger?.unsaved && `; what it held is lost with it${jobsIn(ledger.unsaved.jobs)}`;
  const may = `${says}: the JetCluster can be deleted${lost ?? ""}`;
  return planEffect(
    observation,
    { kind: "RemoveFinalizer", unseen },
    may,
    lost === undefined ? undefined : "StateNotSaved",
  );
}

const jobsIn = (jobs: readonly string[]) => (jobs.length > 0 ? `; jobs that ran: ${jobs.join(", ")}` : "");

/**
 * Records that the state could not be saved. No JetCluster is left afterward to report that, so the PVC carries the
 * record, and the next JetCluster of the same name reports it.
 */
function noteUnsavedState(observation: Observation, ledger: Ledger): Step | undefined {
  const { cluster, namespaceTerminating, refused, stateSize } = observation;
  const isSaved = ledger.formedSize === undefined || ledger.stopped !== undefined || stampOf(ledger, "").stopped;
  const isTold = ledger.unsaved !== undefined || ledger.stateLost !== undefined || namespaceTerminating;
  if (!usesArchive(observation) || isSaved || isTold || refused.some(({ effect: what }) => what === "WriteLedger"))
    return undefined;
  const jobs = observation.jobs?.known ? unfinishedJobs(observation) : (cluster.status?.jobs ?? []);
  const names = jobs.map(({ id, name }) => nameAndId({ id, name }));
  if (names.length === 0 && stateSize?.known && stateSize.bytes === 0) return undefined;
  const next = noteUnsaved(ledger, names, timeOf(observation));
  return planEffect(
    observation,
    { kind: "WriteLedger", ledger: next },
    "what the cluster holds cannot be saved any more",
  );
}

function whyLetGo({ cluster, namespaceTerminating }: Observation, stopped: boolean, late: boolean): string | undefined {
  const { graceful, timeoutSeconds } = cluster.spec.deletion;
  if (stopped) return "the cluster has stopped";
  if (!graceful) return "no graceful stop is wanted";
  if (namespaceTerminating) return "the namespace is being deleted: no graceful stop is possible";
  return late ? `no graceful stop within ${timeoutSeconds} s` : undefined;
}

/**
 * Waits until the PVCs reflect what should happen to their volumes, because nothing corrects them once the JetCluster
 * is gone. If the operator was down, the deletion timeout may have expired before its first reconcile, so the timeout
 * alone does not end this wait. A PVC is skipped only if the API server has also rejected the write.
 */
function claimsReady(observation: Observation, ledger: Ledger | undefined, late: boolean): Unmet | undefined {
  const refused = observation.refused.map(({ object }) => object);
  const claims = ownClaims(observation).filter(
    ({ name }) => !late || !refused.includes(`PersistentVolumeClaim/${name}`),
  );
  return policyKept(observation, claims) ?? (ledger && archiveStamped(observation, ledger, claims));
}

/** A PVC that is owned by the JetCluster is garbage collected with it, whatever the retention policy says by now. */
function policyKept({ cluster }: Observation, claims: readonly AnyClaim[]): Unmet | undefined {
  const { whenDeleted } = cluster.spec.persistentVolumeClaimRetentionPolicy;
  const others = claims.filter(({ tied }) => tied !== (whenDeleted === "Delete")).map(({ name }) => name);
  if (others.length === 0) return undefined;
  return {
    check: "RetentionPending",
    observed: `${others.join(", ")} would ${whenDeleted === "Delete" ? "stay" : "be deleted"}`,
    needed: `claims as whenDeleted: ${whenDeleted} says`,
    remedy: "wait: they are being written",
  };
}

/**
 * Waits for the record on the archive PVC. The PVC outlives the JetCluster, and nothing else shows a new JetCluster of
 * this name what was saved.
 */
function archiveStamped({ archive }: Observation, ledger: Ledger, claims: readonly AnyClaim[]): Unmet | undefined {
  const claim = claims.find(({ uid }) => uid === archive?.claim?.uid);
  const wanted = stampOf(ledger, "");
  if (!claim || !(wanted.stopped || wanted.unsaved)) return undefined;
  const isSaid = wanted.stopped ? claim.stamp?.stopped : claim.stamp?.unsaved;
  if (isSaid && claim.stamp?.archive?.digest === wanted.archive?.digest) return undefined;
  return {
    check: "StampMissing",
    observed: `the claim ${claim.name} is not marked yet with what was saved`,
    needed: "the mark (an annotation), by which a new JetCluster of this name finds it",
    remedy: "wait: it is being written",
  };
}
