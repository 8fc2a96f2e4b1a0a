import type { JetJob } from "../../../src/api/jetjob/jet-job.ts";
import type { JobId } from "../../../src/engine/jobs/job-id.ts";
import type { EngineWatcher, Member } from "./engine-watcher.ts";
import type { MeasuredCluster } from "./measured-cluster.ts";
import type { TimelineEvent } from "./steps.ts";

export interface SideContext {
  readonly cluster: MeasuredCluster;
  readonly engine: EngineWatcher;
  readonly signal: AbortSignal;
}

/**
 * Carries out operations, either through the operator or as the baseline. Except for a stop and start, the caller has
 * already edited the spec or killed the member. Each method resolves when its operation is complete.
 */
export interface Side {
  /** @param members the members before the operation */
  scale(members: readonly Member[]): Promise<void>;
  rollOutTemplate(members: readonly Member[]): Promise<void>;
  recover(killed: Member): Promise<void>;
  stopAndStart(members: readonly Member[]): Promise<void>;
  upgradeEngine(members: readonly Member[], job: JetJob, oldJobId: JobId): Promise<void>;
  upgradeJob(job: JetJob, oldJobId: JobId): Promise<void>;
  /** Submits the job of a new JetJob. Several calls may be running at a time. */
  deploy(job: JetJob): Promise<void>;
  /** Waits until nothing is left that could delay the next operation. */
  waitUntilIdle(): Promise<void>;
  readTimeline(since: number): Promise<readonly TimelineEvent[]>;
}
