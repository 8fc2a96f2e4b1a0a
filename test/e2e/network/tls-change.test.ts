import { afterAll, beforeAll, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { type EngineClient, startClient } from "../support/clients/clients.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import { jetJobClusterSpec, uploadVersionedJar, versionedSpec } from "../support/jobs/versioned-job.ts";
import { newestEngine as version } from "../support/members/engines.ts";
import { testedCluster } from "../support/members/jet-clusters.ts";
import { expectExact, printOnFailure, secretsOf, stock, tlsReader, waitForTls } from "../support/members/tls.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const namespace = "jet-e2e-tls-change";
const clients = [{ name: "web" }];

let operator: Release;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "tls-change", version });
});
afterAll(() => operator?.end());

const cluster = testedCluster(namespace, "stock");
const job = testedJob(cluster, "tally", () => operator);
const spec = jetJobClusterSpec(version, 3);
const apply = (fields: JetClusterSpecInput = {}) => cluster.apply({ ...spec, ...fields });
const plainReader = () => startClient(clusterHost, { ...connectionTarget(cluster, version), name: "plain" });
let plain: EngineClient;
let reader: EngineClient;
let clusterId: string | undefined;

printOnFailure(cluster, () => operator);

test("gets TLS without a stop, and names the client that lacks it", async () => {
  await apply({ tls: { mode: "Disabled" } });
  await uploadVersionedJar(cluster, version);
  await job.apply(versionedSpec(job.name, { version: "v1" }));
  clusterId = (await cluster.ready(3)).status?.clusterId;
  plain = await plainReader();
  await plain.waitConnected(120_000);
  await plain.fill("stock", stock);
  await job.ready();
  await apply({ tls: { mode: "Required", clients } });
  const { status } = await waitForTls(cluster, "PlainClientsConnected");
  const address = await cluster.kubectl("get", "pod", "plain", "-o=jsonpath={.status.podIP}");
  expect(status?.tls).toMatchObject({ stage: "RequiredOfMembers", plainClients: [address] });
  await expectExact(plain, job.name, ["v1"]);
});

test("requires TLS once that client is gone", async () => {
  await plain.stop();
  reader = await tlsReader(cluster);
  await waitForTls(cluster, "TlsRequired");
  await expectExact(reader, job.name, ["v1"]);
  await reader.stop();
});

test("loses TLS again without a stop, and keeps no Secret", async () => {
  await apply({ tls: { mode: "Disabled" } });
  await cluster.waitFor("the end of TLS", ({ status }) => !status?.tls);
  expect((await cluster.ready(3)).status?.clusterId).toBe(clusterId);
  expect(await secretsOf(cluster)).toEqual([]);
  plain = await plainReader();
  await plain.waitConnected(120_000);
  await expectExact(plain, job.name, ["v1"]);
});
