import type { Ledger } from "../../ledger/ledger.ts";
import { recordMembershipChange } from "../../ledger/transitions.ts";
import { jobById } from "../../model/jobs/jobs.ts";
import type { Observation } from "../../model/observation.ts";
import { nextWindow } from "../../model/spec/maintenance-windows.ts";
import { firstBlocker, healthy } from "../checks/gates.ts";
import { snapshotsComplete } from "../checks/snapshots.ts";
import { jobsToSuspend } from "../jobs/suspend-jobs.ts";
import { observationTime, planEffect } from "../step/effect.ts";
import type { Step } from "../step/step.ts";

/**
 * Lowers the quorum of protected jobs that an earlier scale-down left too high, once `jobs.quorumRefresh` is Automatic.
 * The jobs restart from their snapshots, so the refresh waits for complete snapshots and for a maintenance window. A job
 * without snapshots would lose its state and is left alone.
 */
export function refreshQuorums(observation: Observation, ledger: Ledger): Step | undefined {
  const size = observation.statefulSet?.replicas ?? 0;
  const suspended = jobsToSuspend(observation, size).filter(
    ({ id, refresh }) => refresh && jobById(observation, id)?.keepsState === true,
  );
  if (suspended.length === 0 || nextWindow(observation)) return undefined;
  if (firstBlocker(observation, [healthy, snapshotsComplete])) return undefined;
  const next = recordMembershipChange(ledger, { suspended }, observationTime(observation));
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, "suspending jobs to lower their quorum");
}
