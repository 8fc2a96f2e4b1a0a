import type { V1Job } from "@kubernetes/client-node";
import type { MapStores } from "../../api/map-stores.ts";
import { annotation, archiveContainerName, childNames, port } from "../../api/names.ts";
import type { DeclaredNames } from "../../hazelcast/structure-config.ts";
import { type ArchiveWorkKind, runOf } from "../evidence/archive.ts";
import type { RestoreRequest } from "../evidence/restore-request.ts";
import { type ArchiveStep, archiveDirectory, archivePod, backupDirectory } from "./archive-pod.ts";
import type { DesiredContext } from "./context.ts";
import { childMetadata } from "./metadata.ts";
import { storageArguments } from "./object-storage.ts";
import { podAdmission, podAdmissionHash } from "./pod-admission.ts";
import { downloadStep, pinArguments } from "./requested-restore.ts";

export interface ArchiveTask {
  readonly does: ArchiveWorkKind;
  readonly nonce: string;
  /** What the members call their cluster. */
  readonly clusterName: string;
  /** By the members' own configuration: the spec may have been edited since. */
  readonly mapStores: MapStores;
  /** Members of the cluster. */
  readonly size: number;
  /** Their addresses: hosts, all on the member port. */
  readonly members: readonly string[];
  /** The archive that is restored or checked and no other, with the sha-256 of its manifest. */
  readonly generation?: number;
  readonly digest?: string;
  /** Its jobs need no more members than these, where the user has accepted that. */
  readonly mostQuorum?: number;
  /** Its jobs come back as state alone: they are of another line of the engine. */
  readonly asSnapshots?: true;
  /** Of a save: nonce of the archive that the ledger names, which stays whatever `keep` says. */
  readonly noted?: string;
  /** Of a save: ids of jobs that do not come to rest, and are saved as of their last whole snapshot. */
  readonly busy?: readonly string[];
  /** Beside busy jobs: a client that cannot be kept out does not matter, for there is no other chance to save anything. */
  readonly clients?: "Any";
  /** Of a save, for the same reason: a damaged snapshot of one job does not matter. */
  readonly snapshots?: "Any";
  /** For a save: the configurations in the members' file. All others were added at run time. */
  readonly declared?: DeclaredNames;
  /** For a save: the entries that write-behind MapStores cannot write are given up. */
  readonly dropsUnwritten?: true;
  /** For a restore: the data structures that the members reject are skipped. */
  readonly skipsUnrestorable?: true;
  /** For `select`: the backup that is verified on the volume or downloaded from the bucket. */
  readonly requested?: RestoreRequest;
}

/** A save waits until the jobs are suspended, which may take hours; the planner watches the time that the cluster stands still. */
const idleSeconds = 86_400;

/**
 * The Kubernetes Job that saves to the archive's volume, or restores from it, in the operator's own image. Tried once:
 * what comes after a failure is decided by the planner. It has no rights in Kubernetes.
 */
export function archiveJob(context: DesiredContext, task: ArchiveTask): V1Job {
  const { cluster } = context;
  const { archive } = cluster.spec.losslessRestart;
  const names = childNames(cluster.metadata.name);
  const metadata = childMetadata(context, names.archiveJob);
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: {
      ...metadata,
      // A queue for Jobs knows by such a label which ones are its own.
      labels: { ...podAdmission(cluster.spec).labels, ...metadata.labels },
      annotations: {
        [annotation.archiveRun]: runOf(task.does, task.nonce),
        [annotation.admissionHash]: podAdmissionHash(cluster.spec),
      },
    },
    spec: {
      backoffLimit: 0,
      completions: 1,
      parallelism: 1,
      activeDeadlineSeconds: archive.deadlineSeconds + (task.does === "save" ? idleSeconds : 0),
      template: archivePod(context, stepOf(context, task)),
    },
  };
}

function stepOf(context: DesiredContext, task: ArchiveTask): ArchiveStep {
  if (task.requested) {
    const { number: generation, nonce, digest } = task.requested;
    const args = argumentsOf(context, { ...task, does: "check", generation, nonce, digest });
    return downloadStep(context, task.requested) ?? { name: archiveContainerName, args };
  }
  const { restoreFrom } = context.cluster.spec;
  if (task.does !== "fetch" || !restoreFrom) return { name: archiveContainerName, args: argumentsOf(context, task) };
  const { namespace, name } = context.cluster.metadata;
  const args = [
    "download",
    ...storageArguments(context, restoreFrom.s3, "spec.restoreFrom.s3"),
    `--directory=${backupDirectory}`,
    `--owner=${namespace}/${name}`,
    ...(restoreFrom.name === undefined ? [] : [`--name=${restoreFrom.name}`]),
    ...(restoreFrom.ifNoBackup === "StartEmpty" ? ["--allow-empty"] : []),
  ];
  return { name: archiveContainerName, args, storage: restoreFrom.s3 };
}

function argumentsOf(context: DesiredContext, task: ArchiveTask): string[] {
  const { archive } = context.cluster.spec.losslessRestart;
  const common = [
    `--directory=${archiveDirectory}`,
    `--nonce=${task.nonce}`,
    `--cluster-name=${task.clusterName}`,
    `--namespace=${context.cluster.metadata.namespace}`,
    `--name=${context.cluster.metadata.name}`,
    `--health-port=${port.archiveHealth}`,
    `--map-stores=${JSON.stringify(task.mapStores)}`,
    ...(archive.maps.include ?? []).map((name) => `--include=${name}`),
    ...task.members.map((host) => `--member=${host.includes(":") ? `[${host}]` : host}:${port.member}`),
  ];
  if (task.does !== "save") {
    const lowered = task.mostQuorum === undefined ? [] : [`--most-quorum=${task.mostQuorum}`];
    const named = [`--generation=${task.generation}`, `--digest=${task.digest}`];
    const skipped = task.skipsUnrestorable ? ["--unrestorable=Skip"] : [];
    return [
      task.does,
      ...common,
      ...named,
      ...lowered,
      ...skipped,
      ...(task.asSnapshots ? ["--jobs=AsSnapshots"] : []),
    ];
  }
  return [
    "save",
    ...common,
    `--uid=${context.cluster.metadata.uid}`,
    `--size=${task.size}`,
    `--keep=${archive.keep}`,
    ...(task.noted === undefined ? [] : [`--noted=${task.noted}`]),
    ...pinArguments(context),
    ...archive.maps.exclude.map((name) => `--exclude=${name}`),
    ...(task.busy ?? []).map((id) => `--busy=${id}`),
    ...(task.clients === undefined ? [] : [`--clients=${task.clients}`]),
    ...(task.snapshots === undefined ? [] : [`--snapshots=${task.snapshots}`]),
    ...(task.declared ? [`--declared=${JSON.stringify(task.declared)}`] : []),
    ...(task.dropsUnwritten ? ["--unwritten=Drop"] : []),
  ];
}
