/**
 * A master that outlives the loss of a job's record no longer lists that job, but keeps its name in memory. The next
 * master knows only the records.
 */

import type { JetJob } from "../../../../api/jetjob/jet-job.ts";

export const heldNamePhrase = "the master holds its name for a job that it does not list";

export function heldNameAdvice({ metadata, spec }: JetJob, retry: string) {
  return {
    needed: "the release of the job's name",
    remedy: `if the old job was lost with a member or in a split, restart the members, which replaces the master; ${retry}`,
    command: `kubectl jet restart ${spec.cluster} -n ${metadata.namespace}`,
  };
}
