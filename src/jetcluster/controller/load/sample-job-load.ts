/** Samples the load of a cluster's jobs in the background, for clusters with load signals. */

import { statusLimit } from "../../../api/common/validation-limits.ts";
import type { MemberTarget } from "../../../engine/jobs/client.ts";
import type { JobLoadClient } from "../../../engine/metrics/job-load-client.ts";
import { findBottleneck } from "../../../hazelcast/job-bottleneck.ts";
import type { JobGraph } from "../../../hazelcast/job-graph.ts";
import { appendSample, computeJobLoad, type JobLoad } from "../../../hazelcast/job-load.ts";
import type { JobSample } from "../../../hazelcast/job-sample.ts";
import { type Clock, sleep } from "../../../kube/clock.ts";
import { withoutSecrets } from "../../../lib/mask-secrets.ts";
import { sameJson } from "../../../lib/same-json.ts";
import { truncateText } from "../../../lib/truncate-text-and-format-time.ts";
import {
  type CpuPoint,
  type LoadFacts,
  type LoadPoint,
  loadSampleIntervalMillis,
} from "../../core/model/load/load-history.ts";
import { type BackgroundWork, beginBackgroundWork, type WorkOwner } from "../observe/background-work-abort-signal.ts";
import { type CpuRequest, type CpuSamples, sampleMemberCpu } from "./sample-member-cpu.ts";

export interface LoadSource {
  /**
   * Starts, redirects or stops the sampling, and returns the samples so far. It never waits for a member.
   * @param request undefined if the cluster has no load signals
   */
  observe(state: LoadSamplingState, request: LoadRequest | undefined): LoadFacts | undefined;
}

export interface LoadRequest {
  readonly windowMillis: number;
  /** Undefined while no member should be queried. */
  readonly target: MemberTarget | undefined;
  /** Undefined while the jobs are not known. Their histories are kept for that time. */
  readonly jobIds: readonly string[] | undefined;
  /** Set only with autoscaling. */
  readonly cpu?: CpuRequest | undefined;
}

export interface LoadSamplingState extends WorkOwner {
  loadSampler?: Sampler | undefined;
}

interface Sampler {
  request: LoadRequest;
  jobs: ReadonlyMap<string, SampledJob>;
  cpuSamples?: CpuSamples;
  cpuPoints?: readonly CpuPoint[];
  readonly work: BackgroundWork;
}

interface SampledJob {
  readonly since: number;
  graph?: JobGraph | undefined;
  samples: readonly JobSample[];
  points: readonly LoadPoint[];
  collectedAt?: number;
}

export interface LoadSourceDependencies {
  readonly client: JobLoadClient;
  readonly clock: Clock;
  /** Returns milliseconds since the epoch. */
  readonly now: () => number;
  /** Called after each round of samples, even a failed one, because missing samples must be reported too. */
  readonly onSampled: (key: string) => void;
  readonly onError: (key: string, error: unknown) => void;
}

/** Throughput is averaged over three intervals, because a slow stage takes its input in large batches. */
const rateMillis = 2.5 * loadSampleIntervalMillis;

export function createLoadSource(deps: LoadSourceDependencies): LoadSource {
  return {
    observe(state, request) {
      const before = state.loadSampler?.request.target;
      if (before && !sameJson(before, request?.target)) deps.client.closeConnection(before.address);
      if (!request) {
        state.loadSampler?.work.abort();
        state.loadSampler = undefined;
        return undefined;
      }
      const isNew = !state.loadSampler;
      state.loadSampler ??= { request, jobs: new Map(), work: beginBackgroundWork(state) };
      const sampler = state.loadSampler;
      sampler.request = request;
      const tracked = (id: string) => sampler.jobs.get(id) ?? { since: deps.now(), samples: [], points: [] };
      if (request.jobIds) sampler.jobs = new Map(request.jobIds.map((id) => [id, tracked(id)]));
      if (isNew) void sampleUntilAborted(deps, state.key, sampler);
      return new Map(Array.from(sampler.jobs, ([id, { since, points }]) => [id, { since, points }]));
    },
  };
}

