import { childNames } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { toggleStateExecCommand } from "../../messages/change-cluster-state-commands.ts";
import type { ClusterRemedy } from "../../messages/common-remedies.ts";
import { forEachCause } from "../../messages/common-remedies.ts";
import type { PodRef } from "../../messages/kubectl-commands.ts";
import { remediesFor } from "../../messages/kubernetes-error-remedies.ts";
import type { Observation, RejectedRequest } from "../../model/observation.ts";
import { type Blocker, done, type Effect, type Step, waitOrBlocked } from "./step.ts";

/** A step adjusted for the requests that the API server or the engine rejected. */
interface StepWithRejections {
  /** The resulting step. It is blocked if its effect was rejected, or if it depends on a rejected child object. */
  readonly step: Step;
  /** Everything that blocks the cluster, with the most informative blocker first. */
  readonly blockers: readonly Blocker[];
}

/**
 * Combines a step with the rejected writes. The planner ignores rejections: it keeps returning the same effect, and the
 * controller retries it. The user, however, must see what blocks the cluster. A PVC that cannot be expanded or deleted,
 * or a rejected backup CronJob, blocks nothing else, because the cluster itself is as desired.
 */
export function withRejectedWrites(observation: Observation, step: Step): StepWithRejections {
  const effectKind = step.kind === "effect" ? step.effect.kind : undefined;
  // A failure to give a pod its placement (its zone and public address) is left out here, because the gate that waits
  // for the placement reports it.
  const all = observation.rejectedRequests.filter(
    ({ effect, object }) => (effect === undefined || effect === effectKind) && !object.startsWith("Placement/"),
  );
  if (all.length === 0) return { step, blockers: stepBlockers(step) };
  const refused = rejectionBlocker(observation, all);
  if (step.kind === "blocked") return { step, blockers: [...step.by, refused] };
  const blockers = [refused, ...stepBlockers(step)];
  if (all.every(isNonBlocking)) return { step: effectKind === "DeleteClaim" ? done : step, blockers };
  const isBlocked =
    step.kind === "effect" && (all.some((r) => r.effect === effectKind) || waitsForChildren(step.effect, all));
  if (!isBlocked && step.kind !== "done") return { step, blockers };
  // A rejected job command is only a wait, because the job's state or the master may change in a moment. The user needs
  // to act only if it persists.
  return { step: waitOrBlocked(refused), blockers: [refused] };
}

function stepBlockers(step: Step): readonly Blocker[] {
  if (step.kind === "blocked") return step.by;
  return step.kind === "wait" ? [step.for] : [];
}

/**
 * Effects that create or replace pods require every child object to exist. Without the NetworkPolicy a member would be
 * exposed, and without the configuration it would not start. All other effects proceed.
 */
export function waitsForChildren(effect: Effect, refused: readonly RejectedRequest[]): boolean {
  if (refused.every((refusal) => refusal.effect !== undefined || isNonBlocking(refusal))) return false;
  if (effect.kind === "Scale") return effect.to > effect.from;
  return effect.kind === "CreateStatefulSet" || effect.kind === "WriteTemplate";
}

/**
 * Returns the object that an effect writes, as `Kind/name`.
 * @param name the name of the JetCluster
 */
export function effectTarget(effect: Effect, name: string): string {
  switch (effect.kind) {
    case "DeletePod":
      return `Pod/${effect.name}`;
    case "DeleteClaim":
      return `PersistentVolumeClaim/${effect.name}`;
    case "AddFinalizer":
    case "RemoveFinalizer":
      return `JetCluster/${name}`;
    case "ChangeClusterState":
    case "SuspendJob":
    case "ResumeJob":
    case "SetJobProtection":
    case "LowerQuorums":
      return `Engine/${name}`;
    case "CreateArchiveJob":
    case "BeginRestore":
    case "DeleteArchiveJob":
      return `Job/${childNames(name).archiveJob}`;
    case "CreateStatefulSet":
    case "Scale":
    case "WriteLedger":
    case "WriteTemplate":
      return `StatefulSet/${name}`;
  }
}

const isNonBlocking = ({ object }: RejectedRequest) =>
  /^(PersistentVolumeClaim|CronJob|Placement)\/|^Service\/.*-\d+-external$/.test(object);

function rejectionBlocker(observation: Observation, refused: readonly RejectedRequest[]): Blocker {
  const byEngine = refused.find(({ object }) => object.startsWith("Engine/"));
  if (byEngine)
    return byEngine.effect === "ChangeClusterState"
      ? clusterStateBlocker(byEngine)
      : jobCommandBlocker(observation, byEngine);
  const { namespace, name } = observation.cluster.metadata;
  const pod = { namespace, name, cluster: name };
  return {
    check: "ChildRefused",
    observed: refused.map(({ object, message }) => `${object}: ${message}`).join("; "),
    needed: "the API server to accept what the operator writes",
    remedies: forEachCause(refused.map((request) => rejectionRemedies(request, pod))),
    note: "the operator retries at least once a minute",
  };
}

function jobCommandBlocker(observation: Observation, { message }: RejectedRequest): Blocker {
  return {
    check: "JobCommandRefused",
    observed: message,
    needed: "the engine to accept the operator's job request",
    remedies: [
      { action: "wait: the operator retries at least once a minute, and a new master finds its jobs within seconds" },
      {
        action: "if this persists, change the cluster state and change it back",
        command: toggleStateExecCommand(observation),
      },
    ],
  };
}

function clusterStateBlocker({ message }: RejectedRequest): Blocker {
  return {
    check: "StateRefused",
    observed: message,
    needed: "every member to accept the cluster state that the operator requests",
    remedies: [{ action: "read the members' logs" }, { action: "to end a stop, set suspend: false" }],
    note: "the operator retries at least once a minute",
  };
}

function rejectionRemedies({ effect, message }: RejectedRequest, pod: PodRef): ClusterRemedy[] {
  // @foreign Kubernetes
  if (effect === "DeleteClaim" && message.includes("cannot delete resource")) {
    return [
      { action: "set persistentVolumeClaims.allowDelete to true in the operator's Helm values" },
      { action: "delete the PVC yourself, or set persistentVolumeClaimRetentionPolicy.whenScaled to Retain" },
    ];
  }
  return remediesFor(message, pod) ?? [{ action: "correct the field that is rejected, or the policy that rejects it" }];
}
