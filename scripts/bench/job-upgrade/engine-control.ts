/** Watches and controls a job directly through a member, without the operator. */

import { port } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { createEngineJobs, createPooledJobsClient, type JobStatus } from "../../../src/engine/jobs/client.ts";
import type { JobId } from "../../../src/engine/jobs/job-id.ts";
import type { Answer } from "../../../src/engine/known-or-unknown.ts";
import { PermanentFailure, until } from "../../../test/cluster/run.ts";
import { rolloutMillis } from "../../../test/e2e/support/jobs/jet-jobs.ts";
import type { TestedCluster } from "../../../test/e2e/support/members/jet-clusters.ts";

export interface EngineControl extends Disposable {
  /** Returns the time at which the job was first seen to have stopped running. */
  waitForSuspension(id: JobId, signal: AbortSignal): Promise<number>;
  /** Suspends the job, resumes it as soon as the engine allows it, and returns the time in between. */
  suspendAndResume(id: JobId, signal: AbortSignal): Promise<number>;
  /** Waits until the job has completed a snapshot that began after this time. */
  waitForSnapshot(id: JobId, after: number, signal: AbortSignal): Promise<void>;
}

/** A short suspension can end between two polls. The job has then been canceled, or is starting again. */
const statusesAfterSuspension: readonly JobStatus[] = ["SUSPENDED", "FAILED", "STARTING"];
const suspensionPollMillis = 25;

/** The cluster must have no NetworkPolicy. */
export async function connectToEngine(cluster: TestedCluster): Promise<EngineControl> {
  const [pod] = await cluster.pods();
  const target = { address: { host: pod?.status.podIP ?? "", port: port.member }, clusterName: cluster.name };
  const commands = createEngineJobs();
  const polls = createPooledJobsClient();
  const waitForSuspension = (id: JobId, signal: AbortSignal) =>
    poll(`job ${id} to be suspended`, { everyMillis: suspensionPollMillis, signal }, async () => {
      const job = unwrap(await polls.list(target, signal)).jobs.find((each) => each.id === id);
      return job && statusesAfterSuspension.includes(job.status) ? Date.now() : undefined;
    });
  return {
    waitForSuspension,
    async suspendAndResume(id, signal) {
      unwrap(await commands.suspend(target, id, signal));
      const suspendedAt = await waitForSuspension(id, signal);
      unwrap(await commands.resume(target, id, signal));
      return suspendedAt;
    },
    async waitForSnapshot(id, after, signal) {
      await poll(`a snapshot of job ${id}`, { everyMillis: 500, signal }, async () => {
        const details = unwrap(await polls.details(target, [id], signal)).get(id);
        const record = details && unwrap(details.record);
        if (record?.lastSnapshotFailure) throw new Error(`the last snapshot failed: ${record.lastSnapshotFailure}`);
        return (record?.snapshot?.stats?.startedAt ?? 0) > after || undefined;
      });
    },
    [Symbol.dispose]: () => polls.closeConnection(target.address),
  };
}

/** Like `until`, but stops when the signal is aborted. */
export function poll<T>(
  what: string,
  { everyMillis, signal }: { readonly everyMillis: number; readonly signal: AbortSignal },
  probe: () => Promise<T | undefined>,
): Promise<T> {
  const unlessAborted = () => (signal.aborted ? Promise.reject(new PermanentFailure(`${what}: stopped`)) : probe());
  return until(what, unlessAborted, { timeoutMillis: rolloutMillis, everyMillis });
}

export function unwrap<T>(answer: Answer<T>): T {
  if (!answer.known) throw new Error(answer.reason);
  return answer.value;
}
