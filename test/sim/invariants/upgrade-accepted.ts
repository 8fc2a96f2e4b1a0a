import { jetJobResource } from "../../../src/api/jetjob/labels-annotations-and-names.ts";
import { executionRecordsIn } from "../model/archive-program.ts";
import type { Job } from "../model/jobs.ts";
import { upgradeAcceptedCounter } from "../move-user-actions.ts";
import type { Invariant } from "./invariant.ts";

export const upgradeAccepted: Invariant = {
  name: "upgradeAccepted",
  message: "jobs are left to be resubmitted only if the user has accepted that",
  restored({ api, counters }, { task, restoring }) {
    if (task.kind !== "restore" || !task.jobs || !restoring || counters.of(upgradeAcceptedCounter) > 0)
      return undefined;
    // The operator itself resubmits the jobs of JetJobs, but not a job that has outlived its JetJob.
    const jobs = (Object.values(executionRecordsIn(restoring)) as Job[])
      .filter(({ deployment }) => !deployment || !api.get(jetJobResource, deployment.name))
      .map(({ id }) => id);
    return jobs.length > 0 ? `${jobs.join(", ")} will not resume, and the user has not accepted that` : undefined;
  },
};
