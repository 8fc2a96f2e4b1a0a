import type { Millis, Observation } from "../../model/observation.ts";
import { acceptCommand, requiredAcceptValue, userAccepted } from "../../model/spec/acceptance.ts";
import type { Gate } from "../checks/gates.ts";
import { observedLedger } from "../step/effect.ts";

/** Each attempt suspends the jobs until it gives up on the store, so attempts are further apart than after other failures. */
const retryMillis: Millis = 300_000;

/** The last stop, if it was aborted because a write-behind MapStore could not write its queue. */
function abortedStop(observation: Observation) {
  const last = observedLedger(observation)?.lastOperation;
  return last?.kind === "Stop" && last.refusal === "UnwrittenEntries" ? last : undefined;
}

/** The acceptance with which the user gives up the unwritten entries, if there is one. */
export function unwrittenEntriesAcceptance(observation: Observation): string | undefined {
  const isAccepted = abortedStop(observation) !== undefined && userAccepted(observation, "lose-data");
  return isAccepted ? requiredAcceptValue(observation, "lose-data") : undefined;
}

export const entriesWritten: Gate = (observation) => {
  const last = abortedStop(observation);
  if (!last || unwrittenEntriesAcceptance(observation) !== undefined) return undefined;
  if (Math.abs(observation.now - Date.parse(last.finishedAt)) > retryMillis) return undefined;
  return {
    check: "UnwrittenEntries",
    observed: last.message?.replace(/^UnwrittenEntries: /, "") ?? "a write-behind MapStore has unwritten entries",
    needed: "all entries written to their MapStores",
    remedy: `repair the store, and the operator tries again within ${retryMillis / 60_000} minutes. To stop now and lose these entries: ${acceptCommand(observation, "lose-data")}`,
    accepts: ["lose-data"],
  };
};
