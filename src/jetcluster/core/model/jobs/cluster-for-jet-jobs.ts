/**
 * What the JetJob planner may know about a cluster. It is computed from the spec and the ledger, and never from the
 * status, which can lag behind. What helper pods inherit is in desired/helper-pod-settings.ts.
 */

import type { V1Pod, V1StatefulSet } from "@kubernetes/client-node";
import type { JetCluster } from "../../../../api/jetcluster/jet-cluster.ts";
import { annotation } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { majorityOf } from "../../../../hazelcast/majority-arithmetic.ts";
import { archiveName, type RepairSource } from "../../ledger/archive-record-schema.ts";
import type { OpenLoss } from "../../ledger/job-record-schemas.ts";
import {
  awaitsEmptyMembers,
  isLossRecorded,
  isSizeRecorded,
  type JobLock,
  type Ledger,
  suspendedJobs,
} from "../../ledger/ledger.ts";
import { lastGoodCopy } from "../../ledger/loss-record.ts";
import { type Loader, loaderOf } from "../../ledger/map-restore-record.ts";
import { expectsAutomaticRestore } from "../archive/automatic-restore.ts";
import { mayAcknowledgeMaps } from "../archive/current-map-restores.ts";
import { describeUnresolvedLoss } from "../loss/describe-unresolved-loss.ts";
import { asRepairSource, copyForJobRepair, savedJobNames } from "../loss/job-repair-source.ts";
import { observedLedger } from "../observed-ledger.ts";
import { belongsTo } from "../pods/belongs-to-jetcluster.ts";
import { podFacts, statefulSetFacts } from "../pods/kubernetes-objects-to-facts.ts";
import { allowsVersion, minorVersion } from "../spec/compare-minor-versions.ts";
import { acceptanceValue, acceptValueCommand } from "../spec/risk-acceptance-annotation.ts";
import { runningClusterName } from "../spec/stop-or-restart-needed.ts";
import { engineNameOf } from "./jet-job-facts.ts";

export interface ClusterUnavailable {
  /**
   * Busy means that an operation or a membership change is recorded. StateLost means a total or partial loss that the
   * user must still restore from or acknowledge. A cluster whose ledger cannot be read is Forming.
   */
  readonly kind: "Deleting" | "Paused" | "Forming" | "Stopped" | "Busy" | "StateLost";
  /** A clause that completes a message, such as "the cluster is stopped". */
  readonly detail: string;
}

interface SavedCopy {
  /** For example, "backup 3". */
  readonly copy: string;
  readonly stateAt: string;
}

interface RestoreForJobs {
  /** The restore that the cluster offers after a loss, with the command that accepts it. */
  readonly restoreOffer?: SavedCopy & { readonly command: string };
  /** The copy from which single jobs can be restored now. It is absent if more than job state may be lost. */
  readonly copyForRepair?: Omit<RepairSource, "jetJobs"> & { readonly jobs: readonly string[] | undefined };
  /** The copy that is kept for the JetJobs of an acknowledged loss. */
  readonly repairSource?: RepairSource;
  /** Whether a restore after a loss is in progress, or will begin without the user. */
  readonly isRestoring?: boolean;
  /** The last restore that set the cluster back in time. */
  readonly lastRestore?: SavedCopy & { readonly source: "archive" | "backup"; readonly at: string };
}

export interface ClusterForJobs extends RestoreForJobs {
  readonly ledgerEpoch: number | undefined;
  /** The engine version that the members run. */
  readonly version: string | undefined;
  /** The Hazelcast cluster name that the members use. */
  readonly clusterName: string;
  /** The size of the last complete view. */
  readonly size: number | undefined;
  /** The members' UUIDs when all pods were last accounted for. Pods that cannot start are left out. */
  readonly members: readonly string[];
  readonly clusterId: string | undefined;
  readonly unavailable: ClusterUnavailable | undefined;
  /** `spec.version`, if it is another minor version than the one that the members run. */
  readonly pendingVersion: string | undefined;
  /** Set while empty members are joining, when the jobs must not be listed. */
  readonly isJoining?: true;
  /** Set while the jobs' state is being restored into members of another minor version. */
  readonly isCarryingOver?: boolean;
  /** Set while members are being added, removed or replaced. */
  readonly isChanging?: true;
  /** Set if jobs may be suspended and resumed between the replacements of a rolling update. */
  readonly givesTurns?: true;
  /** Set if the engine's own persistence will restart the stopped cluster's jobs, so that the operator cannot keep one suspended. */
  readonly restartsJobsByItself?: true;
  readonly lock: JobLock | undefined;
  /** The maps whose load for `spec.startFrom.copy` has not ended, with their JetJobs. Absent without a ledger. */
  readonly unfinishedLoads?: readonly (Loader & { readonly map: string })[];
  /** Accepts the maps of all interrupted loads and restores as they are. */
  readonly acceptMapsCommand?: string;
  /** The lost input and output of jobs that the user has not acknowledged. */
  readonly lostRecords?: readonly OpenLoss[];
  /** Whether a loss from before the last stop is still unacknowledged. */
  readonly hasEarlierLoss?: boolean;
  /**
   * The IDs of the jobs that a JetJob must not resume. The cluster's planner resumes them itself, or they wait for the
   * user because `jobs.resume` is Manual or a majority of their former cluster size is missing.
   */
  readonly clusterResumedJobs: readonly string[];
  /** Set while no job may start after a restore. The command ends that. */
  readonly hold?: { readonly command: string };
  /** The jobs that were not carried over to another minor version. Their state is in a snapshot of the same name. */
  readonly awaitingResubmission: readonly { readonly name: string; readonly hasState: boolean }[];
}

