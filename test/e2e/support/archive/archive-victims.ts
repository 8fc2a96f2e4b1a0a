import { setTimeout as sleep } from "node:timers/promises";
import { annotation, label } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { JetClusterStatus } from "../../../../src/api/jetcluster/status.ts";
import type { Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import { readLedger } from "../../../../src/jetcluster/core/ledger/ledger-annotation.ts";
import { ApiError, type KubeObject, type Watch, watch } from "../../../cluster/kube-watch.ts";
import { PermanentFailure } from "../../../cluster/run.ts";
import { readMemberHealth } from "../members/health-sampler.ts";
import type { TestedCluster } from "../members/jet-clusters.ts";
import { type EnginePod, signalMembers } from "../members/member-processes.ts";
import type { Victim } from "./archive-killing.ts";

/**
 * Kills the members, the worker pod or the operator of one cluster. It watches the pods continuously, so that a kill
 * needs no lookup.
 */
export interface Victims {
  /**
   * Kills the victim immediately.
   * @returns the name of what was killed, or undefined if the victim does not exist or the previous victim has not
   * recovered.
   */
  strike(victim: Victim): Promise<string | undefined>;
  /**
   * Returns false while an operator is starting.
   * @throws Hopeless if no operator can become the leader anymore.
   */
  settled(): boolean;
  /** Stops the watches and waits for an operator that is still starting. */
  end(): Promise<void>;
}

interface WatchedPod extends KubeObject, EnginePod {
  readonly status: EnginePod["status"] & { readonly phase?: string };
}

interface WatchedCluster extends KubeObject {
  readonly status?: JetClusterStatus;
}

/**
 * @param size the number of members in the cluster.
 * @param restartOperator kills the operator synchronously, and resolves when its replacement is the leader.
 */
export function watchVictims(cluster: TestedCluster, size: number, restartOperator: () => Promise<void>): Victims {
  const { api, name, namespace } = cluster;
  const pods: Watch<WatchedPod> = watch(api, `/api/v1/namespaces/${namespace}/pods`, () => undefined);
  const clusters: Watch<WatchedCluster> = watch(api, cluster.path.replace(/\/[^/]*$/, ""), () => undefined);
  let successor: Promise<void> | undefined;
  let operatorStartError: unknown;
  let isRecovering = false;
  let isOver = false;

  const killOperator = (): string => {
    const restarted = restartOperator();
    successor = restarted
      .catch((error: unknown) => {
        operatorStartError = error;
      })
      .finally(() => {
        successor = undefined;
      });
    return "operator";
  };
  /**
   * Blocks further member kills until the cluster has recovered. Two overlapping single failures would exceed the
   * number of partition backups.
   */
  const recover = async (): Promise<void> => {
    isRecovering = true;
    while (!isOver && !(await isFullyHealthy(cluster, size))) await sleep(150);
    isRecovering = false;
  };
  const killMembers = (victim: MemberVictim): string | undefined => {
    const members = pods.items().filter(({ metadata }) => metadata.labels?.[label.cluster] === name);
    const master = clusters.items()[0]?.status?.members?.find((member) => member.master)?.pod;
    const chosen = chosenMembers(victim, members, { size, master: master ?? `${name}-0` });
    if (chosen.length === 0 || !signalMembers(chosen, "SIGKILL")) return undefined;
    void recover();
    return chosen.map(({ metadata }) => metadata.name).join(", ");
  };
  return {
    async strike(victim) {
      if (successor || operatorStartError !== undefined) return undefined;
      if (victim === "operator") return killOperator();
      if (victim === "worker") return killWorker(cluster, pods.items());
      return isRecovering ? undefined : killMembers(victim);
    },
    settled() {
      if (operatorStartError !== undefined)
        throw new PermanentFailure(`no operator leads any more: ${String(operatorStartError)}`);
      return successor === undefined;
    },
    async end() {
      isOver = true;
      pods.stop();
      clusters.stop();
      await successor;
    },
  };
}

/**
 * Calls `see` with the cluster's ledger whenever it may have changed.
 * @returns a function that stops the watch.
 */
export function watchLedger({ api, namespace }: TestedCluster, see: (ledger: Ledger) => void): () => void {
  const sets = watch(api, `/apis/apps/v1/namespaces/${namespace}/statefulsets`, () => {
    const reading = readLedger(sets.items()[0]?.metadata.annotations?.[annotation.ledger]);
    if (reading.kind === "ledger") see(reading.ledger);
  });
  return () => sets.stop();
}

type MemberVictim = Exclude<Victim, "operator" | "worker">;

/** Selects the member pods to kill. Returns none unless all members exist. */
export function chosenMembers<Pod extends Pick<KubeObject, "metadata">>(
  victim: MemberVictim,
  members: readonly Pod[],
  { size, master }: { readonly size: number; readonly master: string },
): Pod[] {
  const all = [...members].sort((a, b) => a.metadata.name.localeCompare(b.metadata.name));
  const others = all.filter(({ metadata }) => metadata.name !== master);
  if (all.length !== size) return [];
  return {
    all,
    most: others.slice(0, size - 1),
    master: all.filter((pod) => !others.includes(pod)),
    member: others.slice(0, 1),
  }[victim];
}

/** Whether every member responds, sees all members, and has its partition backups. */
async function isFullyHealthy(cluster: TestedCluster, size: number): Promise<boolean> {
  const responses = Array.from({ length: size }, async (_, ordinal) => {
    const health = await readMemberHealth(cluster, `${cluster.name}-${ordinal}`);
    return health.safe && health.size === size;
  });
  // A member that is still starting may accept the request and never respond.
  const silence = sleep(2_000, [false]);
  return (await Promise.race([Promise.all(responses), silence]).catch(() => [false])).every(Boolean);
}

/** Force-deletes the worker pod, so that its object disappears as it does when its node is lost. */
async function killWorker(
  { api, namespace, name }: TestedCluster,
  pods: readonly WatchedPod[],
): Promise<string | undefined> {
  const worker = pods.find(
    ({ metadata, status }) =>
      metadata.labels?.[label.archiveOf] === name &&
      metadata.deletionTimestamp === undefined &&
      (status.phase === "Running" || status.phase === "Pending"),
  );
  if (!worker) return undefined;
  try {
    await api.request("DELETE", `/api/v1/namespaces/${namespace}/pods/${worker.metadata.name}?gracePeriodSeconds=0`);
    return worker.metadata.name;
  } catch (error) {
    // A 404 means that the pod has already ended and been deleted. Any other error is left to the next attempt.
    if (!(error instanceof ApiError && error.status === 404)) console.error(String(error));
    return undefined;
  }
}
