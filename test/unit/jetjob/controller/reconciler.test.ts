import { describe, expect, test, vi } from "vitest";
import type { JobControllerDependencies } from "../../../../src/jetjob/controller/dependencies.ts";
import { createJobReconciler } from "../../../../src/jetjob/controller/reconciler.ts";
import type { JobObservation } from "../../../../src/jetjob/core/model/observation.ts";
import { inProgress } from "../../../../src/jetjob/core/plan/step/step.ts";
import { TransportError } from "../../../../src/kube/errors.ts";
import { observe } from "../../jetcluster/core/observation-fixture.ts";
import { created } from "../core/job-fixture.ts";

const tlsCluster = { ...observe({}).cluster, status: { tls: { stage: "Required" } } };
const failedMount = { metadata: {}, type: "Warning", reason: "FailedMount", message: "no such ConfigMap" };

/** A JetJob whose helper pod has been pending for three minutes. */
function withPendingHelper(hasCertificate?: () => boolean) {
  let { now } = created;
  const helper = {
    metadata: { name: "fraud-prepare-1", uid: "job", creationTimestamp: new Date(now - 180_000).toISOString() },
  };
  const pod = { metadata: { name: "fraud-prepare-1-a", uid: "pod" }, status: { phase: "Pending" } };
  const client = { list: vi.fn(async () => ({ items: [failedMount] })), apply: vi.fn(async () => created.jetJob) };
  const plan = vi.fn((_: JobObservation) => inProgress("Preparing", "the pod is pending", "a result"));
  const debug = vi.fn();
  const empty = { get: () => undefined };
  const reconcile = createJobReconciler({
    client,
    plan,
    caches: {
      jetJobs: { get: () => created.jetJob, byIndex: () => [] },
      jetClusters: { get: () => hasCertificate && tlsCluster },
      statefulSets: empty,
      persistentVolumeClaims: empty,
      configMaps: empty,
      jobs: { byIndex: () => [helper] },
      pods: { ownedBy: () => [pod] },
    },
    engine: {},
    hasCertificate,
    settings: {},
    events: { record: () => {} },
    logger: {
      child: (bound: object) => ({ debug: (text: string, fields: object) => debug({ text, ...bound, ...fields }) }),
    },
    now: () => now,
    clock: { monotonic: () => now },
    onObserved: () => {},
  } as unknown as JobControllerDependencies);
  const runFor = async (seconds: number) => {
    for (const end = now + seconds * 1_000; now < end; now += 1_000)
      await reconcile("shop/fraud", new AbortController().signal);
    return plan.mock.lastCall?.[0].helpers[0]?.failure;
  };
  return { client, pod, debug, plan, runFor };
}

describe("the events of a pending helper", () => {
  test("are read every 20 seconds, and explain the helper in between", async () => {
    const { client, runFor } = withPendingHelper();
    expect(await runFor(20)).toContain(failedMount.message);
    expect(client.list).toHaveBeenCalledTimes(1);
    await runFor(1);
    expect(client.list).toHaveBeenCalledTimes(2);
  });

  test("are forgotten as soon as the pod runs", async () => {
    const { pod, runFor } = withPendingHelper();
    await runFor(1);
    pod.status.phase = "Running";
    expect(await runFor(1)).toBeUndefined();
  });

  test("do not hold up the status if they cannot be read", async () => {
    const { client, runFor } = withPendingHelper();
    client.list.mockRejectedValue(new TransportError("list events", new Error("connection reset")));
    expect(await runFor(10)).toBeUndefined();
    expect(client.apply).toHaveBeenCalled();
    expect(client.list).toHaveBeenCalledTimes(1);
  });
});

test("logs each reconcile at the debug level, with its step, its blocker and the next delay", async () => {
  const { debug, runFor } = withPendingHelper();
  await runFor(1);
  expect(debug.mock.calls.flat()).toMatchObject([
    {
      text: "reconcile finished",
      controller: "jetjob",
      name: "fraud",
      step: "Wait",
      blockedBy: ["Preparing: the pod is pending"],
      requeueAfterMillis: 1_000,
    },
  ]);
});

describe("in a cluster with TLS, a new operator leaves a JetJob alone", () => {
  test("until it has the cluster's certificate", async () => {
    let hasCertificate = false;
    const { plan, runFor } = withPendingHelper(() => hasCertificate);
    await runFor(2);
    expect(plan).not.toHaveBeenCalled();
    hasCertificate = true;
    await runFor(1);
    expect(plan).toHaveBeenCalled();
  });

  test("for at most 30 seconds", async () => {
    const { plan, runFor } = withPendingHelper(() => false);
    await runFor(30);
    expect(plan).not.toHaveBeenCalled();
    await runFor(1);
    expect(plan).toHaveBeenCalled();
  });
});
