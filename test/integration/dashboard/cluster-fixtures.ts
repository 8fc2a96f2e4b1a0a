/** Realistic messages of the overview and of a cluster's page. */

import type {
  ClusterRow,
  ClusterView,
  ConditionView,
  EventView,
  JobRow,
  MemberView,
  OverviewRow,
  Part,
  SessionMessage,
} from "../../../src/dashboard/api-types.ts";
import type { Message } from "./fixture-server.ts";

export const ago = (seconds: number) => new Date(Date.now() - seconds * 1_000).toISOString();
export const ready = <Data>(data: Data): Part<Data> => ({ state: "ready", data });

export const session: SessionMessage = { type: "session", context: "production-eu", version: "0.2.0" };

export function clusterRow(name: string, more: Partial<ClusterRow> = {}): ClusterRow {
  const { namespace = "shop" } = more;
  const counts = { readyMembers: 3, desiredMembers: 3, runningJobs: 2, totalJobs: 2 };
  const identity = { kind: "cluster", path: `/clusters/${namespace}/${name}`, namespace, name } as const;
  return {
    ...identity,
    severity: "healthy",
    status: "Ready",
    version: "5.7.0",
    createdAt: ago(1e6),
    ...counts,
    ...more,
  };
}

export function jobRow(name: string, more: Partial<JobRow> = {}): JobRow {
  const identity = { kind: "job", path: `/jetjobs/shop/${name}`, namespace: "shop", name, cluster: "orders" } as const;
  const history = { revision: 3, restarts: 0, lastSnapshotAt: ago(70), createdAt: ago(4e5) };
  return { ...identity, severity: "healthy", status: "Stable", managed: true, ...history, ...more };
}

export const overviewRows: readonly OverviewRow[] = [
  clusterRow("orders"),
  clusterRow("clicks", {
    namespace: "analytics",
    severity: "progressing",
    status: "Growing",
    desiredMembers: 5,
    summary: "Scaling from 3 to 5 members",
  }),
  clusterRow("payments", {
    severity: "problem",
    status: "Split",
    runningJobs: 1,
    summary:
      "the members report 2 different member lists: payments-0 and payments-1 see each other, and payments-2 sees only itself",
  }),
  clusterRow("staging", { severity: "idle", status: "Suspended", readyMembers: 0, runningJobs: 0, version: "5.5.0" }),
  clusterRow("telemetry", {
    namespace: "analytics",
    severity: "warning",
    summary: "all 3 members are in zone eu-west-1a",
  }),
  jobRow("fraud-scoring"),
  jobRow("order-totals", { severity: "progressing", status: "Upgrading", summary: "Upgrading to revision 4" }),
  jobRow("refunds", {
    cluster: "payments",
    severity: "problem",
    status: "RolledBack",
    restarts: 2,
    summary:
      "revision 4 failed before its first snapshot: java.lang.ClassCastException: shop.Refund cannot be cast to shop.Order",
  }),
  jobRow("nightly-export", { managed: false, status: "RUNNING" }),
];

export function overviewMessages(rows: readonly OverviewRow[]): Message[] {
  return [session, { type: "sources", clusters: ready(null), jetJobs: ready(null) }, { type: "snapshot", rows }];
}

export function condition(type: string, status: ConditionView["status"], reason: string): ConditionView {
  return { type, status, reason, message: `the message of ${type}`, since: ago(5_000) };
}

function member(ordinal: number, more: Partial<MemberView> = {}): MemberView {
  const place = {
    zone: `eu-west-1${"abc"[ordinal % 3]}`,
    node: `ip-10-0-${ordinal}-17`,
    address: `10.4.${ordinal}.23`,
  };
  const pod = { pod: `orders-${ordinal}`, ready: true, restarts: 0, startedAt: ago(9e4) };
  return { ...pod, ...place, state: "Joined", master: ordinal === 0, safe: true, ...more };
}

