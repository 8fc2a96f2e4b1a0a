import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { jarContainerName } from "../../../../src/api/jetjob/labels-annotations-and-names.ts";
import type { DashboardOptions } from "../../../../src/dashboard/start-dashboard.ts";
import { cluster, condition } from "../../cli/cluster-fixture.ts";
import { jetJob, jobId, ledgerConfigMap, since } from "../../cli/jetjob/job-fixture.ts";
import { operatorDeployment, podUnreadySince } from "../../cli/operator-fixture.ts";
import { fakeMember, type Reply } from "../../engine/fake-member.ts";
import { jobRecord } from "../../engine/jobs/job-record-fixture.ts";
import { signIn, testDashboard } from "../dashboard-client.ts";
import { fakeKubernetes } from "../fake-kubernetes.ts";

let kubernetes: Awaited<ReturnType<typeof fakeKubernetes>>;
const unmanagedId = "0a1b-2c3d-4e5f-0002";
const jobs = [
  { id: jobId, name: "fraud", status: "RUNNING" },
  { id: unmanagedId, name: "count", status: "RUNNING" },
];

beforeEach(async () => {
  kubernetes = await fakeKubernetes();
  kubernetes.put("jetclusters", cluster("orders", { jobs }));
  kubernetes.put("jetjobs", jetJob("fraud"));
  kubernetes.rejected["/portforward"] = 403;
});
afterEach(() => kubernetes.stop());

async function open(path: string, options: Partial<DashboardOptions> = {}) {
  const dashboard = await testDashboard({ config: kubernetes.config, ...options });
  onTestFinished(() => dashboard.close());
  return (await signIn(dashboard.link())).open(path);
}

function putPod(name: string, labels: Record<string, string>, log = "", env: readonly object[] = []) {
  const spec = { nodeName: "node-1", containers: [{ name: "engine", env }] };
  const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };
  kubernetes.put("pods", { metadata: { name, namespace: "shop", uid: name, labels }, spec, status });
  kubernetes.logs[name] = log;
}

function putEvent(kind: string, name: string, message: string) {
  const metadata = { name: `${name}.${kind}`, namespace: "shop" };
  kubernetes.put("events", { metadata, involvedObject: { kind, name }, message, lastTimestamp: since });
}

/** A member's replies to the requests for a job's graph and its metrics. */
function runningJobReplies(engine: string, version: string): Record<number, Reply> {
  const recorded = readFileSync(join(import.meta.dirname, "../../../fixtures/engine", engine, "jobs.json"), "utf8");
  const record = jobRecord(version, { vertices: [{ name: "map-stateful-keyed", parallelism: 2 }], edges: [] });
  const metrics = Buffer.from(JSON.parse(recorded).protected.metrics, "base64");
  return { 66048: { fields: [record] }, 16649472: { fields: [metrics] } };
}

const member = { "jet-operator.io/cluster": "orders" };
const ofFraud = { "jet-operator.io/job": "fraud" };

describe("the overview", () => {
  test("sends a snapshot, and then only the rows that changed", async () => {
    const page = await open("/overview");
    const paths = ["/clusters/shop/orders", "/jetjobs/shop/fraud", `/clusters/shop/orders/jobs/${unmanagedId}`];
    await page.until("snapshot", (message) => expect(message?.rows.map(({ path }) => path)).toEqual(paths));
    kubernetes.put("jetclusters", cluster("orders", { jobs: jobs.slice(0, 1), readyMembers: 2 }));
    const delta = { changed: [{ path: paths[0], readyMembers: 2 }], removed: [paths[2]] };
    await page.until("delta", (message) => expect(message).toMatchObject(delta));
  });

  test("falls back to the current namespace if all namespaces may not be listed", async () => {
    kubernetes.rejected["v1beta1/jetclusters"] = 403;
    const page = await open("/overview", { allNamespaces: true });
    await page.until("snapshot", (message) => expect(message?.rows).toHaveLength(3));
    const fallback = { message: expect.stringContaining("in all namespaces") };
    expect(page.latest("session")).toMatchObject({ namespace: "shop", fallback });
  });

  test("shows every job as unmanaged without the JetJob CRD", async () => {
    kubernetes.rejected["/jetjobs"] = 404;
    const page = await open("/overview");
    const rows = [{ kind: "cluster" }, { managed: false }, { managed: false }];
    await page.until("snapshot", (message) => expect(message?.rows).toMatchObject(rows));
    expect(page.latest("sources")).toMatchObject({ clusters: { state: "ready" }, jetJobs: { state: "unavailable" } });
  });
});

