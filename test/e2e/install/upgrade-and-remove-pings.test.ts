/** The first upgrade step after 0.5.0, whose members neither report nor heal their suspicions. */

import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFailed, onTestFinished, test } from "vitest";
import { findAnomalies } from "../../consistency/checker.ts";
import { startClientPod } from "../../consistency/client-pod.ts";
import { startWorkload } from "../../consistency/workload.ts";
import { podUids, smallSpec } from "../support/jobs/job-cluster.ts";
import { newestEngine } from "../support/members/engines.ts";
import { condition, testedCluster } from "../support/members/jet-clusters.ts";
import { cutLinks, masterAndOthers, memberLogs } from "../support/members/outages.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import { switchToCurrent, switchToRelease } from "../support/operator/released-chart.ts";

const installation = { name: "pinging", namespace: "pinging-system", watches: "jet-e2e-remove-pings" };
const cluster = testedCluster(installation.watches, "orders");
const spec = { ...smallSpec(newestEngine), network: { policy: "None" } } as const;

test("removing Ping loses nothing although two members of 0.5.0 suspect each other", {
  timeout: 1_500_000,
}, async () => {
  const operator = await operatorFor(installation.watches, { name: installation.name, version: newestEngine });
  onTestFailed(() => printState(cluster, operator));
  onTestFinished(() => operator.end());
  await switchToRelease(installation, "8b0364fd");
  await cluster.apply({ ...spec, network: { ...spec.network, failureDetection: "Ping" } });
  const [, ...others] = await masterAndOthers(cluster);
  const pods = await podUids(cluster);
  using client = await (await startClientPod(cluster, { name: "clients" })).startClient({ language: "Java" });
  using workload = await startWorkload([client]);
  await cutLinks(others, 25);

  await switchToCurrent(installation);
  await operator.leads();
  await sleep(15_000);
  await cluster.ready(3);
  expect(await podUids(cluster)).toEqual(pods);
  expect(await memberLogs(cluster)).toMatch(/(is suspected to be dead[\s\S]*){2}/);
  expect(await memberLogs(cluster)).not.toContain("Removed suspicion");

  await cluster.apply(spec);
  const updated = await cluster.ready(3, 900_000);
  expect((await podUids(cluster)).filter((uid) => pods.includes(uid))).toEqual([]);
  expect(condition(updated, "StateLost")?.status).toBe("False");
  await workload.waitForProgress();
  expect(findAnomalies(await workload.audit())).toEqual([]);
});
