/**
 * Lists the jobs of a cluster once for all its JetJobs, and remembers what is needed to trust a list: whether it is
 * confirmed, and for how long the members have been the same.
 */

import { keepsStateOnMemberVolumes } from "../../../api/jetcluster/spec/lossless-restart.ts";
import type { MemberTarget, JobDetails as RawDetails } from "../../../engine/jobs/client.ts";
import { confirmJobList, type JobListHistory } from "../../../engine/jobs/confirm-job-list-is-complete.ts";
import type { Job, JobsAndMembers } from "../../../engine/jobs/list-jobs.ts";
import { type Answer, known, unknown } from "../../../engine/known-or-unknown.ts";
import { hasEnded } from "../../../hazelcast/job-status.ts";
import { majorityOf } from "../../../hazelcast/majority-arithmetic.ts";
import { splitKey } from "../../../kube/resource-types.ts";
import { createSemaphore, type Semaphore } from "../../../lib/semaphore.ts";
import type { JobControllerDependencies } from "../dependencies.ts";
import { jobListTiming } from "../timing.ts";

interface ListRequest {
  readonly clusterKey: string;
  /** Changes with the JetCluster and its ledger. A list that was read for another value is not reused. */
  readonly clusterVersion: string;
  readonly targets: readonly MemberTarget[];
  /** The number of members that the cluster should have. Undefined while that number is changing. */
  readonly size: number | undefined;
  /** The same, without the pods that cannot start. */
  readonly workingSize?: number | undefined;
  readonly jobName: string;
  readonly maxAgeMillis: number;
  /** For this long, the details of a job are reused while its status stays the same. */
  readonly maxDetailsAgeMillis: number;
}

interface Sample {
  readonly target: MemberTarget;
  readonly list: JobsAndMembers;
  readonly isConfirmed: boolean;
  /** Milliseconds since the epoch. */
  readonly stableSince: number;
}

export interface NamedJobs extends Omit<Sample, "list"> {
  readonly clusterId: string;
  readonly members: readonly string[];
  readonly jobs: readonly Job[];
  /** The details of the job that has not ended. Unless they are reused, they are read after the list. */
  readonly details: RawDetails | undefined;
}

interface ClusterMemory {
  readonly turn: Semaphore;
  /** The number of lists that have begun. */
  lists: number;
  /** The details that may be reused, by job name. */
  readonly details: Map<string, { readonly of: Job; readonly value: RawDetails | undefined; readonly at: number }>;
  last?: { readonly sample: Answer<Sample>; readonly at: number; readonly clusterVersion: string };
  /** Until this monotonic time, a list that has timed out is not tried again. */
  retryAt?: number;
  /** The number of lists that have timed out. Each makes the next list begin with other members. */
  timeouts: number;
  history?: JobListHistory | undefined;
  /** It outlives the last JetJob, so that one that is applied again need not wait for the members to settle. */
  stable?: { readonly members: string; readonly since: number } | undefined;
}

export interface ClusterJobLister {
  list(request: ListRequest, signal: AbortSignal): Promise<Answer<NamedJobs>>;
  /** Called when a cluster has no JetJob left. */
  forget(clusterKey: string): void;
}

export function createClusterJobLister(deps: JobControllerDependencies): ClusterJobLister {
  const clusters = new Map<string, ClusterMemory>();
  return {
    forget(clusterKey) {
      clusters.set(clusterKey, createMemory(clusters.get(clusterKey)?.stable));
      for (const [key, { lists }] of clusters) if (lists === 0 && !showsUnseenChanges(deps, key)) clusters.delete(key);
    },
    async list(request, signal) {
      const memory = clusters.get(request.clusterKey) ?? createMemory(undefined);
      clusters.set(request.clusterKey, memory);
      const listsBefore = memory.lists;
      const release = await memory.turn.acquire(signal);
      try {
        const { last } = memory;
        const isRecent =
          last?.clusterVersion === request.clusterVersion && deps.clock.monotonic() - last.at < request.maxAgeMillis;
        // A list that began while this request was waiting is newer than the request, so it can be reused.
        const sample =
          last &&
          (isRecent ||
            deps.clock.monotonic() < (memory.retryAt ?? Number.NEGATIVE_INFINITY) ||
            memory.lists > listsBefore)
            ? last.sample
            : await listAgain(deps, memory, request, signal);
        return sample.known ? await selectJobs(deps, memory, sample.value, request, signal) : sample;
      } finally {
        release();
      }
    },
  };
}

function createMemory(stable: ClusterMemory["stable"]): ClusterMemory {
  return { turn: createSemaphore(1), lists: 0, timeouts: 0, details: new Map(), stable };
}

