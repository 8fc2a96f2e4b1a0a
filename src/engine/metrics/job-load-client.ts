import type { JobGraph } from "../../hazelcast/job-graph.ts";
import type { JobSample } from "../../hazelcast/job-sample.ts";
import { type MemberAddress, podAddressPolicy } from "../allowed-address-policy.ts";
import { defaultLimits, type EngineJobsOptions, type MemberTarget, requester } from "../jobs/client.ts";
import type { JobId } from "../jobs/job-id.ts";
import { readJobGraph } from "../jobs/read-job-graph.ts";
import type { Answer } from "../known-or-unknown.ts";
import { sessionPool } from "../protocol/session-pool.ts";
import { type CpuSample, readCpuSample } from "./read-cpu-sample.ts";
import { readJobSample } from "./read-job-sample.ts";

/** Reads the graphs and metrics of jobs over pooled connections, because a member logs every new one. */
export interface JobLoadClient {
  /** A known `undefined` means that the job has no record. */
  graph(target: MemberTarget, id: JobId, signal: AbortSignal): Promise<Answer<JobGraph | undefined>>;
  /** A known `undefined` means that the job has no metrics. */
  sample(target: MemberTarget, id: JobId, signal: AbortSignal): Promise<Answer<JobSample | undefined>>;
  /** A known `undefined` means that the member reports no CPU time. */
  cpu(target: MemberTarget, signal: AbortSignal): Promise<Answer<CpuSample | undefined>>;
  closeConnection(address: MemberAddress): void;
}

export function createJobLoadClient(options: EngineJobsOptions = {}): JobLoadClient {
  const limits = { ...defaultLimits, ...options.limits };
  const ask = requester(options.addresses ?? podAddressPolicy(), limits, sessionPool.withSession);
  return {
    graph: (target, id, signal) => ask(target, signal, (session) => readJobGraph(session, id)),
    sample: (target, id, signal) => ask(target, signal, (session) => readJobSample(session, id)),
    cpu: (target, signal) => ask(target, signal, readCpuSample),
    closeConnection: sessionPool.closeIdle,
  };
}
