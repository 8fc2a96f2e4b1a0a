/** The items of `kubectl jet check` that the spec and the status answer. */

import { findCondition } from "../../api/common/condition-and-blocker-entries.ts";
import { noSchedule } from "../../api/common/cron-schedule-schema.ts";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import type { ConditionType } from "../../api/reasons/cluster-conditions.ts";
import { hasNotice, type NoticeCode } from "../../api/reasons/cluster-notices.ts";
import { describeOtherRestoreSource } from "../../jetcluster/core/messages/describe-other-restore-source.ts";
import { parseQuantity } from "../../lib/quantity.ts";
import type { Protection } from "../../views/security-summary.ts";
import { discardingMergeProblems } from "./check-discarding-merges.ts";

export interface Finding {
  readonly result: "Passed" | "Failed" | "Unknown" | "Skipped";
  readonly message: string;
}

interface Item {
  /** What is true if the item passes. */
  readonly passed: string;
  /** Returns a message for each wrong setting, and false for each right one. */
  readonly problems?: (cluster: JetCluster) => readonly (string | false)[];
  /** Settings that may be intended, and therefore fail nothing. */
  readonly warnings?: {
    readonly describe: (cluster: JetCluster) => readonly string[];
    /** Shows that the item's condition has the same warnings in its message. */
    readonly notice: NoticeCode;
  };
  /** These must be True once the settings are right. */
  readonly conditions: readonly ConditionType[];
}

export const clusterItems = {
  ready: { passed: "The cluster is ready.", conditions: ["Ready"] },
  members: {
    passed: "The cluster survives the loss of a node, or of any minority of its members.",
    problems: (cluster) => [...tooFewMembers(cluster), ...discardingMergeProblems(cluster)],
    conditions: ["MinorityLossSafe"],
  },
  zones: {
    passed: "The cluster survives the loss of a zone.",
    problems: ({ spec }) => [
      !spec.zoneAware && "One zone may hold all copies of some data. Set spec.zoneAware to true.",
    ],
    conditions: ["ZoneLossSafe"],
  },
  resources: {
    passed: "Memory and CPU are reserved, and no memory problem is known.",
    problems: ({ spec, status }) => {
      const { requests = {}, limits = {} } = status?.inEffect?.resources ?? spec.resources ?? {};
      return [
        limits["memory"] === undefined && "Set spec.resources.limits.memory, which determines the heap size.",
        isBelow(requests["memory"], limits["memory"]) &&
          `The memory request ${requests["memory"]} is below the limit ${limits["memory"]}, so a full node may evict members. Make them equal.`,
        (requests["cpu"] ?? limits["cpu"]) === undefined && "Set spec.resources.requests.cpu.",
      ];
    },
    conditions: ["MemorySafe"],
  },
  stop: {
    passed: "A stop or a deletion keeps the state.",
    problems: ({ spec }) => [
      !spec.deletion.graceful && "A deletion would not save the state. Set spec.deletion.graceful to true.",
      spec.persistentVolumeClaimRetentionPolicy.whenDeleted === "Delete" &&
        "A deletion would remove the saved state. Set spec.persistentVolumeClaimRetentionPolicy.whenDeleted to Retain.",
    ],
    conditions: ["LosslessReady", "AllStateKept"],
  },
  backups: {
    passed: "Backups are scheduled, and one has reached the bucket.",
    problems: ({ spec: { backup }, status, metadata }) => [
      backup?.schedule === noSchedule && `Remove spec.backup.schedule, which is ${noSchedule}, or set another one.`,
      backup?.to
        ? !status?.backupInBucket &&
          `No backup has reached the bucket. To make one: kubectl jet backup create ${metadata.name} -n ${metadata.namespace}`
        : "Set spec.backup.to, so that backups outlast the volume.",
    ],
    warnings: { describe: describeOtherRestoreSource, notice: "OtherRestoreSource" },
    conditions: ["BackedUp"],
  },
  jobs: {
    passed: "All jobs are healthy and have split-brain protection.",
    conditions: ["JobsHealthy", "JobsProtected"],
  },
} as const satisfies Record<string, Item>;

function tooFewMembers({ spec, status }: JetCluster): (string | false)[] {
  const { readyMembers = 0, replicas = 0, operation } = status ?? {};
  return [
    spec.replicas < 3 && `spec.replicas is ${spec.replicas}. Set it to 3 or more.`,
    !operation &&
      readyMembers < replicas &&
      `Only ${readyMembers} of ${replicas} members are ready, so the cluster tolerates fewer failures.`,
  ];
}

function isBelow(request: string | number | undefined, limit: string | number | undefined): boolean {
  return (
    request !== undefined &&
    limit !== undefined &&
    (parseQuantity(String(request)) ?? 0) < (parseQuantity(String(limit)) ?? 0)
  );
}

export function checkClusterItem(cluster: JetCluster, item: Item): Finding {
  const { result, message, quotesConditions } = assessClusterItem(cluster, item);
  const isWarningQuoted = quotesConditions && item.warnings && hasNotice(cluster, item.warnings.notice);
  const warnings = isWarningQuoted ? [] : (item.warnings?.describe(cluster) ?? []);
  return { result, message: [message, ...warnings].join(" ") };
}

function assessClusterItem(cluster: JetCluster, item: Item): Finding & { readonly quotesConditions?: true } {
  const problems = (item.problems?.(cluster) ?? []).filter((problem) => problem !== false);
  if (problems.length > 0) return { result: "Failed", message: problems.join(" ") };
  if (cluster.status?.observedGeneration !== cluster.metadata.generation) {
    return { result: "Unknown", message: "The operator has not processed the current spec." };
  }
  const unmet = item.conditions
    .map(
      (type) => findCondition(cluster, type) ?? { status: "Unknown", message: `The status has no condition ${type}.` },
    )
    .filter(({ status }) => status !== "True");
  if (unmet.length === 0) return { result: "Passed", message: item.passed };
  const result = unmet.some(({ status }) => status === "False") ? "Failed" : "Unknown";
  return { result, message: [...new Set(unmet.map(({ message }) => message))].join(" "), quotesConditions: true };
}

/** A protection that is off fails nothing, because the network or the bucket may provide it instead. */
export function checkProtection({ state, message }: Protection): Finding {
  return {
    result: ({ On: "Passed", Off: "Skipped", NotInEffect: "Failed", Unknown: "Unknown" } as const)[state],
    message,
  };
}

/** A completed job has no state to keep. */
export function checkJetJobs(jobs: readonly JetJob[]): Finding {
  const active = jobs.filter(({ status }) => status?.phase !== "Completed");
  const problems = active.flatMap((job) => [
    ...(job.spec.suspend || findCondition(job, "Ready")?.status === "True"
      ? []
      : [`${job.metadata.name} is not ready.`]),
    ...(job.spec.deletionPolicy === "Cancel"
      ? [
          `Deleting ${job.metadata.name} would delete its state, because its spec.deletionPolicy is Cancel. Remove that field.`,
        ]
      : []),
  ]);
  // A warning fails nothing, because only the job's author can tell whether it matters.
  const warnings = active.flatMap(({ metadata, status }) =>
    (status?.warnings ?? []).map(({ message }) => `Warning for ${metadata.name}: ${message}.`),
  );
  if (problems.length > 0) return { result: "Failed", message: [...problems, ...warnings].join(" ") };
  const message =
    active.length === 0
      ? "The cluster has no active JetJobs."
      : "All JetJobs are ready or suspended, and keep their state if deleted.";
  return { result: "Passed", message: [message, ...warnings].join(" ") };
}
