import { expect, test } from "vitest";
import type { Caches } from "../../../src/jetcluster/controller/caches.ts";
import { archiveFacts } from "../../../src/jetcluster/controller/observe/archive-facts.ts";
import { naming } from "../../naming.ts";
import { observe } from "../core/observation-fixture.ts";

const { cluster } = observe({});
const ownerReferences = [{ controller: true, uid: cluster.metadata.uid }];

function workWith(job: object, pods: readonly object[] = []) {
  const caches = {
    persistentVolumeClaims: { get: () => undefined },
    jobs: { get: () => ({ metadata: { ownerReferences }, ...job }) },
    pods: { ownedBy: () => pods },
    cronJobs: { get: () => undefined },
  };
  return archiveFacts(caches as unknown as Caches, cluster)?.work;
}

test("a Job that is complete has ended, also when its pod is gone with its node", () => {
  const phaseWith = (type: string) => workWith({ status: { conditions: [{ type, status: "True" }] } })?.phase;
  expect(phaseWith("Complete")).toBe("Succeeded");
  expect(phaseWith("Suspended")).toBe("Starting");
});

test("what its own container said counts, wherever a mesh has put containers beside it", () => {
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
  const work = workWith({}, [{ metadata: { name: "orders-archive-x", uid: "p" }, status: { containerStatuses } }]);
  expect(work).toMatchObject({ phase: "Succeeded", result });
});

test("a Job that a queue has not let start says so", () => {
  expect(workWith({ spec: { suspend: true } })).toMatchObject({
    phase: "Starting",
    trouble: expect.stringContaining("spec.suspend"),
  });
  expect(workWith({ spec: { suspend: false } })?.trouble).toBeUndefined();
});

test("a Job whose node does not answer is named, and has failed when Kubernetes gives its pod up", () => {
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
  const trouble = naming("orders-archive-x");
  expect(workWith({}, [lost])).toMatchObject({ phase: "Starting", trouble });
  const givenUp = { status: { conditions: [{ type: "FailureTarget", status: "True", message: "backoff limit" }] } };
  expect(workWith(givenUp, [lost])).toMatchObject({ phase: "Failed", trouble: "backoff limit" });
  expect(workWith({}, [podWith("False", "False")])).toMatchObject({ phase: "Starting", trouble: undefined });
  expect(workWith({}, [podWith("True", "True")])?.phase).toBe("Ready");
});

const terminated = (exitCode: number, message: string, createdAt: string) => ({
  metadata: { name: "orders-backup-1-x", uid: createdAt, creationTimestamp: createdAt },
  status: { containerStatuses: [{ name: "archive", state: { terminated: { exitCode, message } } }] },
});

function backupWith(conditions: readonly object[], pods: readonly object[], owner = cluster.metadata.uid) {
  const caches = {
    persistentVolumeClaims: { get: () => undefined },
    cronJobs: { get: () => ({ metadata: { uid: "cron", ownerReferences: [{ controller: true, uid: owner }] } }) },
    jobs: {
      get: () => undefined,
      ownedBy: (uid: string) =>
        uid === "cron" ? [{ metadata: { name: "orders-backup-1" }, status: { conditions } }] : [],
    },
    pods: { ownedBy: () => pods },
  };
  const archived = { ...cluster, spec: { ...cluster.spec, losslessRestart: { mode: "Archive" } } };
  return archiveFacts(caches as unknown as Caches, archived as typeof cluster)?.backups;
}

test("a backup that failed is tried again by its Job, which says when it gives up", () => {
  const pods = [terminated(1, "first", "2026-01-01T00:00:00Z"), terminated(1, "second", "2026-01-01T00:01:00Z")];
  expect(backupWith([], pods)).toMatchObject([{ phase: "Starting", trouble: "second" }]);
  expect(backupWith([{ type: "Failed", status: "True" }], pods)).toMatchObject([
    { phase: "Failed", trouble: "second" },
  ]);
});

test("backups of a CronJob that is not this cluster's are none of its own", () => {
  expect(backupWith([], [], "other")).toEqual([]);
});

test("a backup that does not get to the bucket is good on the volume all the same, and says why", () => {
  const result = {
    ...{ generation: 4, nonce: "n", digest: "d", clusterId: "c", version: "5.7.0", entries: 1, bytes: 1, jobs: 0 },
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
  const failed = backupWith([{ type: "Failed", status: "True" }], [podWith(1, "Access Denied")]);
  expect(failed).toMatchObject([{ phase: "Failed", trouble: "Access Denied", result }]);
  const location = "s3://b/p/generation-4-n";
  const sent = backupWith([], [podWith(0, JSON.stringify({ ...result, location }))]);
  expect(sent).toMatchObject([{ phase: "Succeeded", trouble: undefined, result: { location } }]);
});

test("a backup whose pod is gone ended when its Job did: no older failure is the last news", () => {
  const completionTime = "2026-01-01T00:02:00Z";
  const status = { conditions: [{ type: "Complete", status: "True" }], completionTime };
  expect(workWith({ status })).toMatchObject({ phase: "Succeeded", endedAt: Date.parse(completionTime) });
});