export const healthyCluster: ClusterView = {
  row: clusterRow("orders"),
  clusterState: "ACTIVE",
  members: [member(0), member(1), member(2, { restarts: 1 })],
  quorum: { base: 3, needed: 2, live: 3, margin: 1 },
  sides: [],
  lastOperation: { kind: "Roll", result: "Succeeded", finishedAt: ago(9e4) },
  blockers: [],
  risks: [],
  conditions: [
    condition("Ready", "True", "Ready"),
    condition("QuorumMet", "True", "MajorityPresent"),
    condition("Stalled", "False", "NotStalled"),
  ],
  autoscaling: {
    settings: "Automatic, 3 to 9 members",
    recommendedMembers: 3,
    reason: "RightSize",
    message: "The cluster has its minimum size, and no lasting overload.",
    time: ago(3_000),
    needsUser: false,
    lastChange: {
      from: 5,
      to: 3,
      time: ago(3_400),
      message: "The job totals peaks at 820 items/s, which is 61% of its capacity with 3 members.",
    },
  },
  backups: {
    schedule: { cron: "0 * * * *", timeZone: "UTC", nextAt: ago(-2_200) },
    protection: condition("BackedUp", "True", "BackupSucceeded"),
    onVolume: { id: "backup-212", at: ago(1_400), entries: 1_840_220, bytes: 912e6, jobs: 2 },
    lastRestore: { from: "backup-198", stateAt: ago(52_000), restoredAt: ago(50_000), automatic: true },
    inBucket: { at: ago(1_400), location: "s3://backups/orders/generation-212" },
  },
  security: {
    tls: { state: "On", message: "Members and clients need a certificate." },
    encryption: { state: "NotInEffect", message: "The newest copy is not encrypted." },
  },
  jobs: [jobRow("fraud-scoring"), jobRow("order-totals")],
  commands: [{ title: "Stop the cluster and keep its state", command: "kubectl jet stop orders -n shop" }],
};

export const scalingCluster: ClusterView = {
  ...healthyCluster,
  row: clusterRow("orders", { severity: "progressing", status: "Growing", readyMembers: 4, desiredMembers: 5 }),
  members: [...healthyCluster.members, member(3), member(4, { state: "Joining", ready: false, startedAt: ago(12) })],
  operation: {
    title: "Scaling from 3 to 5 members",
    startedAt: ago(48),
    steps: [
      { title: "Suspend jobs", state: "done" },
      {
        title: "Add members",
        state: "current",
        since: ago(31),
        detail: "orders-4 has not joined yet",
        progress: { done: 4, total: 5, unit: "members" },
      },
      { title: "Rebalance partitions", state: "pending" },
      { title: "Resume jobs", state: "pending" },
    ],
  },
};

export const splitCluster: ClusterView = {
  ...healthyCluster,
  row: clusterRow("orders", { severity: "problem", status: "Split" }),
  members: [member(0), member(1), member(2, { master: true, safe: false })],
  quorum: { base: 3, needed: 2, live: 2, margin: 0 },
  conditions: [
    ...healthyCluster.conditions,
    { ...condition("SingleView", "False", "ViewsDiffer"), needsAttention: true },
  ],
  sides: [
    { pods: ["orders-0", "orders-1"], sees: ["orders-0", "orders-1"], hasQuorum: true },
    { pods: ["orders-2"], sees: ["orders-2"], hasQuorum: false },
  ],
  blockers: [
    {
      check: "ViewsDiffer",
      observed: "the members report 2 different member lists",
      needed: "one member list on all members",
      remedies: [
        {
          action: "repair the network between the members, and they will merge on their own",
          command: "kubectl get pods -n shop -l jet-operator.io/cluster=orders -o wide",
        },
      ],
      since: ago(190),
    },
  ],
  backups: { ...healthyCluster.backups, failure: { since: ago(100), message: "the cluster is split" } },
};

export const events: readonly EventView[] = [
  {
    id: "3",
    at: ago(20),
    type: "Warning",
    reason: "Unhealthy",
    message: "Readiness probe failed: connection refused",
    count: 3,
    object: "Pod/orders-2",
  },
  {
    id: "2",
    at: ago(1_400),
    type: "Normal",
    reason: "BackedUp",
    message: "generation 212 was verified and uploaded",
    count: 1,
    object: "JetCluster/orders",
  },
  {
    id: "1",
    at: ago(2_900),
    type: "Normal",
    reason: "JobResumed",
    message: "fraud-scoring was resumed",
    count: 1,
    object: "JetCluster/orders",
  },
];

export function clusterMessages(cluster: ClusterView): Message[] {
  return [
    session,
    { type: "cluster", part: ready(cluster) },
    { type: "pods", part: ready(null) },
    { type: "events", part: ready(events) },
  ];
}
