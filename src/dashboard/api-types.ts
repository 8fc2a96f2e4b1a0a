import type { Obstacle, Remedy } from "../api/common/obstacle.ts";

/**
 * The JSON that the dashboard's server sends to the browser. This file and `job-api-types.ts` have only types,
 * so that both sides can use them.
 * All times are in ISO 8601 unless a name says otherwise. All texts come from the cluster and its
 * users, so the browser must show them as text.
 *
 * Each page has one stream of Server-Sent Events. Its events are unnamed, and their data is one message.
 *
 * | page                               | stream                                 | messages          |
 * | ---------------------------------- | -------------------------------------- | ----------------- |
 * | `/`                                | `/api/overview`                        | `OverviewMessage` |
 * | `/clusters/NAMESPACE/NAME`         | `/api/clusters/NAMESPACE/NAME`         | `ClusterMessage`  |
 * | `/jetjobs/NAMESPACE/NAME`          | `/api/jetjobs/NAMESPACE/NAME`          | `JobMessage`      |
 * | `/clusters/NAMESPACE/NAME/jobs/ID` | `/api/clusters/NAMESPACE/NAME/jobs/ID` | `JobMessage`      |
 *
 * Every request below `/api` needs `?key=`, with the value that the sign-in page stored in `localStorage` under
 * `PageKeyStorageName`. `EventSource` hides status codes, so `/api/session` answers 204 or 401 to tell a lost
 * connection from an ended session. A browser opens at most six connections to a server, so a hidden tab should close
 * its stream. A new stream always begins with the complete state.
 */

export type PageKeyStorageName = "jet-dashboard-key";

/** Explains why a part of a page is missing or out of date, and what the user can do. */
export interface Problem {
  readonly message: string;
  readonly remedy: string;
  readonly command?: string | undefined;
}

/** A part of a page that is read separately from the others. */
export type Part<Data> =
  | { readonly state: "loading" }
  | { readonly state: "ready"; readonly data: Data }
  /** `right` is the missing permission, such as `create pods/portforward in namespace shop`. */
  | ({ readonly state: "forbidden"; readonly right: string } & Problem)
  /** There is nothing to read, for example because the object does not exist or the job is suspended. */
  | ({ readonly state: "unavailable" } & Problem)
  /** The source does not respond, and the server keeps trying. `data` is what was last read. */
  | ({ readonly state: "disconnected"; readonly data?: Data | undefined } & Problem);

/** `problem` needs the user, `warning` is a risk, and `idle` is stopped, suspended or completed on purpose. */
export type Severity = "problem" | "warning" | "progressing" | "healthy" | "idle";

/** The first message of every stream. It is sent again when it changes. */
export interface SessionMessage {
  readonly type: "session";
  /** The name of the kubeconfig's context. */
  readonly context: string;
  /** The only namespace that is shown. Absent if all namespaces are shown. */
  readonly namespace?: string | undefined;
  /** Set if the user may not list all namespaces, so that only the current one is shown. */
  readonly fallback?: Problem | undefined;
  readonly version: string;
}

interface Row {
  /** The path of the row's page. It is also the row's unique key. */
  readonly path: string;
  readonly namespace: string;
  readonly name: string;
  readonly severity: Severity;
  /** The word that `kubectl get` shows, or the engine's status for a job without a JetJob. */
  readonly status: string;
  /** One line about the main problem, the operation in progress or the main risk. */
  readonly summary?: string | undefined;
}

export interface ClusterRow extends Row {
  readonly kind: "cluster";
  readonly version?: string | undefined;
  readonly readyMembers: number;
  readonly desiredMembers: number;
  readonly runningJobs: number;
  readonly totalJobs: number;
  readonly createdAt?: string | undefined;
}

/** The states of a job whose queues are full, which the load signals of a cluster also use. */
export type Backlog = "FallingBehind" | "CatchingUp" | "BackPressured";

export interface JobRow extends Row {
  readonly kind: "job";
  readonly cluster: string;
  /** False for a job that has no JetJob. */
  readonly managed: boolean;
  readonly revision?: number | undefined;
  readonly restarts?: number | undefined;
  /** Whether data flows, as `status.flow.state` says. */
  readonly data?: string | undefined;
  readonly lastSnapshotAt?: string | undefined;
  readonly createdAt?: string | undefined;
}

export type OverviewRow = ClusterRow | JobRow;

export type OverviewMessage =
  | SessionMessage
  /** The state of the two lists from which the rows are built. Rows stay while a list is disconnected. */
  | { readonly type: "sources"; readonly clusters: Part<null>; readonly jetJobs: Part<null> }
  /** Replaces all rows. They are in no particular order. */
  | { readonly type: "snapshot"; readonly rows: readonly OverviewRow[] }
  /** `changed` has new and changed rows, and `removed` has paths. */
  | { readonly type: "delta"; readonly changed: readonly OverviewRow[]; readonly removed: readonly string[] };

/** What `kubectl jet why` prints as an obstacle. */
export interface Blocker extends Pick<Obstacle, "check" | "observed" | "note"> {
  readonly needed?: string | undefined;
  readonly remedies: readonly (Pick<Remedy, "action" | "command"> & { readonly link?: "or" | "then" | undefined })[];
  readonly since?: string | undefined;
}

export interface ConditionView {
  readonly type: string;
  readonly status: "True" | "False" | "Unknown";
  readonly reason: string;
  readonly message: string;
  readonly since: string;
  readonly needsAttention?: boolean | undefined;
}

