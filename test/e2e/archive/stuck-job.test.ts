import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import type { JetCluster, JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { until } from "../../cluster/run.ts";
import { userShell } from "../../integration/cli/user-shell.ts";
import { archiveModeSpec, cleanCluster, nextReader, removeWithVolumes } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { waitForProgressSince } from "../support/jobs/counting-job.ts";
import { type JobProgress, submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { testedEngines } from "../support/members/engines.ts";
import { condition, type TestedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

/**
 * Runs a healthy job next to a job with a stage that blocks forever. The engine can neither suspend nor cancel the
 * stuck job, and a cluster that runs it cannot become PASSIVE. The healthy job and the rest of the state must lose
 * nothing because of this.
 */
const namespace = "jet-e2e-stuck";
const version = testedEngines[0]!;
const labels = { "jet-e2e/client": "yes" };
const keys = 10;
const blockAt = 1_500;
/** This is shorter than the pod's grace period, so that the kubelet is never what ends a member with a blocked stage. */
const terminationMillis = 480_000;
const address = `shop.${namespace}.svc.cluster.local:5701`;
const target = { namespace, version, clusterName: "shop", address, labels };
const spec = (suspend: boolean): JetClusterSpecInput => ({
  replicas: 1,
  suspend,
  version,
  ...archiveModeSpec(labels, { jobTimeoutSeconds: 20 }),
  deletion: { timeoutSeconds: 240 },
});

let operator: Release;
let cluster: TestedCluster;
let reader: EngineClient | undefined;
let healthyProgress: JobProgress;
let failed = true;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "stuck", version });
  cluster = await cleanCluster(namespace, "shop");
});
afterAll(async () => {
  if (failed) await printState(cluster, operator);
  await reader?.stop();
  await removeWithVolumes(cluster);
  await operator?.end();
});

async function connect(): Promise<EngineClient> {
  reader = await nextReader(reader, { namespace, labels, engine: { clusterName: "shop", address } });
  return reader;
}

const counted = (map: string, count: number) => waitForCount(reader!, { map, keys, count, timeoutMillis: 240_000 });

/** Submits a job that runs for a while, and waits until it blocks. */
async function submitBlockingJob(name: string): Promise<JobProgress> {
  await submitSampleJob(clusterHost, target, { name, map: name, keys, snapshotMillis: 1_000, blockAt });
  let last = await counted(name, 1);
  return await until(
    `${name} to block`,
    async () => {
      const before = last.count;
      last = await counted(name, 1);
      return last.count === before && before >= blockAt - keys ? last : undefined;
    },
    { timeoutMillis: 240_000, everyMillis: 3_000 },
  );
}

/** Jet 4 waits for a blocked stage without a limit, so this runs the command that the status offers. */
async function endHungMember(): Promise<void> {
  if (!version.startsWith("4.")) return;
  const offered = ({ status }: JetCluster) => status?.blockedBy?.find(({ check }) => check === "PodsLeaving")?.command;
  const saved = await cluster.waitFor("a command", (now) => offered(now) !== undefined, terminationMillis);
  const shell = userShell(clusterHost.kubeconfigPath);
  onTestFinished(() => shell.end());
  // The container may end before the command has returned.
  await shell.run(`${offered(saved)} || true`);
}

test("stops a cluster with a job that never completes its final snapshot, and resumes both jobs", {
  timeout: 1_800_000,
}, async () => {
  await cluster.apply(spec(false));
  await cluster.ready(1);
  await connect();
  await submitSampleJob(clusterHost, target, { name: "works", map: "works", keys, snapshotMillis: 1_000 });
  const stuck = await submitBlockingJob("stuck");
  healthyProgress = await counted("works", 200);
  await cluster.apply(spec(true));
  await endHungMember();
  const { status } = await cluster.waitFor(
    "stopped",
    (now) => condition(now, "Suspended")?.status === "True" && now.status?.lastOperation?.kind === "Stop",
    terminationMillis,
  );
  expect(status?.archive).toMatchObject({ jobs: 2 });
  expect(status?.lastOperation).toMatchObject({
    result: "Succeeded",
    message: expect.stringMatching(/\bstuck \(.* 20\d\d-/),
  });
  await cluster.apply(spec(false));
  await cluster.ready(1);
  await connect();
  healthyProgress = await waitForProgressSince(reader!, healthyProgress, { map: "works" });
  await waitForProgressSince(reader!, stuck, { map: "stuck" });
});

test("resumes the jobs when a cluster with a stuck job is deleted and recreated", { timeout: 1_800_000 }, async () => {
  const again = await submitBlockingJob("again");
  healthyProgress = await counted("works", 200);
  await Promise.all([cluster.remove(terminationMillis), endHungMember()]);
  await cluster.apply(spec(false));
  await cluster.ready(1);
  await connect();
  await waitForProgressSince(reader!, healthyProgress, { map: "works" });
  await waitForProgressSince(reader!, again, { map: "again" });
  failed = false;
});
