import type { Task } from "../../api/archive/task.ts";
import { beginRequestPath } from "../../api/jetcluster/archive-pod-requests.ts";
import { chosenMark } from "../../copies/catalog.ts";
import { choose } from "../../copies/choose.ts";
import { ProgressMeter } from "../cluster/progress-meter.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import { totalsOf } from "../cluster/time-left.ts";
import { archivedFiles, type Manifest } from "../format/manifest.ts";
import { describeCopy } from "../object-storage/describe-copies.ts";
import { type Restored, restoreCluster } from "../restore/restore.ts";
import { markGeneration } from "../volume/generation-directories.ts";
import { openGeneration, openManifest } from "../volume/verified-generations.ts";
import { listVolume } from "../volume/volume-catalog.ts";
import { countLanes } from "../worker/count-lanes.ts";
import { startLanes } from "../worker/lane-threads.ts";
import { type ArchiveJobResult, buildJobResult, shortList, truncateToBytes, withLimit } from "./build-job-result.ts";
import { streamCounts } from "./concurrency-limits.ts";
import type { TaskContext } from "./save-task.ts";

/**
 * Reads every byte of the copy.
 * @throws ArchiveError
 */
export async function runCheckTask(task: Task<"check">, context: ReadContext): Promise<ArchiveJobResult> {
  const startedAt = performance.now();
  const { manifest } = await openCopy(openGeneration, task, context);
  return buildJobResult({ ...nameOf(task), manifest }, startedAt);
}

/**
 * Opens exactly the archive that was recorded at save time, and restores it into the cluster while it verifies it.
 * It can be repeated after a failure at any point, and it starts no jobs.
 * @throws ArchiveError, ArchiveRefusedError, ClusterNotWholeError, EngineError, MalformedError, NoAnswerError
 */
export async function runRestoreTask(task: Task<"restore">, context: TaskContext): Promise<ArchiveJobResult> {
  const { access, health, signal } = context;
  const { directory, uid, nonce, chosenAt } = task;
  const include = task.protectsStores ? [] : task.include;
  const startedAt = performance.now();
  if (task.isLastStop) await requireNewestCopy(directory, uid, nonce);
  // Damage that appears halfway leaves only members without clients, but a MapStore would have received the writes.
  const generation = await openCopy(include.length > 0 ? openGeneration : openManifest, task, context);
  await using lanes = startLanes(countLanes(access.members.length), access, signal);
  health.ready();
  const hosts = task.members.map(({ host }) => host);
  if (task.isStandby) await health.waitForRequest(beginRequestPath(nonce, hosts), signal);
  const work = { cluster: access, streams: streamCounts.restore, lanes, signal, onProgress: health.progress };
  const restored = await restoreCluster({ ...task, include, ...work }, generation);
  // Only an outdated ledger needs the mark, so a full volume must not fail the restore.
  if (chosenAt !== undefined) await markGeneration(generation, chosenMark(uid, chosenAt)).catch(() => {});
  const { manifest } = generation;
  const skipped = restored.skipped && { dropped: shortList(restored.skipped) };
  // The list of jobs may need all the room in the result.
  const { journals: _, ...result } = buildJobResult({ ...nameOf(task), manifest }, startedAt);
  return withLimit({ ...result, ...summarizeRestoredJobs(manifest, restored), ...skipped }, lanes);
}

type ReadContext = Omit<TaskContext, "access">;

const nameOf = ({ generation, nonce, digest }: Task<"check" | "restore">) => ({ number: generation, nonce, digest });

function openCopy(open: typeof openGeneration, task: Task<"check" | "restore">, { health, signal }: ReadContext) {
  let meter: ProgressMeter | undefined;
  return open(task, nameOf(task), {
    signal,
    onFound: (manifest) => {
      meter = new ProgressMeter("reading back", totalsOf(archivedFiles(manifest)), health.progress);
    },
    onBlock: (counts) => meter?.add(counts),
    onFile: () => meter?.endStructure(),
  });
}

/** @throws ArchiveRefusedError, ArchiveIoError */
export async function requireNewestCopy(volume: string, uid: string, noted: string): Promise<void> {
  const { rival } = choose(await listVolume(volume), { kind: "start", uid, noted });
  if (!rival) return;
  const observed = `the volume has ${describeCopy(rival)}, which is newer than the recorded archive`;
  throw new ArchiveRefusedError("NewerCopyExists", observed, "choose the copy to start from");
}

/**
 * Summarizes the restored Jet jobs for the result. It includes at most one list of jobs, so that the result fits into
 * the termination message. The operator cannot parse a truncated message, and would restore the archive repeatedly.
 */
export function summarizeRestoredJobs(manifest: Manifest, { exportedSnapshots, withoutState = [] }: Restored) {
  if (exportedSnapshots === undefined) return { names: [], ...previousJobStates(manifest) };
  return { names: [], exportedSnapshots, withoutState: truncateToBytes(withoutState) };
}

/** The number of job IDs that fit into the termination message. */
const maxListedJobIds = 150;

/**
 * Reports which jobs were running when the archive was made. The operator's ledger has this information only for jobs
 * that the operator stopped itself.
 */
function previousJobStates({ jobs }: Manifest): Pick<ArchiveJobResult, "ran" | "rested"> {
  const jobIds = (wasSuspended: boolean) =>
    jobs.filter(({ statusBefore }) => (statusBefore === "SUSPENDED") === wasSuspended).map(({ id }) => id);
  const ran = jobIds(false);
  const rested = jobIds(true);
  if (Math.min(ran.length, rested.length) > maxListedJobIds) return {};
  return ran.length < rested.length ? { ran } : { rested };
}