/**
 * Returns how many members a JetJob must find. The cluster's planner records fewer members than the cluster's size only
 * if the other pods run no process.
 */
export function workingSize({ size, members }: Pick<ClusterForJobs, "size" | "members">): number | undefined {
  return size !== undefined && members.length >= majorityOf(size) ? Math.min(size, members.length) : size;
}

/** Returns undefined for the StatefulSet of another owner, such as an earlier cluster of the same name. */
export function ownStatefulSet({ metadata }: JetCluster, found: V1StatefulSet | undefined): V1StatefulSet | undefined {
  return found && belongsTo(metadata, found) ? found : undefined;
}

/** Returns the addresses of the members that are not shutting down. */
export function memberAddresses(cluster: JetCluster, pods: readonly V1Pod[]): string[] {
  return podFacts(cluster, pods).flatMap(({ address, terminating }) =>
    address === undefined || terminating ? [] : [address],
  );
}

/** Returns the addresses of the pods whose member has crashed and has not been ready since. */
export function crashedMemberAddresses(cluster: JetCluster, pods: readonly V1Pod[]): string[] {
  return podFacts(cluster, pods).flatMap(({ address, ended, ready, terminating }) =>
    address !== undefined && ended?.recovered === false && !ready && !terminating ? [address] : [],
  );
}

/** @param statefulSet The StatefulSet that this JetCluster owns, and not one of an earlier cluster of the same name. */
export function describeClusterForJobs(cluster: JetCluster, statefulSet: V1StatefulSet | undefined): ClusterForJobs {
  const facts = statefulSet && statefulSetFacts(statefulSet);
  const ledger = facts?.deleting ? undefined : observedLedger({ statefulSet: facts });
  const { version } = cluster.spec;
  const changesMinorVersion = ledger && version !== undefined && minorVersion(version) !== minorVersion(ledger.version);
  return {
    ...(ledger && describeRestore(cluster, ledger)),
    ...(ledger && describeJobRepair(cluster, ledger)),
    ...(ledger && describeLoads(cluster, ledger)),
    ledgerEpoch: ledger?.epoch,
    version: ledger?.version,
    clusterName: runningClusterName({ cluster, statefulSet: facts }),
    size: ledger?.formedSize,
    members: ledger?.members ?? [],
    clusterId: ledger?.clusterId,
    unavailable: whyUnavailable(cluster, ledger),
    pendingVersion: changesMinorVersion && allowsVersion(cluster, version) ? version : undefined,
    ...(awaitsEmptyMembers(ledger) ? { isJoining: true } : ledger?.operation?.asSnapshots && { isCarryingOver: true }),
    ...(ledger?.changing && { isChanging: true }),
    ...(ledger && givesTurns(ledger) && { givesTurns: true }),
    ...(ledger?.stopped?.lossless && !usesArchive({ cluster }) && { restartsJobsByItself: true }),
    lock: ledger?.jobLock,
    ...(ledger?.lostRecords && { lostRecords: ledger.lostRecords.open }),
    ...(ledger?.loss?.kind === "BeforeStop" && { hasEarlierLoss: true }),
    ...(ledger?.jobsOnHold && {
      hold: { command: acceptValueCommand(cluster.metadata, acceptanceValue(cluster, ledger.accepted, "resume-jobs")) },
    }),
    clusterResumedJobs: ledger ? clusterResumedJobs(cluster, ledger) : [],
    awaitingResubmission: (ledger?.toSubmit ?? []).map((name) => ({
      name,
      hasState: !ledger?.withoutState?.includes(name),
    })),
  };
}

/** Scaling gives none: a scale-down keeps protected jobs suspended, and a scale-up adds all its members at once. */
export function givesTurns(ledger: Ledger): boolean {
  const { changing, operation } = ledger;
  if (!changing?.rollout || operation || !isSizeRecorded(ledger, changing.to)) return false;
  return (changing.loss ?? describeUnresolvedLoss(ledger)) === undefined;
}

