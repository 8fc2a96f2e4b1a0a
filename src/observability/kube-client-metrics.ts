import { Counter, Gauge, Histogram, type Registry } from "prom-client";
import type { ReflectorObserver } from "../kube/cache/reflector.ts";

import type { RequestObserver } from "../kube/client/send-with-retries.ts";

/**
 * Registers the metrics for API server requests under client-go's names. The code is `<error>` if there was no
 * response.
 * @param host The `host:port` of the API server.
 */
export function createRequestMetrics(registry: Registry, host: string): RequestObserver {
  const total = new Counter({
    name: "rest_client_requests_total",
    help: "Number of requests to the API server, by status code. The code is <error> if there was no response.",
    labelNames: ["code", "method", "host"] as const,
    registers: [registry],
  });
  const duration = new Histogram({
    name: "rest_client_request_duration_seconds",
    help: "Latency of requests to the API server.",
    labelNames: ["verb", "host"] as const,
    buckets: [0.005, 0.025, 0.1, 0.25, 0.5, 1, 2, 4, 8, 15, 30, 60],
    registers: [registry],
  });
  return {
    requestFinished({ method, code, durationMillis }) {
      total.inc({ code, method, host });
      duration.observe({ verb: method, host }, durationMillis / 1_000);
    },
  };
}

/**
 * Registers counters of lists and watches by resource, under the names that client-go's reflector used. A list in a
 * steady state indicates a fault.
 */
export function createReflectorMetrics(
  registry: Registry,
): Required<Pick<ReflectorObserver, "listed" | "watchStarted" | "failed">> {
  const counter = (name: string, help: string) =>
    new Counter({ name, help, labelNames: ["resource"] as const, registers: [registry] });
  const lists = counter(
    "reflector_lists_total",
    "Number of full list requests made to fill a cache. It should not increase in a steady state.",
  );
  const watches = counter("reflector_watches_total", "Number of watches started.");
  const failures = counter(
    "reflector_failures_total",
    "Number of list and watch requests that failed and were retried.",
  );
  return {
    listed: (resource) => lists.inc({ resource }),
    watchStarted: (resource) => watches.inc({ resource }),
    failed: (resource) => failures.inc({ resource }),
  };
}

/** Registers the leader election gauge. Call the returned function whenever leadership changes. */
export function createLeaderMetrics(registry: Registry, name: string): (leading: boolean) => void {
  const gauge = new Gauge({
    name: "leader_election_master_status",
    help: "Has the value 1 while this process is the leader, and 0 otherwise.",
    labelNames: ["name"] as const,
    registers: [registry],
  });
  gauge.set({ name }, 0);
  return (leading) => gauge.set({ name }, leading ? 1 : 0);
}
