/** The entry point of the object storage bundle. It runs the tasks and the users' commands that may need a bucket. */

import { invalidTaskExitCode, type TaskResult } from "../../api/archive/result.ts";
import type { Task } from "../../api/archive/task.ts";
import { formatShortSize } from "../../lib/format-numbers.ts";
import { printableName } from "../../terminal/escape-control-characters.ts";
import { inventoryOf } from "../command/build-archive-inventory.ts";
import { formatGenerationList } from "../command/format-generation-list.ts";
import { jsonText } from "../command/format-json-output.ts";
import { summarizeGeneration } from "../command/generation-summary.ts";
import { UsageError } from "../command-line/parse-command-line.ts";
import { admitCopy } from "../encryption/admit-copy.ts";
import { runImportTask } from "../import/import-task.ts";
import { fetchJar, isOutage } from "../jar/fetch-jar.ts";
import {
  type ProgramOptions,
  reportFailure,
  reportSuccess,
  toFailure,
  writeTerminationMessage,
} from "../job/report-result.ts";
import { runPartialTask } from "../partial/command.ts";
import { createThrottle } from "../save/throttle.ts";
import { listVolume } from "../volume/volume-catalog.ts";
import { parseStorageCommand, type StorageCommand, storageUsage } from "./arguments.ts";
import { type Storage, storageOwner } from "./bucket-generations-and-owner.ts";
import { verifyInBucket } from "./download.ts";
import { catchUp } from "./latest/catch-up.ts";
import { describeMarks, listBucketCopies } from "./latest/stops-and-marks.ts";
import { openBucket } from "./open-bucket.ts";
import { findCopy } from "./search/find-copy.ts";
import { downloadTo, type TransferResult, uploadFrom } from "./transfer-tasks.ts";

type StorageTask = Task<"upload" | "download" | "catch-up" | "search" | "search-newer" | "inventory" | "fetch-jar">;

/** The conventional exit code after SIGTERM. It must differ from 1, on which the backup Job gives up without a retry. */
const interruptedExitCode = 143;

function exitCodeFor(error: unknown, { signal }: ProgramOptions): number {
  if (signal.aborted) return interruptedExitCode;
  return error instanceof UsageError ? invalidTaskExitCode : 1;
}

/** @returns the exit code: 0 on success, 1 on failure, 2 for an invalid setting, 143 if the signal interrupted it */
export async function runStorageTask(
  task: StorageTask | Task<"contents" | "restore-one" | "import">,
  options: ProgramOptions,
): Promise<number> {
  if (task.kind === "contents" || task.kind === "restore-one") return runPartialTask(task, options);
  if (task.kind === "import") return runImportTask(task, options);
  try {
    await reportSuccess(await runTask(task, options.signal), options);
    return 0;
  } catch (error) {
    const failure = { ...toFailure(error), ...(isOutage(error) && { isTransient: true as const }) };
    await reportFailure(failure, options);
    return exitCodeFor(error, options);
  }
}

async function runTask(task: StorageTask, signal: AbortSignal): Promise<TaskResult> {
  switch (task.kind) {
    case "upload":
    case "download":
      return transfer(task, signal);
    case "catch-up":
      return { outcome: "Copy", ...(await inBucket(task, (storage) => catchUp(storage, task, signal))) };
    case "search":
    case "search-newer":
      return findCopy(task, signal);
    case "inventory":
      return { outcome: "Inventory", ...inventoryOf(await listCopies(task, signal)) };
    case "fetch-jar":
      await fetchJar(task, signal);
      return { outcome: "Done" };
  }
}

async function inBucket<T>(
  { bucket: settings, bytesPerSecond }: Pick<Task<"upload">, "bucket" | "bytesPerSecond">,
  work: (storage: Storage) => Promise<T>,
): Promise<T> {
  const throttle = bytesPerSecond === undefined ? undefined : createThrottle(bytesPerSecond);
  using bucket = await openBucket(settings.location, settings, throttle);
  return await work({ bucket, prefix: settings.location.prefix });
}

function transfer(task: Task<"upload" | "download">, signal: AbortSignal) {
  return inBucket(task, (storage) =>
    task.kind === "upload" ? uploadFrom(storage, task, signal) : downloadTo(storage, task, signal),
  );
}

function listCopies({ place, verify, encryption }: Task<"inventory">, signal: AbortSignal) {
  if (typeof place === "string") return listVolume(place);
  return inBucket({ bucket: place }, async (storage) => {
    const found = await listBucketCopies(storage, signal);
    const named = found.find(({ nonce }) => nonce === verify);
    if (named?.content.kind === "complete") await admitCopy(named.content, encryption);
    if (verify !== undefined) await verifyInBucket(named?.folder ?? storage, named, signal);
    return found.map((copy) => ({ ...copy, note: describeMarks(copy) }));
  });
}

/**
 * Runs `archive upload`, `archive download`, or `archive list` for a bucket's URL.
 * @returns the exit code, as `runStorageTask` does
 */
export async function runStorageCommand(argv: readonly string[], options: ProgramOptions): Promise<number> {
  const { output } = options;
  if (argv.includes("--help")) {
    output.print(storageUsage);
    return 0;
  }
  try {
    await runCommand(parseStorageCommand(argv), options);
    return 0;
  } catch (error) {
    await reportFailure(toFailure(error), options);
    if (error instanceof UsageError) output.printError(`\n${storageUsage}`);
    return exitCodeFor(error, options);
  }
}

async function runCommand({ task, json }: StorageCommand, options: ProgramOptions): Promise<void> {
  const { output, signal } = options;
  if (task.kind === "list") {
    const { owner, generations } = await inBucket(task, async (storage) => ({
      owner: await storageOwner(storage, signal),
      generations: (await listBucketCopies(storage, signal)).map(summarizeGeneration),
    }));
    return output.print(json ? jsonText({ owner, generations }) : formatGenerationList(owner, generations));
  }
  const result = await transfer(task, signal);
  const { outcome, ...facts } = result;
  const printed = outcome === "NoCopy" ? { noBackup: true, ...facts } : facts;
  output.print(json ? jsonText(printed) : formatTransfer(task.kind, result));
  await writeTerminationMessage(result, options);
}

function formatTransfer(kind: "upload" | "download", result: TransferResult | TaskResult<"NoCopy">): string {
  if (result.outcome === "NoCopy") return `There is no backup in ${result.location} yet.\n`;
  const { generation, entries, storedBytes, location, removed = 0, notRemoved, otherWriter, skipped } = result;
  const what = `Generation ${generation}: ${entries} entries, ${formatShortSize(storedBytes)}`;
  const lines = [
    kind === "upload" ? `${what}, uploaded to ${location}` : `${what}, downloaded from ${location} and verified`,
    ...(removed > 0 ? [`Older generations removed: ${removed}`] : []),
    ...(notRemoved === undefined ? [] : [`Not removed: ${printableName(notRemoved)}`]),
    ...(otherWriter === undefined ? [] : [`The prefix is shared: ${printableName(otherWriter)}`]),
    ...(skipped === undefined ? [] : [`Skipped: ${printableName(skipped)}`]),
  ];
  return `${lines.join("\n")}\n`;
}
