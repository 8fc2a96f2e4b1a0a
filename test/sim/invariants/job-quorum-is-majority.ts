import { countDataMembers } from "../model/subcluster.ts";
import type { Invariant } from "./invariant.ts";

/** With a lower quorum, both sides of a split would run the job. */
export const jobQuorumIsMajority: Invariant = {
  name: "jobQuorumIsMajority",
  message: "a protected job starts only with a quorum of more than half of the members",
  started(_, job, subcluster) {
    const members = countDataMembers(subcluster);
    if (!job.protected || 2 * job.quorum > members) return undefined;
    return `${job.id} started with a quorum of ${job.quorum} among ${members} members`;
  },
};
