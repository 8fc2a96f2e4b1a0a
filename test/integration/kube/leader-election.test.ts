import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createKubeClient, type KubeClient } from "../../../src/kube/client/client.ts";
import { loadKubeConfig } from "../../../src/kube/client/load-kubeconfig.ts";
import type { Lease } from "../../../src/kube/leader/lease.ts";
import { type KubeObject, resources } from "../../../src/kube/resource-types.ts";
import { until } from "../../cluster/run.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";

let server: TestApiServer;
let client: KubeClient;
const started: ChildProcess[] = [];

beforeAll(async () => {
  server = await startTestApiServer();
  client = createKubeClient({ config: loadKubeConfig(server.kubeconfig), userAgent: "test" });
});
afterAll(async () => {
  for (const child of started) child.kill("SIGKILL");
  await server?.stop();
});

function startCandidate(identity: string) {
  const program = join(import.meta.dirname, "candidate.ts");
  const argv = ["--pdeathsig", "KILL", "--", process.execPath, program, server.kubeconfig, identity];
  const child = spawn("setpriv", argv, { stdio: ["ignore", "pipe", "inherit"] });
  started.push(child);
  let leads = false;
  child.stdout.on("data", (text: Buffer) => {
    leads ||= text.includes("leads");
  });
  const exit = new Promise<number | null>((resolve) => child.once("exit", resolve));
  return {
    child,
    exit,
    leads: () => until(`${identity} leads`, async () => leads || undefined, { timeoutMillis: 180_000 }),
  };
}

/** Returns the author of each write, in the order in which the API server stored the writes. */
async function listWriters(): Promise<string[]> {
  const { items } = await client.list<KubeObject>(resources.configMaps, {
    namespace: "default",
    labelSelector: "writer",
  });
  const version = (item: KubeObject) => Number(item.metadata.resourceVersion);
  return items.sort((a, b) => version(a) - version(b)).map((item) => item.metadata.name.replace(/-\d+$/, ""));
}

/** Returns the authors of the writes that other candidates made after this writer's first write. */
const otherWritersAfter = async (writer: string) => {
  const all = await listWriters();
  return all.slice(all.indexOf(writer)).filter((other) => other !== writer);
};

const readLeaseHolder = async () =>
  (await client.get<Lease>({ resource: resources.leases, namespace: "default", name: "test" })).spec?.holderIdentity;

test("a frozen leader that wakes up after losing its Lease stops writing and exits", async () => {
  const first = startCandidate("first");
  await first.leads();
  await until("a write of the first", async () => (await listWriters()).length > 0 || undefined, {
    timeoutMillis: 60_000,
  });
  const second = startCandidate("second");
  first.child.kill("SIGSTOP");
  await second.leads();
  await until("a write of the second", async () => (await listWriters()).includes("second") || undefined, {
    timeoutMillis: 60_000,
  });
  first.child.kill("SIGCONT");
  expect(await first.exit).toBe(1);
  // One write may have been in flight when the leader was frozen. No check can cancel it, which is why writes have
  // preconditions.
  expect((await otherWritersAfter("second")).length).toBeLessThanOrEqual(1);
  expect(await readLeaseHolder()).toBe("second");

  // On SIGTERM the leader releases the Lease, so the next candidate does not have to wait for it to expire.
  const third = startCandidate("third");
  second.child.kill("SIGTERM");
  expect(await second.exit).toBe(0);
  await third.leads();
  await until("a write of the third", async () => (await listWriters()).includes("third") || undefined, {
    timeoutMillis: 60_000,
  });
  expect(await otherWritersAfter("third")).toEqual([]);
});