describe("a cluster's page", () => {
  test("has its pods and events, and ends its watches when it is closed", async () => {
    putPod("orders-0", { ...member, "topology.kubernetes.io/zone": "a" });
    putEvent("Pod", "orders-0", "own");
    putEvent("JetCluster", "orders-eu", "of another cluster");
    const page = await open("/clusters/shop/orders");
    const members = [{ pod: "orders-0", master: true, node: "node-1", zone: "a", ready: true }, {}, {}];
    await page.until("cluster", (message) => expect(message?.part).toMatchObject({ data: { members } }));
    await page.until("events", (message) => expect(message?.part).toMatchObject({ data: [{ message: "own" }] }));
    page.close();
    await vi.waitFor(() => expect(kubernetes.openWatches()).toBe(2), { timeout: 30_000 });
  });

  test("names the missing permission of a part, and shows the others", async () => {
    kubernetes.rejected["/pods"] = 403;
    const page = await open("/clusters/shop/orders");
    const forbidden = { state: "forbidden", right: "list and watch pods in namespace shop" };
    await page.until("pods", (message) => expect(message?.part).toMatchObject(forbidden));
    expect(page.latest("cluster")?.part.state).toBe("ready");
  });

  test("keeps its data while the API server fails, and recovers", async () => {
    const page = await open("/clusters/shop/orders");
    await page.until("cluster", (message) => expect(message?.part.state).toBe("ready"));
    kubernetes.cutConnections();
    const stale = { state: "disconnected", data: { row: { name: "orders" } } };
    await page.until("cluster", (message) => expect(message?.part).toMatchObject(stale));
    await page.until("cluster", (message) => expect(message?.part.state).toBe("ready"));
  });

  test.each([
    ["/clusters/shop/other", "There is no JetCluster other in namespace shop."],
    ["/clusters/bank/orders", "This dashboard shows only namespace shop."],
  ])("%s explains why it is empty", async (path, message) => {
    const page = await open(path);
    await page.until("cluster", (latest) => expect(latest?.part).toMatchObject({ state: "unavailable", message }));
  });
});

