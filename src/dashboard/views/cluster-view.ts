import { findCondition } from "../../api/common/condition-and-blocker-entries.ts";
import { backupSchedule } from "../../api/jetcluster/backup-schedule.ts";
import type { Condition, JetCluster, JetClusterStatus, MemberStatus } from "../../api/jetcluster/jet-cluster.ts";
import { label } from "../../api/jetcluster/labels-annotations-and-names.ts";
import { usesArchive } from "../../api/jetcluster/spec/lossless-restart.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { memberIp } from "../../jetcluster/core/model/membership/group-members-by-view.ts";
import type { KubeObject } from "../../kube/resource-types.ts";
import { nextRun } from "../../lib/cron.ts";
import { summarizeAutoscaling } from "../../views/autoscaling-summary.ts";
import { findObstacles, findRisks } from "../../views/blockers-and-risks.ts";
import { describeMemberHeap } from "../../views/member-heaps.ts";
import { containerRestartCount, mainContainer, type PodContainers } from "../../views/pod-containers.ts";
import { type Protection, summarizeEncryption, summarizeTls } from "../../views/security-summary.ts";
import { createCommandRewriter, withAcceptCommands, withConnectionFlags } from "../../views/suggested-commands.ts";
import type { BackupsView, ClusterView, MemberView, SplitSide, SuggestedCommand } from "../api-types.ts";
import { operationView } from "./operation-steps.ts";
import { clusterRow, jobRows } from "./overview-rows.ts";
import { blockerView, conditionView, type Presenter } from "./presenter.ts";

export type Pod = KubeObject &
  PodContainers & {
    readonly spec: { readonly nodeName?: string };
    readonly status?: {
      readonly phase?: string;
      readonly startTime?: string;
      readonly conditions?: readonly { readonly type: string; readonly status: string }[];
    };
  };

export interface ClusterFacts {
  readonly cluster: JetCluster;
  readonly jetJobs: readonly JetJob[];
  readonly pods: readonly Pod[];
  /** The pods that use the archive volume. */
  readonly archivePods?: readonly Pod[];
  zoneOfNode(node: string): string | undefined;
}

const membershipConditions = ["QuorumMet", "SingleView", "PartitionsSafe", "MinorityLossSafe", "ZoneLossSafe"];

export function clusterView(facts: ClusterFacts, presenter: Presenter): ClusterView {
  const { cluster } = facts;
  const { mask, commands } = presenter;
  const { clusterState, members = [], quorum, operation, lastOperation, conditions = [] } = cluster.status ?? {};
  const rewrite = createCommandRewriter(commands, cluster);
  const maskAndRewrite = (text: string) => rewrite(mask(text));
  const row = clusterRow(cluster, presenter, facts.jetJobs);
  // All members are missing on purpose for a part of these operations.
  const expectsGaps = row.severity === "progressing" && ["Form", "Start", "Stop"].includes(operation?.kind ?? "");
  const isExpected = ({ type }: Condition) => expectsGaps && membershipConditions.includes(type);
  const present = ({ state, message }: Protection) => ({ state, message: maskAndRewrite(message) });
  return {
    row,
    clusterState,
    members: members.map((member) => memberView(member, facts)),
    quorum: expectsGaps
      ? undefined
      : quorum && {
          ...quorum,
          neededBy: quorum.neededBy && mask(quorum.neededBy),
          margin: quorum.live - quorum.needed,
        },
    sides: splitSides(cluster.status ?? {}),
    operation: operation && operationView(cluster, operation, presenter),
    lastOperation: lastOperation && { ...lastOperation, message: lastOperation.message && mask(lastOperation.message) },
    blockers: findObstacles(cluster)
      .map((obstacle) => withAcceptCommands(commands, cluster, withConnectionFlags(commands, cluster, obstacle)))
      .map((obstacle) => blockerView(obstacle, presenter)),
    risks: findRisks(cluster)
      .filter((risk) => !isExpected(risk))
      .map((risk) => conditionView(risk, maskAndRewrite)),
    conditions: conditions.map((condition) => ({
      ...conditionView(condition, maskAndRewrite),
      ...(isExpected(condition) && { needsAttention: false }),
    })),
    autoscaling: summarizeAutoscaling(cluster, mask),
    backups: backupsView(facts, maskAndRewrite),
    security: { tls: present(summarizeTls(cluster)), encryption: present(summarizeEncryption(cluster)) },
    jobs: jobRows(facts, presenter),
    commands: clusterCommands(cluster, presenter),
  };
}