/** Returns the times in which the cluster's copies may have got only a part of a map. */
export function halfRestoredMaps(statefulSet: V1StatefulSet | undefined) {
  const { mapRestores = [] } = observedLedger({ statefulSet: statefulSet && statefulSetFacts(statefulSet) }) ?? {};
  return mapRestores.map((record) => ({
    map: record.target,
    since: record.since,
    ...(record.state === "Resolved" && { until: record.until }),
  }));
}

function describeLoads(
  cluster: JetCluster,
  ledger: Ledger,
): Pick<ClusterForJobs, "unfinishedLoads" | "acceptMapsCommand"> {
  const unfinishedLoads = (ledger.mapRestores ?? []).flatMap((record) => {
    const loader = loaderOf(record);
    return loader ? { ...loader, map: record.target } : [];
  });
  if (!mayAcknowledgeMaps(ledger)) return { unfinishedLoads };
  const acceptance = acceptanceValue(cluster, ledger.accepted, "acknowledge-loss");
  return { unfinishedLoads, acceptMapsCommand: acceptValueCommand(cluster.metadata, acceptance) };
}

function describeRestore(cluster: JetCluster, ledger: Ledger): RestoreForJobs {
  const { restored } = ledger;
  const archive = lastGoodCopy(ledger);
  const last = restored && {
    lastRestore: {
      source: restored.source,
      copy: `${restored.source} ${restored.generation}`,
      stateAt: restored.stateAt,
      at: restored.at,
    },
  };
  const isUnderWay = ledger.pendingRestore && (ledger.operation ?? ledger.stopped);
  if (isUnderWay || expectsAutomaticRestore(cluster, ledger)) return { ...last, isRestoring: true };
  if (!archive || archive.doubtful || !usesArchive({ cluster }) || !isLossRecorded(ledger)) return { ...last };
  const command = acceptValueCommand(cluster.metadata, acceptanceValue(cluster, ledger.accepted, "restore-archive"));
  return { ...last, restoreOffer: { copy: archiveName(archive), stateAt: archive.at, command } };
}

function describeJobRepair(cluster: JetCluster, ledger: Ledger): RestoreForJobs {
  const { spec } = cluster;
  const copy = copyForJobRepair(ledger, { cluster });
  const copyForRepair = copy && { ...asRepairSource(copy), jobs: savedJobNames(copy) };
  if (!usesArchive({ cluster }) || spec.suspend || spec.replicas === 0 || (ledger.loss && !copyForRepair)) return {};
  const { repairSource } = ledger.archive ?? {};
  return { ...(copyForRepair && { copyForRepair }), ...(repairSource && { repairSource }) };
}

function whyUnavailable(cluster: JetCluster, ledger: Ledger | undefined): ClusterUnavailable | undefined {
  const { metadata, spec } = cluster;
  if (metadata.deletionTimestamp !== undefined) return { kind: "Deleting", detail: "the cluster is being deleted" };
  if ((metadata.annotations?.[annotation.paused] ?? "false") !== "false") {
    return { kind: "Paused", detail: `the cluster has the annotation ${annotation.paused}` };
  }
  const forming = { kind: "Forming", detail: "the cluster has not formed yet" } as const;
  if (!ledger || ledger.operation?.kind === "Form") return forming;
  if (ledger.operation) {
    return { kind: "Busy", detail: `the cluster is ${ledger.operation.kind === "Stop" ? "stopping" : "starting"}` };
  }
  const startsAgain = ledger.stopped && ledger.pendingRestore && !spec.suspend && spec.replicas > 0;
  if (startsAgain || expectsAutomaticRestore(cluster, ledger))
    return { kind: "Busy", detail: "the cluster is about to be restored" };
  if (ledger.stopped) return { kind: "Stopped", detail: "the cluster is stopped" };
  if (ledger.changing) return { kind: "Busy", detail: "the cluster is adding, removing or replacing members" };
  if (ledger.formedSize === undefined) return forming;
  const loss = describeUnresolvedLoss(ledger);
  return loss === undefined ? undefined : { kind: "StateLost", detail: loss };
}

/**
 * The cluster's planner resumes a JetJob's waiting job even if the cause of the suspension is unknown, once the member
 * list has settled. The exception is the job of the lock's holder, which may have been suspended for a copy.
 */
function clusterResumedJobs({ spec }: JetCluster, ledger: Ledger): string[] {
  const { jobs, jobLock, quorumBase, formedSize, members = [] } = ledger;
  const present = workingSize({ size: formedSize, members }) ?? 0;
  const waiting = (jobs?.waiting ?? []).filter(
    ({ name, size }) =>
      jobLock === undefined ||
      name !== engineNameOf(jobLock) ||
      spec.jobs.resume === "Manual" ||
      present < majorityOf(Math.max(quorumBase, size)),
  );
  return [...new Set([...suspendedJobs(ledger), ...waiting].map(({ id }) => id).concat(ledger.jobsOnHold ?? []))];
}
