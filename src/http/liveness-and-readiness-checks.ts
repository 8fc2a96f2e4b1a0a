/**
 * Returns the reason for a failure, or undefined if the check succeeds. It must return immediately, using only
 * in-memory state.
 */
export type HealthCheck = () => string | undefined;

export interface HealthFacts {
  /** Whether every informer cache has completed its initial sync. */
  readonly synced: () => boolean;
  /** Whether the process is shutting down. */
  readonly stopping: () => boolean;
}

export interface HealthChecks {
  /** If one of these checks fails, the process should be restarted. */
  readonly live: Readonly<Record<string, HealthCheck>>;
  /** If one of these checks fails, the process is not ready to work. */
  readonly ready: Readonly<Record<string, HealthCheck>>;
}

/**
 * Builds the liveness and readiness checks.
 *
 * Liveness does not depend on leadership, the workers or the API server's health, because a restart fixes none of them
 * and discards the caches. It fails if the caches have not synced within `syncLimitMillis` of the start. A restart can
 * fix that, because credentials and addresses are read only once. A blocked event loop sends no response, which the
 * kubelet counts as a failure.
 *
 * Readiness is the same for the leader and for standby replicas, so that a rollout of the operator can complete.
 * @param now A monotonic clock, in milliseconds.
 */
export function healthChecks(facts: HealthFacts, now: () => number, syncLimitMillis = 600_000): HealthChecks {
  const startedAt = now();
  let everSynced = false;
  const synced = () => {
    everSynced ||= facts.synced();
    return everSynced;
  };
  return {
    live: {
      "caches-filled": () =>
        synced() || now() - startedAt < syncLimitMillis
          ? undefined
          : `the caches did not sync within ${syncLimitMillis / 1_000} s; see the log for the API server's responses`,
    },
    ready: {
      "caches-filled": () => (synced() ? undefined : "the caches have not synced yet"),
      "not-stopping": () => (facts.stopping() ? "the process is shutting down" : undefined),
    },
  };
}
