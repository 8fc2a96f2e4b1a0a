import { findCondition } from "../api/common/condition-and-blocker-entries.ts";
import { inspect, withRemedies } from "../api/common/obstacle.ts";
import type { Condition, JetCluster } from "../api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../api/jetjob/jet-job.ts";
import { findNotice, hasNotice } from "../api/reasons/cluster-notices.ts";
import { acceptanceCommand, actionDescriptions, offeredAcceptances } from "./acceptance-prompts.ts";
import type { ReportedObstacle } from "./reported-obstacle.ts";
import { fromBlockedBy, fromCondition } from "./reported-obstacle.ts";

/**
 * Conditions for problems that no step of the operator waits on: jobs that need the user, lost state, failing backups
 * and unreachable members.
 */
const problemConditionTypes = ["StateLost", "JobsHealthy", "BackedUp", "ExternalAccessReady"];

/** These conditions describe what the operator is doing. They never report a problem of their own. */
const progressConditionTypes = ["Ready", "Reconciling", "Stalled", "Suspended"];

export const operatorCommand = "kubectl get deployments -A -l app.kubernetes.io/part-of=jet-operator";

export function findObstacles(cluster: JetCluster): ReportedObstacle[] {
  const blockers = cluster.status?.blockedBy ?? [];
  const others = problemConditionTypes
    .flatMap((type) => findCondition(cluster, type) ?? [])
    .filter(
      (condition) => reportsProblem(condition) && !blockers.some(({ check }) => isCoveredByCheck(condition, check)),
    );
  return [
    ...unobservedSpecObstacles(cluster),
    ...blockers.map((each) => withOffers(cluster, fromBlockedBy(each), each.check)),
    ...[...stalledWithoutBlocker(cluster), ...others].map((condition) => conditionToObstacle(cluster, condition)),
  ];
}

/**
 * Returns the conditions that report a problem but that `findObstacles` does not cover, including those that a newer
 * operator adds.
 */
export function findRisks(cluster: JetCluster): Condition[] {
  const { status } = cluster;
  const hasHighQuorum = ({ type }: Condition) => type === "QuorumMet" && status?.quorum?.neededBy !== undefined;
  return (status?.conditions ?? []).filter((condition) => {
    if (progressConditionTypes.includes(condition.type)) return reportsOpenNetwork(condition);
    if (problemConditionTypes.includes(condition.type))
      return condition.type === "BackedUp" && (hasNotice(cluster, "BackupAdvised") || hasNotice(cluster, "KeyMissing"));
    return reportsProblem(condition) || hasHighQuorum(condition) || condition.reason === "ArchiveVolumeUnavailable";
  });
}

function reportsOpenNetwork({ type, status, reason }: Condition): boolean {
  return type === "Ready" && status === "True" && ["PolicyNotEnforced", "ClientsNeedCertificates"].includes(reason);
}

/**
 * Returns an obstacle if the status is missing or describes an earlier spec. A running operator processes an edit
 * within a second.
 */
export function unobservedSpecObstacles({ metadata, status }: JetCluster | JetJob): ReportedObstacle[] {
  const observed = status?.observedGeneration ?? -1;
  if (observed >= (metadata.generation ?? 0)) return [];
  const since = observed < 0 ? metadata.creationTimestamp : undefined;
  return [
    {
      source: "metadata",
      check: "NotSeenByOperator",
      observed:
        observed < 0 ? "no operator has written a status yet" : "the operator has not processed the latest spec yet",
      needed: "a running operator that manages this namespace",
      remedies: [
        { action: "wait a few seconds" },
        inspect(
          operatorCommand,
          "if this persists, check that the operator is running and that it watches this namespace",
        ),
      ],
      ...(since !== undefined && { since }),
    },
  ];
}

/** Between two attempts of an operation, only the Stalled condition records that the previous attempt failed. */
export function stalledWithoutBlocker(object: JetCluster | JetJob): Condition[] {
  const stalled = findCondition(object, "Stalled");
  const blockers = object.status?.blockedBy ?? [];
  return stalled?.status === "True" && !blockers.some(({ check }) => check === stalled.reason) ? [stalled] : [];
}

/** Adds the acceptances that the status offers for the obstacle, and that only a message explains. */
function withOffers(cluster: JetCluster, obstacle: ReportedObstacle, explainedBy: string): ReportedObstacle {
  // @anyText
  const others = offeredAcceptances(cluster, explainedBy)
    .map((offer) => ({
      action: `to ${actionDescriptions[offer.action]}`,
      command: acceptanceCommand(cluster, offer),
      accepts: offer.action,
    }))
    .filter((offer) => !obstacle.remedies.some(({ command }) => command === offer.command));
  return withRemedies(obstacle, ...others);
}

/** Returns the name of the map whose interrupted restore has been neither repeated nor accepted. */
export function findIncompleteMap(cluster: JetCluster): string | undefined {
  return findNotice(cluster, "MapIncomplete")?.detail;
}

/** Whether a restore keeps all jobs suspended until the user accepts `resume-jobs`. */
export function hasJobsOnHold({ status }: JetCluster): boolean {
  return status?.acceptances?.some(({ action }) => action === "resume-jobs") === true;
}

/** Whether `StateLost` reports a partial loss, be it certain or not. The notice of a split has the same reason. */
export function reportsPartialLoss(cluster: JetCluster): boolean {
  return findCondition(cluster, "StateLost")?.reason === "StatePartlyLost" && !hasNotice(cluster, "SplitOnly");
}

/** Whether the condition has its bad value, which is True for some types and False for others. */
export function needsAttention(condition: Condition): boolean {
  if (condition.type === "Stalled") return condition.status === "True";
  return !progressConditionTypes.includes(condition.type) && reportsProblem(condition);
}

function reportsProblem({ type, status }: Condition): boolean {
  return type === "StateLost" ? status !== "False" : status === "False";
}

/** Returns true if the check reports the same problem as the condition, such as a loss that appears in both. */
function isCoveredByCheck({ type, reason }: Condition, check: string): boolean {
  return check === type || check === reason;
}

function conditionToObstacle(cluster: JetCluster, condition: Condition): ReportedObstacle {
  const { condition: _, ...parts } = cluster.status?.problems?.find((each) => each.condition === condition.type) ?? {};
  const obstacle = { ...fromCondition(condition), ...parts };
  // Accepting an incomplete map is the lesser of the two remedies in the message.
  return condition.type === "BackedUp" ? obstacle : withOffers(cluster, obstacle, condition.type);
}
