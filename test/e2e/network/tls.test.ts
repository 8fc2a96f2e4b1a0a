/** A new cluster with TLS, on a network that ignores NetworkPolicies. Each test depends on the one before. */

import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterItems } from "../../../src/cli/check/checklist.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { nodeProcesses } from "../../cluster/holder.ts";
import { nodePlans } from "../../cluster/paths.ts";
import { run } from "../../cluster/run.ts";
import { createCompanyIssuer, type KeyPair } from "../../integration/engine/tls-files.ts";
import { backUp } from "../support/archive/total-loss.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { startSteadyWrites } from "../support/clients/steady-writes.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { podUids } from "../support/jobs/job-cluster.ts";
import {
  historyAfterProgress,
  jetJobClusterSpec,
  uploadVersionedJar,
  versionedSpec,
} from "../support/jobs/versioned-job.ts";
import { newestEngine as version } from "../support/members/engines.ts";
import { condition, testedCluster } from "../support/members/jet-clusters.ts";
import { signalMembers } from "../support/members/member-processes.ts";
import {
  expectExact,
  memberLogs,
  printOnFailure,
  secretsOf,
  stock,
  tlsReader,
  waitForTls,
  withPromptFiles,
} from "../support/members/tls.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";
import { runPlugin } from "../support/operator/plugin-from-source.ts";

const namespace = "jet-e2e-tls";
const polling = { timeout: 120_000, interval: 2_000 };
const clients = [{ name: "web" }];

let operator: Release;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "tls", version });
  await nodeProcesses(nodePlans[0]).stop("network-policies");
});
afterAll(async () => {
  await up({}, console.log);
  await operator?.end();
});

const cluster = testedCluster(namespace, "orders");
const job = testedJob(cluster, "counter", () => operator);
const apply = (fields: JetClusterSpecInput = {}) =>
  cluster.apply({ ...jetJobClusterSpec(version, 3), tls: { mode: "Required", clients }, ...fields });
let reader: EngineClient;
const tlsMessage = async () => condition(await cluster.read(), "TlsInEffect")?.message;
const waitForMessage = (text: string) =>
  withPromptFiles(cluster, () => expect.poll(tlsMessage, { ...polling, timeout: 400_000 }).toContain(text));

printOnFailure(cluster, () => operator);

test("is refused with the Enterprise Edition or TPC", async () => {
  await expect(apply({ licenseKeySecretRef: { name: "license", key: "key" } })).rejects.toThrow("open-source engine");
  await expect(apply({ config: { hazelcast: { tpc: { enabled: true } } } })).rejects.toThrow(
    "cannot protect the ports",
  );
});

test("runs without the hold, and serves a named client and the plugin", async () => {
  await apply();
  await uploadVersionedJar(cluster, version);
  await job.apply(versionedSpec(job.name, { version: "v1" }));
  expect(condition(await cluster.ready(3), "Ready")?.reason).toBe("Ready");
  expect((await waitForTls(cluster, "TlsRequired")).status?.tls?.stage).toBe("Required");
  reader = await tlsReader(cluster);
  await reader.fill("stock", stock);
  expect(await runPlugin(namespace, "maps", "orders")).toContain("stock");
  const logs = await memberLogs(cluster);
  expect(logs).toContain(`role=client identity="jet://${namespace}/orders/client/web"`);
  expect(logs).not.toMatch(/transport=plain|reason=PlainText/);
});

test("refuses plain text, and the removal of the field", async () => {
  const others = ["encryption", "pings", "image", "jetjobs", "operator", ...Object.keys(clusterItems)];
  expect(await runPlugin(namespace, "check", "orders", `--skip=${others}`)).toContain("The members require TLS");
  expect(await memberLogs(cluster)).toContain("event=refused reason=PlainText");
  await expect(cluster.apply(jetJobClusterSpec(version, 3))).rejects.toThrow("set tls.mode to Disabled");
});

