/** The doubts that only the state of `spec.startFrom.copy` raises. The user can accept each with `keep-state`. */

import type { ImportedCopy } from "../../../../hazelcast/imported-copy.ts";
import { changedFields, incompatibleChanges, renamedFunctions } from "../../../../hazelcast/state-shape.ts";
import { importOfRollout } from "../../model/imported-state.ts";
import type { RolloutContext } from "../../model/job-context.ts";
import type { Preparation } from "../../model/observation.ts";
import { acceptanceValue, isAccepted } from "../../model/requested-revision.ts";
import { acceptRisk } from "../step/kubectl-commands.ts";
import type { JobBlocker } from "../step/step.ts";

interface Doubt {
  readonly observed: string;
  readonly action: string;
}

/** All doubts are shown together, because one acceptance covers them. */
export function copyFitsRevision(context: RolloutContext, preparation: Preparation): JobBlocker | undefined {
  const { jetJob, ledger, rollout } = context;
  const copy = importOfRollout(ledger)?.copy;
  const acceptance = acceptanceValue("keep-state", rollout.revision.number);
  if (!copy || isAccepted(jetJob, acceptance)) return undefined;
  const doubts = [
    changedShape(copy, preparation),
    mapsAheadOfState(copy, preparation),
    foreignJournal(context, copy, preparation),
  ].filter((doubt) => doubt !== undefined);
  if (doubts.length === 0) return undefined;
  return {
    check: "StateWouldBeDropped",
    observed: `the state in ${copy.id} may not fit this revision: ${doubts.map(({ observed }) => observed).join("; ")}`,
    needed: "a program that fits the copy, or your decision to start from it anyway",
    remedies: [...doubts.map(({ action }) => ({ action })), acceptRisk(jetJob, "start from it anyway", acceptance)],
  };
}

function changedShape({ writer }: ImportedCopy, { shape = {} }: Preparation): Doubt | undefined {
  const comparisons = [incompatibleChanges, changedFields, renamedFunctions];
  const changes = comparisons.flatMap((compare) => compare(writer?.shape ?? {}, shape));
  if (changes.length === 0) return undefined;
  return {
    observed: changes.slice(0, 5).join("; "),
    action: "deploy the program and the topics that the copied job had",
  };
}

function mapsAheadOfState({ wasRunning, maps }: ImportedCopy, { risks = [] }: Preparation): Doubt | undefined {
  if (!wasRunning || maps.length === 0 || !risks.some(({ kind }) => kind === "RepeatedUpdates")) return undefined;
  return {
    observed:
      "the job ran during the backup, so its merging or updating sink would apply some updates to the maps twice",
    action: "suspend the original, make a backup, and change spec.startFrom.token",
  };
}

/** A source that the program has renamed is not recognized, so a JAR without a Kafka source counts as a possible reader. */
function foreignJournal(
  { jetJob, cluster }: RolloutContext,
  { hasJournals, clusterUid }: ImportedCopy,
  { vertices, shape = {} }: Preparation,
): Doubt | undefined {
  if (!hasJournals || clusterUid === cluster.uid || jetJob.spec.sql) return undefined;
  const readsKafka = Object.values(shape).some(({ topics }) => topics !== undefined);
  if (readsKafka && !vertices.some((vertex) => vertex.includes("JournalSource("))) return undefined;
  return {
    observed:
      "if the job reads an event journal, its positions belong to the other cluster's journal, and it would miss events",
    action: "for such a job, restore the whole cluster or start without state",
  };
}
