/** The faults of a chaos run. They act only on the processes and network namespaces of the test cluster. */

import { setTimeout as sleep } from "node:timers/promises";
import { port } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import { clusterHost } from "../cluster/cluster.ts";
import { startComponents } from "../cluster/components.ts";
import { nodeProcesses } from "../cluster/holder.ts";
import { causeOutage, healNetwork, resetsBetween, splitNetwork } from "../cluster/network-split.ts";
import { nodePlans } from "../cluster/paths.ts";
import { run, until } from "../cluster/run.ts";
import { engineProcesses, signalMembers } from "../e2e/support/members/member-processes.ts";
import { backupCount } from "./environment.ts";
import type { StepResult } from "./history.ts";
import type { Pod } from "./observer.ts";
import type { FaultKind } from "./schedule.ts";
import { choose, type StepContext, type StepRunner, withRetries } from "./step-context.ts";

export const noMember: StepResult = { outcome: "Skipped", detail: "no member was running" };

/** Returns an empty list if too few members run for a minute, as in a stopped cluster. */
export function chooseVictims({ observer, step }: StepContext, count: number): Promise<Pod[]> {
  const probe = async () => {
    const running = observer.memberPods().filter((pod) => engineProcesses([pod]) !== undefined);
    if (running.length < count) return undefined;
    return Array.from({ length: count }, (_, offset) => choose(running, { choice: step.choice + offset })!);
  };
  return until("a running member", probe, { timeoutMillis: 60_000, everyMillis: 1_000 }).catch(() => []);
}

export function affected(pods: readonly Pod[], verb: string): StepResult {
  const victims = pods.map(({ metadata }) => metadata.name);
  return { outcome: "Done", detail: `${verb} ${victims.join(" and ")}`, victims };
}

const killMembers =
  (count: number): StepRunner =>
  async (context) => {
    const victims = await chooseVictims(context, count);
    return victims.length > 0 && signalMembers(victims, "SIGKILL") ? affected(victims, "killed") : noMember;
  };

const freezeMember: StepRunner = async (context) => {
  const victims = await chooseVictims(context, 1);
  if (victims.length === 0 || !signalMembers(victims, "SIGSTOP")) return noMember;
  await sleep(context.step.seconds * 1_000);
  signalMembers(victims, "SIGCONT");
  return affected(victims, "froze");
};

/**
 * Separates one member and half of the clients from the others. The rules follow the pods' addresses, because a new pod
 * would otherwise reach both sides. A pod that replaces the victim is isolated too.
 */
const isolateMember: StepRunner = async (context) => {
  const [victim] = await chooseVictims(context, 1);
  if (!victim) return noMember;
  const end = Date.now() + context.step.seconds * 1_000;
  let applied = "";
  try {
    while (Date.now() < end) {
      const sides = sidesAround(victim, context);
      if (JSON.stringify(sides) !== applied) await splitNetwork(sides, port.member);
      applied = JSON.stringify(sides);
      await sleep(250);
    }
  } finally {
    await healNetwork();
  }
  return affected([victim], "isolated");
};

/** The result names no victim, because the member must stay in the cluster. */
const resetConnections: StepRunner = async (context) => {
  const [victim] = await chooseVictims(context, 1);
  if (!victim) return noMember;
  const cuts = resetsBetween(sidesAround(victim, context));
  await causeOutage({ name: "chaos", cuts, port: port.member, seconds: context.step.seconds });
  return { outcome: "Done", detail: `rejected the connections of ${victim.metadata.name}` };
};

function sidesAround(victim: Pod, { observer, sides }: StepContext): string[][] {
  const pods = observer.memberPods();
  const isVictim = (pod: Pod) => pod.metadata.name === victim.metadata.name;
  const addresses = (side: readonly Pod[]) => side.flatMap(({ status }) => status.podIP ?? []);
  return [
    [sides.victimClients, ...addresses(pods.filter(isVictim))],
    [sides.otherClients, ...addresses(pods.filter((pod) => !isVictim(pod)))],
  ];
}

/**
 * Kills the container through the first node's containerd, because deleting the pod would let the operator shut down
 * cleanly. The container may be restarting after an outage of the API server, so the kill is retried.
 */
const killOperator: StepRunner = async ({ environment, observer }) => {
  await withRetries("killing the operator", async () => {
    const id = observer.operatorPods()[0]?.status.containerStatuses?.[0]?.containerID?.split("//")[1];
    if (id === undefined) throw new Error("the operator has no container");
    await run(clusterHost.enter(["/usr/bin/ctr", "-n", "k8s.io", "tasks", "kill", "--signal", "SIGKILL", id]));
  });
  await withRetries("the restarted operator", environment.operator.leads);
  return { outcome: "Done", detail: "killed the operator, which leads again" };
};

const stopApiServer: StepRunner = async ({ environment: { cluster }, step }) => {
  const [node] = nodePlans;
  await nodeProcesses(node).stop("kube-apiserver", 0);
  await sleep(step.seconds * 1_000);
  startComponents(node, ["kube-apiserver"]);
  await withRetries("the API server", () => cluster.api.request("GET", "/readyz"));
  return { outcome: "Done", detail: "the API server responds again" };
};

const stopBucket: StepRunner = async ({ environment: { bucket }, step }) => {
  await bucket.stopServing();
  await sleep(step.seconds * 1_000);
  await bucket.resumeServing();
  return { outcome: "Done", detail: "the bucket responds again" };
};

/** Freezes the Kafka broker, so that the jobs' sinks wait for it instead of failing at once. */
const freezeSink: StepRunner = async ({ environment: { cluster }, step }) => {
  const { status } = (await cluster.api.request("GET", cluster.at("pods", "kafka"))) as Pod;
  // `signalMembers` selects a pod's container by this name.
  const containerStatuses = (status.containerStatuses ?? []).map((each) => ({ ...each, name: "engine" }));
  const broker = [{ status: { containerStatuses } }];
  if (!signalMembers(broker, "SIGSTOP")) throw new Error("the Kafka broker is not running");
  await sleep(step.seconds * 1_000);
  signalMembers(broker, "SIGCONT");
  return { outcome: "Done", detail: "the Kafka broker responds again" };
};

export const faults: Record<FaultKind, StepRunner> = {
  killMember: killMembers(1),
  exceedBackups: killMembers(backupCount + 1),
  freezeMember,
  splitNetwork: isolateMember,
  resetConnections,
  killOperator,
  stopApiServer,
  stopBucket,
  freezeSink,
};
