import type { KubeObject } from "../kube/resource-types.ts";
import type { ProgressTracker } from "./progress-tracker.ts";
import type { RejectedWrites } from "./rejected-write-backoff.ts";
import type { StatusDelayState } from "./status-delay.ts";
import type { StatusCache } from "./status-writer.ts";

/** What the shared parts of a reconcile keep in memory about one object. Each kind adds its own fields. */
export interface PerObjectState<T extends KubeObject & { readonly status?: object | undefined }>
  extends StatusDelayState {
  readonly progressTracker: ProgressTracker;
  readonly statusCache: StatusCache<T>;
  /** The rejected API server writes and engine commands. They are part of the next observation. */
  readonly rejectedWrites: RejectedWrites;
}
