import { totalLoss } from "../../../src/jetcluster/core/ledger/loss-record.ts";
import { resources } from "../../../src/kube/resource-types.ts";
import { isAlive } from "../model/member.ts";
import { clusterName, storedLedger } from "../stored-cluster.ts";
import type { World } from "../world.ts";
import { beginsAutomaticRestore } from "./archive-ground-truth.ts";
import type { Invariant } from "./invariant.ts";

const oldMembersHaveEnded: Invariant = {
  name: "oldMembersHaveEnded",
  message: "no automatic restore begins while a member runs without a pod",
  committed({ engine, pods }, commit) {
    if (!beginsAutomaticRestore(commit)) return undefined;
    const alive = engine.members.find(
      (member) => isAlive(member) && !pods.some((pod) => pod.metadata.uid === member.podUid),
    );
    return alive && `the old member of ${alive.pod} still runs`;
  },
};

const lastRestoreTimes = new WeakMap<World, number>();

const automaticRestoreWithinPolicy: Invariant = {
  name: "automaticRestoreWithinPolicy",
  message: "an automatic restore keeps to the backup age and the interval in the spec",
  committed(world, commit) {
    if (!beginsAutomaticRestore(commit)) return undefined;
    const policy = world.cluster?.spec.backup?.autoRestore;
    if (!policy) return "the spec has no policy";
    const interval = world.timeline.now - (lastRestoreTimes.get(world) ?? Number.NEGATIVE_INFINITY);
    lastRestoreTimes.set(world, world.timeline.now);
    if (interval < policy.minIntervalSeconds * 1_000) return `the last automatic restore began ${interval} ms ago`;
    const before = storedLedger(commit.before);
    const age = Date.parse(totalLoss(before)?.at ?? "") - Date.parse(before?.archive?.at ?? "");
    return age <= policy.maxAgeSeconds * 1_000 ? undefined : `the backup was ${age} ms old`;
  },
};

const noClientBeforeRestore: Invariant = {
  name: "noClientBeforeRestore",
  message: "with TLS and autoRestore, a newly formed cluster admits no client before the restore has ended",
  holds({ api, cluster, engine, ledger, plugin, tls }) {
    if (!cluster?.spec.backup?.autoRestore || !ledger?.archive) return undefined;
    // The simulated Service stands for the NetworkPolicy too, because both close together.
    const isPolicyOpen = api.get(resources.services, clusterName)?.spec?.selector === "open";
    if (!isPolicyOpen && plugin?.behavior !== "ignores") return undefined;
    const isRestoreDue = totalLoss(ledger) !== undefined || ledger.pendingRestore !== undefined;
    const open = engine.joined.find(
      (member) => (isRestoreDue || member.subcluster?.clusterId !== ledger.clusterId) && tls.admitsClients(member),
    );
    return open && `${open.pod} admits clients to ${open.subcluster?.clusterId}`;
  },
};

export const automaticRestoreInvariants: readonly Invariant[] = [
  oldMembersHaveEnded,
  automaticRestoreWithinPolicy,
  noClientBeforeRestore,
];
