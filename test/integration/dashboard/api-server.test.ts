/** Runs the dashboard against a real API server with a thousand clusters. No operator runs. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { loadKubeConfig } from "../../../src/kube/client/load-kubeconfig.ts";
import { cluster } from "../../unit/cli/cluster-fixture.ts";
import { jobId } from "../../unit/cli/jetjob/job-fixture.ts";
import { signIn, testDashboard } from "../../unit/dashboard/dashboard-client.ts";
import { type JetClusterServer, startJetClusterServer } from "../api/jet-cluster-server.ts";
import { installJetJobCrd } from "../api/served.ts";

const clusterCount = 1_000;
let api: JetClusterServer;

async function setStatus(name: string, readyMembers: number): Promise<void> {
  const jobs = [{ id: jobId, name: "count", status: "RUNNING" }];
  const { status } = cluster(name, { observedGeneration: 1, readyMembers, jobs });
  expect((await api.send({ method: "PATCH", path: `${name}/status`, body: { status } })).status).toBe(200);
}

beforeAll(async () => {
  api = await startJetClusterServer();
  const names = Array.from({ length: clusterCount }, (_, index) => `c${index}`).values();
  const create = async () => {
    for (const name of names) await api.make(name, {});
  };
  await Promise.all(Array.from({ length: 8 }, create));
  await setStatus("c0", 3);
});
afterAll(() => api?.stop());

async function openDashboard(kubeconfig: string) {
  const dashboard = await testDashboard({
    config: loadKubeConfig(kubeconfig),
    namespace: "default",
    allNamespaces: true,
  });
  onTestFinished(() => dashboard.close());
  return signIn(dashboard.link());
}

/** Returns how many requests for JetClusters the API server has answered, other than watches and writes. */
async function countReads(): Promise<number> {
  const metrics = await api.server.kubectl(["get", "--raw=/metrics"]);
  const reads = metrics.matchAll(
    /^apiserver_request_total\{.*resource="jetclusters".*verb="(?:GET|LIST)".*\} (\d+)$/gm,
  );
  return [...reads].reduce((sum, [, count]) => sum + Number(count), 0);
}

test("lists the clusters once, then only watches them, and sends an update as one row", async () => {
  const before = await countReads();
  const page = await (await openDashboard(api.server.kubeconfig)).open("/overview");
  await page.until("snapshot", (message) => expect(message?.rows).toHaveLength(clusterCount + 1));
  expect(page.latest("sources")?.jetJobs).toMatchObject({ state: "unavailable" });
  const afterList = await countReads();
  expect(afterList).toBeGreaterThan(before);
  // This is long enough for an idle watch to be reopened.
  await sleep(25_000);
  await setStatus("c0", 2);
  const changedAt = performance.now();
  await page.until("delta", (message) => expect(message?.changed).toMatchObject([{ name: "c0", readyMembers: 2 }]));
  console.log(`the update arrived after ${Math.round(performance.now() - changedAt)} ms`);
  expect(await countReads()).toBe(afterList);
});

test("notices a CRD that is installed later, and an API server that stops and returns", async () => {
  const page = await (await openDashboard(api.server.kubeconfig)).open("/overview");
  await page.until("snapshot", (message) => expect(message?.rows).toHaveLength(clusterCount + 1));
  expect(page.latest("sources")?.jetJobs.state).toBe("unavailable");
  await installJetJobCrd(api.server.kubectl);
  await page.until("sources", (message) => expect(message?.jetJobs.state).toBe("ready"));
  await api.server.stopApiServer("SIGKILL");
  await page.until("sources", (message) => expect(message?.clusters.state).toBe("disconnected"));
  await api.server.startApiServer();
  await setStatus("c0", 1);
  await page.until("delta", (message) =>
    expect(message).toMatchObject({ changed: [{ readyMembers: 1 }], removed: [] }),
  );
  await page.until("sources", (message) => expect(message?.clusters.state).toBe("ready"));
});

test("names each permission that a user lacks, and continues once it is granted", async () => {
  const grant = async (resource: string) => {
    await api.server.kubectl(["create", "role", resource, "--verb=list,watch", `--resource=${resource}`]);
    await api.server.kubectl(["create", "rolebinding", resource, `--role=${resource}`, "--user=viewer"]);
  };
  const forbidden = (right: string) => ({ state: "forbidden", right: `${right} in namespace default` });
  const browser = await openDashboard(await api.server.kubeconfigFor("viewer"));
  const page = await browser.open(`/clusters/default/c0/jobs/${jobId}`);
  await page.until("job", (message) =>
    expect(message?.part).toMatchObject(forbidden("list and watch jetclusters.jet-operator.io")),
  );
  expect(page.latest("session")).toMatchObject({ namespace: "default", fallback: {} });
  await grant("jetclusters");
  await page.until("job", (message) => expect(message?.part.state).toBe("ready"));
  await page.until("live", (message) =>
    expect(message?.part).toMatchObject(forbidden("get and create pods/portforward")),
  );
  await page.until("logs", (message) => expect(message?.part).toMatchObject(forbidden("list and watch pods")));
  await page.until("events", (message) => expect(message?.part).toMatchObject(forbidden("list and watch events")));
});
