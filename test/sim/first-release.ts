/** Adapts the frozen planner of the first release, which uses other names for some fields, to today's types. */

import type { ArchiveTask } from "../../src/jetcluster/core/desired/archive/archive-job.ts";
import type { Observation } from "../../src/jetcluster/core/model/observation.ts";
import type { Effect, Preconditions, Step } from "../../src/jetcluster/core/plan/step/step.ts";
import * as firstRelease from "../fixtures/planners/f63df2d.mjs";

interface ReleasedEffectStep {
  readonly kind: "effect";
  readonly because: Preconditions;
  readonly says: string;
  readonly effect: {
    readonly provided?: string;
    readonly task?: { readonly does: ArchiveTask["kind"]; readonly noted?: string };
  };
}

export function planAsFirstRelease(observation: Observation): Step {
  const step = firstRelease.plan(toReleasedObservation(observation)) as
    | ReleasedEffectStep
    | Exclude<Step, { kind: "effect" }>;
  if (step.kind !== "effect") return step;
  const { because, says, effect, ...others } = step;
  return { ...others, preconditions: because, message: says, effect: fromReleasedEffect(effect) };
}

function toReleasedObservation(observation: Observation): object {
  const { statefulSet, archive, budget } = observation;
  return {
    ...observation,
    // That release does not know the ledger fields that were added later, and drops them with its next write.
    statefulSet:
      statefulSet?.ledger.kind === "ledger"
        ? { ...statefulSet, ledger: firstRelease.readLedger(statefulSet.ledgerText) }
        : statefulSet,
    pods: observation.pods.map((pod) => ({ ...pod, trouble: pod.waitingReason, goneBy: pod.deletionDeadline })),
    earlierPods: observation.earlierPods.map((pod) => ({ ...pod, goneBy: pod.deletionDeadline })),
    claims: observation.claims.map((claim) => ({ ...claim, tied: claim.deletedWithCluster })),
    members: observation.members.map((member) =>
      member.known ? { ...member, joinedByOwnWord: member.reportsJoined } : member,
    ),
    archive: archive && {
      ...archive,
      claim: archive.claim && { ...archive.claim, tied: archive.claim.deletedWithCluster },
      work: archive.work && { ...archive.work, trouble: archive.work.problem },
    },
    budget: budget && { ...budget, inForce: budget.observedByController },
    namesTaken: observation.nameConflicts,
    refused: observation.rejectedRequests.map((request) => ({ ...request, says: request.message })),
    troubles: observation.warningEvents.map((event) => ({ ...event, says: event.message })),
  };
}

function fromReleasedEffect({ provided, task, ...effect }: ReleasedEffectStep["effect"]): Effect {
  return {
    ...effect,
    ...(provided !== undefined && { requiredState: provided }),
    ...(task && { task: { ...task, kind: task.does, ...(task.noted !== undefined && { retainedNonce: task.noted }) } }),
  } as Effect;
}
