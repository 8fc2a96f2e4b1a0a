/**
 * Watches one cluster and its job in Chromium, through the real `kubectl jet dashboard`. Each test depends on the one
 * before. Pages are never reloaded while something changes, so each test also shows that they update live.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { port } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { launchChromium, region, waitForText } from "../../browser/chromium.ts";
import { type RunningDashboard, startDashboard } from "../../browser/running-dashboard.ts";
import { saveReadmePicture, saveScreenshots } from "../../browser/screenshots.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { healNetwork, splitNetwork } from "../../cluster/network-split.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { jetJobClusterSpec, uploadVersionedJar, versionedSpec } from "../support/jobs/versioned-job.ts";
import { testedEngines } from "../support/members/engines.ts";
import { startMillis, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const version = testedEngines[0]!;
const namespace = "shop";
const cluster = testedCluster(namespace, "orders");
const job = testedJob(cluster, "payments", () => operator);
const jobPath = `/jetjobs/${namespace}/${job.name}`;
const rate = 200;

/** By default, members need minutes to notice a split. */
const properties = { "hazelcast.heartbeat.interval.seconds": "1", "hazelcast.max.no.heartbeat.seconds": "30" };
const spec = (replicas: number) => ({ ...jetJobClusterSpec(version, replicas), config: { properties } });

let operator: Release | undefined;
let browser: Browser;
let dashboard: RunningDashboard;
let page: Page;

const start = (kubeconfig: string) => startDashboard(browser, { kubeconfig, namespace, timeoutMillis: startMillis });
const title = () => page.locator(".page-title");

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "dashboard", version });
  await healNetwork();
  await job.remove();
  await cluster.remove();
  await uploadVersionedJar(cluster, version);
  browser = await launchChromium();
  dashboard = await start(clusterHost.kubeconfigPath);
  page = dashboard.page;
});
afterEach(async ({ task }) => {
  if (task.result?.state === "fail") {
    console.error(await page.locator("body").innerText(), dashboard.output());
    if (operator) await printState(cluster, operator);
  }
  expect(dashboard.violations).toEqual([]);
});
afterAll(async () => {
  await healNetwork();
  await dashboard?.stop();
  await browser?.close();
  await operator?.end();
});

test("shows a new cluster and its job, and leads to the job's live graph", async () => {
  await waitForText(page.getByRole("main"), "There are no clusters yet");
  await cluster.apply(spec(1));
  await job.apply(versionedSpec(job.name, { version: "v1", rate }));
  await waitForText(region(page, "Clusters"), /orders.*Ready/);
  await waitForText(region(page, "Jobs"), /payments.*Stable/);
  await region(page, "Jobs").getByRole("link", { name: job.name }).click();
  await waitForText(page.getByRole("button", { name: "Stage count" }), /In\d{3}\/s/);
  await waitForText(region(page, "Logs").getByRole("log"), job.name);
  expect(await page.getByText("Slow stage").count()).toBe(0);
});

test("shows HTML in the error of a failed revision as text", async () => {
  const html = "<img/src/onerror=alert(1)>";
  await job.apply(versionedSpec(job.name, { version: html, behavior: "FailAtStart" }));
  await waitForText(title(), "RolledBack");
  await waitForText(region(page, "Last error"), `${html} fails on purpose`);
  await waitForText(region(page, "Logs"), html);
  expect(await page.locator("img").count()).toBe(0);
  await saveScreenshots(page, "job-rolled-back");
});

test("follows an upgrade step by step", async () => {
  await job.apply(versionedSpec(job.name, { version: "v2", rate, lookupMillis: 8 }));
  const rollout = region(page, /^Upgrading to revision \d+$/);
  await waitForText(rollout.locator("[aria-current=step]"), "Prepare");
  await saveScreenshots(page, "job-upgrade");
  const { status } = await job.ready();
  await rollout.waitFor({ state: "detached" });
  await waitForText(region(page, "Revisions").getByRole("row", { name: "Current" }), status!.jobId!);
});

