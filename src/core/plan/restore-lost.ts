import { usesArchive } from "../../api/lossless-restart.ts";
import { requiredAcceptValue, userAccepted } from "../evidence/accept.ts";
import { allMembersText } from "../evidence/amounts.ts";
import type { Observation } from "../evidence/observation.ts";
import { desiredReplicas } from "../evidence/sizes.ts";
import type { Ledger } from "../ledger.ts";
import { returnToArchive } from "../ledger-stop-transitions.ts";
import { enoughMembers, loweredQuorum } from "./archive-quorum.ts";
import { noJobs, versionOf } from "./archive-restore.ts";
import { archiveVolumeThere } from "./archive-volume.ts";
import { endWork, volumeFree } from "./archive-work.ts";
import { planEffect, timeOf } from "./evidence.ts";
import { firstUnmet, healthy, jobsKnown } from "./gates.ts";
import { type Step, waitOrBlocked } from "./step.ts";

/**
 * Restores the newest archive after all members have lost their state. Jobs then repeat the work that they have done
 * since it was saved, so the user must accept the restore. If the desired size is too small for the archived jobs, the
 * user accepts a lower quorum instead, which implies the restore.
 * The archive is never restored into running members. Clients may be connected to them, and some network plugins keep
 * open connections when access is blocked. All members are stopped, which closes every connection, and a normal start
 * follows.
 * @returns undefined if the user has not accepted the restore
 */
export function restoreLost(observation: Observation, ledger: Ledger): Step | undefined {
  const { archive, stateLost } = ledger;
  if (!stateLost || !archive || !usesArchive(observation)) return undefined;
  const size = observation.statefulSet?.replicas ?? 0;
  const wanted = desiredReplicas(observation.cluster.spec) || size;
  const lowered = loweredQuorum(observation, archive, wanted);
  if (!lowered && !userAccepted(observation, "restore-archive")) return undefined;
  const busy = endWork(observation, "releasing the archive's volume");
  if (busy) return busy;
  const there = [healthy, jobsKnown, archiveVolumeThere, volumeFree];
  const fits = [versionOf(archive), enoughMembers(archive, wanted), noJobs];
  const unmet = firstUnmet(observation, [...there, ...fits]);
  if (unmet) return waitOrBlocked(unmet);
  // The acceptance of a lower quorum is consumed by the start.
  const accepted = lowered ? undefined : requiredAcceptValue(observation, "restore-archive");
  const next = returnToArchive(ledger, { size, accepted }, timeOf(observation));
  const says = `stopping ${allMembersText(size)}, to restore archive ${archive.generation}, as accepted`;
  return planEffect(observation, { kind: "Scale", from: size, to: 0, ledger: next }, says);
}
