import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { until } from "../../cluster/run.ts";
import { crdFile } from "../api/jet-cluster-server.ts";
import { waitForJetClusterApi } from "../api/served.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";
import { type UserShell, userShell } from "./user-shell.ts";

/** Tests the plugin with the real kubectl, a real API server and the operator process. The cluster has no nodes. */
let server: TestApiServer;
let shell: UserShell;
let operator: ChildProcess;

beforeAll(async () => {
  server = await startTestApiServer({ controllers: ["statefulset-controller", "resourcequota-controller"] });
  await server.kubectl(["create", "-f", crdFile]);
  await waitForJetClusterApi(server.kubectl);
  shell = userShell(server.kubeconfig);
});
afterAll(async () => {
  operator?.kill("SIGKILL");
  shell?.end();
  await server?.stop();
});

const create = (object: object) => server.kubectl(["create", "-f", "-"], JSON.stringify(object));
const jetCluster = (name: string) =>
  create({
    apiVersion: "jet-operator.io/v1beta1",
    kind: "JetCluster",
    metadata: { name },
    spec: { replicas: 1, backupCount: 0 },
  });
const inDefault = (name: string) => ({ namespace: "default", name });

test("distinguishes a JetCluster that no operator manages from one that is waiting", async () => {
  await jetCluster("orders");
  expect(await shell.commandFor(inDefault("orders"), "NotSeenByOperator", /./)).toMatch(/^kubectl get deployments/);
  const program = join(import.meta.dirname, "../../../src/main.ts");
  const flags = {
    kubeconfig: server.kubeconfig,
    "pod-name": "operator",
    "pod-namespace": "default",
    "metrics-bind-address": "127.0.0.1:0",
    "health-bind-address": "127.0.0.1:0",
  };
  const argv = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
  operator = spawn("setpriv", ["--pdeathsig", "KILL", "--", process.execPath, program, ...argv], { stdio: "ignore" });
  const isSeenByOperator = async () => {
    const obstacles = await shell.why("default", "orders");
    return obstacles.some(({ check }) => check === "NotSeenByOperator") ? undefined : true;
  };
  await until("the operator to write a status", isSeenByOperator, { timeoutMillis: 180_000, everyMillis: 2_000 });
});

test("kubectl completes the plugin's arguments", async () => {
  expect(await shell.run("kubectl __complete jet -n default stop ord 2>/dev/null")).toBe("orders\n:4\n");
});

test("reports a name conflict and suggests a command that describes the conflicting object", async () => {
  await create({ apiVersion: "v1", kind: "Service", metadata: { name: "taken" }, spec: { ports: [{ port: 80 }] } });
  await jetCluster("taken");
  expect(await shell.run(await shell.commandFor(inDefault("taken"), "NameTaken", /Service\/taken/))).toMatch(
    /^Name: +taken$/m,
  );
});

test("reports a pause and suggests a command that ends it", async () => {
  await server.kubectl(["annotate", "jetcluster", "orders", "jet-operator.io/paused=true"]);
  await shell.run(await shell.commandFor(inDefault("orders"), "Paused", /paused/));
  expect(await server.kubectl(["get", "jetcluster", "orders", "-o", "jsonpath={.metadata.annotations}"])).toBe("");
});

test("reports an exceeded quota and suggests a command that edits it", async () => {
  await create({
    apiVersion: "v1",
    kind: "ResourceQuota",
    metadata: { name: "few" },
    spec: { hard: { services: "3" } },
  });
  await jetCluster("crowded");
  await shell.run(
    await shell.commandFor(inDefault("crowded"), "ChildRefused", /exceeded quota: few/),
    "/services:/s/3/9/",
  );
  const getService = () => server.kubectl(["get", "service", "crowded", "-o", "name"]);
  await until("the Service", getService, { timeoutMillis: 120_000, everyMillis: 1_000 });
});
