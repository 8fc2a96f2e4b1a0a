/**
 * Samples the item counts of running jobs. The master asks every member for them, so a reconcile never waits for a
 * sample: it requests the next one and uses the last.
 */

import type { MemberTarget } from "../../../engine/jobs/client.ts";
import type { JobLoadClient } from "../../../engine/metrics/job-load-client.ts";
import { type JobFlow, nextJobFlow } from "../../../hazelcast/job-flow.ts";
import type { JobGraph } from "../../../hazelcast/job-graph.ts";
import type { FlowFacts } from "../../core/model/observation.ts";
import { flowTiming } from "../timing.ts";

export interface SampledJob {
  readonly id: string;
  graph?: JobGraph | undefined;
  flow?: JobFlow;
  /** Monotonic times. `dueAt` is infinite while a sample is being taken. */
  dueAt: number;
  expiresAt: number;
}

interface SamplingState {
  readonly clusterKey: string;
  sampledJob?: SampledJob | undefined;
}

export type FlowSampler = (state: SamplingState, target: MemberTarget, jobId: string) => FlowFacts;

export function createFlowSampler(
  client: Pick<JobLoadClient, "graph" | "sample">,
  monotonic: () => number,
  onError: (error: unknown) => void,
): FlowSampler {
  /** The last request to each cluster. Concurrent requests would each need a connection. */
  const queues = new Map<string, Promise<void>>();
  const enqueue = (clusterKey: string, target: MemberTarget, job: SampledJob) => {
    const dueAt = monotonic() + flowTiming.intervalMillis;
    job.dueAt = Number.POSITIVE_INFINITY;
    const signal = AbortSignal.timeout(flowTiming.maxAgeMillis);
    const request = (queues.get(clusterKey) ?? Promise.resolve())
      .then(async () => {
        const flow = await readFlow(client, target, job, signal);
        if (flow) Object.assign(job, { flow, expiresAt: monotonic() + flowTiming.maxAgeMillis });
      })
      .catch(onError)
      .finally(() => {
        job.dueAt = dueAt;
        if (queues.get(clusterKey) === request) queues.delete(clusterKey);
      });
    queues.set(clusterKey, request);
  };
  return (state, target, id) => {
    const now = monotonic();
    if (state.sampledJob?.id !== id) state.sampledJob = { id, dueAt: now, expiresAt: now + flowTiming.maxAgeMillis };
    const job = state.sampledJob;
    if (now >= job.dueAt) enqueue(state.clusterKey, target, job);
    return now > job.expiresAt ? "Unavailable" : (job.flow ?? "Pending");
  };
}

async function readFlow(
  client: Pick<JobLoadClient, "graph" | "sample">,
  target: MemberTarget,
  job: SampledJob,
  signal: AbortSignal,
): Promise<JobFlow | undefined> {
  const sample = await client.sample(target, job.id, signal);
  if (!sample.known || !sample.value) return undefined;
  if (!job.graph) {
    const graph = await client.graph(target, job.id, signal);
    if (graph.known) job.graph = graph.value;
  }
  return job.graph && nextJobFlow(job.graph, job.flow, sample.value);
}
