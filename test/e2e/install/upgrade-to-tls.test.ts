/**
 * Upgrades the last release without TLS under a running, a stopped and a held cluster, and then turns TLS on. Each test depends
 * on the one before.
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { nodeProcesses } from "../../cluster/holder.ts";
import { nodePlans } from "../../cluster/paths.ts";
import { type EngineClient, startClient } from "../support/clients/clients.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget, podUids } from "../support/jobs/job-cluster.ts";
import { jetJobClusterSpec, uploadVersionedJar, versionedSpec } from "../support/jobs/versioned-job.ts";
import { newestEngine as version } from "../support/members/engines.ts";
import { condition, type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { expectExact, printOnFailure, stock, tlsReader, waitForTls } from "../support/members/tls.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import { applyDefinitions, type Release } from "../support/operator/operator-release.ts";
import { applyReleasedCrds, switchToCurrent, switchToRelease } from "../support/operator/released-chart.ts";

const release = "c5db8ac5";
const installation = { name: "to-tls", namespace: "to-tls-system", watches: "jet-e2e-to-tls" };
const running = testedCluster(installation.watches, "running");
const stopped = testedCluster(installation.watches, "stopped");
const held = testedCluster(installation.watches, "held");
const job = testedJob(running, "tally", () => operator);
const [single, three] = [jetJobClusterSpec(version, 1), jetJobClusterSpec(version, 3)];
const tls = { mode: "Required" as const, clients: [{ name: "web" }] };

let operator: Release;
let plain: EngineClient;
let pods: string[];
let clusterId: string | undefined;

const isHeld = (now: JetCluster) => condition(now, "Ready")?.reason === "PolicyNotEnforced";
const isStopped = (now: JetCluster) => condition(now, "Suspended")?.status === "True";

async function fill(cluster: TestedCluster): Promise<EngineClient> {
  const client = await startClient(clusterHost, {
    ...connectionTarget(cluster, version),
    name: `${cluster.name}-plain`,
  });
  await client.waitConnected(120_000);
  await client.fill("stock", stock);
  return client;
}

/** The edit affects no pod. The status for its generation can only come from the operator that now leads. */
async function statusOfNewOperator(cluster: TestedCluster): Promise<JetCluster> {
  const spec = { splitBrain: { settleSeconds: 3 } };
  await cluster.kubectl("patch", "jetcluster", cluster.name, "--type=merge", "-p", JSON.stringify({ spec }));
  return cluster.waitFor("a status", ({ metadata, status }) => status?.observedGeneration === metadata.generation);
}

beforeAll(async () => {
  operator = await operatorFor(installation.watches, { name: installation.name, version });
  await applyReleasedCrds(release);
  await switchToRelease(installation, release);
  await operator.leads();
  await stopped.apply(single);
  await stopped.ready(1);
  await (await fill(stopped)).stop();
  await stopped.apply({ ...single, suspend: true });
  await running.apply(three);
  await uploadVersionedJar(running, version);
  await job.apply(versionedSpec(job.name, { version: "v1" }));
  clusterId = (await running.ready(3)).status?.clusterId;
  plain = await fill(running);
  await Promise.all([job.ready(), stopped.waitFor("the stop", isStopped)]);
  await nodeProcesses(nodePlans[0]).stop("network-policies");
  await held.apply(single);
  await held.waitFor("the hold", (now) => isHeld(now) && now.status?.replicas === 0);
  pods = await podUids(running);
  await applyDefinitions();
  await switchToCurrent(installation);
  await operator.leads();
}, 900_000);
afterAll(async () => {
  await up({}, console.log);
  await applyDefinitions();
  await operator?.end();
});
printOnFailure(running, () => operator);

test("the upgrade changes none of the clusters, and the plain client keeps working", async () => {
  expect((await statusOfNewOperator(running)).status?.tls).toBeUndefined();
  expect(isStopped(await statusOfNewOperator(stopped))).toBe(true);
  expect(isHeld(await statusOfNewOperator(held))).toBe(true);
  await expectExact(plain, job.name, ["v1"]);
  expect([await podUids(running), await podUids(stopped), await podUids(held)]).toEqual([pods, [], []]);
});

test("the held cluster runs on the open network once it has TLS", async () => {
  await held.apply({ ...single, tls });
  await waitForTls(held, "TlsRequired");
  await held.ready(1);
  await held.remove();
});

test("the stopped cluster starts with TLS and its data", async () => {
  await stopped.apply({ ...single, tls });
  await waitForTls(stopped, "TlsRequired");
  await stopped.ready(1);
  const reader = await tlsReader(stopped);
  expect(await reader.differing("stock", stock)).toBe(0);
  await reader.stop();
  await stopped.remove();
});

test("the running cluster gets TLS without a stop, and requires it when the plain client is gone", async () => {
  await running.apply({ ...three, tls });
  await waitForTls(running, "PlainClientsConnected");
  await expectExact(plain, job.name, ["v1"]);
  await plain.stop();
  const reader = await tlsReader(running);
  await waitForTls(running, "TlsRequired");
  await expectExact(reader, job.name, ["v1"]);
  await reader.stop();
  expect((await running.ready(3)).status?.clusterId).toBe(clusterId);
});
