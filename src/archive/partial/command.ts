/** Implements `archive contents` and `archive restore-one`. See docs/decisions/0091-restore-one-map-or-job.md. */

import { unchangedExitCode } from "../../api/jetcluster/partial-restore-reports.ts";
import type { AddressPolicy } from "../../engine/allowed-address-policy.ts";
import { createHeapClient } from "../../engine/metrics/heap-client.ts";
import { createEngineRest } from "../../engine/rest/client.ts";
import type { Output } from "../command/inspect-volume.ts";
import { UsageError } from "../command-line/parse-command-line.ts";
import { connectWithRetries } from "../job/copy-snapshot-task.ts";
import { progressLog } from "../job/progress-log.ts";
import { resolveMembers, withoutDroppedMember } from "../job/resolve-member-addresses.ts";
import { formatTerminationMessage, writeTerminationMessage } from "../job/termination-message.ts";
import { withFieldNames } from "../object-storage/spec-fields-in-errors.ts";
import { type PartialTask, parsePartialTask } from "./arguments.ts";
import { awaitRecord } from "./await-record.ts";
import { listContents } from "./list-contents.ts";
import { openLocalCopy } from "./local-copy.ts";
import { restorePart } from "./restore-part.ts";

interface PartialOptions {
  readonly output: Output;
  readonly signal: AbortSignal;
  readonly terminationMessagePath: string | undefined;
  /** By default, pod addresses are allowed and loopback is rejected. */
  readonly addresses?: AddressPolicy;
  readonly recordWaitMillis?: number;
}

/** @returns the exit code: 0 on success, 2 for invalid arguments, 3 for a failure before the first write, and 1 for a later one */
export async function runPartialCommand(argv: readonly string[], options: PartialOptions): Promise<number> {
  const { output, signal, terminationMessagePath } = options;
  const report = async (print: Output["print"], text: string) => {
    print(`${text}\n`);
    if (terminationMessagePath !== undefined) await writeTerminationMessage(terminationMessagePath, text, output);
  };
  let failureCode = unchangedExitCode;
  let task: PartialTask | undefined;
  try {
    task = parsePartialTask(argv);
    const result = await runTask(task, options, () => {
      failureCode = 1;
    });
    await report(output.print, JSON.stringify(result));
    return 0;
  } catch (error) {
    const problem = formatTerminationMessage(signal.aborted ? signal.reason : error);
    const specField = task?.source.specField;
    await report(output.printError, specField ? withFieldNames(problem, specField) : problem);
    return error instanceof UsageError ? 2 : failureCode;
  }
}

async function runTask(task: PartialTask, options: PartialOptions, beforeFirstWrite: () => void) {
  const { output, signal, addresses } = options;
  await using cleanup = new AsyncDisposableStack();
  // This precedes every outcome, so that the plugin cannot delete a finished Job while its record is being written.
  if (task.kind === "restore-one") await awaitRecord(task, cleanup, signal, options.recordWaitMillis);
  const copy = await openLocalCopy(task.source, cleanup, signal);
  if (task.kind === "contents") return await listContents(copy);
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
  return await restorePart(task, copy, {
    connect,
    heaps: createHeapClient(addresses),
    signal,
    onProgress,
    beforeFirstWrite,
  });
}