test("finds the slow stage of the overloaded job", async () => {
  const slow = page.getByRole("button", { name: "Slow stage" });
  await waitForText(slow, /^lookup.*Queue(9\d|100)%/);
  expect(await slow.count()).toBe(1);
  await waitForText(region(page, "Load").getByRole("figure"), /Watermark lag.*\d s/);
  await saveReadmePicture(page);
  await saveScreenshots(page, "job-overloaded");
});

/** Returns the kubeconfig of a user who has Kubernetes' `view` role and may read JetClusters and JetJobs. */
async function createViewer(): Promise<string> {
  const subject = `--serviceaccount=${namespace}:viewer`;
  const leftovers = ["serviceaccount/viewer", "role/jet-view", "rolebinding/jet-view", "rolebinding/view"];
  await cluster.kubectl("delete", ...leftovers, "--ignore-not-found");
  await cluster.kubectl("create", "serviceaccount", "viewer");
  await cluster.kubectl("create", "role", "jet-view", "--verb=get,list,watch", "--resource=jetclusters,jetjobs");
  await cluster.kubectl("create", "rolebinding", "jet-view", "--role=jet-view", subject);
  await cluster.kubectl("create", "rolebinding", "view", "--clusterrole=view", subject);
  const config = parse(readFileSync(clusterHost.kubeconfigPath, "utf8"));
  config.users[0].user = { token: (await cluster.kubectl("create", "token", "viewer")).trim() };
  const directory = mkdtempSync(join(tmpdir(), "dashboard-viewer-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "kubeconfig"), JSON.stringify(config));
  return join(directory, "kubeconfig");
}

test("shows everything but the live load to a user who may not port-forward", async () => {
  const viewer = await start(await createViewer());
  onTestFinished(viewer.stop);
  await viewer.open(jobPath);
  await waitForText(region(viewer.page, "Graph"), /pods\/portforward.*Ask an administrator.*lookup/);
  await waitForText(region(viewer.page, "Revisions"), "Current");
  await waitForText(region(viewer.page, "Logs").getByRole("log"), job.name);
  await region(viewer.page, "Events").getByRole("listitem").first().waitFor();
  await saveScreenshots(viewer.page, "job-without-port-forward");
  await viewer.open(`/clusters/${namespace}/${cluster.name}`);
  await waitForText(region(viewer.page, "Members"), /orders-0.*Master/);
  expect(viewer.violations).toEqual([]);
});

test("follows a scale-up until the new members have joined", async () => {
  await page.getByRole("main").getByRole("link", { name: cluster.name, exact: true }).click();
  await waitForText(page.getByRole("main"), "0 members to spare");
  await cluster.apply(spec(3));
  const operation = region(page, "Scaling from 1 to 3 members");
  await waitForText(operation, /[12] of 3 members/);
  await saveScreenshots(page, "cluster-scaling");
  await operation.waitFor({ state: "detached" });
  await waitForText(region(page, "Members"), /orders-0.*Joined.*orders-1.*Joined.*orders-2.*Joined/);
  await waitForText(page.getByRole("main"), "1 member to spare");
  await cluster.ready(3);
  await saveScreenshots(page, "cluster");
});

test("shows both sides of a split, and lists the cluster as needing attention", async () => {
  const addresses = (await cluster.pods()).map(({ status }) => status.podIP!);
  await splitNetwork([addresses.slice(0, 2), addresses.slice(2)], port.member);
  await waitForText(region(page, "Side 1"), /Has a quorum.*orders-0.*orders-1.*Sees 2 members/);
  await waitForText(region(page, "Side 2"), /No quorum.*orders-2.*Sees 1 member/);
  await saveScreenshots(page, "cluster-split");
  await page.getByRole("link", { name: "Jet dashboard overview" }).click();
  await region(page, "Needs attention").getByRole("link", { name: cluster.name, exact: true }).waitFor();
  await saveScreenshots(page, "overview");
});