/** An action that the user can take in a terminal, because the dashboard only reads. */
export interface SuggestedCommand {
  readonly title: string;
  readonly command: string;
}

export interface Progress {
  readonly done: number;
  readonly total: number;
  /** What is counted, such as `members` or `entries`. */
  readonly unit: string;
  readonly secondsLeft?: number | undefined;
}

export interface OperationStep {
  readonly title: string;
  /** `stalled` is the current step if it needs the user. */
  readonly state: "done" | "current" | "stalled" | "pending";
  /** What the current step waits for. */
  readonly detail?: string | undefined;
  readonly since?: string | undefined;
  readonly progress?: Progress | undefined;
}

/** An operation of a cluster, or a rollout of a JetJob. */
export interface OperationView {
  /** For example `Scaling from 3 to 5 members`. */
  readonly title: string;
  readonly startedAt: string;
  readonly steps: readonly OperationStep[];
}

export interface EventView {
  readonly id: string;
  readonly at: string;
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly message: string;
  readonly count: number;
  /** For example `Pod/orders-0`. */
  readonly object: string;
}

export interface MemberView {
  readonly pod: string;
  /** Joined, Joining, Leaving or Unknown. */
  readonly state: string;
  readonly master: boolean;
  /** Whether the member's partition backups are in place. */
  readonly safe?: boolean | undefined;
  readonly address?: string | undefined;
  /** The heap use without garbage, such as `42% of 365 MB`. */
  readonly heap?: string | undefined;
  /** From the status, or else from the labels of the pod or its node. */
  readonly zone?: string | undefined;
  /** The following fields are absent unless the pod could be read. */
  readonly node?: string | undefined;
  readonly ready?: boolean | undefined;
  readonly restarts?: number | undefined;
  readonly startedAt?: string | undefined;
}

interface QuorumView {
  readonly base: number;
  readonly needed: number;
  readonly live: number;
  /** How many more members can be lost. Negative without a quorum. */
  readonly margin: number;
  readonly neededBy?: string | undefined;
}

export interface SplitSide {
  /** The pods that report this member list. */
  readonly pods: readonly string[];
  /** The members in the list, as pod names or, where the pod is unknown, as addresses. */
  readonly sees: readonly string[];
  readonly hasQuorum: boolean;
}

export interface BackupsView {
  /** The cron schedule. Absent if no backups are scheduled. */
  readonly schedule?:
    | { readonly cron: string; readonly timeZone: string; readonly nextAt?: string | undefined }
    | undefined;
  /** The condition BackedUp. */
  readonly protection?: ConditionView | undefined;
  /** When the pod of a backup that has not ended was created. */
  readonly runningSince?: string | undefined;
  readonly lastRestore?:
    | { readonly from: string; readonly stateAt: string; readonly restoredAt: string; readonly automatic: boolean }
    | undefined;
  /** The newest verified archive or backup on the volume. */
  readonly onVolume?:
    | {
        /** For example `backup-7`. */
        readonly id: string;
        readonly at: string;
        readonly entries: number;
        readonly bytes: number;
        readonly jobs: number;
      }
    | undefined;
  readonly inBucket?: { readonly at: string; readonly location: string } | undefined;
  readonly failure?: { readonly since: string; readonly message: string } | undefined;
}

export interface ClusterView {
  readonly row: ClusterRow;
  /** The engine's cluster state, such as ACTIVE. */
  readonly clusterState?: string | undefined;
  readonly members: readonly MemberView[];
  readonly quorum?: QuorumView | undefined;
  /** Empty unless the members disagree. The largest side is first. */
  readonly sides: readonly SplitSide[];
  readonly operation?: OperationView | undefined;
  readonly lastOperation?:
    | {
        readonly kind: string;
        readonly result: string;
        readonly finishedAt: string;
        readonly message?: string | undefined;
      }
    | undefined;
  readonly blockers: readonly Blocker[];
  /** The conditions that `kubectl jet why` prints as risks. Their messages contain the remedy. */
  readonly risks: readonly ConditionView[];
  readonly conditions: readonly ConditionView[];
  readonly autoscaling?: AutoscalingView | undefined;
  readonly backups: BackupsView;
  readonly security: { readonly tls: ProtectionView; readonly encryption: ProtectionView };
  readonly jobs: readonly JobRow[];
  readonly commands: readonly SuggestedCommand[];
}

export interface ProtectionView {
  readonly state: "On" | "Off" | "NotInEffect" | "Unknown";
  readonly message: string;
}

export interface AutoscalingView {
  /** The mode and the range of sizes. */
  readonly settings: string;
  readonly recommendedMembers: number;
  readonly reason: string;
  readonly message: string;
  readonly time: string;
  /** True if only the user can end an overload. */
  readonly needsUser: boolean;
  readonly warning?: string | undefined;
  readonly lastChange?:
    | { readonly from: number; readonly to: number; readonly time: string; readonly message: string }
    | undefined;
}

/** Events are sorted with the newest first. */
export type EventsMessage = { readonly type: "events"; readonly part: Part<readonly EventView[]> };

/** Each message replaces the previous one of its type. */
export type ClusterMessage =
  | SessionMessage
  | { readonly type: "cluster"; readonly part: Part<ClusterView> }
  /** Says why the members lack their nodes and readiness, if they do. */
  | { readonly type: "pods"; readonly part: Part<null> }
  | EventsMessage;
