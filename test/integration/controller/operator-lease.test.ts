import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Lease } from "../../../src/kube/leader/lease.ts";
import { PermanentFailure, until } from "../../cluster/run.ts";
import { type JetClusterServer, startJetClusterServer } from "../api/jet-cluster-server.ts";

/** Tests how the operator process, started as in its image, handles its Lease. */
let api: JetClusterServer;
const started: ChildProcess[] = [];

beforeAll(async () => {
  api = await startJetClusterServer();
});
afterAll(async () => {
  for (const child of started) child.kill("SIGKILL");
  await api?.stop();
});

function spawnOperator(name: string, lease: { readonly seconds: number }) {
  const options = {
    kubeconfig: api.server.kubeconfig,
    "pod-name": name,
    "pod-namespace": "default",
    "leader-election-lease-duration": `${lease.seconds}s`,
    "leader-election-renew-deadline": `${lease.seconds - 2}s`,
    "leader-election-retry-period": "1s",
    "metrics-bind-address": "127.0.0.1:0",
    "health-bind-address": "127.0.0.1:0",
    "log-format": "text",
  };
  const program = join(import.meta.dirname, "../../../src/main.ts");
  const flags = Object.entries(options).map(([option, value]) => `--${option}=${value}`);
  const argv = ["--pdeathsig", "KILL", "--", process.execPath, program, ...flags];
  const child = spawn("setpriv", argv, { stdio: ["ignore", "ignore", "pipe"] });
  started.push(child);
  let logOutput = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    logOutput += text;
  });
  const hasLogged = (text: string) => async () => {
    if (child.exitCode !== null) throw new PermanentFailure(`${name} ended with ${child.exitCode}:\n${logOutput}`);
    return logOutput.includes(text) ? true : undefined;
  };
  return {
    child,
    exit: new Promise<number | null>((resolve) => child.once("exit", resolve)),
    waits: () => until(`${name} to wait`, hasLogged("waiting to lead"), { timeoutMillis: 120_000 }),
    leads: () => until(`${name} to lead`, hasLogged(" leading"), { timeoutMillis: 180_000 }),
  };
}

const readLeaseHolder = async () => {
  const text = await api.server.kubectl(["get", "lease", "jet-operator", "-o", "json"]);
  return (JSON.parse(text) as Lease).spec?.holderIdentity ?? "";
};

test("an operator exits with code 1 if it lost its Lease while frozen, and releases the Lease on SIGTERM", async () => {
  const first = spawnOperator("first", { seconds: 20 });
  await first.leads();
  // The Lease lasts an hour, so a successor that leads within minutes cannot have waited for it to expire.
  const second = spawnOperator("second", { seconds: 3_600 });
  await second.waits();
  first.child.kill("SIGSTOP");
  await second.leads();
  first.child.kill("SIGCONT");
  expect(await first.exit).toBe(1);
  expect(await readLeaseHolder()).toMatch(/^second_/);

  const third = spawnOperator("third", { seconds: 3_600 });
  await third.waits();
  second.child.kill("SIGTERM");
  expect(await second.exit).toBe(0);
  await third.leads();
  expect(await readLeaseHolder()).toMatch(/^third_/);
});
