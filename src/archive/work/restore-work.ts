import { openGeneration } from "../keep-generation.ts";
import type { Manifest } from "../manifest.ts";
import { Meter } from "../progress.ts";
import { type Restored, restoreCluster } from "../restore.ts";
import type { RestoreTask } from "./arguments.ts";
import { fitting, resultOf, type Saved, shortList, totalOf } from "./result.ts";
import type { SaveOptions } from "./save-work.ts";
import { streams } from "./streams.ts";

/**
 * Opens exactly the archive that was recorded at save time, verifies all of it, and then restores it into the cluster.
 * It can be repeated after a failure at any point, and it starts no jobs. A `check` task ends after the verification.
 * @throws ArchiveError, ArchiveRefusedError, ClusterNotWholeError, EngineError, MalformedError, NoAnswerError
 */
export async function restore(task: RestoreTask, { access, health, signal }: SaveOptions): Promise<Saved> {
  const { directory, owner, nonce, digest, mostQuorum, jobs, mapStores, include, unrestorable } = task;
  const noted = { number: task.generation, nonce, digest };
  const began = performance.now();
  let meter: Meter | undefined;
  const generation = await openGeneration({ directory, owner }, noted, {
    signal,
    onFound: (manifest) => {
      meter = new Meter("reading back", totalOf(manifest, "entries"), health.progress);
    },
    onBlock: (counts) => meter?.add(counts),
  });
  if (task.does === "check") return resultOf({ ...noted, manifest: generation.manifest }, began);
  health.ready();
  const lowered = mostQuorum === undefined ? {} : { mostQuorum };
  const options = { streams: streams.restore, mapStores, include, unrestorable, signal, onProgress: health.progress };
  const request = { cluster: access, ...options, ...lowered, ...(jobs && { jobs }) };
  const restored = await restoreCluster(request, generation);
  const { manifest } = generation;
  const skipped = restored.skipped && { dropped: shortList(restored.skipped) };
  return { ...resultOf({ ...noted, manifest }, began), ...jobsRestored(manifest, restored), ...skipped };
}

/**
 * Returns at most one list of jobs for the result. A truncated termination message cannot be parsed, and the archive
 * would then be restored again and again.
 */
export function jobsRestored(manifest: Manifest, { exportedSnapshots, withoutState = [] }: Restored) {
  if (exportedSnapshots === undefined) return { names: [], ...jobsBefore(manifest) };
  return { names: [], exportedSnapshots, withoutState: fitting(withoutState) };
}

/** The number of job IDs that fit into the termination message. */
const namedAtMost = 150;

/**
 * Reports which jobs were running when the archive was made. The operator's ledger has this information only for jobs
 * that the operator stopped itself.
 */
function jobsBefore({ jobs }: Manifest): Pick<Saved, "ran" | "rested"> {
  const idsOf = (isResting: boolean) =>
    jobs.filter(({ statusBefore }) => (statusBefore === "SUSPENDED") === isResting).map(({ id }) => id);
  const [ran, rested] = [idsOf(false), idsOf(true)];
  if (Math.min(ran.length, rested.length) > namedAtMost) return {};
  return ran.length < rested.length ? { ran } : { rested };
}
