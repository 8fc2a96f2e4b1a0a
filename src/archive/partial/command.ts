/** Implements the tasks `contents` and `restore-one`. See docs/design/backups.md#partial-restores. */

import { unchangedExitCode } from "../../api/archive/restored-part.ts";
import type { TaskResult } from "../../api/archive/result.ts";
import type { Task } from "../../api/archive/task.ts";
import { createHeapClient } from "../../engine/metrics/heap-client.ts";
import { createEngineRest } from "../../engine/rest/client.ts";
import { connectWithRetries } from "../job/copy-snapshot-task.ts";
import { progressLog } from "../job/progress-log.ts";
import { type ProgramOptions, reportFailure, reportSuccess, toFailure } from "../job/report-result.ts";
import { resolveMembers, withoutDroppedMember } from "../job/resolve-member-addresses.ts";
import { awaitRecord } from "./await-record.ts";
import { listContents } from "./list-contents.ts";
import { openLocalCopy } from "./local-copy.ts";
import { type RestoreContext, restorePart } from "./restore-part.ts";

type PartialTask = Task<"contents" | "restore-one">;

interface PartialOptions extends ProgramOptions {
  readonly recordWaitMillis?: number;
}

/** @returns the exit code: 0 on success, 3 for a failure before the first write, and 1 for a later one */
export async function runPartialTask(task: PartialTask, options: PartialOptions): Promise<number> {
  const { signal } = options;
  let failureCode = unchangedExitCode;
  try {
    const result = await runTask(task, options, () => {
      failureCode = 1;
    });
    await reportSuccess(result, options);
    return 0;
  } catch (error) {
    await reportFailure(toFailure(signal.aborted ? signal.reason : error), options);
    return failureCode;
  }
}

async function runTask(task: PartialTask, options: PartialOptions, beforeFirstWrite: () => void): Promise<TaskResult> {
  const { signal } = options;
  await using cleanup = new AsyncDisposableStack();
  // This precedes every outcome, so that the plugin cannot delete a finished Job while its record is being written.
  if (task.kind === "restore-one") await awaitRecord(task, cleanup, signal, options.recordWaitMillis);
  const copy = await openLocalCopy(task, cleanup, signal);
  if (task.kind === "contents") return { outcome: "Contents", ...(await listContents(copy)) };
  const context = { ...restoreContext(task, options), beforeFirstWrite };
  return { outcome: "PartRestored", ...(await restorePart(task, copy, context)) };
}

export function restoreContext(
  task: Task<"restore-one" | "import">,
  { output, signal, addresses }: ProgramOptions,
): RestoreContext {
  const policy = addresses ? { addresses } : {};
  const findMembers = async (stop: AbortSignal) => {
    const pods = task.membersOf
      ? await resolveMembers(task.membersOf, "check that the cluster is running")
      : task.members;
    return {
      clusterName: task.clusterName,
      members: await withoutDroppedMember(pods, createEngineRest(policy), stop),
      ...policy,
    };
  };
  const connect = (stop: AbortSignal) => connectWithRetries(() => findMembers(stop), stop);
  const onProgress = progressLog(output.printError);
  return { connect, heaps: createHeapClient(addresses), signal, onProgress };
}