function memberView(member: MemberStatus, { cluster, pods, zoneOfNode }: ClusterFacts): MemberView {
  const { pod: name, state, master = false, safe, address, zone } = member;
  const fromStatus = {
    pod: name,
    state,
    master,
    safe,
    address,
    zone,
    heap: describeMemberHeap(cluster.status?.memory, name),
  };
  const pod = pods.find(({ metadata }) => metadata.name === name);
  if (!pod) return fromStatus;
  const node = pod.spec.nodeName;
  return {
    ...fromStatus,
    zone: zone ?? pod.metadata.labels?.[label.zone] ?? (node && zoneOfNode(node)),
    node,
    ready: pod.status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True") ?? false,
    restarts: containerRestartCount(pod, mainContainer(pod)),
    startedAt: pod.status?.startTime,
  };
}

function splitSides({ views = [], members = [], quorum }: JetClusterStatus): SplitSide[] {
  const podAt = (address: string) => members.find((member) => member.address === memberIp(address))?.pod ?? address;
  const sides = views.map(({ heldBy, members: seen }) => ({
    pods: heldBy,
    sees: seen.map(podAt),
    // A member keeps listing the others for a while after it was cut off, so only those that agree are counted.
    hasQuorum: quorum !== undefined && heldBy.length >= quorum.needed,
  }));
  return sides.sort((a, b) => b.pods.length - a.pods.length);
}

function backupsView({ cluster, archivePods = [] }: ClusterFacts, mask: Presenter["mask"]): BackupsView {
  const { status = {} } = cluster;
  const { archive, backupInBucket: inBucket, lastBackupFailure: failure } = status;
  const protection = findCondition(cluster, "BackedUp");
  const isBackup = new RegExp(`^${cluster.metadata.name}-(backup|manual)-`);
  const running = archivePods.find(
    (pod) => isBackup.test(pod.metadata.name) && ["Pending", "Running"].includes(pod.status?.phase ?? ""),
  );
  return {
    schedule: scheduleView(cluster),
    protection: protection && conditionView(protection, mask),
    runningSince: running?.metadata.creationTimestamp,
    lastRestore: status.lastRestore,
    onVolume: archive && {
      id: `${archive.copiedSince === undefined ? "archive" : "backup"}-${archive.generation}`,
      at: archive.copiedSince ?? archive.verifiedAt,
      entries: archive.entries,
      bytes: archive.bytes,
      jobs: archive.jobs,
    },
    inBucket: inBucket && { at: inBucket.copiedSince, location: mask(inBucket.location) },
    failure: failure && { since: failure.since, message: mask(failure.message) },
  };
}

function scheduleView(cluster: JetCluster): BackupsView["schedule"] {
  const cron = backupSchedule(cluster);
  if (cron === undefined) return undefined;
  const { timeZone = "UTC" } = cluster.spec.backup ?? {};
  // An interval has no fixed times, and a stopped cluster makes no backups.
  const next = cron.startsWith("@every") || cluster.spec.suspend ? undefined : nextRun(cron, timeZone, Date.now());
  return { cron, timeZone, nextAt: next === undefined ? undefined : new Date(next).toISOString() };
}

function clusterCommands(cluster: JetCluster, { commands }: Presenter): SuggestedCommand[] {
  const { metadata, spec } = cluster;
  const suggest = (title: string, command: string) => ({
    title,
    command: commands.plugin(`${command} ${metadata.name} -n ${metadata.namespace}`),
  });
  return [
    suggest("Explain blockers and risks", "why"),
    suggest("Show the members' logs", "logs"),
    ...(usesArchive({ cluster }) ? [suggest("Make a backup", "backup create")] : []),
    ...(spec.suspend ? [suggest("Start the cluster", "start")] : []),
    suggest("Collect a support report", "report"),
  ];
}
