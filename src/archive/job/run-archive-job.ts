import type { AddressPolicy } from "../../engine/allowed-address-policy.ts";
import { createEngineRest } from "../../engine/rest/client.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import type { Output } from "../command/inspect-volume.ts";
import { UsageError } from "../command-line/parse-command-line.ts";
import { runMigrateTask } from "../migration/migrate-task.ts";
import { type BackupTask, parseTask, type Task } from "./arguments.ts";
import { runBackupTask } from "./backup-task.ts";
import { runCopySnapshotTask } from "./copy-snapshot-task.ts";
import { serveHealth } from "./health-server.ts";
import { progressLog } from "./progress-log.ts";
import { resolveMembers, withoutDroppedMember } from "./resolve-member-addresses.ts";
import { runRestoreTask } from "./restore-task.ts";
import { runSaveTask } from "./save-task.ts";
import { formatTerminationMessage, writeTerminationMessage } from "./termination-message.ts";

export interface ArchiveJobOptions {
  readonly output: Output;
  readonly signal: AbortSignal;
  /** The path of the pod's termination message file, which the kubelet copies into the pod's status. */
  readonly terminationMessagePath: string;
  /** The addresses that may be connected to. By default, pod addresses are allowed and loopback is rejected. */
  readonly addresses?: AddressPolicy;
}

/**
 * Runs `archive save`, `backup`, `restore`, `check` or `copy-snapshot` in the operator's Job. The result or the error
 * is written to the pod's termination message.
 * @returns the exit code: 0 on success, 1 on failure, 2 for a failure that the backup Job must not retry
 */
export async function runArchiveJob(
  kind: Task["kind"],
  argv: readonly string[],
  options: ArchiveJobOptions,
): Promise<number> {
  try {
    const task = parseTask(kind, argv);
    const result = JSON.stringify(await runTask(task, options));
    options.output.print(`${result}\n`);
    await writeTerminationMessage(options.terminationMessagePath, result, options.output);
    return 0;
  } catch (error) {
    const text = formatTerminationMessage(error, kind === "check" ? "CopyUnreadable" : undefined);
    options.output.printError(`${text}\n`);
    await writeTerminationMessage(options.terminationMessagePath, text, options.output);
    return isPermanent(error) ? 2 : 1;
  }
}

function isPermanent(error: unknown): boolean {
  return error instanceof UsageError || (error instanceof ArchiveRefusedError && error.reason === "NotEnoughMemory");
}

async function runTask(given: Task, { output, signal, addresses }: ArchiveJobOptions) {
  if (given.kind === "copy-snapshot") return await runCopySnapshotTask(given, { output, signal, addresses });
  const log = given.kind === "backup" ? progressLog(output.printError) : undefined;
  await using health = await serveHealth(given.healthPort, log);
  if (given.kind === "migrate") return await runMigrateTask(given, { health, output, signal, addresses });
  const task = given.kind === "backup" ? await withResolvedMembers(given, addresses, signal) : given;
  const access = { clusterName: task.clusterName, members: task.members, ...(addresses && { addresses }) };
  const options = { access, health, signal };
  if (task.kind === "save") return await runSaveTask(task, options);
  return task.kind === "backup" ? await runBackupTask(task, options) : await runRestoreTask(task, options);
}

async function withResolvedMembers(
  task: BackupTask,
  addresses: AddressPolicy | undefined,
  signal: AbortSignal,
): Promise<BackupTask> {
  if (!task.membersOf) return task;
  const pods = await resolveMembers(task.membersOf, "the next backup runs when members are running");
  const members = await withoutDroppedMember(pods, createEngineRest(addresses ? { addresses } : {}), signal);
  return { ...task, members, size: members.length };
}
