/**
 * Checks from the audit log and the health samples that members left one at a time, and only while the cluster was
 * safe.
 */

import { readAuditedRequests } from "../kubernetes/api-requests.ts";
import type { HealthSample } from "./health-sampler.ts";
import type { TestedCluster } from "./jet-clusters.ts";

/** An API write that removes members. */
export interface Departure {
  /** When the API server received the write. */
  readonly at: number;
  readonly pods: readonly string[];
  /** When the kubelet finally removed the last of these pods. Undefined while one of them still exists. */
  readonly goneAt: number | undefined;
}

interface PatchOperation {
  readonly op: string;
  readonly path: string;
  readonly value?: unknown;
}

/**
 * Reads from the audit log, in order, the writes with which a user such as the operator has removed members since the
 * given time.
 */
export function readDepartures(user: string, { namespace, name }: TestedCluster, since: number): Departure[] {
  const gone = readAuditedRequests("system:node:", since).filter(
    (request) => request.namespace === namespace && request.resource === "pods" && request.code === 200,
  );
  return readAuditedRequests(user, since)
    .filter((request) => request.namespace === namespace && (request.code ?? 500) < 300)
    .flatMap(({ verb, resource, name: object = "", at, body }) => {
      if (verb === "delete" && resource === "pods") return [{ at, pods: [object] }];
      if (verb === "create" && resource === "pods/eviction") return [{ at, pods: [object] }];
      if (verb !== "patch" || resource !== "statefulsets" || object !== name) return [];
      const [from, to] = replicaChange(body as readonly PatchOperation[]);
      return from > to ? [{ at, pods: ordinals(to, from).map((ordinal) => `${name}-${ordinal}`) }] : [];
    })
    .map((leaving) => {
      const ends = leaving.pods.map((pod) => gone.find((end) => end.name === pod && end.at >= leaving.at)?.answeredAt);
      const goneAt = ends.reduce((a, b) => (a === undefined || b === undefined ? undefined : Math.max(a, b)));
      return { ...leaving, goneAt };
    });
}

const replicaChange = (patch: readonly PatchOperation[]): [from: number, to: number] => {
  const value = (op: string) => patch.find((each) => each.op === op && each.path === "/spec/replicas")?.value;
  const from = Number(value("test") ?? 0);
  return [from, Number(value("replace") ?? from)];
};

const ordinals = (from: number, below: number) => Array.from({ length: below - from }, (_, index) => from + index);

/** A health sample counts for a departure only if it arrived within this time before the departure. */
const recentMillis = 5_000;

/**
 * Returns one message for each violation: two members left at once, a member left while one reported unsafe, or not
 * every member had responded beforehand. A member counts as unsafe only if it was unsafe both before and after the
 * write, because it may have become safe between its last sample and the operator's poll.
 * @param size the number of members before each departure, in order.
 */
export function findUnsafeDepartures(
  all: readonly Departure[],
  samples: readonly HealthSample[],
  size: readonly number[],
): string[] {
  return all.flatMap(({ at, pods }, index) => {
    const earlier = all.slice(0, index);
    const before = earlier.at(-1);
    const step = `${pods.join(", ")} at ${new Date(at).toISOString()}`;
    const recentSamples = samples
      .filter(({ answeredAt }) => answeredAt <= at && answeredAt > at - recentMillis)
      .filter((sample) => !earlier.some((departure) => hasLeft(sample, departure)));
    const respondingUids = [...new Set(recentSamples.map(({ uid }) => uid))];
    const unsafe = respondingUids.filter((uid) => {
      const last = recentSamples.findLast((sample) => sample.uid === uid);
      const next = samples.find((sample) => sample.uid === uid && sample.askedAt >= at);
      return last?.safe === false && next?.safe !== true;
    });
    return [
      ...(pods.length > 1 ? [`${step}: ${pods.length} at once`] : []),
      ...(before && (before.goneAt ?? Number.POSITIVE_INFINITY) > at ? [`${step}: ${before.pods[0]} was there`] : []),
      ...(respondingUids.length < (size[index] ?? 0)
        ? [`${step}: only ${respondingUids.length} of ${size[index]} members responded`]
        : []),
      ...unsafe.map((uid) => `${step}: ${recentSamples.find((sample) => sample.uid === uid)?.pod} said unsafe`),
    ];
  });
}

const hasLeft = ({ pod, answeredAt }: HealthSample, { pods, goneAt = 0 }: Departure) =>
  pods.includes(pod) && answeredAt <= goneAt;

/**
 * Returns one message for each time that a member's view shrank by more than one between two of its samples.
 * @param all the departures. A member that is leaving sees all others disappear at once, so its samples are ignored.
 */
export function findSimultaneousDepartures(samples: readonly HealthSample[], all: readonly Departure[]): string[] {
  const leaves = ({ pod, answeredAt }: HealthSample) =>
    all.some(({ pods, at, goneAt = 0 }) => pods.includes(pod) && answeredAt >= at && answeredAt <= goneAt);
  const last = new Map<string, HealthSample>();
  return samples
    .filter((sample) => !leaves(sample))
    .flatMap((sample) => {
      const before = last.get(sample.uid) ?? sample;
      last.set(sample.uid, sample);
      if (before.size - sample.size <= 1) return [];
      const time = (at: number) => new Date(at).toISOString();
      return [
        `${sample.pod} saw ${before.size} members at ${time(before.answeredAt)} and ${sample.size} at ${time(sample.answeredAt)}`,
      ];
    });
}