test("runs and upgrades a JetJob, and takes a backup", async () => {
  await job.ready();
  await historyAfterProgress(reader, job.name, "v1");
  await job.apply(versionedSpec(job.name, { version: "v2" }));
  await job.ready();
  await expectExact(reader, job.name, ["v1", "v2"]);
  expect((await backUp(cluster))?.archive?.entries).toBeGreaterThan(stock.entries);
});

test("serves hz-cli with the plugin's JAR and the Secret's configuration", async () => {
  const directory = mkdtempSync(join(tmpdir(), "jet-tls-"));
  const jar = join(directory, "tls.jar");
  await runPluginWithoutCluster("client-jar", `--file=${jar}`);
  await cluster
    .kubectl("create", "configmap", "client-jar", `--from-file=${jar}`)
    .finally(() => rmSync(directory, { recursive: true }));
  const [member] = await cluster.pods();
  await cluster.api.request(
    "POST",
    `/api/v1/namespaces/${namespace}/pods`,
    commandLinePod(member?.spec.containers[0]?.image),
  );
  await expect.poll(() => cluster.kubectl("logs", "hz-cli").catch(String), polling).toMatch(/RUNNING.*counter/);
});

test("stops and starts after all its Secrets were deleted", async () => {
  const secrets = await secretsOf(cluster);
  expect(secrets).toEqual(["client-web", "helper", "member"].map((holder) => `secret/orders-${holder}-tls`));
  await cluster.kubectl("delete", ...secrets);
  await apply({ suspend: true });
  await cluster.waitFor("the stop", (now) => condition(now, "Suspended")?.status === "True");
  const settings = await cluster.kubectl("get", "configmap", "orders-tls", "-o=jsonpath={.data.tls\\.properties}");
  expect(settings).toMatch(/^gate=Closed\ngated=\S+\/client\/web$/m);
  expect(settings).not.toMatch(/^clients=.*client\/web/m);
  await apply();
  await cluster.ready(3);
  await waitForTls(cluster, "TlsRequired");
  reader = await tlsReader(cluster, reader);
  await expectExact(reader, job.name, ["v1", "v2"]);
});

test("restarts a member without the operator, which then returns without its root key", async () => {
  const before = await podUids(cluster);
  const authorities = () => cluster.kubectl("get", "secret", "orders-client-web-tls", "-o=jsonpath={.data.ca\\.crt}");
  const firstAuthority = await authorities();
  await using writes = startSteadyWrites("new-ca", () => reader);
  await operator.uninstall();
  await clusterHost.kubectl(["delete", "secret", "-n", operator.namespace, "tls-root-tls"]);
  expect(signalMembers((await cluster.pods()).slice(-1), "SIGKILL")).toBe(true);
  const restarts = () =>
    cluster.kubectl("get", "pod", "orders-2", "-o=jsonpath={.status.containerStatuses[0]['restartCount','ready']}");
  await expect.poll(restarts, polling).toBe("1 true");
  await operator.install();
  await withPromptFiles(cluster, () => expect.poll(authorities, polling).not.toBe(firstAuthority));
  expect(condition(await waitForTls(cluster, "TlsRequired"), "TlsInEffect")?.message).toContain("The CA was replaced");
  await cluster.ready(3);
  reader = await tlsReader(cluster, reader);
  await expectExact(reader, job.name, ["v1", "v2"]);
  await writes.expectNoneLost();
  expect(await podUids(cluster)).toEqual(before);
});

const company = await createCompanyIssuer();
const own = { mode: "Required", clients, secretName: "orders-members", caBundle: company.root.cert } as const;
const memberUri = `jet://${namespace}/orders/member`;
const expiryOf = ({ cert }: KeyPair) => `expires at ${new X509Certificate(cert).validToDate.toISOString()}`;

function putOwnSecret(method: "POST" | "PUT", { cert, key }: KeyPair): Promise<unknown> {
  const stringData = { "tls.crt": cert, "tls.key": key, "ca.crt": company.root.cert };
  const path = `/api/v1/namespaces/${namespace}/secrets${method === "PUT" ? `/${own.secretName}` : ""}`;
  return cluster.api.request(method, path, {
    metadata: { name: own.secretName },
    type: "kubernetes.io/tls",
    stringData,
  });
}