async function sampleUntilAborted(deps: LoadSourceDependencies, key: string, sampler: Sampler): Promise<void> {
  const { clock } = deps;
  const { signal } = sampler.work;
  while (!signal.aborted) {
    const next = clock.monotonic() + loadSampleIntervalMillis;
    await sampleAllJobs(deps, sampler, next).catch((error: unknown) => deps.onError(key, error));
    if (sampler.request.cpu)
      await sampleCpu(deps, sampler, sampler.request.cpu).catch((error: unknown) => deps.onError(key, error));
    if (!signal.aborted && (sampler.jobs.size > 0 || sampler.request.cpu)) deps.onSampled(key);
    await sleep(clock, Math.max(0, next - clock.monotonic()), signal).catch(() => {});
  }
  sampler.work.finish();
}

/** Samples one job at a time until the deadline, so that an unresponsive member costs a bounded amount of work. */
async function sampleAllJobs(deps: LoadSourceDependencies, sampler: Sampler, deadline: number): Promise<void> {
  const { signal } = sampler.work;
  for (const [id, job] of sampler.jobs) {
    const { target, windowMillis } = sampler.request;
    if (!target || signal.aborted || deps.clock.monotonic() >= deadline) return;
    const load = await readLoad(deps.client, { target, id, signal }, job);
    // Metrics that the members have not collected again say nothing about the present.
    if (!load || load.collectedAt === job.collectedAt) continue;
    job.collectedAt = load.collectedAt;
    const point = { ...toPoint(load, deps.now()), ...(sampler.request.cpu && autoscalingFacts(job, load)) };
    job.points = appendPoint(job.points, point, windowMillis);
  }
}

async function sampleCpu(deps: LoadSourceDependencies, sampler: Sampler, request: CpuRequest): Promise<void> {
  const { samples, use } = await sampleMemberCpu(deps.client, request, sampler.cpuSamples, sampler.work.signal);
  sampler.cpuSamples = samples;
  if (use)
    sampler.cpuPoints = appendPoint(sampler.cpuPoints ?? [], { ...use, at: deps.now() }, sampler.request.windowMillis);
}

function appendPoint<Point extends { readonly at: number }>(
  points: readonly Point[],
  next: Point,
  windowMillis: number,
): Point[] {
  return [...points.filter(({ at }) => at < next.at && next.at - at <= 2 * windowMillis), next];
}

function autoscalingFacts({ graph, samples }: SampledJob, load: JobLoad): Partial<LoadPoint> {
  const found = graph && findBottleneck(graph, samples, load);
  return {
    members: samples.at(-1)?.members,
    latestRate: graph && computeJobLoad(graph, samples)?.itemsInPerSecond,
    bottleneck: found && { ...found, stage: publicStageName(found.stage) },
  };
}

interface JobQuery {
  readonly target: MemberTarget;
  readonly id: string;
  readonly signal: AbortSignal;
}

async function readLoad(client: JobLoadClient, { target, id, signal }: JobQuery, job: SampledJob) {
  const sample = await client.sample(target, id, signal);
  if (!sample.known || !sample.value) return undefined;
  job.samples = appendSample(job.samples, sample.value);
  if (!job.graph) {
    const graph = await client.graph(target, id, signal);
    if (graph.known) job.graph = graph.value;
  }
  return job.graph && computeJobLoad(job.graph, job.samples, rateMillis);
}

function toPoint(
  { executionId, itemsInPerSecond, queueFill, lag, kafkaLag, lateEvents, slowStage }: JobLoad,
  at: number,
): LoadPoint {
  return {
    at,
    executionId,
    itemsPerSecond: itemsInPerSecond,
    queueFill,
    lagMillis: lag.kind === "Measured" ? lag.millis : undefined,
    kafkaLag,
    lateEvents,
    slowStage: slowStage && publicStageName(slowStage),
  };
}

/** Connectors put their URL, which may contain a password, into the name of their vertex. */
const publicStageName = (stage: string) => truncateText(withoutSecrets(stage), statusLimit.name);
