/** Gates that refuse a change for which the members' heaps are too small, unless the user accepts the risk. */

import { minMapBackupCount } from "../../../../api/jetcluster/maps/min-partition-backup-count.ts";
import type { MemoryUsage } from "../../../../api/jetcluster/memory-status.ts";
import { maxHeapShare } from "../../../../hazelcast/heap-capacity.ts";
import type { Archive } from "../../ledger/archive-record-schema.ts";
import {
  describeHeapNeed,
  moreMemoryRemedy,
  sufficientSize,
  withAllBackups,
} from "../../messages/explain-memory-shortage.ts";
import { patchCommand } from "../../messages/kubectl-commands.ts";
import type { ClusterContext } from "../../model/cluster-context.ts";
import { baselineBytes } from "../../model/memory/estimate-memory-usage.ts";
import {
  afterScaleDown,
  desiredHeapBytes,
  duringRollingUpdate,
  fitsInHeap,
  type HeapTarget,
  smallestHeapBytes,
} from "../../model/memory/predict-heap-use.ts";
import { acceptCommand, requiredAcceptValue, userAccepted } from "../../model/spec/risk-acceptance-annotation.ts";
import type { Blocker } from "../step/step.ts";
import type { Gate } from "./gates.ts";

/** A change that has begun may fill more of the heap, so that a little growth does not interrupt it halfway. */
const maxHeapShareOnceBegun = 0.85;

export function fitsAfterScaleDown(size: number): Gate {
  return (context) => {
    const hasBegun = size >= (context.ledger?.changing?.to ?? Number.POSITIVE_INFINITY);
    return checkRunningCluster(context, (usage) => afterScaleDown(usage, size), hasBegun ? "Begun" : "New");
  };
}

export const fitsDuringRollingUpdate: Gate = (context) => {
  // The only member gets a new template in this way only if it does not run.
  if (context.replicas === 1) return undefined;
  const target = (usage: MemoryUsage) => duringRollingUpdate(usage, context.cluster.spec, context.replicas);
  return checkRunningCluster(context, target, context.ledger?.changing?.rollout ? "Begun" : "New");
};

function checkRunningCluster(
  context: ClusterContext,
  targetFor: (usage: MemoryUsage) => HeapTarget,
  change: "New" | "Begun",
): Blocker | undefined {
  const { usage, pending } = context.memory ?? {};
  if (change === "Begun") return usage && shortage(context, usage, targetFor(usage), maxHeapShareOnceBegun);
  if (pending !== undefined) return notMeasured(context, pending);
  return usage && shortage(context, usage, targetFor(usage), maxHeapShare);
}

/** Refuses a full restart into smaller heaps while the members still run. Any other one needs no extra memory. */
export const fitsAfterFullRestart: Gate = (context) => {
  const usage = context.memory?.usage;
  const heapBytes = desiredHeapBytes(context.cluster.spec);
  if (!usage || heapBytes === undefined || !isSmallerHeap(heapBytes, usage)) return undefined;
  return checkRunningCluster(context, () => ({ size: context.replicas, absent: 0, heapBytes }), "New");
};

/** @param archive undefined if the members restore from their own volumes */
export function fitsAfterRestore(size: number, archive: Archive | undefined): Gate {
  return (context) => {
    const measured = context.memory?.usage;
    const heapBytes = desiredHeapBytes(context.cluster.spec) ?? (measured && smallestHeapBytes(measured));
    if (heapBytes === undefined) return undefined;
    const target = { size, absent: 0, heapBytes } as const;
    const isMeasured = measured && (!archive || (!archive.live && archive.bytes <= (measured.replicaBytes[0] ?? 0)));
    if (!isMeasured) return archive && shortage(context, usageOfArchive(context, archive), target, maxHeapShare);
    // However full the cluster was, it can return to the members that it ran on.
    if (size >= measured.members.length && !isSmallerHeap(heapBytes, measured)) return undefined;
    return shortage(context, withAllBackups(context, measured), target, maxHeapShare);
  };
}

/** The JVM rounds the heap up to its alignment, so an unchanged limit can appear slightly smaller. */
function isSmallerHeap(heapBytes: number, usage: MemoryUsage): boolean {
  return heapBytes < 0.98 * smallestHeapBytes(usage);
}

const heapBytesPerEntry = 110;

/** A lower bound, because an archive's record says nothing about indexes or the working state of jobs. */
function usageOfArchive({ cluster: { spec } }: ClusterContext, { bytes, entries }: Archive): MemoryUsage {
  const copies = 1 + Math.min(spec.backupCount, minMapBackupCount(spec));
  const replicaBytes = Array.from({ length: copies }, () => bytes + entries * heapBytesPerEntry);
  return { members: [], fixedBytes: baselineBytes, replicaBytes };
}

function shortage(context: ClusterContext, usage: MemoryUsage, target: HeapTarget, share: number): Blocker | undefined {
  if (fitsInHeap(context, usage, target, share)) return undefined;
  const replicas = sufficientSize(context, usage, target);
  return {
    check: "NotEnoughMemory",
    observed: describeHeapNeed(context, usage, target),
    needed: `at most ${100 * share}% of each heap in use, because a member that runs out of heap loses data`,
    remedy: `${moreMemoryRemedy(context, usage, target)}; or, to proceed this once at the risk of losing data: ${acceptCommand(context, "lose-data")}`,
    ...(replicas !== undefined && { command: patchCommand(context.cluster.metadata, { replicas }) }),
    accepts: ["lose-data"],
  };
}

function notMeasured(context: ClusterContext, why: string): Blocker {
  return {
    check: "MemoryUnchecked",
    observed: why,
    needed: "the heap use of every member, to check that the data still fits",
    remedy: `wait: this usually takes less than 20 seconds; or, to skip the check this once, at the risk of losing data: ${acceptCommand(context, "lose-data")}`,
    accepts: ["lose-data"],
  };
}

/** Lets a change to `size` members pass if the user accepts the risk now, or did so earlier in this change. */
export function unlessRiskAccepted(gate: Gate, size: number): Gate {
  return (context) => {
    const acceptedSize = context.ledger?.changing?.lossAccepted ?? Number.POSITIVE_INFINITY;
    return size >= acceptedSize || userAccepted(context, "lose-data") ? undefined : gate(context);
  };
}

/** Returns the acceptance that a step consumes to pass the gate, or undefined if it needs none. */
export function memoryRiskAcceptance(context: ClusterContext, gate: Gate): string | undefined {
  return userAccepted(context, "lose-data") && gate(context) ? requiredAcceptValue(context, "lose-data") : undefined;
}