describe("a job's page", () => {
  test("shows everything but the live measurements without the permission to port-forward", async () => {
    const revision = { number: 4, hash: "h", vertices: ["read", "write"] };
    const ledger = ledgerConfigMap(jetJob("fraud"), { job: { id: jobId, revision } });
    kubernetes.put("configmaps", {
      ...ledger,
      metadata: { name: ledger.metadata.name, namespace: "shop", labels: ofFraud },
    });
    putPod("orders-0", member, "2026-01-01T10:00:02Z started job 'fraud'\n2026-01-01T10:00:03Z other\n");
    putPod("fraud-prepare-1-abcde", ofFraud, "2026-01-01T10:00:01Z prepared\n");
    const page = await open("/jetjobs/shop/fraud");
    const forbidden = { state: "forbidden", right: "get and create pods/portforward in namespace shop" };
    await page.until("live", (message) => expect(message?.part).toMatchObject(forbidden));
    const data = [
      { source: "helper", text: "prepared" },
      { source: "member", pod: "orders-0", text: "started job 'fraud'" },
    ];
    await page.until("logs", (message) => expect(message?.part).toMatchObject({ data }));
    expect(page.latest("job")?.part).toMatchObject({ data: { stages: ["read", "write"] } });
  });

  test.each([
    ["4.5.4", "4.2.6"],
    ["5.7.0", "5.7.0"],
  ])("reads an unmanaged job of %s through a port-forward, until the page is closed", async (engine, version) => {
    await using fake = await fakeMember(runningJobReplies(engine, version), version);
    Object.assign(kubernetes, { rejected: {}, memberPort: fake.address.port });
    const page = await open(`/clusters/shop/orders/jobs/${unmanagedId}`);
    const vertices = [{ name: "map-stateful-keyed", parallelism: expect.toSatisfy((count) => count > 0) }];
    const live = { state: "ready", data: { member: "orders-0", vertices, history: [{}] } };
    await page.until("live", (message) => expect(message?.part).toMatchObject(live));
    expect(kubernetes.requests).toContain("/api/v1/namespaces/shop/pods/orders-0/portforward?ports=5701");
    page.close();
    await fake.allClosed();
  });

  test("connects with the name that the members run with while spec.clusterName has another", async () => {
    kubernetes.put("jetclusters", cluster("orders", { jobs }, { clusterName: "renamed" }));
    const annotations = { "jet-operator.io/cluster-name": "running" };
    kubernetes.put("statefulsets", { metadata: { name: "orders", namespace: "shop", labels: member, annotations } });
    const names: string[] = [];
    await using fake = await fakeMember({ 256: { raw: (_, { fields }) => void names.push(String(fields[0])) } });
    Object.assign(kubernetes, { rejected: {}, memberPort: fake.address.port });
    await open("/jetjobs/shop/fraud");
    await vi.waitFor(() => expect(names).toEqual(["running"]), { timeout: 30_000 });
  });

  test.each([
    ["Start", "Loading", "The job's cluster is starting."],
    ["Stop", "Halting", "The job's cluster is stopping."],
  ])("asks no member during a %s in step %s", async (kind, step, message) => {
    kubernetes.put("jetclusters", cluster("orders", { jobs, operation: { kind, step, startedAt: since } }));
    const page = await open("/jetjobs/shop/fraud");
    await page.until("live", (latest) => expect(latest?.part).toMatchObject({ state: "unavailable", message }));
    expect(kubernetes.requests.join()).not.toContain("portforward");
  });

  test("does not connect to a pod that the status names but that is not a member", async () => {
    const members = [{ pod: "database-0", state: "Joined" }];
    kubernetes.put("jetclusters", cluster("orders", { jobs, members }));
    const page = await open("/jetjobs/shop/fraud");
    await page.until("live", (message) => expect(message?.part.state).toBe("unavailable"));
    expect(kubernetes.requests.join()).not.toContain("portforward");
  });

  test("follows a helper's main container again after the container that fetches the jar", async () => {
    const putHelper = (initContainerStatuses: readonly object[], log: string) => {
      const metadata = { name: "helper", namespace: "shop", uid: "helper", labels: ofFraud };
      kubernetes.logs["helper"] = `2026-01-01T10:00:00Z ${log}\n`;
      kubernetes.put("pods", { metadata, spec: { containers: [] }, status: { initContainerStatuses } });
    };
    const page = await open("/jetjobs/shop/fraud");
    const phases = [
      [[], "pending"],
      [[{ name: jarContainerName }], "fetching"],
      [[{ name: jarContainerName, state: { terminated: { exitCode: 0 } } }], "prepared"],
    ] as const;
    for (const [statuses, log] of phases) {
      putHelper(statuses, log);
      await page.until("logs", (message) => expect(JSON.stringify(message)).toContain(log));
    }
  });

  test("masks a private key and a variable's previous value in logs, and skips lines without a time", async () => {
    const env = (value: string) => [{ name: "SETTING", value }];
    kubernetes.put("jetjobs", jetJob("fraud", {}, { pod: { env: env("the-new-value") } }));
    const lines = ["-----BEGIN PRIVATE KEY-----", "c2hvcnQ=", "-----END PRIVATE KEY-----", "saw the-old-value"];
    const log = lines.map((line, second) => `2026-01-01T10:00:0${second}Z ${line}\n`).join("");
    putPod("fraud-prepare-1-abcde", ofFraud, `unable to retrieve logs\n${log}`, env("the-old-value"));
    const page = await open("/jetjobs/shop/fraud");
    const data = ["[redacted]", "[redacted]", lines[2], "saw [redacted]"].map((text) => ({ text }));
    await page.until("logs", (message) => expect(message?.part).toMatchObject({ data }));
  });

  test("reports a member that closes the forwarded connection", async () => {
    await using fake = await fakeMember({ 256: { raw: (socket) => socket.resetAndDestroy() } });
    Object.assign(kubernetes, { rejected: {}, memberPort: fake.address.port });
    const page = await open("/jetjobs/shop/fraud");
    const failed = { state: "disconnected", message: expect.stringContaining("orders-0") };
    await page.until("live", (message) => expect(message?.part).toMatchObject(failed));
  });
});

