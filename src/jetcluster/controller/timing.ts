/**
 * The timing of the JetCluster controller: when it reconciles again, how late its status may be, and how long it reuses
 * what it has read. A deadline that changes a decision belongs to its rule in core/.
 */

import type { GrowingInterval } from "../../runtime/poll-interval.ts";

/** How often members are polled in steady state. */
export const idlePollMillis = 10_000;

/** An idle cluster is reconciled after this long, even if no poll finds a change. */
export const longResyncMillis = 600_000;

/** The same if a deadline is minutes away, as that of the next backup is once an hour. */
export const mediumResyncMillis = 120_000;

/** The same for an idle cluster whose plan or status can change with time alone. */
export const shortResyncMillis = 30_000;

/** The requeue delay while an operation is in progress and nothing calls for a shorter one. */
export const progressRequeueMillis = 1_500;

/** The requeue delay after an engine command, which causes no watch event. */
export const afterCommandMillis = 10;

/** How long the end of an operation waits for the jobs that it has resumed. */
export const jobStartMillis = 5_000;

/** How long a job that has restarted may take for a snapshot before the next member leaves anyway. */
export const jobRecoveryMillis = 5_000;

/** The result of a command often takes only milliseconds. */
export const commandPolling: GrowingInterval = { minMillis: 50, maxMillis: progressRequeueMillis, share: 0.05 };

/** Members that are starting or migrating partitions need seconds, and each poll takes CPU time from them. */
export const memberPolling: GrowingInterval = { ...commandPolling, minMillis: 200 };

/** Members usually have new settings within two seconds. Each poll opens a connection, so a longer wait soon polls less. */
export const settingsPolling: GrowingInterval = { minMillis: 400, maxMillis: progressRequeueMillis, share: 0.1 };

/** A dead node takes pods from many clusters for hours, and a watch event reports their return. */
export const absentPodPolling: GrowingInterval = {
  minMillis: progressRequeueMillis,
  maxMillis: idlePollMillis,
  share: 0.25,
};

/** The requeue delay while the cache has not yet seen the operator's last write. */
export const staleCacheRequeueMillis = 200;

/** The longest time that status may lag, however many quick effects follow each other. */
export const maxStatusDelayMillis = 10_000;

/**
 * The timeout for a cluster state change. A change to PASSIVE waits for the jobs' final snapshots without a timeout,
 * and an abandoned call still takes effect later (observed on real engines). The operator therefore stops waiting after
 * this time and polls the state instead.
 */
export const stateChangeTimeoutMillis = 10_000;

/** How long the planner waits for the first list of JetJobs before it assumes that they cannot be read. */
export const maxLoadingMillis = 30_000;

/** A pod is normally created, and a volume bound, within this time. */
export const pendingGraceMillis = 10_000;

/**
 * How long events are read for a new archive PVC. By then the provisioner has either failed or is waiting for a pod.
 */
export const newPvcGraceMillis = 60_000;

/** The queries of the members' health and views. */
export const memberTiming = {
  /** How long a response is reused, so that back-to-back reconciles do not query a member twice. */
  responseTtlMillis: 1_000,
  /** During an operation, a response must expire before the next poll. */
  responseTtlDuringOperationMillis: 40,
  /**
   * When a health poll times out, the reconcile it triggers reuses that result for this long instead of timing out again.
   * The reconcile may have to wait in the queue first.
   */
  timeoutReuseMillis: 10_000,
  /** Idle members whose TLS connections are not kept take turns, and each is asked in one of this many polls. */
  pollsPerTurn: 3,
  /** How often the full membership view is read from a member whose health response does not change. */
  fullQueryIntervalMillis: 60_000,
  /**
   * The connect timeout for a member that did not respond last time. Every reconcile waits for it, and a lost node hosts
   * members of many clusters, so a long timeout would delay the other clusters by minutes. It allows for the kernel's
   * second connection attempt after one second.
   */
  unresponsiveConnectMillis: 1_200,
  /**
   * The response timeout, equal to that of the Kubernetes readiness probe. Status keeps its previous content until every
   * member has responded or timed out, so a frozen member is reported as present and safe for this long.
   */
  responseTimeoutMillis: 5_000,
};

/** The cached reports of the agents on splits. */
export const splitReportTiming = {
  maxAgeMillis: { Idle: 300_000, Leave: 5_000, Save: Number.POSITIVE_INFINITY },
  /** The maximum age during a merge or a suspicion, and the delay after a request without an answer. */
  unsettledMillis: 2_000,
  /** The longest wait for a report after a deletion. A deleted member waits only 3 seconds for its instruction. */
  hurriedMillis: 250,
  attempts: 3,
};