test("drops the earlier CA after a rolling update, which does not need the user's missing Secret", async () => {
  await using writes = startSteadyWrites("dropped-ca", () => reader);
  await apply({ tls: own });
  await cluster.waitFor("the end of the earlier CA", ({ status }) => status?.tls?.authorities?.length === 1);
  await waitForMessage("orders-members is missing or incomplete");
  await cluster.ready(3);
  await expectExact(reader, job.name, ["v1", "v2"]);
  await writes.expectNoneLost();
});

test("adopts and renews the user's certificate without a restart or a failed write", async () => {
  reader = await tlsReader(cluster, reader);
  const starts = async () => (await memberLogs(cluster)).match(/Start executing job/g)?.length;
  const before = { pods: await podUids(cluster), starts: await starts() };
  expect(before.starts).toBeGreaterThan(0);
  await using writes = startSteadyWrites("renewal", () => reader);
  const [first, renewed] = [await company.issue(memberUri), await company.issue(memberUri, 5)];
  await putOwnSecret("POST", first);
  await waitForMessage(expiryOf(first));
  await putOwnSecret("PUT", renewed);
  // The status of a settled cluster would show the renewal only after five minutes.
  const line = `The user's certificate ${expiryOf(renewed).replace(".000", "")}`;
  const renewals = async () => (await memberLogs(cluster)).split(line).length - 1;
  await withPromptFiles(cluster, () => expect.poll(renewals, polling).toBe(3));
  await expectExact(reader, job.name, ["v1", "v2"]);
  await writes.expectNoneLost();
  expect(writes.failures()).toBe(0);
  expect({ pods: await podUids(cluster), starts: await starts() }).toEqual(before);
});

test("a member rejoins with the user's certificate, and the cluster returns to the operator's", async () => {
  await cluster.kubectl("delete", "pod", "orders-2");
  await cluster.ready(3);
  reader = await tlsReader(cluster, reader);
  await using writes = startSteadyWrites("return", () => reader);
  await apply();
  await waitForTls(cluster, "TlsRequired");
  expect(await tlsMessage()).not.toContain("your certificate");
  await cluster.ready(3);
  await expectExact(reader, job.name, ["v1", "v2"]);
  await writes.expectNoneLost();
});

test("ends the connections of a client that is removed", async () => {
  await apply({ tls: { mode: "Required" } });
  await waitForTls(cluster, "TlsRequired");
  expect(await memberLogs(cluster)).toMatch(/event=ended .*client\/web/);
  expect(await secretsOf(cluster)).toEqual(["secret/orders-helper-tls", "secret/orders-member-tls"]);
  expect(await operator.metrics()).toMatch(/^jetcluster_tls_expiry_timestamp_seconds\{.*\} \d+/m);
});

function runPluginWithoutCluster(...args: readonly string[]): Promise<string> {
  return run([process.execPath, join(import.meta.dirname, "../../../src/kubectl-jet.ts"), ...args]);
}

function commandLinePod(image: string | undefined): object {
  const container = {
    name: "hz-cli",
    image,
    command: ["hz-cli", "--config", "/etc/jet-tls/hazelcast-client.yaml", "list-jobs"],
    env: [
      { name: "CLASSPATH", value: "/client/tls.jar" },
      { name: "JAVA_OPTS", value: "-XX:TieredStopAtLevel=1" },
    ],
    volumeMounts: [
      { name: "tls", mountPath: "/etc/jet-tls" },
      { name: "jar", mountPath: "/client" },
    ],
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
  };
  const volumes = [
    { name: "tls", secret: { secretName: "orders-client-web-tls" } },
    { name: "jar", configMap: { name: "client-jar" } },
  ];
  const securityContext = { runAsNonRoot: true, runAsUser: 1_000, seccompProfile: { type: "RuntimeDefault" } };
  return {
    metadata: { name: "hz-cli" },
    spec: { restartPolicy: "Never", securityContext, containers: [container], volumes },
  };
}
