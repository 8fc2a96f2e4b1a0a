import { acceptCommand, requiredAcceptValue, userAccepted } from "../evidence/accept.ts";
import { allMembersText } from "../evidence/amounts.ts";
import { canRead } from "../evidence/capabilities.ts";
import { patchCommand } from "../evidence/commands.ts";
import type { Observation } from "../evidence/observation.ts";
import type { Ledger, LedgerOperation } from "../ledger.ts";
import { halt } from "../ledger-stop-transitions.ts";
import { planEffect, timeOf } from "./evidence.ts";
import { evictionsBlocked, firstUnmet } from "./gates.ts";
import { snapshotsComplete } from "./snapshots.ts";
import { blocked, type Step, type Unmet, waitOrBlocked } from "./step.ts";

type Because = NonNullable<LedgerOperation["because"]>;

/**
 * Stops a cluster without saving its state. The stop is refused unless the user has accepted the loss of the jobs'
 * state for this one stop.
 */
export function stopLosingState(observation: Observation, ledger: Ledger, because: Because, size: number): Step {
  const neverFormed = ledger.formedSize === undefined;
  const needsWord = !neverFormed && because !== "Remove";
  if (needsWord && !userAccepted(observation, "lose-data")) return refused(observation, ledger, because);
  const unmet = firstUnmet(observation, [evictionsBlocked]);
  if (unmet) return waitOrBlocked(unmet);
  const accepted = needsWord ? requiredAcceptValue(observation, "lose-data") : undefined;
  // Accepting this loss also settles any earlier one.
  const { stateLost: _, ...known } = ledger;
  const stop = { size, lossless: false, because, accepted } as const;
  const next = halt(needsWord ? known : ledger, stop, timeOf(observation));
  return planEffect(
    observation,
    { kind: "Scale", from: size, to: 0, ledger: next },
    `stopping ${allMembersText(size)}; ${neverFormed ? "nothing has run on them yet" : "the jobs' state is lost, as accepted"}`,
  );
}

/** Also reports jobs with incomplete snapshots, because a lossless mode alone would not save them. */
function refused(observation: Observation, ledger: Ledger, because: Because): Step {
  const snapshots = snapshotsComplete(observation);
  const incomplete = snapshots?.check === "SnapshotIncomplete" ? [snapshots] : [];
  return blocked(notLossless(observation, ledger, because), ...incomplete);
}

function notLossless(observation: Observation, { version }: Ledger, because: Because): Unmet {
  const restart = because === "Restart";
  const savable = canRead(observation.engine, version);
  const free = savable
    ? "set spec.losslessRestart.mode to Archive, and the members are saved before they stop; or "
    : "";
  return {
    check: "NotLossless",
    observed: restart
      ? "all members would stop and start together, and lose all jobs' state, maps and other data, because losslessRestart.mode is Disabled"
      : "all jobs' state, maps and other data would be lost, because losslessRestart.mode is Disabled",
    needed: "a mode that keeps them, or your consent to lose them",
    remedy: `${free}${restart ? "set the changed fields back" : "set suspend: false and replicas to the present size"}; or, to go on this one time and lose them: ${acceptCommand(observation, "lose-data")}`,
    accepts: ["lose-data"],
    // Of the two remedies, offer the command for the one that loses nothing.
    ...(savable && {
      command: patchCommand(observation.cluster.metadata, { losslessRestart: { mode: "Archive" } }),
    }),
  };
}
