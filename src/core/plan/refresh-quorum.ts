import { jobById } from "../evidence/jobs.ts";
import { nextWindow } from "../evidence/maintenance-windows.ts";
import type { Observation } from "../evidence/observation.ts";
import type { Ledger } from "../ledger.ts";
import { changeMembers } from "../ledger-transitions.ts";
import { planEffect, timeOf } from "./evidence.ts";
import { firstUnmet, healthy } from "./gates.ts";
import { snapshotsComplete } from "./snapshots.ts";
import type { Step } from "./step.ts";
import { jobsToSuspend } from "./suspend-jobs.ts";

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
  if (firstUnmet(observation, [healthy, snapshotsComplete])) return undefined;
  const next = changeMembers(ledger, { suspended }, timeOf(observation));
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, "suspending jobs to lower their quorum");
}