/**
 * Whether two equal lists of members prove that nothing changed between them. A member gets a new UUID when
 * it restarts or merges after a split, but one that restarts from its own volume keeps the old one.
 */
function showsUnseenChanges({ caches }: JobControllerDependencies, clusterKey: string): boolean {
  const cluster = caches.jetClusters.get(...splitKey(clusterKey));
  return cluster !== undefined && !keepsStateOnMemberVolumes({ cluster });
}

async function listAgain(
  deps: JobControllerDependencies,
  memory: ClusterMemory,
  request: ListRequest,
  signal: AbortSignal,
): Promise<Answer<Sample>> {
  memory.lists++;
  const at = deps.clock.monotonic();
  const answer = await listFromMajority(deps, request, memory, signal);
  if (!answer.known && deps.clock.monotonic() - at >= jobListTiming.attemptsMillis) {
    memory.timeouts++;
    memory.retryAt = deps.clock.monotonic() + jobListTiming.timeoutPauseMillis;
  }
  const confirmation = answer.known ? confirmJobList(memory.history, answer.value.list, at) : undefined;
  memory.history = confirmation?.history;
  const members =
    answer.known && answer.value.list.members.length === (request.workingSize ?? request.size)
      ? answer.value.list.members.join()
      : undefined;
  if (members !== memory.stable?.members)
    memory.stable = members === undefined ? undefined : { members, since: deps.now() };
  const trust = { isConfirmed: confirmation?.isConfirmed ?? false, stableSince: memory.stable?.since ?? deps.now() };
  const sample = answer.known ? known({ ...answer.value, ...trust }) : answer;
  memory.last = { sample, at, clusterVersion: request.clusterVersion };
  return sample;
}

/** A few attempts find the majority or a working member, and keep an unreachable cluster from occupying a worker. */
const maxAttempts = 4;

async function listFromMajority(
  { engine, clock }: JobControllerDependencies,
  { targets, size }: ListRequest,
  { last, timeouts }: ClusterMemory,
  signal: AbortSignal,
): Promise<Answer<Pick<Sample, "target" | "list">>> {
  const deadline = clock.monotonic() + jobListTiming.attemptsMillis;
  const preferred = last?.sample.known ? last.sample.value.target : undefined;
  // The last member comes first and may come twice, because its pooled connection can have been closed meanwhile.
  const first = targets.filter(({ address }) => address.host === preferred?.address.host);
  const others = targets.filter((target) => !first.includes(target));
  // A split usually separates low from high ordinals, so the attempts alternate between both ends.
  const alternating = others.map((_, at) => others.at(at % 2 === 0 ? at / 2 : -(at + 1) / 2) as MemberTarget);
  alternating.push(...alternating.splice(0, timeouts % Math.max(1, alternating.length)));
  let failure = unknown("NoAnswer", "every member pod is terminating or has not started");
  for (const target of [...first, ...alternating, ...first].slice(0, maxAttempts)) {
    const answer = await engine.pooledJobs.list(target, signal);
    const connected = answer.known ? answer.value.members.length : 0;
    if (answer.known && connected >= majorityOf(size ?? 1)) return known({ target, list: answer.value });
    failure = answer.known ? unknown("Refused", `a member is connected to only ${connected} of ${size}`) : answer;
    if (clock.monotonic() >= deadline) break;
  }
  return failure;
}

async function selectJobs(
  { engine, clock }: JobControllerDependencies,
  memory: ClusterMemory,
  { list, ...sample }: Sample,
  { jobName: name, maxDetailsAgeMillis }: ListRequest,
  signal: AbortSignal,
): Promise<Answer<NamedJobs>> {
  const jobs = list.jobs.filter((job) => job.name === name && !job.light);
  const selected = { ...sample, clusterId: list.clusterId, members: list.members, jobs };
  const active = jobs.find((job) => !hasEnded(job));
  if (!active) return known({ ...selected, details: undefined });
  const at = clock.monotonic();
  const last = memory.details.get(name);
  if (last?.of.id === active.id && last.of.status === active.status && at - last.at < maxDetailsAgeMillis) {
    return known({ ...selected, details: last.value });
  }
  const read = () => engine.pooledJobs.details(sample.target, [active.id], signal);
  const first = await read();
  const details = first.known ? first : await read();
  if (!details.known) return details;
  const value = details.value.get(active.id);
  if (maxDetailsAgeMillis > 0) memory.details.set(name, { of: active, value, at });
  else memory.details.delete(name);
  return known({ ...selected, details: value });
}
