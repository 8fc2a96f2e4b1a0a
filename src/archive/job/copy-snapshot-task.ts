import { setTimeout as pause } from "node:timers/promises";
import type { AddressPolicy } from "../../engine/allowed-address-policy.ts";
import type { CopyReport } from "../../engine/deploy/staging-reports.ts";
import { NoAnswerError } from "../../engine/protocol/errors.ts";
import { createEngineRest } from "../../engine/rest/client.ts";
import { type ClusterAccess, type OpenCluster, openCluster } from "../cluster/connection.ts";
import type { Output } from "../command/inspect-volume.ts";
import { copySnapshot } from "../snapshot/copy-snapshot.ts";
import type { CopySnapshotTask } from "./arguments.ts";
import { resolveMembers } from "./resolve-member-addresses.ts";

interface CopySnapshotOptions {
  readonly output: Output;
  readonly signal: AbortSignal;
  readonly addresses: AddressPolicy | undefined;
}

/** A NetworkPolicy or a service mesh may admit a new pod only some seconds after it has started. */
const connectRetry = { totalMillis: 15_000, pauseMillis: 250 };

/**
 * Copies a job's last snapshot to an exported snapshot of the same cluster.
 * @throws the same errors as `copySnapshot`, and ArchiveRefusedError if no member is found
 */
export async function runCopySnapshotTask(
  task: CopySnapshotTask,
  { output, signal, addresses }: CopySnapshotOptions,
): Promise<CopyReport> {
  const members = task.membersOf
    ? await resolveMembers(task.membersOf, "the copy is retried when members are running")
    : task.members;
  const policy = addresses ? { addresses } : {};
  const access = { clusterName: task.clusterName, members, ...policy };
  return await copySnapshot(task, {
    connect: (stop) => connectWithRetries(access, stop),
    rest: createEngineRest(policy),
    log: (line) => output.printError(`${line}\n`),
    signal,
  });
}

async function connectWithRetries(access: ClusterAccess, signal: AbortSignal): Promise<OpenCluster> {
  const deadline = performance.now() + connectRetry.totalMillis;
  for (;;) {
    try {
      return await openCluster(access, signal);
    } catch (error) {
      if (!(error instanceof NoAnswerError) || signal.aborted || performance.now() > deadline) throw error;
    }
    await pause(connectRetry.pauseMillis, undefined, { signal });
  }
}
