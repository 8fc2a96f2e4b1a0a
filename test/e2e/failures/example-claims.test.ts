import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFailed,
  onTestFinished,
  test,
  vi,
} from "vitest";
import { parseAllDocuments } from "yaml";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost, down, up } from "../../cluster/cluster.ts";
import { healNetwork, loseNode, splitNetwork } from "../../cluster/network-split.ts";
import { nodePlans } from "../../cluster/paths.ts";
import { userShell } from "../../integration/cli/user-shell.ts";
import { read } from "../../unit/docs/pages.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { waitForNewProgress } from "../support/jobs/counting-job.ts";
import { connectionTarget, smallSpec, waitForBlockerContaining } from "../support/jobs/job-cluster.ts";
import { type JobProgress, submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { importEngineImage, newestEngine } from "../support/members/engines.ts";
import { condition, type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { signalMembers } from "../support/members/member-processes.ts";
import { printState } from "../support/operator/operator-for.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

/** Each test causes a failure that a comment in `examples/` describes, and checks what data remains. */

// Use this lane's spare cluster, because these tests need a node in each of three zones and lose one of them.
vi.hoisted(() => {
  const { JET_CLUSTER: lane = "a" } = process.env;
  Object.assign(process.env, { JET_CLUSTER: { c: "d", d: "d", e: "f", f: "f" }[lane] ?? "b" });
});

const namespace = "jet-e2e-claims";
const [first, ...others] = nodePlans;
const content = { entries: 5_000, length: 20 };
/** Members notice a failure sooner than with the defaults. */
const properties = {
  "hazelcast.max.no.heartbeat.seconds": "30",
  "hazelcast.mastership.claim.timeout.seconds": "20",
  "hazelcast.merge.next.run.delay.seconds": "15",
};

let operator: Release;
let cluster: TestedCluster;
let client: EngineClient;
let progress: JobProgress;

/**
 * The example's spec without what this machine cannot provide: its resources, its bucket and a node for each member.
 */
function exampleSpec(file: string, more: JetClusterSpecInput = {}): JetClusterSpecInput {
  const { backup: _, scheduling: __, ...spec } = parseAllDocuments(read(`examples/${file}`))[0]?.toJS().spec ?? {};
  const { replicas: ___, losslessRestart: ____, ...small } = smallSpec(newestEngine);
  return { ...spec, ...small, config: { ...spec.config, properties }, ...more };
}

async function start(file: string, members: number): Promise<void> {
  cluster = testedCluster(namespace, file.replace(".yaml", ""));
  await cluster.apply(exampleSpec(file));
  await cluster.ready(members);
  await connect();
  await client.fill("orders", content);
}

/** The client runs on the first node, which is never lost. */
async function connect(): Promise<void> {
  const names = others.map(({ name }) => name);
  await clusterHost.kubectl(["cordon", ...names]);
  client = await nextReader(client, connectionTarget(cluster, newestEngine));
  await clusterHost.kubectl(["uncordon", ...names]);
}

async function submitProtectedJob(): Promise<void> {
  await submitSampleJob(clusterHost, connectionTarget(cluster, newestEngine), {
    name: "count",
    keys: 10,
    protected: true,
  });
  progress = await waitForCount(client, { count: 100, keys: 10, timeoutMillis: 120_000 });
}

async function killTwo(): Promise<void> {
  expect(signalMembers((await cluster.pods()).slice(3), "SIGKILL")).toBe(true);
  await cluster.waitFor("the failure", (now) => condition(now, "Ready")?.status !== "True");
}

/** The job checks each of its updates, so it also shows that none was lost or repeated. */
async function expectNothingLost(members: number): Promise<void> {
  await cluster.ready(members);
  expect(await client.differing("orders", content)).toBe(0);
  progress = await waitForNewProgress(client, progress);
}

/** Cuts the last two members off from the others. */
async function split(): Promise<void> {
  const addresses = (await cluster.pods()).map(({ status }) => status.podIP ?? "");
  await splitNetwork([addresses.slice(0, 3), addresses.slice(3)], 5_701);
  await cluster.waitFor(
    "two sides",
    ({ status }) => String(status?.views?.map(({ members }) => members.length)) === "3,2",
  );
}

beforeAll(async () => {
  await up({ nodes: 3 }, console.log);
  await importEngineImage(newestEngine);
  const values = [`--set=nodeSelector.kubernetes\\.io/hostname=${first.name}`, "--set=rbac.nodes=true"];
  operator = await installOperator({ name: "claims", watches: [namespace], values });
});
beforeEach(() => onTestFailed(() => printState(cluster, operator)));
afterEach(() => healNetwork());
afterAll(() => down({ purge: true }, console.log));

test("development.yaml loses its data when it stops, and only after the user has accepted that", async () => {
  await start("development.yaml", 1);
  await cluster.apply(exampleSpec("development.yaml", { suspend: true }));
  const { remedy } = await waitForBlockerContaining(cluster, "would be lost");
  await cluster.kubectl(...remedy.slice(remedy.lastIndexOf("kubectl ")).split(" ").slice(1));
  await cluster.waitFor("the stop", ({ status }) => status?.replicas === 0 && !status.operation);
  await cluster.apply(exampleSpec("development.yaml"));
  await cluster.ready(1);
  await connect();
  expect(await client.size("orders")).toBe(0);
  await cluster.remove();
});

test("maps.yaml keeps its maps across a stop, except for the excluded one", async () => {
  const single = { replicas: 1 };
  cluster = testedCluster(namespace, "maps");
  await cluster.apply(exampleSpec("maps.yaml", single));
  await cluster.ready(1);
  await connect();
  for (const map of ["sessions", "rates"]) await client.fill(map, content);
  await cluster.apply(exampleSpec("maps.yaml", { ...single, suspend: true }));
  await cluster.waitFor("the stop", ({ status }) => status?.replicas === 0 && !status.operation);
  await cluster.apply(exampleSpec("maps.yaml", single));
  await cluster.ready(1);
  await connect();
  expect([await client.size("sessions"), await client.differing("rates", content)]).toEqual([0, 0]);
  await cluster.remove();
});

describe("protected-jobs.yaml", () => {
  beforeAll(async () => {
    await start("protected-jobs.yaml", 5);
    await submitProtectedJob();
  });
  afterAll(() => cluster.remove());

  test("loses nothing when two members fail", async () => {
    await killTwo();
    await expectNothingLost(5);
  });

  test("lowers the job's quorum when the cluster scales down, and loses nothing", async () => {
    await cluster.apply(exampleSpec("protected-jobs.yaml", { replicas: 3 }));
    await expectNothingLost(3);
    expect((await cluster.read()).status?.jobs).toMatchObject([{ quorum: 2 }]);
  });
});

describe("production.yaml", () => {
  beforeAll(async () => {
    await start("production.yaml", 5);
    await submitProtectedJob();
  });

  test("passes the checklist, except for the settings that this file replaces", async () => {
    const shell = userShell(clusterHost.kubeconfigPath);
    onTestFinished(shell.end);
    const check = () =>
      shell.run(`kubectl jet check production -n ${namespace} --skip=image,operator,resources,stop,backups`);
    await expect.poll(check, { timeout: 120_000 }).toMatch(/^zones\tPassed/m);
  });

  test("loses nothing when two members fail", async () => {
    await killTwo();
    await expectNothingLost(5);
  });

  test("keeps its protected job running on the larger side of a split", async () => {
    await split();
    const isRunning = (now: Awaited<ReturnType<TestedCluster["read"]>>) => now.status?.jobs?.[0]?.status === "RUNNING";
    await cluster.waitFor("the job to restart", (now) => !isRunning(now), 60_000).catch(() => undefined);
    expect((await cluster.waitFor("the job to run", isRunning)).status?.views).toHaveLength(2);
    await healNetwork();
    await expectNothingLost(5);
  });

  test("loses nothing when a zone fails", async () => {
    const zones = (await cluster.read()).status?.members?.map(({ zone }) => zone) ?? [];
    const lost = others.find(({ zone }) => zones.filter((each) => each === zone).length === 2)!;
    await loseNode(lost);
    await cluster.waitFor("the loss", ({ status }) => status?.quorum?.live === 3);
    await clusterHost.kubectl(["taint", "node", lost.name, "node.kubernetes.io/out-of-service=:NoExecute"]);
    await expectNothingLost(5);
  });
});
