/**
 * During an engine upgrade, the preparation pod starts while the archive is being restored. It fetches the JAR and
 * starts its JVM, but is standby before it runs the program, which may read the cluster's data. A pod that fails or does
 * not match the later rollout is ignored, and an ordinary one is started.
 */

import { contentHash } from "../../../../lib/hash.ts";
import type { Millis } from "../../../../lib/millis.ts";
import type { PrepareTask } from "../../desired/helper-inputs.ts";
import { type JobLedger, nextLedger } from "../../ledger/ledger.ts";
import type { RolloutContext } from "../../model/job-context.ts";
import type { ClusterFacts, HelperFacts, JobObservation } from "../../model/observation.ts";
import { requestedRevision } from "../../model/requested-revision.ts";
import { act, type JobStep } from "../step/step.ts";
import { asItRan } from "./pinned-jar.ts";
import { nextAttempt } from "./transitions.ts";

/** The deadline of a helper counts from its creation, and half of it must remain for the preparation. */
const maxHoldMillis: Millis = 300_000;

const inputsOf = ({ clusterId }: ClusterFacts, { program }: PrepareTask) => contentHash([clusterId, program]);

export function startStandbyPreparation({ jetJob, cluster }: JobObservation, ledger: JobLedger): JobStep | undefined {
  const { job, rollout, heldPreparation } = ledger;
  if (!cluster?.isCarryingOver || cluster.unavailable?.kind !== "Busy") return undefined;
  const { program, differs, isRejected } = requestedRevision(jetJob, ledger);
  if (!job || job.completed || rollout || isRejected || jetJob.spec.suspend || cluster?.hold) return undefined;
  const attempt = nextAttempt({ ledger });
  const task = {
    task: "prepare",
    attempt,
    program: differs ? program : asItRan(job.revision, program),
    isStandby: true,
  } as const;
  const inputs = inputsOf(cluster, task);
  if (heldPreparation?.inputs === inputs) return undefined;
  const next = nextLedger(ledger, { heldPreparation: { attempt, inputs } });
  return act(
    { kind: "CreateHelper", task, ledger: next },
    `starting a pod that waits to prepare the job for ${cluster.version}`,
  );
}

export function isUsableStandbyHelper(
  helper: HelperFacts,
  standby: JobLedger["heldPreparation"],
  now: Millis,
): boolean {
  const isIntact = !helper.deleting && helper.failure === undefined && now - helper.createdAt < maxHoldMillis;
  return standby !== undefined && helper.attempt === standby.attempt && isIntact;
}

/** Gives the task to the standby pod, if that was started for the same program and cluster. */
export function beginStandbyPreparation(context: RolloutContext, task: PrepareTask): JobStep | undefined {
  const { ledger, cluster, helpers, rollout, now } = context;
  const standby = ledger.heldPreparation;
  if (
    !standby ||
    standby.inputs !== inputsOf(cluster, task) ||
    !helpers.some((helper) => isUsableStandbyHelper(helper, standby, now))
  )
    return undefined;
  const next = nextLedger(ledger, {
    heldPreparation: undefined,
    rollout: { ...rollout, preparation: standby.attempt },
  });
  const message = `asking the waiting pod to prepare revision ${rollout.revision.number}`;
  return act(
    { kind: "BeginPreparation", attempt: standby.attempt, uploadLimit: task.uploadLimit, ledger: next },
    message,
  );
}
