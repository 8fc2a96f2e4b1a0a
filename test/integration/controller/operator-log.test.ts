import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { until } from "../../cluster/run.ts";
import { type JetClusterServer, startJetClusterServer } from "../api/jet-cluster-server.ts";

/**
 * Tests the log of the operator process while an admission policy, whose message it does not control, rejects its
 * writes.
 */

const controlCharacters = ["\u007f", "\u009b", "\u2028"];
const message = `the audit failed with password=hunter2 and ${controlCharacters.join("|")}!`;
const policy = {
  apiVersion: "admissionregistration.k8s.io/v1",
  kind: "ValidatingAdmissionPolicy",
  metadata: { name: "audit" },
  spec: {
    matchConstraints: {
      resourceRules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["services"] }],
    },
    validations: [{ expression: "false", message }],
  },
};
const binding = {
  ...policy,
  kind: "ValidatingAdmissionPolicyBinding",
  spec: { policyName: "audit", validationActions: ["Deny"] },
};

let api: JetClusterServer;
let operator: ChildProcess | undefined;
let log = "";

function startOperator(): ChildProcess {
  const flags = [
    `--kubeconfig=${api.server.kubeconfig}`,
    "--pod-name=operator",
    "--pod-namespace=default",
    "--metrics-bind-address=127.0.0.1:0",
    "--health-bind-address=127.0.0.1:0",
    "--log-level=debug",
  ];
  const program = join(import.meta.dirname, "../../../src/main.ts");
  const argv = ["--pdeathsig", "KILL", "--", process.execPath, program, ...flags];
  const child = spawn("setpriv", argv, { stdio: ["ignore", "ignore", "pipe"] });
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    log += text;
  });
  return child;
}

/** Returns the complete JSON lines so far. */
function entries(): unknown[] {
  const lines = log.split("\n").slice(0, -1);
  return lines.filter((line) => line.startsWith("{")).map((line) => JSON.parse(line));
}

beforeAll(async () => {
  api = await startJetClusterServer();
  for (const object of [policy, binding]) await api.server.kubectl(["create", "-f", "-"], JSON.stringify(object));
  const isEnforced = async () => {
    const create = ["create", "service", "clusterip", "probe", "--tcp=80", "--dry-run=server"];
    return (await api.server.kubectl(create).catch(String)).includes("the audit failed") || undefined;
  };
  await until("the policy to be enforced", isEnforced, { timeoutMillis: 60_000 });
  await api.make("orders", { replicas: 1, losslessRestart: { mode: "Disabled" } });
  operator = startOperator();
  const isLogged = async () => /the audit failed.*\n/s.test(log) || undefined;
  await until("the rejection to be logged", isLogged, { timeoutMillis: 120_000 });
});
afterAll(async () => {
  operator?.kill("SIGKILL");
  await api?.stop();
});

test("a password in the API server's message is masked", () => {
  expect(log).not.toContain("hunter2");
});

test("control characters in the API server's message are escaped", () => {
  expect(controlCharacters.filter((character) => log.includes(character))).toEqual([]);
});

test("a reconcile logs its cluster, ID, step and requeue time at the debug level", async () => {
  await expect.poll(entries, { timeout: 60_000 }).toContainEqual(
    expect.objectContaining({
      level: "debug",
      namespace: "default",
      name: "orders",
      reconcileID: expect.any(String),
      step: expect.any(String),
      requeueAfterMillis: expect.any(Number),
    }),
  );
});