describe("a JetJob with the name of a deleted one", () => {
  function replaceJetJob() {
    const successor = jetJob("fraud", { jobId: "0a1b-2c3d-4e5f-0003" });
    kubernetes.remove("jetjobs", jetJob("fraud"));
    kubernetes.put("jetjobs", { ...successor, metadata: { ...successor.metadata, uid: "successor" } });
  }

  test("does not inherit its events", async () => {
    const involvedObject = { kind: "JetJob", name: "fraud", uid: "uid-fraud" };
    kubernetes.put("events", { metadata: { name: "old", namespace: "shop" }, involvedObject, lastTimestamp: since });
    const page = await open("/jetjobs/shop/fraud");
    await page.until("events", (message) => expect(message?.part).toMatchObject({ data: [{ id: "old" }] }));
    replaceJetJob();
    await page.until("events", (message) => expect(message?.part).toEqual({ state: "ready", data: [] }));
  });

  test.each([
    ["ready", {}],
    ["disconnected", { 66048: { raw: (socket) => socket.resetAndDestroy() } } satisfies Record<number, Reply>],
  ])("does not inherit its charts if the next reading is %s", async (state, laterReplies) => {
    const replies = runningJobReplies("5.7.0", "5.7.0");
    await using fake = await fakeMember(replies);
    Object.assign(kubernetes, { rejected: {}, memberPort: fake.address.port });
    const page = await open("/jetjobs/shop/fraud");
    await page.until("live", (message) => expect(message?.part).toMatchObject({ data: { history: [{}] } }));
    const [oldSample = ""] = /"atMillis":\d+/.exec(JSON.stringify(page.latest("live"))) ?? [];
    const seen = page.messages.length;
    Object.assign(replies, laterReplies);
    replaceJetJob();
    const later = () => page.messages.slice(seen).filter((message) => message.type === "live");
    await vi.waitFor(() => expect(later().at(-1)?.part.state).toBe(state), { timeout: 30_000 });
    expect(JSON.stringify(later())).not.toContain(oldSample);
    expect(later()[0]?.part, "until the next reading").not.toHaveProperty("data");
  });
});

test.each([
  ["/jetjobs", "/clusters/shop/orders", "cluster"],
  ["/jetclusters", "/jetjobs/shop/fraud", "job"],
  ["/configmaps", "/jetjobs/shop/fraud", "job"],
] as const)("while the values to mask cannot be read from %s, %s has no data", async (resource, path, type) => {
  kubernetes.rejected[resource] = 500;
  const page = await open(path);
  await page.until(type, (message) => expect(message?.part.state).toBe("disconnected"));
  expect(JSON.stringify(page.messages)).not.toContain('"data"');
});

