/**
 * Everything that the controller keeps in memory about a cluster between reconciles. It is all in one object, so that
 * deleting the object releases all of it. Nothing here must survive a restart; such facts belong in the ledger.
 *
 * The state belongs to a namespace and name. If a JetCluster is recreated before a reconcile has seen it absent, the
 * new one gets the same state object. Fields that it must not inherit therefore record the UID that they apply to.
 */

import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { createExpectations, type ExpectationCache, type Expectations } from "../../kube/cache/expectations.ts";
import type { KubeObject } from "../../kube/resource-types.ts";
import type { PerObjectState } from "../../runtime/per-object-state.ts";
import { ProgressTracker } from "../../runtime/progress-tracker.ts";
import { createRejectedWrites, type RejectedWrite } from "../../runtime/rejected-write-backoff.ts";
import { createStatusCache } from "../../runtime/status-writer.ts";
import type { FileRefreshState } from "./apply/refresh-mounted-files.ts";
import type { EnginePollingState } from "./engine-polling.ts";
import type { LoadSamplingState } from "./load/sample-job-load.ts";
import type { SplitReportState } from "./loss/add-split-reports.ts";
import type { MarkerState } from "./loss/check-partition-markers.ts";
import type { TerminationState } from "./loss/instruct-deleted-members.ts";
import type { MemoryRequest } from "./memory/memory-request.ts";
import type { MemoryState } from "./memory/memory-source.ts";
import type { NetworkState } from "./network/network-source.ts";
import type { MemberSettingsState } from "./observe/ask-members-about-settings.ts";
import type { HashState } from "./observe/desired-hashes-cache.ts";
import type { JobState } from "./observe/list-and-cache-jet-jobs.ts";
import type { StateSizeRequest, StateSizeState } from "./observe/measure-state-size.ts";
import type { JetJobsState } from "./observe/observe-jet-jobs.ts";
import type { ProgressState } from "./observe/poll-archive-job-progress.ts";
import type { MemberState } from "./observe/query-member-health-and-views.ts";
import type { WarningEventState } from "./observe/read-warning-events.ts";
import type { StandbyRestoreState } from "./restore/begin-standby-restore.ts";
import type { TlsState } from "./tls/tls-source.ts";
import type { DefaultTlsState } from "./tls/try-default-tls.ts";

/** The in-memory state of one cluster. Each interface that it extends is declared by the only module that uses it. */
export interface PerClusterState
  extends MemberState,
    SplitReportState,
    JobState,
    StateSizeState,
    MarkerState,
    MemberSettingsState,
    TerminationState,
    LoadSamplingState,
    MemoryState,
    NetworkState,
    TlsState,
    FileRefreshState,
    DefaultTlsState,
    ProgressState,
    StandbyRestoreState,
    WarningEventState,
    HashState,
    JetJobsState,
    EnginePollingState,
    PerObjectState<JetCluster> {
  readonly expectations: Expectations;
  /**
   * The child names that the last reconcile found in use by foreign objects, as `Kind/name`. They are part of the next
   * observation, where they block the planner.
   */
  nameConflicts: readonly string[];
  /**
   * Whether this process has attempted the cluster's writes. Rejections are discovered only by trying, so until then
   * status keeps what the previous process found.
   */
  hasAttemptedWrites?: boolean;
  /**
   * Whether the last reconcile listed jobs. If it did not, health polls do not list them either, because the address of
   * a stopped member may belong to another pod by now.
   */
  hasListedJobs?: boolean;
  /** The job state of each minority side of a split, because each side is queried separately. */
  splitSides?: JobState[];
  /** The last reconcile's request to measure the size of the cluster's data. Health polls repeat this request. */
  stateSizeRequest?: StateSizeRequest;
  /** The last reconcile's request to measure the members' heaps. Health polls repeat this request. */
  memoryRequest?: MemoryRequest;
  /** When this process first saw the deletion timestamp, in monotonic milliseconds. */
  deletionSeen?: { readonly uid: string; readonly at: number };
  /** When the next resync is due, in monotonic milliseconds. It is set only while the cluster is idle. */
  resyncDueAt?: number | undefined;
  runningPoll?: Promise<void> | undefined;
}

export interface ClusterStates {
  /** Returns the cluster's state and creates it if necessary. */
  get(key: string): PerClusterState;
  find(key: string): PerClusterState | undefined;
  all(): PerClusterState[];
  /** Discards the cluster's state and aborts its background work. */
  delete(key: string): void;
  /** Deletes every cluster's state. */
  clear(): void;
}

export interface ClusterStateOptions {
  /** Returns the informer cache for the kind of a written object. */
  readonly cacheFor: (written: KubeObject) => ExpectationCache;
  readonly onRejected: (key: string, rejection: RejectedWrite) => void;
  /** Returns monotonic time in milliseconds. */
  readonly elapsed: () => number;
  /** Returns milliseconds since the epoch. */
  readonly now: () => number;
}

export function createClusterStates(options: ClusterStateOptions): ClusterStates {
  const entries = new Map<string, { readonly state: PerClusterState; readonly lifetime: AbortController }>();
  const create = (key: string) => {
    const lifetime = new AbortController();
    const state = newState(key, lifetime.signal, options);
    entries.set(key, { state, lifetime });
    return state;
  };
  const remove = (key: string) => {
    entries.get(key)?.lifetime.abort();
    entries.delete(key);
  };
  return {
    get: (key) => entries.get(key)?.state ?? create(key),
    find: (key) => entries.get(key)?.state,
    all: () => Array.from(entries.values(), ({ state }) => state),
    delete: remove,
    clear() {
      for (const key of entries.keys()) remove(key);
    },
  };
}

function newState(key: string, lifetime: AbortSignal, options: ClusterStateOptions): PerClusterState {
  return {
    key,
    lifetime,
    expectations: createExpectations(options.cacheFor),
    statusCache: createStatusCache(),
    rejectedWrites: createRejectedWrites((rejection) => options.onRejected(key, rejection), options.elapsed),
    progressTracker: new ProgressTracker(options.now),
    nameConflicts: [],
  };
}

/**
 * Returns the job state of one minority side of a split cluster. It shares the cluster's key and lifetime, so its
 * background work triggers reconciles of the cluster and is aborted together with the cluster's own work.
 */
export function splitSideState(state: PerClusterState, index: number): JobState {
  state.splitSides ??= [];
  state.splitSides[index] ??= { key: state.key, lifetime: state.lifetime };
  return state.splitSides[index];
}
