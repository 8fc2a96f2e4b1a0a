import type { ClusterState } from "../../../src/jetcluster/core/model/membership/member-facts.ts";
import type { Engine } from "./engine.ts";
import { isAlive, isInCluster, type Member } from "./member.ts";
import {
  currentMaster,
  isBecomingPassive,
  isClosedToNewMembers,
  pendingMigrations,
  type Subcluster,
} from "./subcluster.ts";

/**
 * Returns how long the jobs' final snapshots take, in milliseconds. A change to PASSIVE waits for them without a
 * timeout.
 */
export type SnapshotTime = () => number;

/**
 * Models how a member handles a request to change the cluster state. PASSIVE takes effect once the jobs have taken
 * their final snapshots, even if the caller has stopped waiting. Until then all members report ACTIVE, and a request
 * for ACTIVE changes nothing. The change can fail only after the snapshots, and the master then starts no job until the
 * state changes.
 * @returns the response, and its delay in milliseconds.
 */
export function changeState(
  engine: Engine,
  subcluster: Subcluster,
  to: ClusterState,
  snapshotTime: SnapshotTime,
): { readonly changed: boolean; readonly after: number } {
  if (subcluster.state === to || subcluster.members.some((member) => !isInCluster(member)))
    return { changed: false, after: 0 };
  if (to !== "PASSIVE") {
    if (pendingMigrations(subcluster) > 0) return { changed: false, after: 0 };
    enterState(engine, subcluster, to);
    return { changed: true, after: 0 };
  }
  if (isBecomingPassive(subcluster)) return { changed: true, after: 60_000 };
  const membersAtRequest = subcluster.members;
  subcluster.becomingPassive = membersAtRequest;
  const master = currentMaster(subcluster);
  if (master) master.barred ??= "StartsNone";
  const running = subcluster.jobs.all().filter((job) => job.status === "RUNNING");
  for (const job of running) {
    subcluster.jobs.takeDueSnapshots(job);
    job.status = "COMPLETING";
  }
  // The change waits for each job's final snapshot without a timeout.
  if (subcluster.jobs.all().some(({ status, blocked }) => status === "COMPLETING" && blocked))
    return { changed: true, after: 60_000 };
  const after = running.length > 0 ? snapshotTime() : 50;
  engine.timeline.after(after, () => {
    const isStillPending =
      isBecomingPassive(subcluster) &&
      subcluster.becomingPassive === membersAtRequest &&
      engine.subclusters.includes(subcluster);
    if (subcluster.becomingPassive === membersAtRequest) subcluster.becomingPassive = undefined;
    for (const job of running) {
      if (job.status !== "COMPLETING") continue;
      subcluster.jobs.takeLastSnapshot(job, after);
      job.status = "NOT_RUNNING";
    }
    // Every member must agree to the change.
    if (isStillPending && pendingMigrations(subcluster) === 0 && membersAtRequest.every(isAlive))
      return enterState(engine, subcluster, "PASSIVE");
    failPassiveChange(engine, subcluster, master);
    engine.startJobs(subcluster);
  });
  return { changed: true, after };
}

/**
 * Models a failed change to PASSIVE. The member that received the request repeats it to the new master, unless that
 * member is the one that left.
 */
function failPassiveChange({ random }: Engine, { members }: Subcluster, master: Member | undefined): void {
  const next = members.find(isAlive);
  if (next && next !== master && random.chance(0.5)) next.barred = "KnowsNone";
}

function enterState(engine: Engine, subcluster: Subcluster, state: ClusterState): void {
  subcluster.state = state;
  engine.disks.save(subcluster);
  for (const member of subcluster.members) {
    member.barred = undefined;
    engine.onChange(member);
  }
  if (isClosedToNewMembers(subcluster)) return;
  engine.move(subcluster);
  engine.startJobs(subcluster);
}
