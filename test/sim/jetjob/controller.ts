import { createJobCaches } from "../../../src/jetjob/controller/informer-caches.ts";
import { createJobReconciler } from "../../../src/jetjob/controller/reconciler.ts";
import type { planJob } from "../../../src/jetjob/core/plan/plan.ts";
import { keyOf } from "../../../src/kube/resource-types.ts";
import { simulatedOperatorSettings } from "../operator.ts";
import { queueDelayMillis, ReconcileLoop } from "../reconcile-loop.ts";
import { type ClientParts, createJobEngineClients } from "./engine-clients.ts";

export type JobPlanner = typeof planJob;

/** Runs the real JetJob controller in an operator process. Different JetJobs are reconciled concurrently. */
export function startJobController(parts: ClientParts, plan: JobPlanner): void {
  const { process } = parts;
  const loops = new Map<string, ReconcileLoop>();
  const enqueue = (key: string) => {
    const loop = loops.get(key) ?? new ReconcileLoop(process, () => reconcile(key, new AbortController().signal));
    loops.set(key, loop);
    loop.enqueue(queueDelayMillis);
  };
  const caches = createJobCaches(process.informers, enqueue);
  const now = () => process.timeline.now;
  const reconcile = createJobReconciler({
    client: process.client,
    caches,
    engine: createJobEngineClients(parts),
    events: { record: process.onEvent },
    settings: simulatedOperatorSettings,
    isLeader: process.leads,
    now,
    clock: { monotonic: now },
    onObserved: () => {},
    plan,
  });
  for (const jetJob of caches.jetJobs.list()) enqueue(keyOf(jetJob));
}
