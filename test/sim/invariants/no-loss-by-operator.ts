import type { Member } from "../model/member.ts";
import { specReplicas } from "../model/stateful-set-controller.ts";
import type { World } from "../world.ts";
import { isDeletedWhileEmpty } from "./archive-ground-truth.ts";
import type { Invariant } from "./invariant.ts";

/** After the user removes members, losses are attributed to the user for this many milliseconds. */
const userAttributionMillis = 900_000;

/** A member that is leaving by itself hands its replicas over. It counts as failed only if too few others could take them. */
function leavesWithoutSuccessor({ engine, truth, timeline }: World, member: Member): boolean {
  if (member.phase !== "leaving" || truth.isEndPlanned(member)) return false;
  const since = member.signaledAt ?? timeline.now;
  const successors = engine.joined.filter(
    ({ phase, givesUpData, joinedAt = 0 }) => phase === "joined" && !givesUpData && joinedAt <= since,
  );
  return successors.length < engine.options.backups;
}

/** The central guarantee: data is lost only when more members fail at once than the backup count covers. */
export const noLossCausedByOperator: Invariant = {
  name: "noLossCausedByOperator",
  message:
    "a partition loses its last replica only through a user's action or more simultaneous failures than the backup count tolerates",
  holds(world) {
    const loss = world.engine.losses.at(-1);
    if (!loss || loss.at !== world.timeline.now) return undefined;
    if (world.lossAccepted || world.timeline.now - world.disturbedAt < userAttributionMillis) return undefined;
    // Clients are kept out until the cluster has first formed, so there is nothing to lose before that.
    if (world.ledger?.formedSize === undefined) return undefined;
    // The members are being stopped or have not been restored yet. archives.ts checks that the archive has the state.
    const { stopped, released } = world.archiveTruth;
    if ((stopped && !released && world.ledger?.archive) || isDeletedWhileEmpty(world)) return undefined;
    const { unplanned, settledSize } = world.truth;
    // Of n members, at most n − 1 can hold a partition backup.
    const size = Math.min(settledSize, specReplicas(world.statefulSet));
    const toleratedFailures = Math.min(world.engine.options.backups, Math.max(0, size - 1));
    const leaving = world.engine.joined.filter((member) => leavesWithoutSuccessor(world, member));
    const failures = unplanned.size + leaving.length;
    if (loss.cause === "split" || loss.subclusters > 1 || failures > toleratedFailures) return undefined;
    return `partitions ${loss.partitions.join(", ")} lost by a ${loss.cause}; ${failures} members failed by themselves`;
  },
};
