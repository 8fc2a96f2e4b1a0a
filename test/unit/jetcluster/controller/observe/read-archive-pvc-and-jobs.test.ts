import { expect, test } from "vitest";
import type { Caches } from "../../../../../src/jetcluster/controller/informer-caches.ts";
import { archiveFacts } from "../../../../../src/jetcluster/controller/observe/read-archive-pvc-and-jobs.ts";
import { createStore } from "../../../../../src/kube/cache/store.ts";
import { naming } from "../../../../naming.ts";
import { observe } from "../../core/observation-fixture.ts";

const { cluster } = observe({});
const ownerReferences = [{ controller: true, uid: cluster.metadata.uid }];

function observeArchiveJob(job: object, pods: readonly object[] = []) {
  const caches = {
    persistentVolumeClaims: { get: () => undefined },
    jobs: {
      get: (_: string, name: string) =>
        name.endsWith("-archive") ? { metadata: { ownerReferences }, ...job } : undefined,
    },
    pods: { ownedBy: () => pods },
    cronJobs: { get: () => undefined },
  };
  return archiveFacts(caches as unknown as Caches, cluster)?.work;
}

test("treats a complete Job as succeeded even if its pod was lost with its node", () => {
  const phaseWith = (type: string) => observeArchiveJob({ status: { conditions: [{ type, status: "True" }] } })?.phase;
  expect(phaseWith("Complete")).toBe("Succeeded");
  expect(phaseWith("Suspended")).toBe("Starting");
});

test("reads the result from the archive container, wherever a service mesh has added sidecars", () => {
  const result = {
    generation: 4,
    nonce: "n",
    digest: "d",
    clusterId: "c",
    version: "5.7.0",
    entries: 1,
    bytes: 1,
    jobs: 0,
  };
  const containerStatuses = [
    { name: "istio-proxy", state: { running: {} } },
    { name: "archive", state: { terminated: { exitCode: 0, message: JSON.stringify(result) } } },
  ];
  const work = observeArchiveJob({}, [
    { metadata: { name: "orders-archive-x", uid: "p" }, status: { containerStatuses } },
  ]);
  expect(work).toMatchObject({ phase: "Succeeded", result });
});

test("reports a Job that a queue keeps suspended", () => {
  expect(observeArchiveJob({ spec: { suspend: true } })).toMatchObject({
    phase: "Starting",
    problem: expect.stringContaining("spec.suspend"),
  });
  expect(observeArchiveJob({ spec: { suspend: false } })?.problem).toBeUndefined();
});

test("reports a Job whose node is unreachable, and treats it as failed once Kubernetes gives up on its pod", () => {
  const podWith = (ready: string, containers: string) => ({
    metadata: { name: "orders-archive-x", uid: "p" },
    status: {
      phase: "Running",
      conditions: [
        { type: "Ready", status: ready },
        { type: "ContainersReady", status: containers },
      ],
    },
  });
  const lost = podWith("False", "True");
  const problem = naming("orders-archive-x");
  expect(observeArchiveJob({}, [lost])).toMatchObject({ phase: "Starting", problem });
  const givenUp = { status: { conditions: [{ type: "FailureTarget", status: "True", message: "backoff limit" }] } };
  expect(observeArchiveJob(givenUp, [lost])).toMatchObject({ phase: "Failed", problem: "backoff limit" });
  expect(observeArchiveJob({}, [podWith("False", "False")])).toMatchObject({ phase: "Starting", problem: undefined });
  expect(observeArchiveJob({}, [podWith("True", "True")])?.phase).toBe("Ready");
});

const terminatedPod = (exitCode: number, message: string, createdAt: string) => ({
  metadata: { name: "orders-backup-1-x", uid: createdAt, creationTimestamp: createdAt },
  status: { containerStatuses: [{ name: "archive", state: { terminated: { exitCode, message } } }] },
});

function observeBackups(conditions: readonly object[], pods: readonly object[], owner = cluster.metadata.uid) {
  const caches = {
    persistentVolumeClaims: { get: () => undefined },
    cronJobs: { get: () => ({ metadata: { uid: "cron", ownerReferences: [{ controller: true, uid: owner }] } }) },
    jobs: {
      get: () => undefined,
      byIndex: (_: unknown, uid: string) =>
        uid === "cron" ? [{ metadata: { name: "orders-backup-1" }, status: { conditions } }] : [],
    },
    pods: { ownedBy: () => pods },
  };
  const archived = { ...cluster, spec: { ...cluster.spec, losslessRestart: { mode: "Archive" } } };
  return archiveFacts(caches as unknown as Caches, archived as typeof cluster)?.backups;
}

test("treats a backup as failed only when its Job stops retrying", () => {
  const pods = [terminatedPod(1, "first", "2026-01-01T00:00:00Z"), terminatedPod(1, "second", "2026-01-01T00:01:00Z")];
  expect(observeBackups([], pods)).toMatchObject([{ phase: "Starting", problem: "second" }]);
  expect(observeBackups([{ type: "Failed", status: "True" }], pods)).toMatchObject([
    { phase: "Failed", problem: "second" },
  ]);
});

test("ignores the backups of a CronJob that belongs to another cluster", () => {
  expect(observeBackups([], [], "other")).toEqual([]);
});

test("keeps the result on the volume when the upload of a backup fails, and reports the error", () => {
  const result = {
    generation: 4,
    nonce: "n",
    digest: "d",
    clusterId: "c",
    version: "5.7.0",
    entries: 1,
    bytes: 1,
    jobs: 0,
    since: "2026-01-01T00:00:00Z",
  };
  const podWith = (exitCode: number, message: string) => ({
    metadata: { name: "orders-backup-1-x", uid: "p" },
    status: {
      initContainerStatuses: [
        { name: "archive", state: { terminated: { exitCode: 0, message: JSON.stringify(result) } } },
      ],
      containerStatuses: [{ name: "upload", state: { terminated: { exitCode, message } } }],
    },
  });
  const failed = observeBackups([{ type: "Failed", status: "True" }], [podWith(1, "Access Denied")]);
  expect(failed).toMatchObject([{ phase: "Failed", problem: "Access Denied", result }]);
  const location = "s3://b/p/generation-4-n";
  const uploaded = observeBackups([], [podWith(0, JSON.stringify({ ...result, location }))]);
  expect(uploaded).toMatchObject([{ phase: "Succeeded", problem: undefined, result: { location } }]);
});

test("uses the Job's completion time when the backup's pod is gone, so that an older failure is not reported as the latest", () => {
  const completionTime = "2026-01-01T00:02:00Z";
  const status = { conditions: [{ type: "Complete", status: "True" }], completionTime };
  expect(observeArchiveJob({ status })).toMatchObject({ phase: "Succeeded", endedAt: Date.parse(completionTime) });
});

test("finds a backup Job that the user created with kubectl, although the CronJob is not its controller", () => {
  const jobs = createStore();
  const owner = { apiVersion: "batch/v1", kind: "CronJob", name: "orders-backup", uid: "cron" };
  jobs.put({ metadata: { name: "manual", namespace: "shop", uid: "j", ownerReferences: [owner] } });
  const caches = {
    persistentVolumeClaims: { get: () => ({ metadata: { name: "orders-archive" } }) },
    jobs,
    pods: { ownedBy: () => [] },
    cronJobs: { get: () => ({ metadata: { uid: "cron", ownerReferences } }) },
  };
  expect(archiveFacts(caches as unknown as Caches, cluster)?.backups).toMatchObject([{ name: "manual" }]);
});
