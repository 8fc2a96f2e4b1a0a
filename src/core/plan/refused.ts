import { childNames } from "../../api/names.ts";
import type { Observation, Refusal } from "../evidence/observation.ts";
import { commandFor, remedyFor } from "../evidence/remedies.ts";
import { changeStateCommand, toggleStateFromOutside } from "./set-active.ts";
import { done, type Effect, type Step, type Unmet, waitOrBlocked } from "./step.ts";

/** A step adjusted for the requests that the API server or the engine rejected. */
interface UnderRefusals {
  /** The resulting step. It is blocked if its effect was rejected, or if it depends on a rejected child object. */
  readonly step: Step;
  /** Everything that blocks the cluster, with the most informative blocker first. */
  readonly unmet: readonly Unmet[];
}

/**
 * Combines a step with the rejected writes. The planner ignores rejections: it keeps returning the same effect, and the
 * controller retries it. The user, however, must see what blocks the cluster. A PVC that cannot be expanded or deleted,
 * or a rejected backup CronJob, blocks nothing else, because the cluster itself is as desired.
 */
export function underRefusals(observation: Observation, step: Step): UnderRefusals {
  const wanted = step.kind === "effect" ? step.effect.kind : undefined;
  // A failure to give a pod its placement is reported by the gate that waits for the placement.
  const all = observation.refused.filter(
    ({ effect, object }) => (effect === undefined || effect === wanted) && !object.startsWith("Placement/"),
  );
  if (all.length === 0) return { step, unmet: unmetBy(step) };
  const refused = refusedUnmet(observation, all);
  if (step.kind === "blocked") return { step, unmet: [...step.by, refused] };
  const unmet = [refused, ...unmetBy(step)];
  if (all.every(holdsNothingUp)) return { step: wanted === "DeleteClaim" ? done : step, unmet };
  const held = step.kind === "effect" && (all.some((r) => r.effect === wanted) || waitsForChildren(step.effect, all));
  if (!held && step.kind !== "done") return { step, unmet };
  // A rejected job command is only a wait, because the job's state or the master may change in a moment. The user needs
  // to act only if it persists.
  return { step: waitOrBlocked(refused), unmet: [refused] };
}

function unmetBy(step: Step): readonly Unmet[] {
  if (step.kind === "blocked") return step.by;
  return step.kind === "wait" ? [step.for] : [];
}

/**
 * Effects that create or replace pods require every child object to exist. Without the NetworkPolicy a member would be
 * exposed, and without the configuration it would not start. All other effects proceed.
 */
export function waitsForChildren(effect: Effect, refused: readonly Refusal[]): boolean {
  if (refused.every((refusal) => refusal.effect !== undefined || holdsNothingUp(refusal))) return false;
  if (effect.kind === "Scale") return effect.to > effect.from;
  return effect.kind === "CreateStatefulSet" || effect.kind === "WriteTemplate";
}

/**
 * Returns the object that an effect writes, as `Kind/name`.
 * @param name the name of the JetCluster
 */
export function objectOf(effect: Effect, name: string): string {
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
      return `Engine/${name}`;
    case "CreateArchiveJob":
    case "DeleteArchiveJob":
      return `Job/${childNames(name).archiveJob}`;
    default:
      return `StatefulSet/${name}`;
  }
}

const holdsNothingUp = ({ object }: Refusal) =>
  /^(PersistentVolumeClaim|CronJob|Placement)\/|^Service\/.*-\d+-external$/.test(object);

function refusedUnmet(observation: Observation, refused: readonly Refusal[]): Unmet {
  const byEngine = refused.find(({ object }) => object.startsWith("Engine/"));
  if (byEngine)
    return byEngine.effect === "ChangeClusterState" ? stateUnmet(byEngine) : jobUnmet(observation, byEngine);
  const { namespace, name } = observation.cluster.metadata;
  const commands = refused.map(({ says }) => commandFor(says, { namespace, name, cluster: name }));
  return {
    check: "ChildRefused",
    observed: refused.map(({ object, says }) => `${object}: ${says}`).join("; "),
    needed: "the API server to accept what the operator writes",
    remedy: `${[...new Set(refused.map(remedyOf))].join("; ")}; it is tried again at least once a minute`,
    command: commands.find((command) => command !== undefined),
  };
}

function jobUnmet(observation: Observation, { says }: Refusal): Unmet {
  return {
    check: "JobCommandRefused",
    observed: says,
    needed: "the engine to accept what the operator asks of a job",
    remedy: `wait: it is asked again at least once a minute, and a new master finds its jobs within seconds; if it lasts, change the cluster's state and back, in one of the pods: ${changeStateCommand(observation, "no_migration")}, then ${changeStateCommand(observation, "active")}`,
    command: toggleStateFromOutside(observation),
  };
}

function stateUnmet({ says }: Refusal): Unmet {
  return {
    check: "StateRefused",
    observed: says,
    needed: "every member to accept the cluster state that the operator asks for",
    remedy: "read the members' logs; the operator asks again at least once a minute; to end a stop, set suspend: false",
  };
}

function remedyOf({ effect, says }: Refusal): string {
  if (effect === "DeleteClaim" && says.includes("cannot delete resource")) {
    return "set persistentVolumeClaims.allowDelete to true in the operator's Helm values, or delete the claim yourself, or set persistentVolumeClaimRetentionPolicy.whenScaled to Retain";
  }
  return remedyFor(says) ?? "correct the field that is rejected, or the policy that rejects it";
}
