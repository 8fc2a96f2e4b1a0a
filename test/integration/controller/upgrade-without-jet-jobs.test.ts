/** The real operator runs with the chart's permissions, but without those for JetJobs and without their CRD. */
import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { until } from "../../cluster/run.ts";
import { filterByKind, type Rule, readManifests } from "../../unit/chart/manifests.ts";
import { type JetClusterServer, startJetClusterServer } from "../api/jet-cluster-server.ts";
import { installJetJobCrd } from "../api/served.ts";
import { freePort } from "../free-port.ts";

const manifests = readManifests("install");
const chartRules = [...filterByKind(manifests, "ClusterRole"), ...filterByKind(manifests, "Role")]
  .filter(({ metadata }) => !metadata.name.includes("."))
  .flatMap(({ rules = [] }) => rules);
const isForJetJobs = ({ resources }: Rule) => resources.some((resource) => resource.startsWith("jetjobs"));

let api: JetClusterServer;
let operator: ChildProcess | undefined;
let ports: { readonly health: number; readonly metrics: number };
let log = "";

const apply = (object: object) => api.server.kubectl(["apply", "-f", "-"], JSON.stringify(object));
const grant = (rules: readonly Rule[]) =>
  apply({ apiVersion: "rbac.authorization.k8s.io/v1", kind: "ClusterRole", metadata: { name: "operator" }, rules });
const eventually = (what: string, probe: () => Promise<boolean> | boolean) =>
  until(what, async () => (await probe()) || undefined, { timeoutMillis: 120_000 });
const problemsWithJetJobs = () =>
  log
    .split("\n")
    .filter((line) => line.startsWith("{") && line.endsWith("}") && /jetjob/i.test(line))
    .map((line) => JSON.parse(line))
    .filter(({ level }) => level !== "info");

async function startOperator(): Promise<void> {
  ports = { health: await freePort(), metrics: await freePort() };
  const flags = [
    `--kubeconfig=${await api.server.kubeconfigFor("operator")}`,
    ...["--pod-name=operator", "--pod-namespace=default", "--leader-election-name=jet-operator"],
    `--metrics-bind-address=127.0.0.1:${ports.metrics}`,
    `--health-bind-address=127.0.0.1:${ports.health}`,
  ];
  const program = join(import.meta.dirname, "../../../src/main.ts");
  operator = spawn("setpriv", ["--pdeathsig", "KILL", "--", process.execPath, program, ...flags], {
    stdio: ["ignore", "ignore", "pipe"],
  });
  operator.stderr?.setEncoding("utf8").on("data", (text: string) => {
    log += text;
  });
}

async function expectClustersManaged(name: string, retriedCode: number): Promise<void> {
  await api.make(name, { replicas: 1, losslessRestart: { mode: "Disabled" } });
  const get = ["get", "statefulset", name, "--ignore-not-found"];
  await eventually("the StatefulSet", async () => (await api.server.kubectl(get)) !== "");
  const metrics = async () => (await fetch(`http://127.0.0.1:${ports.metrics}/metrics`)).text();
  const retries = new RegExp(`^rest_client_requests_total\\{code="${retriedCode}".*"GET".* ([2-9]|\\d\\d+)$`, "m");
  await eventually("a retry", async () => retries.test(await metrics()));
  expect(await metrics()).not.toMatch(/^reflector_failures_total\{resource="jetjobs"/m);
  expect((await fetch(`http://127.0.0.1:${ports.health}/readyz`)).status).toBe(200);
}

beforeAll(async () => {
  api = await startJetClusterServer();
  await grant(chartRules.filter((rule) => !isForJetJobs(rule)));
  await api.server.kubectl(["create", "clusterrolebinding", "operator", "--clusterrole=operator", "--user=operator"]);
  await startOperator();
});
afterAll(async () => {
  operator?.kill("SIGKILL");
  await api?.stop();
});

// Each test continues from the state that the previous one has left.

test("without the permissions, it manages JetClusters and names every missing permission once", async () => {
  await expectClustersManaged("first", 403);
  const remedy = expect.stringContaining("helm upgrade jet-operator charts/jet-operator --namespace default");
  expect(problemsWithJetJobs()).toEqual([expect.objectContaining({ level: "warn", remedy })]);
  const named = [
    ...problemsWithJetJobs()[0].message.matchAll(/(?::|,)(?: and)? ([a-z, ]+?) on (jetjobs[/a-z]*)/g),
  ].flatMap(([, verbs = "", resource]) => verbs.split(/, | and /).map((verb: string) => `${verb} ${resource}`));
  const granted = chartRules
    .filter(isForJetJobs)
    .flatMap(({ verbs, resources }) => resources.flatMap((resource) => verbs.map((verb) => `${verb} ${resource}`)));
  expect(named.sort()).toEqual(granted.sort());
});

test("without the CRD, it manages JetClusters and says once what to apply", async () => {
  await grant(chartRules);
  await eventually("the hint", () => log.includes("is not installed"));
  await expectClustersManaged("second", 404);
  expect(problemsWithJetJobs().slice(1)).toEqual([
    expect.objectContaining({
      level: "warn",
      message: expect.stringContaining("CustomResourceDefinition jetjobs.jet-operator.io"),
      remedy: "kubectl apply --server-side --force-conflicts -f charts/jet-operator/crds/",
    }),
  ]);
});

test("once both exist, it manages JetJobs without a restart", async () => {
  await installJetJobCrd(api.server.kubectl);
  const spec = { cluster: "first", sql: { statement: "SINK INTO a SELECT * FROM b" } };
  await apply({ apiVersion: "jet-operator.io/v1beta1", kind: "JetJob", metadata: { name: "totals" }, spec });
  const get = ["get", "jetjob/totals", "-o=jsonpath={.status.blockedBy[0].check}"];
  await eventually("the status", async () => (await api.server.kubectl(get)) === "JetJobsNotAllowed");
  expect(await api.server.kubectl(["get", "configmap", "totals-job-ledger", "-o=name"])).toContain("totals-job-ledger");
  await api.server.kubectl(["delete", "jetjob/totals", "--timeout=60s"]);
  expect(problemsWithJetJobs()).toHaveLength(2);
});