test("no page contains a value of a spec, a recognizable secret or the user's credential", async () => {
  const secrets = ["from-the-cluster", "from-the-job", "from-a-mapping", "hunter22", "line-two-of-a-key"];
  const text = "saw from-the-cluster, from-the-job, from-a-mapping, line-two-of-a-key and password=hunter22";
  const env = (value: string) => ({ env: [{ name: "SETTING", value }] });
  const blockedBy = [{ check: "Failed", observed: text, needed: text, remedy: text, since }];
  const conditions = [condition("Ready", "False", "Failed", text), condition("MemorySafe", "False", "Low", text)];
  const operation = { kind: "Stop", step: "Saving", startedAt: since, waitingFor: text };
  const failing = [{ id: unmanagedId, name: text, status: "SUSPENDED", reason: text, suspendedBy: "Engine" }];
  const status = { blockedBy, conditions, operation, jobs: failing, lastBackupFailure: { since, message: text } };
  kubernetes.put("jetclusters", cluster("orders", status, env("from-the-cluster")));
  const sql = {
    mappings: ["CREATE OR REPLACE MAPPING m TYPE Kafka OPTIONS ('login' = 'from-a-mapping')"],
    statement: "SINK INTO a SELECT 1",
  };
  const lastError = { at: since, revision: 4, message: text };
  kubernetes.put(
    "jetjobs",
    jetJob("fraud", { phase: "Failed", lastError, blockedBy, conditions }, { sql, pod: env("from-the-job") }),
  );
  kubernetes.put("jetjobs", jetJob("other", {}, { pod: env("line-one\nline-two-of-a-key") }));
  putPod("orders-0", member, `2026-01-01T10:00:00Z job 'fraud' ${unmanagedId} ${text}\n`);
  putEvent("JetCluster", "orders", `${unmanagedId} ${text}`);
  putEvent("JetJob", "fraud", text);
  const expected = [
    ["/overview", ["snapshot"]],
    ["/clusters/shop/orders", ["cluster", "events"]],
    ["/jetjobs/shop/fraud", ["job", "events", "logs"]],
    [`/clusters/shop/orders/jobs/${unmanagedId}`, ["job", "events", "logs"]],
  ] as const;
  const check = async ([path, types]: (typeof expected)[number]) => {
    const page = await open(path);
    for (const type of types)
      await page.until(type, (message) => expect(JSON.stringify(message)).toContain("saw [redacted]"));
    expect(JSON.stringify(page.messages)).not.toMatch(new RegExp([...secrets, "secret"].join("|")));
  };
  await Promise.all(expected.map(check));
});

describe("an outdated status", () => {
  const row = { status: "NotSeenByOperator", severity: "problem" };

  test("is not reported right after an edit", async () => {
    const page = await open("/jetjobs/shop/fraud");
    await page.until("job", (message) => expect(message?.part.state).toBe("ready"));
    const edited = jetJob("fraud", {}, { suspend: true });
    kubernetes.put("jetjobs", { ...edited, metadata: { ...edited.metadata, generation: 4 } });
    await page.until("job", (message) => expect(JSON.stringify(message)).toContain("Resume the job"));
    expect(JSON.stringify(page.messages)).not.toContain(row.status);
  });

  test("is marked in the overview and on a job's page if the operator is down", async () => {
    kubernetes.put("deployments", {
      ...operatorDeployment,
      status: { conditions: [{ type: "Available", lastTransitionTime: since }] },
    });
    const dashboard = await testDashboard({ config: kubernetes.config });
    onTestFinished(() => dashboard.close());
    const browser = await signIn(dashboard.link());
    const job = await browser.open("/jetjobs/shop/fraud");
    await job.until("job", (message) => expect(message?.part).toMatchObject({ data: { row } }));
    const overview = await browser.open("/overview");
    await overview.until("snapshot", (message) => expect(message?.rows.slice(0, 2)).toMatchObject([row, row]));
  });

  test("is marked on the cluster's page if a pod contradicts it", async () => {
    kubernetes.put("pods", podUnreadySince(0));
    const page = await open("/clusters/shop/orders");
    await page.until("cluster", (message) =>
      expect(message?.part).toMatchObject({ data: { row: { ...row, readyMembers: 2 } } }),
    );
  });
});
