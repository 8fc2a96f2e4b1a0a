import { port } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { MemoryUsage } from "../../../api/jetcluster/memory-status.ts";
import type { MemberTarget } from "../../../engine/jobs/client.ts";
import type { KnownMember } from "../../core/model/membership/member-facts.ts";
import {
  afterMemberLoss,
  afterScaleDown,
  canScaleUp,
  duringRollingUpdate,
  fitsInHeap,
} from "../../core/model/memory/predict-heap-use.ts";
import type { Observation } from "../../core/model/observation.ts";
import { observedLedger } from "../../core/model/observed-ledger.ts";
import { isEditInPlace } from "../../core/model/settings/edit-in-place.ts";
import { targetReplicas } from "../../core/model/spec/desired-and-current-replicas.ts";
import { nextWindow } from "../../core/model/spec/maintenance-windows.ts";
import { podSpecChanged, runningClusterName } from "../../core/model/spec/stop-or-restart-needed.ts";

/** What to measure, and which decision depends on the result. */
export interface MemoryRequest extends Pick<Observation, "cluster" | "pods"> {
  /** Empty while the members' statistics do not add up, because one is missing or data is being moved. */
  readonly members: readonly { readonly name: string; readonly uuid: string; readonly target: MemberTarget }[];
  /** The members that respond while partitions migrate. Empty during a stop or a start, which must have no clients. */
  readonly migrating: MemoryRequest["members"];
  /** Identifies the members. */
  readonly membersKey: string;
  /** Identifies the spec and the change. */
  readonly specKey: string;
  /** Whether members are being added, removed or replaced. */
  readonly isChanging: boolean;
  /** Whether all pods were created from the current spec. */
  readonly matchesSpec: boolean;
  /** The size that the cluster should have. */
  readonly targetSize: number;
  /** The change that is about to begin. */
  readonly change: "ScaleUp" | "ScaleDown" | "UpdatePods" | undefined;
}

/** @param joined all members if they form one complete view, and otherwise none */
export function memoryRequest(observation: Observation, joined: readonly KnownMember[]): MemoryRequest {
  const { cluster, pods, specHash } = observation;
  const ledger = observedLedger(observation);
  const isSettled = ledger && !ledger.operation && joined.every(({ safe, migrations }) => safe && migrations === 0);
  const members = targetsOf(observation, isSettled ? joined : []);
  const responding = observation.members.filter((member) => member.known);
  const isMigrating = ledger && !ledger.operation && responding.some(({ safe, migrations }) => !safe || migrations > 0);
  const change = ledger?.changing ? undefined : requestedChange(observation, members.length);
  return {
    cluster,
    pods,
    members,
    migrating: targetsOf(observation, isMigrating ? responding : []),
    membersKey: members.map(({ uuid }) => uuid).join(),
    specKey: [cluster.metadata.generation, specHash, change].join(),
    isChanging: ledger?.changing !== undefined,
    matchesSpec:
      !podSpecChanged(observation) &&
      pods.every(({ templateHash }) => templateHash === observation.statefulSet?.templateHash),
    change,
    targetSize: targetReplicas(observation),
  };
}

function targetsOf(observation: Observation, members: readonly KnownMember[]): MemoryRequest["members"] {
  const clusterName = runningClusterName(observation);
  return observation.pods.flatMap(({ name, uid, address }) => {
    const uuid = members.find(({ podUid }) => podUid === uid)?.uuid;
    if (uuid === undefined || address === undefined) return [];
    return [{ name, uuid, target: { address: { host: address, port: port.member }, clusterName } }];
  });
}

function requestedChange(observation: Observation, size: number): MemoryRequest["change"] {
  const { spec } = observation.cluster;
  const desired = targetReplicas(observation);
  if (spec.suspend || desired === 0 || size === 0) return undefined;
  if (desired > size) return "ScaleUp";
  if (desired < size) return "ScaleDown";
  return podSpecChanged(observation) && !isEditInPlace(observation) && !nextWindow(observation)
    ? "UpdatePods"
    : undefined;
}

/** Whether this usage permits the requested change or, if there is none, the loss of a member. */
export function hasRoom(request: MemoryRequest, usage: MemoryUsage): boolean {
  const { spec } = request.cluster;
  switch (request.change) {
    case "ScaleUp":
      return canScaleUp(request, usage, request.targetSize);
    case "ScaleDown":
      return fitsInHeap(request, usage, afterScaleDown(usage, request.targetSize));
    case "UpdatePods":
      // The status adds the settings of the running members, which a new measurement does not have yet.
      return fitsInHeap(
        request,
        usage,
        duringRollingUpdate({ ...request.cluster.status?.memory, ...usage }, spec, usage.members.length),
      );
    case undefined:
      return fitsInHeap(request, usage, afterMemberLoss(usage));
  }
}
