import { maxBackupCount } from "../../../../api/common/validation-limits.ts";
import { annotation } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { keepsStateWhenStopped } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { backupsForMinorityLoss } from "../../../../hazelcast/majority-arithmetic.ts";
import { formatCount } from "../../../../lib/format-numbers.ts";
import { currentBackupCount, formatFewBackups } from "../../model/membership/effective-backup-count.ts";
import { membersByZone } from "../../model/membership/group-members-by-zone.ts";
import type { PodFacts } from "../../model/pods/pod-facts.ts";
import { desiredReplicas } from "../../model/spec/desired-and-current-replicas.ts";
import { type Assessment, unknownIfStopped } from "../condition-inputs.ts";
import type { ConditionResult } from "../condition-result.ts";

/**
 * False if losing the minority side of a split (observed on a real engine) or a single node could lose a job's record.
 * Members discover each other through DNS, so the engine does not know which of them share a node.
 */
export function minorityLossSafe(assessment: Assessment): ConditionResult {
  const type = "MinorityLossSafe";
  const stopped = unknownIfStopped(assessment, type);
  if (stopped) return stopped;
  const size = assessment.context.statefulSet?.replicas ?? desiredReplicas(assessment.cluster.spec);
  const needed = backupsForMinorityLoss(size);
  const { backupCount } = assessment.cluster.spec;
  if (backupCount < needed) {
    return {
      type,
      status: "False",
      reason: "TooFewBackups",
      message:
        `If a network split cuts off ${needed} of ${size} members, jobs could be lost, ` +
        `because spec.backupCount is only ${backupCount}. ` +
        `${backupCountRemedy(needed, keepsStateWhenStopped(assessment))}`,
    };
  }
  const kept = currentBackupCount(assessment.context);
  if (kept < needed) {
    const message =
      `If a network split cuts off ${needed} of ${size} members, jobs could be lost, ` +
      `because the engine keeps only ${kept} of ${backupCount} backups: see PartitionsSafe.`;
    return { type, status: "False", reason: "BackupsFewer", message };
  }
  const data = size > 1 ? dataWithFewerBackups(assessment) : undefined;
  if (data !== undefined) return { type, status: "False", reason: dataReason, message: data };
  // Members on one node are in the same zone, so they never hold replicas of the same partition.
  const isByZone = membersByZone(assessment.context).length > 1;
  const crowded = size > 1 && !isByZone ? crowdedNode(assessment.context.pods, kept) : undefined;
  if (crowded) {
    return {
      type,
      status: "False",
      reason: "MembersShareNode",
      message:
        `${crowded.join(", ")} run on one node, ${formatFewBackups(kept)}: if that node fails, jobs could be lost. ` +
        `Add nodes, then restart the members one by one: set the annotation ${annotation.restartAt} to a new value.`,
    };
  }
  return {
    type,
    status: "True",
    reason: "EnoughBackups",
    message: `spec.backupCount is ${backupCount}, enough to keep all jobs if less than half of the members are lost.`,
  };
}

const dataReason = "DataHasFewerBackups";
const maxListedNames = 10;

function dataWithFewerBackups({ context: { stateSize }, cluster }: Assessment): string | undefined {
  // After an operator restart, the previous finding applies until the members have been queried.
  if (!stateSize?.known) return cluster.status?.conditions?.find(({ reason }) => reason === dataReason)?.message;
  const { backupCount } = cluster.spec;
  const few = (stateSize.fewBackups ?? []).filter(
    ({ backups, isAsynchronous }) => (isAsynchronous ? 0 : backups) < backupCount,
  );
  if (few.length === 0) return undefined;
  const shown = few.slice(0, maxListedNames);
  const names = shown
    .map(
      ({ kind, name, backups, isAsynchronous }) =>
        `${kind} ${name} (${isAsynchronous ? "only asynchronous" : backups})`,
    )
    .join(", ");
  const more = few.length > shown.length ? ` and ${few.length - shown.length} more` : "";
  const settings = [...new Set(shown.map(({ configuredBy }) => `spec.config.hazelcast.${configuredBy}.backup-count`))];
  return (
    "spec.backupCount applies only to job state. These data structures have fewer partition backups, " +
    `so they can lose entries if ${formatCount(backupCount, "member")} ` +
    `${backupCount === 1 ? "fails" : "fail at once"}: ` +
    `${names}${more}. Set ${settings.join(" and ")} to ${backupCount}.`
  );
}

/** Returns the members on a node that hosts more members than there are partition backups. */
function crowdedNode(pods: readonly PodFacts[], backupCount: number): readonly string[] | undefined {
  const placed = pods.filter(({ node, terminating }) => node !== undefined && !terminating);
  const byNode = Map.groupBy(placed, ({ node }) => node);
  return [...byNode.values()].find((members) => members.length > backupCount)?.map(({ name }) => name);
}

function backupCountRemedy(needed: number, keepsState: boolean): string {
  if (needed <= maxBackupCount) {
    const first = keepsState ? "Set" : "Set spec.losslessRestart.mode to Archive, or jobs would be lost; then set";
    return `${first} spec.backupCount to ${needed}: all members restart together, and jobs resume.`;
  }
  return `More than ${maxBackupCount} are not possible: only a cluster of ${2 * maxBackupCount + 1} members or fewer is safe from that.`;
}
