/**
 * Decides whether a total loss is repaired without the user. Old members that still run would process the same input
 * as the restored jobs, and they hold newer state than the backup. Silence does not prove that they have ended.
 */

import type { MemberPod } from "../../../ledger/restore-records.ts";
import { whyPolicyDeclines } from "../../../model/archive/automatic-restore.ts";
import type { ClusterContext } from "../../../model/cluster-context.ts";
import { nameAndId, unfinishedJobs } from "../../../model/jobs/job-status-queries.ts";
import { areJetJobsLoading } from "../../../model/jobs/managed-jobs.ts";
import { membersWithoutPod } from "../../../model/membership/deleted-member-facts.ts";

export type RestoreVerdict =
  { readonly kind: "Restore" } | { readonly kind: "Wait" | "Decline"; readonly because: string };

/** A node stays Ready for up to 50 s after its last heartbeat, by default. */
const nodeStatusLagMillis = 60_000;

/**
 * Only members whose pods are gone are examined. The caller must also require `membersAccountedFor`, which proves that
 * every remaining pod runs a new member or none.
 * @returns undefined unless all state is lost and `spec.backup.autoRestore` is set
 */
export function automaticRestoreVerdict(context: ClusterContext): RestoreVerdict | undefined {
  const { cluster, ledger, pods } = context;
  if (!cluster.spec.backup?.autoRestore || ledger?.loss?.kind !== "Total") return undefined;
  const because = whyPolicyDeclines(cluster, ledger) ?? describeNewJobs(context);
  if (because !== undefined) return { kind: "Decline", because };
  if (areJetJobsLoading(context)) return { kind: "Wait", because: "the JetJobs have not been read yet" };
  const lostAt = Date.parse(ledger.loss.at);
  const doubts = membersWithoutPod(ledger.memberPods ?? [], pods).flatMap(
    (member) => doubtAbout(context, member, lostAt) ?? [],
  );
  return doubts.find(({ kind }) => kind === "Decline") ?? doubts[0] ?? { kind: "Restore" };
}

function describeNewJobs(context: ClusterContext): string | undefined {
  const [first, ...others] = unfinishedJobs(context);
  const more = others.length > 0 ? ` and ${others.length} more` : "";
  return first && `a restore discards the jobs that were submitted since the loss: ${nameAndId(first)}${more}`;
}

/** A working kubelet ends the processes of a deleted pod, but not at once, so the address must be silent as well. */
function doubtAbout(context: ClusterContext, member: MemberPod, lostAt: number): RestoreVerdict | undefined {
  const facts = context.deletedMembers?.find(({ podUid }) => podUid === member.podUid);
  const subject = `the old member of ${member.pod}`;
  if (!facts) return { kind: "Wait", because: `${subject} has not been checked yet` };
  if (facts.answers) return { kind: "Wait", because: `${subject} still answers at ${member.address}` };
  const mayRun = `${subject} may still be running on ${member.node ? `the node ${member.node}` : "its node"}`;
  switch (facts.node) {
    case "RunsNewMember":
    case "Gone":
      return undefined;
    case "Ready":
      return context.now - lostAt >= nodeStatusLagMillis
        ? undefined
        : { kind: "Wait", because: `${mayRun}, which must be Ready a minute after the loss` };
    case "NotReady":
      return { kind: "Decline", because: `${mayRun}, which is not Ready (delete the node if it is powered off)` };
    case "Unreadable":
      return {
        kind: "Decline",
        because: `${mayRun}, which the operator cannot read without the chart value rbac.nodes=true`,
      };
  }
}
