import type { AddressPolicy, MemberAddress } from "../../engine/allowed-address-policy.ts";
import { createEngineJobs, type EngineJobs, type Job } from "../../engine/jobs/client.ts";
import type { Answer } from "../../engine/known-or-unknown.ts";
import { type ClusterMaps, openClusterMaps } from "../../engine/maps/client.ts";
import type { CopyLimits } from "../../engine/maps/copy-limits.ts";
import { hasEnded } from "../../hazelcast/job-status.ts";

/** Describes how to reach the cluster that is saved or restored. */
export interface ClusterAccess {
  readonly clusterName: string;
  /** All members that hold data. */
  readonly members: readonly MemberAddress[];
  /** The addresses that may be connected to. By default, pod addresses are allowed and loopback is rejected. */
  readonly addresses?: AddressPolicy;
  readonly limits?: Partial<CopyLimits>;
  /** See `ClusterMapsOptions`. */
  readonly isUnmanaged?: true;
}

/** An open connection to a cluster. */
export interface OpenCluster extends Disposable {
  readonly access: ClusterAccess;
  readonly maps: ClusterMaps;
  readonly jobs: EngineJobs;
  readonly signal: AbortSignal;
}

/** @throws ClusterNotWholeError, EngineError, MalformedError, NoAnswerError */
export async function openCluster(access: ClusterAccess, signal: AbortSignal): Promise<OpenCluster> {
  const maps = await openClusterMaps({ ...access, signal });
  const jobs = createEngineJobs(access.addresses ? { addresses: access.addresses } : {});
  return { access, maps, jobs, signal, [Symbol.dispose]: () => maps.close() };
}

/**
 * Returns the jobs that have not ended, as listed by the first member.
 * @throws if the list cannot be retrieved
 */
export async function liveJobs(cluster: OpenCluster): Promise<readonly Job[]> {
  return (await allJobs(cluster)).filter((job) => !hasEnded(job));
}

/** Like `liveJobs`, but includes the ended jobs that the engine still retains. */
export async function allJobs({ access, jobs, signal }: OpenCluster): Promise<readonly Job[]> {
  const [address] = access.members;
  if (!address) throw new RangeError("no member address was given; at least one is required");
  const { jobs: listed } = unwrap(
    await jobs.list({ address, clusterName: access.clusterName }, signal),
    "list of jobs",
  );
  return listed;
}

/**
 * Returns the value of a response.
 * @throws if the result is unknown
 */
export function unwrap<T>(answer: Answer<T>, what: string): T {
  if (!answer.known) throw new Error(`${what}: ${answer.reason}`);
  return answer.value;
}
