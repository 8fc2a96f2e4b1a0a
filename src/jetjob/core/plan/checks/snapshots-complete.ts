import { isDamagedSnapshotMessage } from "../../../../hazelcast/job-status.ts";
import { type JobContext, type RolloutContext, snapshotToCheck } from "../../model/job-context.ts";
import type { EngineJob } from "../../model/observation.ts";
import { acceptanceValue, isAccepted } from "../../model/requested-revision.ts";
import { acceptRisk, patchSpec } from "../step/kubectl-commands.ts";
import type { JobBlocker } from "../step/step.ts";
import { repairFromCopy } from "./repair-from-copy.ts";

/**
 * The engine can silently lose entries of a large snapshot (docs/design/results.md#snapshot-check). A running job still has them in memory, so
 * suspending it would turn that into a loss of state.
 */
export function snapshotsComplete({ jetJob, cluster, ledger }: JobContext, job: EngineJob): JobBlocker | undefined {
  const doubt = job.status === "RUNNING" ? cluster.doubtfulSnapshots[job.id] : undefined;
  const value = acceptanceValue("lose-snapshot-entries", ledger.lastRevision);
  if (doubt === undefined || isAccepted(jetJob, value)) return undefined;
  const needed = "complete snapshots before the job is suspended";
  if (doubt === "Incomplete") {
    return {
      check: "SnapshotIncomplete",
      observed: "Hazelcast is losing entries of the job's snapshots, because the state is too large for the members",
      needed,
      remedies: [{ action: "add members" }, acceptRisk(jetJob, "accept losing the missing entries", value)],
    };
  }
  return {
    check: "SnapshotUnchecked",
    observed: "the job's state is large, and its snapshots have not been checked for lost entries yet",
    needed,
    remedies: [
      { action: `${job.snapshotDelay === "Blocked" ? "unblock the job and " : ""}wait for a few snapshots` },
      acceptRisk(jetJob, "accept that entries may be lost", value),
    ],
  };
}

/** The engine reports a damaged snapshot when it starts a job from it. */
export function snapshotUndamaged(context: JobContext, { error }: EngineJob): JobBlocker | undefined {
  if (error === undefined || !isDamagedSnapshotMessage(error)) return undefined;
  return snapshotDamaged(context, `the job cannot start from its snapshot: ${error}`);
}

/** The snapshot that a revision would start from can have lost entries together with members. */
export function startSnapshotComplete(context: RolloutContext): JobBlocker | undefined {
  const { engine, ledger, active, rollout } = context;
  const snapshot = engine.isSnapshotIncomplete ? snapshotToCheck(ledger, active) : undefined;
  if (!snapshot) return undefined;
  const needed = "a complete snapshot";
  const observed = `${"exported" in snapshot ? `the exported snapshot "${snapshot.exported}"` : "the job's last snapshot"} is incomplete`;
  if (rollout.start.kind === "Snapshot" && rollout.kind !== "Rollback") {
    return { check: "SnapshotNotFound", observed, needed, remedies: [{ action: "correct spec.startFrom" }] };
  }
  // A running job has its state in memory, and replaces the snapshot soon.
  if (rollout.start.kind === "Current" && active?.status === "RUNNING") {
    return { check: "SnapshotUnchecked", observed, needed, remedies: [{ action: "wait for the next snapshot" }] };
  }
  return snapshotDamaged(context, observed);
}

export function suspendedSnapshotComplete(context: JobContext): JobBlocker | undefined {
  if (context.ledger.rollout || !context.engine.isSnapshotIncomplete) return undefined;
  return snapshotDamaged(
    context,
    "the suspended job's snapshot is incomplete, which makes every backup and stop of the cluster fail",
  );
}

function snapshotDamaged(context: JobContext, observed: string): JobBlocker {
  const { jetJob, ledger } = context;
  return {
    check: "SnapshotDamaged",
    observed,
    needed: "an undamaged snapshot",
    remedies: repairFromCopy(context) ?? [
      { action: "restore the cluster from a backup" },
      { action: "set spec.startFrom to one of status.snapshotCopies" },
      patchSpec(jetJob, "start the job without state", {
        ...(jetJob.spec.suspend && { suspend: false }),
        startFrom: { empty: true, token: String(ledger.epoch) },
      }),
    ],
  };
}
