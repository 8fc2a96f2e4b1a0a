import { operationStartTime } from "../../../src/jetcluster/core/ledger/transition-helpers.ts";
import { resources } from "../../../src/kube/resource-types.ts";
import type { Commit } from "../model/api-server.ts";
import { storedLedger } from "../stored-cluster.ts";
import type { World } from "../world.ts";
import { byOperator, type Invariant } from "./invariant.ts";
import { isSettledMember, podsRemovedBy } from "./removed-pods.ts";

/** The longest time from the operator's observation to its write, in milliseconds, unless a request is delayed. */
const maxDecisionMillis = 20_000;

/** A restart or rolling update of a healthy cluster begins only while one of its maintenance windows is open. */
export const inMaintenanceWindow: Invariant = {
  name: "inMaintenanceWindow",
  message: "voluntary restarts of members begin only in a maintenance window",
  committed(world, commit) {
    if (!byOperator(commit)) return undefined;
    if (commit.resource === resources.pods) return checkReplacedOutsideWindow(world, commit);
    if (commit.resource !== resources.statefulSets || !commit.before) return undefined;
    const before = storedLedger(commit.before)?.operation;
    const after = storedLedger(commit.object)?.operation;
    const begins = after?.kind === "Roll" || (after?.kind === "Stop" && after.because === "Restart");
    if (before || !begins || !world.truth.settled()) return undefined;
    const now = world.timeline.now;
    if (isWindowOpen(world, now) || isWindowOpen(world, now - world.lateness - maxDecisionMillis)) return undefined;
    return `${after.kind} began at ${new Date(now).toISOString()}`;
  },
};

/** A repair must not replace a running pod outside a maintenance window. */
function checkReplacedOutsideWindow(world: World, commit: Commit): string | undefined {
  const { operation } = world.ledger ?? {};
  const member = operation?.kind === "Roll" && podsRemovedBy(world, commit).find((pod) => isSettledMember(world, pod));
  if (!member || isWindowOpen(world, Date.parse(operationStartTime(operation)))) return undefined;
  return isWindowOpen(world, world.timeline.now) ? undefined : `${member.metadata.name} replaced by a repair`;
}

/** Supports only the schedules that the workloads use, which open every few minutes in UTC, such as `10/20 * * * *`. */
function isWindowOpen({ cluster }: World, at: number): boolean {
  const windows = cluster?.spec.maintenanceWindows ?? [];
  const isIn = ({ schedule, durationSeconds }: (typeof windows)[number]) => {
    const [first = 0, every = 60] = (schedule.split(" ")[0] ?? "").split("/").map(Number);
    return (at / 1_000 - first * 60) % (every * 60) < durationSeconds;
  };
  return windows.length === 0 || windows.some(isIn);
}
