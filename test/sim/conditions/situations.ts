import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { resources } from "../../../src/kube/resource-types.ts";
import { splitNetwork } from "../model/network-split.ts";
import type { Random } from "../model/random.ts";
import { clusterName } from "../stored-cluster.ts";
import { deletePod, loseRecord, setState, submit, suspendJob, wipeStatus } from "../user-actions.ts";
import type { World } from "../world.ts";

/** An event that may make a condition wrong, and of which the operator is not notified. */
export interface Situation {
  readonly name: string;
  readonly strike: (world: World) => void;
  /** The minimum time until the next situation, in milliseconds. */
  readonly lasts?: number;
}

const situations: readonly Situation[] = [
  { name: "the network splits", strike: splitRandomly },
  { name: "a member crashes", strike: (world) => crashSome(world, 1) },
  { name: "a member crashes and its pod is unschedulable", strike: crashAndLeaveUnschedulable },
  { name: "two members crash at once", strike: (world) => crashSome(world, 2) },
  { name: "all members crash at once", strike: (world) => crashSome(world, Number.POSITIVE_INFINITY) },
  { name: "a member is killed for lack of memory", strike: oomKillOneMember },
  {
    name: "a node is lost",
    strike: (world) => world.pods[0] && world.kubelet.loseNodeOf(world.random.pick(world.pods)),
  },
  { name: "an unprotected job is submitted", strike: submit("open", { protected: false }).act },
  {
    name: "a job without a processing guarantee is submitted",
    strike: submit("forgetful", { protected: true, guaranteed: false }).act,
  },
  // If a job is suspended before the operator has seen it run, the operator cannot know who suspended it
  // (docs/design/failures.md#who-suspended-a-job).
  {
    name: "a job without auto-scaling is submitted",
    strike: submitWithoutAutoScaling,
    lasts: 30_000,
  },
  { name: "a user suspends a job", strike: suspendJob("first").act },
  { name: "the engine loses a job's record", strike: loseRecord("first").act },
  { name: "the user makes the cluster PASSIVE", strike: setState("PASSIVE").act },
  { name: "the archive's PVC is deleted", strike: deleteArchiveClaim },
  {
    name: "a quota refuses backup Jobs",
    strike: ({ cronJobController }) => {
      cronJobController.isRefused = true;
    },
  },
  { name: "a pod is deleted", strike: deletePod(0).act },
  { name: "the status is cleared", strike: wipeStatus().act },
  { name: "the operator restarts", strike: restartOperator },
  { name: "the operator cannot reach one member", strike: silenceOne },
];

export function randomSpec(random: Random): JetClusterSpecInput {
  const replicas = random.pick([1, 3, 5]);
  const spec: JetClusterSpecInput = {
    replicas,
    backupCount: random.pick([0, 1, 2]),
    version: random.pick(["5.7.0", "5.5.0", "4.5.4"]),
    losslessRestart: { mode: random.pick(["Archive", "Archive", "Disabled"] as const) },
    jobs: { duringDisruption: random.pick(["KeepRunning", "Suspend"] as const) },
    // A request alone leaves the members without a limit.
    resources: random.chance(0.5) ? { limits: { memory: "1Gi" } } : { requests: { memory: "1Gi" } },
  };
  const hasBackups = spec.losslessRestart?.mode === "Archive" && random.chance(0.4);
  return hasBackups ? { ...spec, backup: { schedule: "* * * * *" } } : spec;
}

/** Returns a random assignment of pods to nodes. In most assignments each pod has its own node. */
export function randomNodes(random: Random): (ordinal: number) => string {
  const nodes = random.pick([99, 99, 99, 2, 1]);
  return (ordinal) => `10.0.0.${ordinal % nodes}`;
}

/** Picks one to three situations in random order. */
export function randomSituations(random: Random): Situation[] {
  return Array.from({ length: random.between(1, 3) }, () => random.pick(situations));
}

function splitRandomly({ engine, random }: World): void {
  const addresses = engine.joined.map(({ address }) => address);
  if (addresses.length < 2) return;
  const few = addresses.slice(0, random.between(1, addresses.length - 1));
  splitNetwork(engine, [few, addresses.filter((address) => !few.includes(address))]);
}

function crashSome({ engine }: World, count: number): void {
  for (const member of engine.joined.slice(0, count)) engine.crash(member);
}

function oomKillOneMember({ kubelet, pods, random }: World): void {
  if (pods.length > 0) kubelet.killForMemory(random.pick(pods));
}

function crashAndLeaveUnschedulable(world: World): void {
  world.kubelet.noRoomFor = 0;
  deletePod(0).act(world);
  crashSome(world, 1);
}

function deleteArchiveClaim({ api }: World): void {
  const name = `${clusterName}-archive`;
  if (api.get(resources.persistentVolumeClaims, name)) api.delete("person", resources.persistentVolumeClaims, name);
}

function restartOperator(world: World): void {
  const process = world.operators.find(({ alive }) => alive);
  if (process) world.crashed(process);
}

function silenceOne({ engine, network, random }: World): void {
  const [member] = engine.joined;
  if (member) network.silence(random.pick(engine.joined).address);
}

/** A dead master accepts no job, so a client's submission waits for the next one. */
function submitWithoutAutoScaling(world: World): void {
  if (world.engine.largest?.members[0]?.phase === "gone")
    world.timeline.after(500, () => submitWithoutAutoScaling(world));
  else submit("fixed", { protected: true, autoScaling: false }).act(world);
}
