import { Counter, Gauge, Histogram, type Registry } from "prom-client";
import type { ControllerObserver } from "../kube/queue/reconcile-workers.ts";
import { createWorkqueueMetrics, type UnfinishedWork } from "./workqueue-metrics.ts";

const results = ["success", "requeue_after", "error", "conflict"] as const;

export interface ControllerMetricsOptions {
  /** The value of the `controller` label, and of the `name` label of the controller's workqueue. */
  readonly controller: string;
  readonly workers: number;
  readonly unfinished: UnfinishedWork;
}

/**
 * Registers the reconcile metrics under controller-runtime's names, and the metrics of the controller's workqueue. A
 * conflict is a separate result and not an error, because the next reconcile sees the newer object.
 */
export function createControllerMetrics(registry: Registry): (options: ControllerMetricsOptions) => ControllerObserver {
  const common = { labelNames: ["controller"] as const, registers: [registry] };
  const total = new Counter({
    name: "controller_runtime_reconcile_total",
    help: "Number of reconciles, by result. A conflict means that another write came first; it is not an error.",
    labelNames: ["controller", "result"] as const,
    registers: [registry],
  });
  const errors = new Counter({
    name: "controller_runtime_reconcile_errors_total",
    help: "Number of reconciles that failed.",
    ...common,
  });
  const time = new Histogram({
    name: "controller_runtime_reconcile_time_seconds",
    help: "Duration of reconciles.",
    buckets: [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60],
    ...common,
  });
  const active = new Gauge({
    name: "controller_runtime_active_workers",
    help: "Number of reconciles in progress.",
    ...common,
  });
  const maxConcurrent = new Gauge({
    name: "controller_runtime_max_concurrent_reconciles",
    help: "Maximum number of concurrent reconciles.",
    ...common,
  });
  const forQueue = createWorkqueueMetrics(registry);
  return ({ controller, workers, unfinished }) => {
    active.set({ controller }, 0);
    maxConcurrent.set({ controller }, workers);
    errors.inc({ controller }, 0);
    for (const result of results) total.inc({ controller, result }, 0);
    return {
      ...forQueue(controller, unfinished),
      activeWorkers: (count) => active.set({ controller }, count),
      reconciled(result, seconds) {
        total.inc({ controller, result });
        if (result === "error") errors.inc({ controller });
        time.observe({ controller }, seconds);
      },
    };
  };
}
