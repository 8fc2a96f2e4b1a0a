/**
 * A storm is the phase of a schedule in which the enabled faults are injected at random. After it ends, the cluster
 * must converge.
 */

import { resources } from "../../src/kube/resource-types.ts";
import type { FaultKind } from "./faults.ts";
import { isArchivePod } from "./model/archive-pods.ts";
import { healNetwork, splitNetwork } from "./model/network-split.ts";
import { clusterName } from "./stored-cluster.ts";
import { deletePods } from "./user-actions.ts";
import { isRemovingMembers, type World } from "./world.ts";

/** Faults that are injected repeatedly at random times while the storm lasts. */
const recurringFaults: Partial<Record<FaultKind, (world: World) => void>> = {
  "operator crashes": (world) => {
    const process = world.operators.find((operator) => operator.alive);
    if (process) world.crashed(process);
  },
  "two operators": (world) => world.replaceOperator(60_000),
  "operator is cut off": (world) => {
    const addresses = world.engine.joined.map((member) => member.address);
    world.network.silence(world.random.chance(0.4) || addresses.length === 0 ? "*" : world.random.pick(addresses));
    world.timeline.after(world.random.between(2_000, 40_000), () => world.network.hearAll());
  },
  "members crash": (world) => {
    const { joined } = world.engine;
    if (joined.length === 0) return;
    recordImminentMemberLoss(world);
    world.engine.crash(world.random.pick(joined));
  },
  "pods are killed": (world) => {
    if (world.pods.length === 0) return;
    const pod = world.random.pick(world.pods);
    const budget = world.api.get(resources.podDisruptionBudgets, clusterName)?.spec?.maxUnavailable;
    const evicted = world.random.chance(0.5);
    if (evicted && budget !== 1) return;
    world.counters.add(evicted ? "fault: eviction" : "fault: pod deleted");
    world.api.delete(evicted ? "eviction" : "person", resources.pods, pod.metadata.name);
  },
  "network splits": (world) => {
    const addresses = world.engine.joined.map((member) => member.address);
    if (addresses.length < 2 || world.network.divided) return;
    const few = new Set(addresses.slice(0, world.random.between(1, addresses.length - 1)));
    splitNetwork(world.engine, [[...few], addresses.filter((address) => !few.has(address))]);
    world.timeline.after(world.random.between(5_000, 60_000), () => healNetwork(world.engine));
  },
  "nodes are lost": (world) => {
    if (world.pods.length === 0) return;
    recordImminentMemberLoss(world);
    world.kubelet.loseNodeOf(world.random.pick(world.pods));
    world.timeline.after(world.random.between(10_000, 150_000), () => world.kubelet.nodesBack());
  },
  "nodes shut down": (world) => {
    const { pods, random } = world;
    if (pods.length === 0) return;
    recordImminentMemberLoss(world);
    world.recordedJobs.membersEnded = true;
    const onNode = new Set(Array.from({ length: random.between(1, 3) }, () => random.pick(pods)));
    for (const pod of onNode) world.kubelet.shutDownNodeOf(pod);
    if (random.chance(0.3)) recurringFaults["operator crashes"]?.(world);
  },
  "all pods are deleted": (world) =>
    deletePods(world, world.pods, { intervalMillis: world.random.pick([10, 10, 2_000]) }),
  "archive pods are killed": ({ archivePods, timeline, random, api }) => {
    const how = random.between(0, 2);
    if (how === 0) archivePods.kill();
    if (how === 1) {
      archivePods.loseNode();
      timeline.after(random.between(10_000, 150_000), () => archivePods.nodesBack());
    }
    const pod = api.list(resources.pods).find(isArchivePod);
    if (how === 2 && pod) api.delete("person", resources.pods, pod.metadata.name);
  },
  "pods cannot be scheduled": (world) => {
    const from = world.random.between(0, 6);
    world.kubelet.unschedulable = (ordinal) => ordinal >= from;
    world.timeline.after(world.random.between(5_000, 60_000), () => {
      world.kubelet.unschedulable = () => false;
    });
  },
};

/** Must be called before a fault removes a member, because jobs may hang when two members leave at once. */
export function recordImminentMemberLoss(world: World): void {
  world.struckAt = world.timeline.now;
  if (isRemovingMembers(world, world.ledger)) world.recordedJobs.membersEnded = true;
}

export function beginStorm(world: World): void {
  for (const [kind, inject] of Object.entries(recurringFaults) as [FaultKind, (world: World) => void][]) {
    if (world.options.faults.has(kind)) scheduleRecurringFault(world, kind, inject);
  }
}

/** Stops injecting faults and repairs those that are still in effect. */
export function endStorm(world: World): void {
  world.stormy = false;
  healNetwork(world.engine);
  world.network.hearAll();
  world.kubelet.unschedulable = () => false;
  world.kubelet.nodesBack();
  world.archivePods.nodesBack();
  const alive = world.operators.filter((operator) => operator.alive);
  for (const old of alive.slice(0, -1)) old.kill();
}

function scheduleRecurringFault(world: World, kind: FaultKind, inject: (world: World) => void): void {
  // These restart the whole cluster, so the workload would get nowhere if they came as often as the others.
  const isRare = kind === "all pods are deleted" || kind === "nodes shut down";
  world.timeline.after(world.random.between(5_000, isRare ? 600_000 : 90_000), () => {
    if (!world.stormy) return;
    world.counters.add(`fault: ${kind}`);
    world.note(`fault: ${kind}`);
    world.injectedAt = Math.max(world.injectedAt, world.timeline.now);
    inject(world);
    scheduleRecurringFault(world, kind, inject);
  });
}
