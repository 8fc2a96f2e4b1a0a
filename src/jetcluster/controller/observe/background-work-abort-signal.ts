/** The cluster for which a background task, such as a snapshot check or a size measurement, runs between reconciles. */
export interface WorkOwner {
  /** The cluster's key in the work queue. */
  readonly key: string;
  /** Aborts when the cluster is deleted or the controller stops. */
  readonly lifetime: AbortSignal;
}

export interface BackgroundWork {
  readonly signal: AbortSignal;
  abort(): void;
  /** Call this when the work has ended, so that the long-lived signal of the cluster does not collect listeners. */
  finish(): void;
}

/** Begins work that is aborted when its cluster's lifetime ends. */
export function beginBackgroundWork({ lifetime }: WorkOwner): BackgroundWork {
  const controller = new AbortController();
  const abort = () => controller.abort();
  if (lifetime.aborted) abort();
  lifetime.addEventListener("abort", abort);
  return { signal: controller.signal, abort, finish: () => lifetime.removeEventListener("abort", abort) };
}
