import { executionRecordsIn } from "../model/archive-program.ts";
import { upgradeAcceptedCounter } from "../move-person.ts";
import type { Invariant } from "./invariant.ts";

export const upgradeAccepted: Invariant = {
  id: "U1",
  message: "jobs are left to be submitted again only where a person has accepted that",
  restored({ counters }, { task, restoring }) {
    if (task.kind !== "restore" || !task.jobs || !restoring || counters.of(upgradeAcceptedCounter) > 0)
      return undefined;
    const jobs = Object.keys(executionRecordsIn(restoring));
    return jobs.length > 0 ? `${jobs.join(", ")} will not go on, and no person was asked` : undefined;
  },
};
