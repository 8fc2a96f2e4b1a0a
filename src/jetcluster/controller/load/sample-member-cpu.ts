/** Samples the CPU use of all members, for clusters that set `spec.autoscaling`. */

import type { JetClusterSpec } from "../../../api/jetcluster/jet-cluster.ts";
import type { MemberTarget } from "../../../engine/jobs/client.ts";
import type { JobLoadClient } from "../../../engine/metrics/job-load-client.ts";
import type { CpuSample } from "../../../engine/metrics/read-cpu-sample.ts";
import { type CpuPoint, maxSampleAgeMillis } from "../../core/model/load/load-history.ts";

export interface CpuRequest {
  /** Empty unless the cluster is complete and no operation is in progress. */
  readonly members: readonly MemberTarget[];
  /** Without a limit, a member may use all processors that its JVM sees. */
  readonly limitCores: number | undefined;
  readonly hasConcurrentCollector?: boolean;
}

/** JVM options can also be in environment variables and in the pod template, so the whole spec is searched. */
export function hasConcurrentCollector(spec: JetClusterSpec): boolean {
  return /-XX:\+Use(Z|Shenandoah)GC/.test(JSON.stringify(spec));
}

/** The last sample of each member, by its host. */
export type CpuSamples = ReadonlyMap<string, CpuSample>;

/** Returns the new samples, and the use since the previous ones if it is known for every member. */
export async function sampleMemberCpu(
  client: JobLoadClient,
  request: CpuRequest,
  previous: CpuSamples | undefined,
  signal: AbortSignal,
): Promise<{ readonly samples: CpuSamples; readonly use?: Omit<CpuPoint, "at"> }> {
  const { members } = request;
  const samples = new Map<string, CpuSample>();
  const measure = async (target: MemberTarget) => {
    const answer = await client.cpu(target, signal);
    const before = previous?.get(target.address.host);
    const after = answer.known ? answer.value : undefined;
    const newest = after ?? before;
    if (newest) samples.set(target.address.host, newest);
    return (before && after && sharesBetween(before, after, request)) ?? [];
  };
  const shares = (await Promise.all(members.map(measure))).flat();
  if (shares.length === 0 || shares.length < members.length) return { samples };
  const pauses = shares.flatMap(({ garbageCollection }) => garbageCollection ?? []);
  const use = {
    members: shares.length,
    mean: shares.reduce((sum, { cpu }) => sum + cpu, 0) / shares.length,
    busiest: Math.max(...shares.map(({ cpu }) => cpu)),
    garbageCollection: pauses.length > 0 ? Math.max(...pauses) : undefined,
  };
  return { samples, use };
}

function sharesBetween(before: CpuSample, after: CpuSample, request: CpuRequest) {
  const millis = after.collectedAt - before.collectedAt;
  if (millis <= 0 || millis > maxSampleAgeMillis || after.cpuMillis < before.cpuMillis) return undefined;
  const paused = pauseMillisBetween(before, after, request);
  return {
    cpu: (after.cpuMillis - before.cpuMillis) / millis / (request.limitCores || after.processors),
    garbageCollection: paused === undefined ? undefined : paused / millis,
  };
}

function pauseMillisBetween(before: CpuSample, after: CpuSample, request: CpuRequest): number | undefined {
  if (before.pauseMillis !== undefined && after.pauseMillis !== undefined)
    return after.pauseMillis - before.pauseMillis;
  return request.hasConcurrentCollector ? undefined : after.garbageCollectionMillis - before.garbageCollectionMillis;
}
