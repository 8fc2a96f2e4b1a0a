/** Three members with the default failure detector, while a client inserts, updates, deletes, offers and polls. */

import { afterAll, beforeAll, beforeEach, expect, onTestFailed, onTestFinished, test } from "vitest";
import { port } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { createEngineJobs } from "../../../src/engine/jobs/client.ts";
import { createEngineRest } from "../../../src/engine/rest/client.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { healNetwork, splitNetwork } from "../../cluster/network-split.ts";
import { findAnomalies } from "../../consistency/checker.ts";
import { startClientPod } from "../../consistency/client-pod.ts";
import type { WorkloadClient } from "../../consistency/clients.ts";
import { startWorkload } from "../../consistency/workload.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import {
  historyAfterProgress,
  jetJobClusterSpec,
  uploadVersionedJar,
  versionedSpec,
} from "../support/jobs/versioned-job.ts";
import { newestEngine } from "../support/members/engines.ts";
import { condition, testedCluster } from "../support/members/jet-clusters.ts";
import { cutLinks, masterAndOthers, memberLogs } from "../support/members/outages.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";
import { runPlugin } from "../support/operator/plugin-from-source.ts";

const cluster = testedCluster("jet-e2e-outage", "orders");
const job = testedJob(cluster, "counter", () => operator);
const patiently = { timeout: 240_000, interval: 2_000 };

let operator: Release;
let client: WorkloadClient;

beforeAll(async () => {
  operator = await operatorFor(cluster.namespace, { name: "outage", version: newestEngine });
  const properties = { "hazelcast.merge.next.run.delay.seconds": "5" };
  // The test lists jobs on both sides of a split from outside the pod network.
  await cluster.apply({ ...jetJobClusterSpec(newestEngine, 3), network: { policy: "None" }, config: { properties } });
  await uploadVersionedJar(cluster, newestEngine);
  const { jar, config } = versionedSpec(job.name, { version: "v1" });
  await job.apply({ jar, config: { ...config, splitBrainProtection: true } });
  await cluster.ready(3);
  client = await (await startClientPod(cluster, { name: "clients" })).startClient({ language: "Node" });
  await job.ready();
});
beforeEach(() => onTestFailed(() => printState(cluster, operator)));
afterAll(async () => {
  await healNetwork();
  client?.[Symbol.dispose]();
  await cluster.remove();
  await operator?.end();
});

const inOperatorNamespace = (...args: string[]) => clusterHost.kubectl([...args, `--namespace=${operator.namespace}`]);
const stateLost = async () => condition(await cluster.read(), "StateLost");

async function jobSeenBy({ address: host }: { readonly address: string }) {
  const target = { address: { host, port: port.member }, clusterName: cluster.name };
  const health = await createEngineRest().health(target.address, new AbortController().signal);
  const list = await createEngineJobs().list(target, new AbortController().signal);
  if (!list.known) return list.reason;
  const statuses = list.value.jobs.filter(({ name }) => name === job.name).map(({ status }) => status);
  return { members: health.known && health.value.clusterSize, statuses };
}

test("an outage of 20 s between all members undoes no operation, and nothing is reported", async () => {
  using workload = await startWorkload([client]);
  await cutLinks(await masterAndOthers(cluster), 20);
  await workload.waitForProgress();
  await cluster.ready(3);
  const audit = await workload.audit();
  expect(new Set(audit.operations.map(({ kind }) => kind)).size).toBe(5);
  expect(findAnomalies(audit)).toEqual([]);
  await expect.poll(stateLost, patiently).toMatchObject({ status: "False" });
});

test("a split while the operator is down leaves a protected job on the larger side, and is reported afterwards", async () => {
  const [master, one, other] = await masterAndOthers(cluster);
  await inOperatorNamespace("scale", "deployment", "--all", "--replicas=0");
  await splitNetwork([[master.address, one.address], [other.address]], port.member);
  await expect.poll(() => jobSeenBy(master), patiently).toEqual({ members: 2, statuses: ["RUNNING"] });
  await expect
    .poll(() => jobSeenBy(other), patiently)
    .toEqual({ members: 1, statuses: expect.not.arrayContaining(["RUNNING"]) });
  await healNetwork();
  await expect.poll(() => memberLogs(cluster), patiently).toContain("is MERGED");
  await inOperatorNamespace("scale", "deployment", "--all", "--replicas=1");

  const notice = /The members split into separate clusters between \S+ and \S+, /;
  await expect.poll(stateLost, patiently).toMatchObject({ status: "Unknown", message: expect.stringMatching(notice) });
  await expect.poll(() => cluster.kubectl("get", "events", "--field-selector=type=Warning"), patiently).toMatch(notice);
  await cluster.ready(3);
  const reader = await nextReader(undefined, connectionTarget(cluster, newestEngine));
  onTestFinished(() => reader.stop());
  // A source on the isolated member ran on for a minute. The merge brings its results, which are ahead of the restarted job.
  await expect
    .poll(() => historyAfterProgress(reader, job.name, "v1"), patiently)
    .toMatchObject({ emptyStarts: 1, wrong: 0, missing: 0 });
  await runPlugin(cluster.namespace, "accept", cluster.name, "acknowledge-loss");
  await expect.poll(stateLost, patiently).toMatchObject({ status: "False" });
});