/** The cached list of the engine's jobs. */
export const jobListTiming = {
  /**
   * The maximum age of a cached job list in steady state. While an operation is in progress, every reconcile fetches the
   * list.
   */
  maxListAgeMillis: 30_000,
  /**
   * The age at which a health poll refreshes the list. Polls are ten seconds apart, so a list of this age would expire
   * before the next one.
   */
  refreshAfterMillis: 22_000,
};

/** The checks that snapshots have all their entries. */
export const snapshotCheckTiming = {
  /** The delay before a job with complete snapshots is checked again, since its state changes over time. */
  recheckCompleteMillis: 300_000,
  /** The delay after a check that found missing entries or had no result. */
  recheckIncompleteMillis: 30_000,
  /** Jobs with a longer snapshot interval are not checked. */
  maxSnapshotIntervalMillis: 600_000,
  /** Time to read the members' metrics before and after the snapshots, with a margin for a busy cluster. */
  metricsReadMillis: 45_000,
  /** Assumed for a job whose configuration is unknown. */
  defaultSnapshotIntervalMillis: 10_000,
};

/** The measurements of the size of the cluster's data. */
export const stateSizeTiming = {
  /**
   * The first interval between measurements, which then doubles up to the maximum. It starts short while there is little
   * data, and grows because each request writes three lines to every member's log.
   */
  initialIntervalMillis: 60_000,
  maxIntervalMillis: 600_000,
};

/** The polls of an archive Job's progress. */
export const archiveProgressTiming = {
  cacheTtlMillis: 10_000,
  /**
   * The cache lifetime while the Job reports no progress yet. It can be short, because such a response does not change
   * status.
   */
  notStartedTtlMillis: 1_000,
  /**
   * How long a pod may be unresponsive before that is reported. It may not be up yet, or may have exited before its
   * status shows it.
   */
  unresponsiveGraceMillis: 30_000,
};

/** The markers that reveal lost partitions. */
export const markerTiming = {
  recountMillis: 5_000,
  rewriteMillis: 30_000,
};

/** The samples of the members' heaps. */
export const heapSampleTiming = {
  /** The interval doubles while nothing changes, because each request writes to every member's log. */
  minIntervalMillis: 15_000,
  maxIntervalMillis: 120_000,
  /** Members collect their metrics every five seconds by default. */
  metricsDelayMillis: 5_500,
  /** How often members are asked for OutOfMemoryErrors while partitions migrate. */
  migrationIntervalMillis: 30_000,
};

/** The pauses between requested garbage collections. */
export const collectionTiming = {
  firstBackoffMillis: 60_000,
  maxBackoffMillis: 24 * 3_600_000,
  /** The longest wait while the members run full collections on their own. */
  pressureBackoffMillis: 600_000,
};

/** How long the LimitRanges and quotas of a namespace are reused. There is doubt while a pod is refused or missing. */
export const namespaceLimitsTiming = { usualMillis: 300_000, inDoubtMillis: 15_000 };

/** The patches that make the kubelet update a pod's mounted files. After the last one, it does that by itself. */
export const fileRefreshTiming = { pausesMillis: [2_000, 4_000, 8_000, 16_000, 32_000], requestMillis: 2_000 };

export const tlsTiming = {
  /** How often the members' reports are read, and an idle cluster's Secrets are looked for. */
  idleMillis: 300_000,
  /** The same while the settings change. Members collect their metrics at this interval. */
  changeMillis: 5_000,
  /** The same while Ready or a save waits for the reports, for a limited time after the change. */
  awaitedMillis: 1_000,
  awaitedForMillis: 30_000,
  /** A cluster that is reconciled anyway may have a pod that waits for a deleted Secret. Failed writes are repeated as often. */
  secretCheckMillis: 30_000,
  /** How long all requests for Secrets may delay one reconcile. */
  secretsMillis: 10_000,
} as const;

export const settingsTiming = {
  /** How long a connected member may stay silent, fail its check or lack the new file. The kubelet needs up to 90 seconds by itself. */
  timeoutMillis: 180_000,
  /** How often a refused edit is checked again. */
  recheckMillis: 60_000,
  /** How often a check that has failed is repeated. Each reads all entries, and may have exhausted the heap. */
  retryMillis: 20_000,
} as const;
