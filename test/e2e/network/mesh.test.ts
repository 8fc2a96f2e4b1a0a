import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { archiveModeSpec, cleanCluster, nextReader, removeWithVolumes } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { waitForProgressSince } from "../support/jobs/counting-job.ts";
import { type JobProgress, submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { injectSidecars, type Sidecar } from "../support/kubernetes/sidecar-injector.ts";
import { newestEngine as version } from "../support/members/engines.ts";
import { condition, disposableSpec, type TestedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

/** Tests members and the save and restore pods with an injected proxy that carries all their connections. */
const namespace = "jet-e2e-mesh";
const name = "meshed";
const labels = { "jet-e2e/client": "yes" };
const engine = { clusterName: name, address: `${name}.${namespace}.svc.cluster.local:5701` };
const keys = 10;
const content = { entries: 2_000, length: 100 };
const spec: JetClusterSpecInput = {
  replicas: 3,
  version,
  ...archiveModeSpec(labels),
  ...disposableSpec,
  backup: { keep: 2 },
};

let operator: Release;
let cluster: TestedCluster;
let reader: EngineClient;
let progress: JobProgress;
let sidecar: Sidecar = { kind: "native", startSeconds: 3 };
let removeInjector: (() => Promise<void>) | undefined;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "mesh", version });
  removeInjector = await injectSidecars(namespace, () => sidecar);
  cluster = await cleanCluster(namespace, name);
});
afterEach(async ({ task }) => {
  if (task.result?.state === "fail") await printState(cluster, operator);
});
afterAll(async () => {
  await removeInjector?.();
  await removeWithVolumes(cluster);
  await operator.end();
});

async function expectNothingLost(): Promise<void> {
  expect(condition(await cluster.ready(3), "StateLost")?.status).not.toBe("True");
  reader = await nextReader(reader, { namespace, labels, engine });
  // Wait twice, because the map may be ahead of the last count even if the job is not running.
  progress = await waitForProgressSince(reader, await waitForProgressSince(reader, progress));
  expect(await reader.differing("kept", content)).toBe(0);
}

async function replaceMember(pod: string): Promise<void> {
  const uuids = (await cluster.ready(3)).status?.members?.map(({ uuid }) => uuid) ?? [];
  await cluster.kubectl("delete", "pod", pod, "--wait=false");
  await cluster.waitFor("a new member", ({ status }) =>
    (status?.members ?? []).some(({ uuid }) => uuid && !uuids.includes(uuid)),
  );
}

describe("with a native sidecar", () => {
  test("members form a cluster through their proxies and run a job", async () => {
    await cluster.apply(spec);
    await cluster.ready(3);
    expect(await cluster.kubectl("logs", `${name}-0`, "-c", "engine")).toContain("127.0.0.6");
    await submitSampleJob(clusterHost, { namespace, version, labels, ...engine }, { name: "counter", keys });
    reader = await nextReader(undefined, { namespace, labels, engine });
    await reader.fill("kept", content);
    progress = await waitForCount(reader, { count: 100, keys, timeoutMillis: 120_000 });
  });

  test("a member is replaced", async () => {
    await replaceMember(`${name}-1`);
    await expectNothingLost();
  });

  test("a backup Job completes", async () => {
    await cluster.kubectl("create", "job", `--from=cronjob/${name}-backup`, `${name}-now`);
    await cluster.waitFor("a backup", ({ status }) => status?.archive?.copiedSince !== undefined);
    await cluster.kubectl("wait", "--for=condition=Complete", `job/${name}-now`, "--timeout=100s");
  });

  test("a stop and a start keep the job and the map", async () => {
    await cluster.apply({ ...spec, suspend: true });
    await cluster.waitFor("stopped", (now) => condition(now, "Suspended")?.status === "True");
    await cluster.apply(spec);
    await expectNothingLost();
  });
});

describe("with a plain sidecar", () => {
  test("a member whose proxy starts late starts alone and then merges into the cluster", async () => {
    sidecar = { kind: "plain", startSeconds: 45 };
    await replaceMember(`${name}-2`);
    await expectNothingLost();
    expect(await cluster.kubectl("logs", `${name}-2`, "-c", "engine")).toContain("is MERGED");
  });

  test("no state is lost when a member's proxy exits before the member", async () => {
    sidecar = { kind: "native", startSeconds: 0 };
    await replaceMember(`${name}-2`);
    await expectNothingLost();
  });
});
