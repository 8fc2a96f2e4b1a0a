/** Splits three members from each other, after which the engine merges the maps but not the state of jobs. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { port } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { healNetwork, splitNetwork } from "../../cluster/network-split.ts";
import { type UserShell, userShell } from "../../integration/cli/user-shell.ts";
import { cleanCluster, nextReader } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import {
  historyAfterProgress,
  jetJobClusterSpec,
  uploadVersionedJar,
  versionedSpec,
} from "../support/jobs/versioned-job.ts";
import { newestEngine as version } from "../support/members/engines.ts";
import { fastFailureDetection } from "../support/members/failure-detection.ts";
import { condition, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";
import { runPlugin } from "../support/operator/plugin-from-source.ts";

const namespace = "jet-e2e-job-repair";
const cluster = testedCluster(namespace, "orders");
const counter = testedJob(cluster, "counter", () => operator);
const stock = { entries: 1_000, length: 20 };
const patiently = { timeout: 240_000, interval: 5_000 };

let operator: Release | undefined;
let client: EngineClient;
let shell: UserShell;
let submit: () => Promise<string>;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "job-repair", version });
  shell = userShell(clusterHost.kubeconfigPath);
  await cleanCluster(namespace, cluster.name);
  await cluster.apply({ ...jetJobClusterSpec(version, 3), backup: {}, config: { properties: fastFailureDetection } });
  const jar = await uploadVersionedJar(cluster, version);
  await cluster.ready(3);
  const args = versionedSpec(counter.name, { version: "v1", keys: 100 }).jar.arguments;
  submit = () =>
    runPlugin(namespace, "submit", cluster.name, jar, "-n", namespace, `--name=${counter.name}`, "--", ...args);
  await submit();
  await counter.ready();
  await runPlugin(namespace, "backup", "create", cluster.name);
}, 1_200_000);
afterAll(async () => {
  await healNetwork();
  shell?.end();
  await client?.stop();
  await operator?.end();
});

test("the command of kubectl jet why repairs the job and keeps the entries that are newer than the backup", async () => {
  client = await nextReader(undefined, connectionTarget(cluster, version));
  await client.fill("stock", stock);
  await splitNetwork(
    (await cluster.pods()).map(({ status }) => [status.podIP!]),
    port.member,
  );
  await cluster.waitFor(
    "three sides",
    ({ status }) => status?.views?.filter(({ members }) => members.length === 1).length === 3,
    180_000,
  );
  await healNetwork();

  let advice = "";
  const why = async () => (advice = await shell.run(`kubectl jet why orders -n ${namespace} || [ $? = 3 ]`));
  const repair = /^ {2}Run +(kubectl jet backup restore .* --job=counter .* acknowledge-loss .*)/m;
  await expect.poll(why, patiently).toMatch(repair);
  console.log(advice);
  console.log(await shell.run(repair.exec(advice)![1]!));

  // Whether the uploaded JAR survives depends on the members that had its partitions.
  const nextAdvice = /replaces the master|counter: nothing is blocked\n(?! {2}Rollout)/;
  await expect.poll(why, patiently).toMatch(new RegExp(`upload the JAR again|${nextAdvice.source}`));
  if (advice.includes("upload the JAR again")) console.log(await submit().catch(String));
  // The job's name stays taken if its old master has won the merge without the job's record.
  await expect.poll(why, patiently).toMatch(nextAdvice);
  if (advice.includes("replaces the master")) console.log(await shell.run(/kubectl jet restart .*/.exec(advice)![0]));
  await counter.ready();
  client = await nextReader(client, connectionTarget(cluster, version));
  // The results that the job could not write during the split are missing until it has caught up.
  await expect
    .poll(() => historyAfterProgress(client, counter.name, "v1"), patiently)
    .toMatchObject({
      emptyStarts: 1,
      wrong: 0,
      missing: 0,
    });
  expect([await client.size("stock"), await client.differing("stock", stock)]).toEqual([stock.entries, 0]);
  // The notice of the split has an acknowledgment of its own.
  expect(await why()).toContain("your check of the data");
  await shell.run(/^ {2}Run +(.*)/m.exec(advice)![1]!);
  await expect.poll(why, patiently).toMatch(/^.*nothing is blocked/);
  expect(condition(await cluster.read(), "StateLost")?.status).toBe("False");
}, 900_000);
