import { Counter, Gauge, Histogram, type Registry } from "prom-client";
import type { WorkqueueObserver } from "../kube/queue/workqueue.ts";

/**
 * The histogram buckets, in seconds. They range from 1 ms to about 17 minutes, and each is about four times the
 * previous one. This covers client-go's range with fewer buckets.
 */
const buckets = [0.001, 0.004, 0.016, 0.064, 0.25, 1, 4, 16, 64, 256, 1_024];

/** Returns how long the items in progress have been running, in seconds: the sum and the longest time. */
export type UnfinishedWork = () => { readonly sum: number; readonly longest: number };

/**
 * Registers the work queue metrics under client-go's names, so that existing dashboards and alerts work.
 * @returns a function that creates the observer of one queue. Its `unfinished` argument is called at each scrape.
 */
export function createWorkqueueMetrics(
  registry: Registry,
): (name: string, unfinished: UnfinishedWork) => WorkqueueObserver {
  const common = { labelNames: ["name"] as const, registers: [registry] };
  const queues = new Map<string, UnfinishedWork>();
  const histogram = (name: string, help: string) => new Histogram({ name, help, buckets, ...common });
  const unfinishedGauge = (name: string, help: string, value: keyof ReturnType<UnfinishedWork>) =>
    new Gauge({
      name,
      help,
      ...common,
      collect() {
        for (const [queue, unfinished] of queues) this.set({ name: queue }, unfinished()[value]);
      },
    });
  const adds = new Counter({ name: "workqueue_adds_total", help: "Number of items added to the queue.", ...common });
  const retries = new Counter({
    name: "workqueue_retries_total",
    help: "Number of items requeued after a failure.",
    ...common,
  });
  const depth = new Gauge({ name: "workqueue_depth", help: "Number of items waiting for a worker.", ...common });
  const waited = histogram("workqueue_queue_duration_seconds", "Time that items waited for a worker.");
  const worked = histogram("workqueue_work_duration_seconds", "Time taken to process an item.");
  unfinishedGauge("workqueue_unfinished_work_seconds", "Total time spent so far on the items in progress.", "sum");
  unfinishedGauge(
    "workqueue_longest_running_processor_seconds",
    "Time spent so far on the longest-running item.",
    "longest",
  );
  return (name, unfinished) => {
    queues.set(name, unfinished);
    depth.set({ name }, 0);
    // The counters start at 0, because a rate over a counter that appears later misses its first increase.
    adds.inc({ name }, 0);
    retries.inc({ name }, 0);
    return {
      added: () => adds.inc({ name }),
      depth: (keys) => depth.set({ name }, keys),
      waited: (seconds) => waited.observe({ name }, seconds),
      recordWorkDuration: (seconds) => worked.observe({ name }, seconds),
      retried: () => retries.inc({ name }),
    };
  };
}
