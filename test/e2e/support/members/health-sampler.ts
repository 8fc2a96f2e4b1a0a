import { port } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { until } from "../../../cluster/run.ts";
import type { TestedCluster } from "./jet-clusters.ts";

/** The health that one member reported at one point in time. */
export interface HealthSample {
  readonly pod: string;
  readonly uid: string;
  /** When the request was sent. This and `answeredAt` are in milliseconds since the epoch. */
  readonly askedAt: number;
  readonly answeredAt: number;
  /** Whether the member is active, all partition backups are in place, and no partition is migrating. */
  readonly safe: boolean;
  /** The number of members that it sees. */
  readonly size: number;
}

export interface HealthSampler {
  /** Waits until this many members have responded. */
  waitForResponses(members: number): Promise<void>;
  /**
   * Stops sampling.
   * @returns all samples in the order in which the responses arrived.
   */
  stop(): Promise<readonly HealthSample[]>;
}

interface Health {
  readonly nodeState: string;
  readonly clusterSafe: boolean;
  readonly migrationQueueSize: number;
  readonly clusterSize: number;
}

const everyMillis = 150;

/** Polls each member of the cluster until the sampler is stopped. A member that does not respond produces no sample. */
export function sampleHealth(cluster: TestedCluster): HealthSampler {
  const samples: HealthSample[] = [];
  const pollers = new Map<string, Promise<void>>();
  let stopped = false;
  const pause = (millis: number) => new Promise((resolve) => setTimeout(resolve, millis));

  const pollMember = async (pod: string, uid: string): Promise<void> => {
    while (!stopped && pollers.has(uid)) {
      const askedAt = Date.now();
      const health = await readMemberHealth(cluster, pod).catch(() => undefined);
      // If the pod was replaced, the response may have come from a new pod with the same name.
      if (health && pollers.has(uid)) samples.push({ pod, uid, askedAt, answeredAt: Date.now(), ...health });
      await pause(Math.max(0, askedAt + everyMillis - Date.now()));
    }
  };
  const watchPods = async (): Promise<void> => {
    while (!stopped) {
      const pods = await cluster.pods().catch(() => []);
      const now = new Set(pods.map(({ metadata }) => metadata.uid));
      for (const uid of pollers.keys()) if (!now.has(uid)) pollers.delete(uid);
      for (const { metadata, status } of pods) {
        if (pollers.has(metadata.uid) || status.podIP === undefined) continue;
        pollers.set(metadata.uid, Promise.resolve());
        pollers.set(metadata.uid, pollMember(metadata.name, metadata.uid));
      }
      await pause(500);
    }
  };
  const watching = watchPods();
  return {
    async waitForResponses(members) {
      const haveResponded = async () => new Set(samples.map(({ uid }) => uid)).size >= members || undefined;
      await until(`${members} members to respond`, haveResponded, { timeoutMillis: 60_000, everyMillis });
    },
    async stop() {
      stopped = true;
      await watching;
      await Promise.all(pollers.values());
      return samples;
    },
  };
}

/**
 * Reads the health of the member in this pod.
 * @throws if the member does not respond.
 */
export async function readMemberHealth(
  cluster: TestedCluster,
  pod: string,
): Promise<Pick<HealthSample, "safe" | "size">> {
  const path = `${cluster.at("pods", `${pod}:${port.member}`)}/proxy/hazelcast/health`;
  const { nodeState, clusterSafe, migrationQueueSize, clusterSize } = (await cluster.api.request(
    "GET",
    path,
  )) as Health;
  return { safe: nodeState === "ACTIVE" && clusterSafe && migrationQueueSize === 0, size: clusterSize };
}
