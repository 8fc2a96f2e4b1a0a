import type { AddressPolicy } from "../../engine/addresses.ts";
import { UsageError } from "../command/arguments.ts";
import type { Output } from "../command/command.ts";
import { type BackupTask, parseTask, type Task } from "./arguments.ts";
import { backUp } from "./backup-work.ts";
import { serveHealth } from "./health.ts";
import { lastWordsOf, speak } from "./last-words.ts";
import { membersNow } from "./members-now.ts";
import { progressLog } from "./progress-log.ts";
import { restore } from "./restore-work.ts";
import { save } from "./save-work.ts";

export interface WorkOptions {
  readonly output: Output;
  readonly signal: AbortSignal;
  /** The path of the pod's termination message file, which the kubelet copies into the pod's status. */
  readonly lastWords: string;
  /** The addresses that may be connected to. By default, pod addresses are allowed and loopback is rejected. */
  readonly addresses?: AddressPolicy;
}

/**
 * Runs `archive save`, `archive backup`, `archive restore` or `archive check` in the operator's Job. The result or the
 * error is written to the pod's termination message.
 * @returns the exit code: 0 on success, 1 on failure, 2 for invalid arguments
 */
export async function runWork(does: Task["does"], argv: readonly string[], options: WorkOptions): Promise<number> {
  try {
    const task = parseTask(does, argv);
    const result = JSON.stringify(await perform(task, options));
    options.output.print(`${result}\n`);
    await speak(options.lastWords, result, options.output);
    return 0;
  } catch (error) {
    const text = lastWordsOf(error);
    options.output.complain(`${text}\n`);
    await speak(options.lastWords, text, options.output);
    return error instanceof UsageError ? 2 : 1;
  }
}

async function perform(given: Task, { output, signal, addresses }: WorkOptions) {
  const log = given.does === "backup" ? progressLog(output.complain) : undefined;
  await using health = await serveHealth(given.healthPort, log);
  const task = given.does === "backup" ? await withMembers(given) : given;
  const access = { clusterName: task.clusterName, members: task.members, ...(addresses && { addresses }) };
  const options = { access, health, signal };
  if (task.does === "save") return await save(task, options);
  return task.does === "backup" ? await backUp(task, options) : await restore(task, options);
}

async function withMembers(task: BackupTask): Promise<BackupTask> {
  if (!task.membersOf) return task;
  const members = await membersNow(task.membersOf);
  return { ...task, members, size: members.length };
}
