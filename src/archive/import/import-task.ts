/** Implements the task `import`. See docs/design/jet-jobs.md#imports. */

import { unchangedExitCode } from "../../api/archive/restored-part.ts";
import type { Task } from "../../api/archive/task.ts";
import { ClusterNotWholeError } from "../../engine/maps/client.ts";
import { NoAnswerError } from "../../engine/protocol/errors.ts";
import { deleteExportedSnapshot, readRegisteredSummary } from "../cluster/exported-snapshots.ts";
import { writeReport } from "../cluster/write-report.ts";
import { isOutage } from "../jar/fetch-jar.ts";
import { type ProgramOptions, reportFailure, reportSuccess, toFailure } from "../job/report-result.ts";
import { requireHeapRoom } from "../partial/check-heap-room.ts";
import { restoreContext } from "../partial/command.ts";
import { type LocalCopy, openLocalCopy } from "../partial/local-copy.ts";
import type { RestorablePart } from "../partial/restorable-part.ts";
import { jobPart } from "../partial/restore-one-job.ts";
import { type RestoreContext, requireTargetCluster, writeParts } from "../partial/restore-part.ts";
import { chooseCopy, copyField } from "./choose-copy.ts";
import { describeImportedCopy } from "./describe-imported-copy.ts";
import { importedMap } from "./imported-map.ts";

/** @returns the exit code: 0 on success, 3 for a failure before the first write, and 1 for a later one */
export async function runImportTask(task: Task<"import">, options: ProgramOptions): Promise<number> {
  const { signal } = options;
  let failureCode = unchangedExitCode;
  const beforeFirstWrite = () => {
    failureCode = 1;
  };
  try {
    await importCopy(task, { ...restoreContext(task, options), beforeFirstWrite });
    await reportSuccess({ outcome: "Done" }, options);
    return 0;
  } catch (error) {
    const isTransient =
      signal.aborted || isOutage(error) || error instanceof NoAnswerError || error instanceof ClusterNotWholeError;
    const failure = toFailure(signal.aborted ? signal.reason : error);
    await reportFailure({ ...failure, ...(isTransient && { isTransient: true }) }, options);
    return failureCode;
  }
}

/** Everything that can refuse the import comes before its first write. */
async function importCopy(task: Task<"import">, context: RestoreContext): Promise<void> {
  const { signal } = context;
  await using cleanup = new AsyncDisposableStack();
  const chosen = await chooseCopy(task, signal);
  const copy = await openLocalCopy({ ...task, ...chosen, encryptionField: copyField }, cleanup, signal);
  const found = await describeImportedCopy(copy, chosen, task);
  const maps = task.maps.map((map) => importedMap(copy, map));
  const state = task.writes === "State" ? [await importedState(copy, task)] : [];
  const written = task.writes === "State" ? state : maps;
  await copy.fetch(written.flatMap(({ collections }) => collections));
  using cluster = await context.connect(signal);
  const view = await requireTargetCluster(cluster, task, copy.manifest);
  await requireHeapRoom(cluster, [...state, ...maps], context.heaps);
  for (const map of maps) await map.check(cluster.maps);
  await writeParts({ maps: cluster.maps, view }, written, copy, context);
  await writeReport(cluster.maps, task, { kind: "Imported", members: [...view.members], copy: found });
}

/** The snapshot's name is reserved for this request, so another state under it is from an attempt that was never recorded. */
async function importedState(copy: LocalCopy, { job, snapshot }: Task<"import">): Promise<RestorablePart> {
  const part = await jobPart(copy, { name: job, target: snapshot });
  return {
    ...part,
    async write(maps, options) {
      const listed = await readRegisteredSummary(maps, snapshot);
      if (listed && !listed.equals(part.summary)) await deleteExportedSnapshot(maps, snapshot);
      return await part.write(maps, options);
    },
  };
}
