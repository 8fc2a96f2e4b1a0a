/** Drives the dashboard's pages in Chromium against a server that replays messages, and against the real server. */

import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import type { LiveView } from "../../../src/dashboard/job-api-types.ts";
import { launchChromium, openPage, region, waitForText } from "../../browser/chromium.ts";
import { saveScreenshots, waitForLayout } from "../../browser/screenshots.ts";
import { autoscaledCluster, cluster } from "../../unit/cli/cluster-fixture.ts";
import { jetJob, jobId, ledgerConfigMap, since } from "../../unit/cli/jetjob/job-fixture.ts";
import { operatorDeployment } from "../../unit/cli/operator-fixture.ts";
import { testDashboard } from "../../unit/dashboard/dashboard-client.ts";
import { fakeKubernetes } from "../../unit/dashboard/fake-kubernetes.ts";
import {
  ago,
  clusterMessages,
  clusterRow,
  condition,
  events,
  healthyCluster,
  jobRow,
  overviewMessages,
  overviewRows,
  ready,
  scalingCluster,
  session,
  splitCluster,
} from "./cluster-fixtures.ts";
import { type FixtureServer, type Message, startFixtureServer } from "./fixture-server.ts";
import { jobMessages, logLines, overloadedGraph, stableJob } from "./job-fixtures.ts";
import { joiningCluster, loadingCluster, rolledBackJob, rollingBackJob, stoppedCluster } from "./status-fixtures.ts";

const clusterPath = healthyCluster.row.path;
const jobPath = stableJob.row.path;
const overloadedJob = jobMessages(stableJob, ready(overloadedGraph));
const polling = { timeout: 30_000 };

let server: FixtureServer;
let browser: Browser;
let page: Page;
let violations: readonly string[];

beforeAll(async () => {
  [server, browser] = await Promise.all([startFixtureServer(), launchChromium()]);
});
beforeEach(async () => {
  server.answerWith(200);
  ({ page, violations } = await openPage(browser, polling.timeout));
});
afterEach(async () => {
  await page.context().close();
  expect(violations).toEqual([]);
});
afterAll(async () => {
  await browser?.close();
  server?.close();
});

async function show(path: string, messages: readonly Message[]): Promise<void> {
  server.replay(messages);
  await page.goto(server.origin + path);
  await waitForText(page.getByRole("banner"), /Live|Out of date/);
}

const main = () => page.getByRole("main");
const namesIn = (panel: string) => region(page, panel).getByRole("rowheader").allTextContents();
const focusedText = () => page.locator(":focus").textContent();

describe("the overview", () => {
  test("lists problems first, and keeps the search and the filter in the address", async () => {
    await show("/", overviewMessages(overviewRows));
    await expect.poll(() => namesIn("Needs attention"), polling).toEqual(["payments", "refunds", "telemetry"]);
    expect(await namesIn("Clusters")).toEqual(["payments", "telemetry", "clicks", "orders", "staging"]);
    await page.getByRole("searchbox").fill("ANALYTICS");
    await page.getByRole("button", { name: "In progress" }).click();
    await page.reload();
    await expect.poll(() => namesIn("Clusters"), polling).toEqual(["clicks"]);
    await page.getByRole("searchbox").fill("nothing");
    await waitForText(main(), "No cluster or job matches");
  });

  const manyRows = Array.from({ length: 1_000 }, (_, index) => [
    clusterRow(`cluster-${index}`),
    jobRow(`job-${index}`),
  ]).flat();

  test("stays responsive while 1,000 clusters change", async () => {
    await show("/", overviewMessages(manyRows));
    await waitForText(region(page, "Clusters"), "10 of 1,000");
    const devTools = await page.context().newCDPSession(page);
    await devTools.send("Performance.enable", { timeDomain: "threadTicks" });
    for (let round = 1; round <= 20; round++) {
      const changed = manyRows.slice(0, 200).map((row) => ({ ...row, status: `Round${round}` }));
      server.send({ type: "delta", changed, removed: [] });
      await waitForText(region(page, "Clusters"), `Round${round}`);
    }
    // The thread's CPU time is measured, because the elapsed time depends on what else the machine runs.
    const { metrics } = await devTools.send("Performance.getMetrics");
    expect(metrics.find(({ name }) => name === "TaskDuration")!.value / 20).toBeLessThan(0.1);
    expect(await page.locator("*").count()).toBeLessThan(1_000);
    await page.getByRole("searchbox").pressSequentially("cluster-987");
    await expect.poll(() => namesIn("Clusters"), polling).toEqual(["cluster-987"]);
  });

  test("keeps the focus on a row that an update moves", async () => {
    await show("/", overviewMessages(manyRows));
    await page.getByRole("link", { name: "cluster-1", exact: true }).focus();
    server.send({
      type: "delta",
      changed: [clusterRow("cluster-1", { severity: "idle", status: "Suspended" })],
      removed: [],
    });
    await waitForText(region(page, "Clusters").getByRole("row").last(), "Suspended");
    expect(await focusedText()).toBe("cluster-1");
  });
});

describe("a cluster's page", () => {
  test("follows an operation", async () => {
    await show(clusterPath, clusterMessages(healthyCluster));
    await waitForText(main(), "1 member to spare");
    server.send({ type: "cluster", part: ready(scalingCluster) });
    const operation = region(page, "Scaling from 3 to 5 members");
    expect(await operation.locator("[aria-current=step]").textContent()).toContain("Add members");
    expect(await operation.textContent()).toContain("4 of 5 members");
    expect(
      await region(page, "Members").locator(".zone", { hasText: "eu-west-1b" }).locator("strong").allTextContents(),
    ).toEqual(["orders-1", "orders-4"]);
  });

  test.each([
    ["Unknown", "Unknown"],
    ["False", "No quorum"],
  ] as const)("with too few members and QuorumMet=%s, the quorum margin is %s", async (status, text) => {
    const quorum = { base: 3, needed: 2, live: 1, margin: -1 };
    const conditions = [condition("QuorumMet", status, "Any")];
    await show(clusterPath, clusterMessages({ ...scalingCluster, quorum, conditions }));
    await waitForText(main(), `Quorum margin${text}1 connected, 2 needed`);
  });

  test("says first what a recovery returns, with and without the volume", async () => {
    const backups = { ...healthyCluster.backups, runningSince: new Date().toISOString() };
    await show(clusterPath, clusterMessages({ ...healthyCluster, backups }));
    await waitForText(
      region(page, "Backups"),
      /A recovery returnsbackup-212.*Without the volume.*s3:.*ProtectedYes.*Running backup.*\(UTC\)Next:/,
    );
  });

  test("explains the last change of an autoscaled size", async () => {
    await show(clusterPath, clusterMessages(healthyCluster));
    expect(await region(page, "Security").textContent()).toMatch(/TLSOn.*Encryption of copiesNot in effect/);
    await waitForText(region(page, "Autoscaling"), "61% of its capacity");
  });

  test("shows each side of a split, and copies the blocker's command", async () => {
    await show(clusterPath, clusterMessages(splitCluster));
    expect(await region(page, "Side 1").textContent()).toMatch(/Has a quorum.*orders-0.*orders-1/);
    expect(await region(page, "Side 2").textContent()).toMatch(/No quorum.*orders-2/);
    await region(page, "Blockers").getByRole("button", { name: "Copy" }).press("Enter");
    await waitForText(region(page, "Blockers"), "Copied");
    expect(await page.evaluate("navigator.clipboard.readText()")).toBe(splitCluster.blockers[0]!.remedies[0]!.command);
  });
});

describe("a job's page", () => {
  test("does not call the job idle above a graph that shows input", async () => {
    const row = { ...stableJob.row, data: "Idle" };
    await show(
      jobPath,
      jobMessages({ ...stableJob, row, items: { in: 0, out: 0, countedAt: ago(5) } }, { state: "loading" }),
    );
    const facts = page.locator(".page-header");
    await waitForText(facts, /DataIdle.*0 in, 0 out/);
    server.send({ type: "live", part: ready(overloadedGraph) });
    await waitForText(facts, "DataFlowing");
    expect(await facts.textContent()).not.toContain("0 in");
  });

  test("marks the slow stage, and charts the stage that the address names", async () => {
    await show(`${jobPath}?stage=sliding-window`, overloadedJob);
    expect(await page.getByRole("button", { name: "Slow stage score" }).textContent()).toMatch(/2\.79k\/s.*34 s.*100%/);
    expect(await main().getByRole("status").first().textContent()).toMatch(/Stable.*Falling behind/);
    expect(await region(page, "Load").getByRole("figure").first().textContent()).toMatch(/In 310\/s.*Out 96\/s/);
    await waitForText(main(), "12 in “sliding-window-prepare”");
  });

  test("shows no throughput for a job that no longer runs, and collects no samples", async () => {
    const stopped = { ...overloadedGraph, note: "The engine reports no metrics." };
    await show(jobPath, jobMessages(stableJob, ready(stopped)));
    expect(await region(page, "Load").getByRole("figure").first().textContent()).not.toMatch(/\d/);
    server.send({ type: "live", part: ready({ ...stopped, history: [] }) });
    await waitForText(region(page, "Load"), "The engine reports no value");
    expect(await region(page, "Load").textContent()).not.toContain("Collecting");
  });

  test("shows a failed preparation as stalled, and the job's warnings", async () => {
    const steps = [{ title: "Prepare", state: "stalled", detail: "a JAR" }] as const;
    const rollout = { title: "Deploying revision 1", startedAt: new Date().toISOString(), steps };
    const warnings = [{ reason: "ResultsMayChange", message: "a restart repeats items" }];
    await show(
      jobPath,
      jobMessages({ ...stableJob, rollout, warnings, lastSnapshot: undefined }, { state: "loading" }),
    );
    expect(await region(page, rollout.title).locator("[aria-current=step]").textContent()).toBe("PrepareStalled");
    await waitForText(region(page, "Warnings"), "a restart repeats items");
    expect(await region(page, "Snapshots").textContent()).not.toContain("guarantee");
  });

  test("shows the lag of a Kafka source in records, and that of other stages as a time", async () => {
    const vertices = overloadedGraph.vertices.with(0, { ...overloadedGraph.vertices[0]!, kafkaLagRecords: 900 });
    await show(jobPath, jobMessages(stableJob, ready({ ...overloadedGraph, vertices })));
    const lagOf = (name: RegExp) =>
      region(page, "Stages").getByRole("row", { name }).getByRole("cell").last().textContent();
    expect([await lagOf(/^payments/), await lagOf(/^score/)]).toEqual(["900 records", "34 s"]);
  });

  test("clips no stage's name", async () => {
    await show(jobPath, overloadedJob);
    await page.getByRole("button", { name: "Slow stage score" }).waitFor();
    const clipped = "[...document.querySelectorAll('.vertex-name')].map((e) => e.scrollWidth > e.clientWidth)";
    expect(await page.evaluate(clipped)).toEqual(overloadedGraph.vertices.map(() => false));
  });

  test("says that the job is falling behind while there is no graph to show it", async () => {
    const row = jobRow("fraud-scoring", { severity: "warning", summary: "The job is falling behind at score." });
    await show(jobPath, jobMessages({ ...stableJob, row }, { state: "loading" }));
    await waitForText(main(), row.summary!);
  });

  test("keeps the scroll position of the page and of the logs through updates and a reconnection", async () => {
    await show(jobPath, jobMessages(stableJob, ready(overloadedGraph), logLines(100)));
    const logs = page.getByRole("log");
    const line = logs.getByText("Snapshot 50 ");
    await waitForLayout(page);
    await logs.focus();
    await line.scrollIntoViewIfNeeded();
    await waitForLayout(page);
    const before = (await line.boundingBox())!.y;
    server.replay([
      session,
      { type: "job", part: { state: "loading" } },
      { type: "logs", part: ready(logLines(120).slice(20)) },
    ]);
    server.answerWith(200);
    await waitForText(logs, "Snapshot 119 ");
    await waitForText(page.getByRole("banner"), "Live");
    await waitForLayout(page);
    expect(Math.abs((await line.boundingBox())!.y - before)).toBeLessThan(2);
    expect(await page.locator(":focus").getAttribute("role")).toBe("log");
  });
});

describe("with the real server, which reads statuses from an API server", () => {
  let kubernetes: Awaited<ReturnType<typeof fakeKubernetes>>;
  beforeEach(async () => {
    kubernetes = await fakeKubernetes();
    kubernetes.rejected["/portforward"] = 403;
  });
  afterEach(() => kubernetes.stop());

  async function open(path: string): Promise<void> {
    const dashboard = await testDashboard({ config: kubernetes.config });
    onTestFinished(() => dashboard.close());
    const link = dashboard.link();
    await page.goto(link);
    await waitForText(page.getByRole("banner"), "Live");
    await page.goto(new URL(path, link).href);
  }

  test("a stopped cluster shows its jobs as saved, and counts what it lists", async () => {
    kubernetes.put("jetclusters", stoppedCluster);
    kubernetes.put("jetjobs", jetJob("fraud", { phase: "Suspended", jobStatus: "UNKNOWN" }));
    await open(clusterPath);
    await waitForText(region(page, "Jobs").getByRole("row", { name: "ingest_trades" }), "Idle: SAVED");
    expect(await namesIn("Jobs")).toEqual(["fraud", "ingest_trades"]);
    await page.locator(".stat", { hasText: "Jobs running" }).getByText("0 of 2", { exact: true }).waitFor();
    await page.getByRole("link", { name: "ingest_trades" }).click();
    await waitForText(main(), "It comes back with the cluster's start.");
    await page.goto(new URL("/jetjobs/shop/fraud", page.url()).href);
    await waitForText(main(), "Engine statusSAVED");
  });

  test("a normal start shows the progress of its current step, and nothing in red", async () => {
    kubernetes.put("jetclusters", stoppedCluster);
    await open(clusterPath);
    const steps = [
      [joiningCluster([]), "0 of 3 members"],
      [joiningCluster([0]), "1 of 3 members"],
      [joiningCluster([0, 1, 2]), "3 of 3 members"],
      [loadingCluster, "1,000 of 4,000 entries, about 13 s left"],
    ] as const;
    for (const [starting, progress] of steps) {
      kubernetes.put("jetclusters", starting);
      await expect.poll(() => region(page, "Starting").locator(".progress").textContent(), polling).toBe(progress);
      expect(await page.locator(".tone-problem, .step-stalled").allTextContents(), progress).toEqual([]);
    }
  });

  test.each(["/", clusterPath])("no job on %s is green while the operator is down", async (path) => {
    kubernetes.put("jetclusters", cluster("orders"));
    kubernetes.put("jetjobs", jetJob("fraud"));
    const status = { conditions: [{ type: "Available", lastTransitionTime: since }] };
    kubernetes.put("deployments", { ...operatorDeployment, status });
    await open(path);
    const statuses = () => region(page, "Jobs").locator(".status").allTextContents();
    await expect.poll(statuses, polling).toEqual(["Problem: NotSeenByOperator", "Warning: RUNNING"]);
  });

  test("a JetJob's page opens with a trailing slash, and lacks the events of a deleted one", async () => {
    kubernetes.put("jetjobs", jetJob("fraud"));
    for (const uid of ["deleted", "uid-fraud"]) {
      const involvedObject = { kind: "JetJob", name: "fraud", namespace: "shop", uid };
      const event = { involvedObject, lastTimestamp: since, type: "Normal", reason: "Seen", message: `of ${uid}` };
      kubernetes.put("events", { metadata: { name: uid, namespace: "shop", uid: `event-${uid}` }, ...event });
    }
    await open("/jetjobs/shop/fraud/");
    await waitForText(region(page, "Events"), "of uid-fraud");
    expect(await region(page, "Events").textContent()).not.toContain("of deleted");
  });

  test("a retained job names its deleted JetJob, and leads to it when it has returned", async () => {
    const fraud = jetJob("fraud");
    const { metadata, data } = ledgerConfigMap(fraud, { retainedIn: "orders" });
    const labels = { "jet-operator.io/job": "fraud" };
    kubernetes.put("configmaps", { metadata: { name: metadata.name, namespace: "shop", labels }, data });
    kubernetes.put("jetclusters", cluster("orders", { jobs: [{ id: jobId, name: "fraud", status: "SUSPENDED" }] }));
    await open(`${clusterPath}/jobs/${jobId}`);
    await waitForText(main(), /The JetJob fraud was deleted.*Apply that JetJob again.*retained delete fraud -n shop/);
    expect(await main().textContent()).not.toContain("adopt");
    kubernetes.put("jetjobs", fraud);
    await page.getByRole("link", { name: "the page of fraud" }).click();
    await waitForText(region(page, "Revisions"), "Current");
  });

  test("a rollback shows its steps and its cause, and then the revision that runs", async () => {
    kubernetes.put("jetjobs", rollingBackJob);
    await open("/jetjobs/shop/fraud");
    await waitForText(region(page, "Rolling back to revision 1").locator("[aria-current=step]"), "Prepare");
    await waitForText(region(page, "Last error"), /revision 2.*boom/);
    kubernetes.put("jetjobs", rolledBackJob);
    await waitForText(page.locator(".page-header"), /Problem: RolledBack.*Revision1.*RUNNING/);
    await waitForText(region(page, "Blockers"), /RolledBack.*boom.*What to do/);
    await waitForText(region(page, "Revisions").getByRole("row", { name: "Current" }), "example.com/fraud:1");
  });

  test("autoscaling that needs the user is a warning, and a copy that only the bucket has is offered", async () => {
    const scaled = autoscaledCluster("orders");
    const backupInBucket = { generation: 6, copiedSince: ago(600), location: "s3://backups/orders/generation-6" };
    const lastBackupFailure = { since, reason: "VolumeFull", message: "The volume is full." };
    kubernetes.put("jetclusters", { ...scaled, status: { ...scaled.status, backupInBucket, lastBackupFailure } });
    await open(clusterPath);
    await waitForText(region(page, "Autoscaling").locator(".tone-warning"), /HotKey.*One processor receives 85%/);
    await waitForText(
      region(page, "Backups"),
      /Backups are failing.*The volume is full.*A recovery returnsThe copy in the bucket.*generation-6/,
    );
  });

  test("a role that may read only JetClusters sees the cluster and its jobs, and each permission that it lacks", async () => {
    for (const plural of ["jetjobs", "pods", "events", "configmaps", "statefulsets", "deployments"])
      kubernetes.rejected[`/${plural}`] = 403;
    kubernetes.put("jetclusters", cluster("orders", { jobs: [{ id: jobId, name: "fraud", status: "RUNNING" }] }));
    await open(clusterPath);
    await waitForText(region(page, "Members"), /list and watch pods.*orders-0.*Joined/);
    await waitForText(region(page, "Events"), "list and watch events");
    await region(page, "Jobs").getByRole("link", { name: "fraud" }).click();
    await waitForText(main(), /may belong to a JetJob.*pods\/portforward/);
    expect(await main().textContent()).not.toContain("adopt");
  });

  test("a suspended job shows how far it is behind Kafka", async () => {
    const lastSnapshot = { completedAt: ago(7_300), bytes: 100, durationMillis: 5 };
    const flow = { state: "Flowing", lastKafkaLag: [{ source: "payments", records: 900 }] };
    kubernetes.put("jetjobs", jetJob("fraud", { phase: "Suspended", lastSnapshot, flow }));
    await open("/jetjobs/shop/fraud");
    await waitForText(
      region(page, "Snapshots"),
      /Kafka lagAll input of the last 2 ?h.*, and about 900 records from before/,
    );
  });
});

test("the keyboard leads from the overview to the charts of a stage", async () => {
  const tabTo = async (text: string) => {
    for (let presses = 0; presses < 30; presses++) {
      await page.keyboard.press("Tab");
      if ((await focusedText())?.startsWith(text)) return;
    }
    throw new Error(`the Tab key does not reach ${text}`);
  };
  await show("/", overviewMessages(overviewRows));
  await region(page, "Jobs").waitFor();
  await waitForLayout(page);
  await page.keyboard.type("/fraud");
  await expect.poll(() => namesIn("Jobs"), polling).toEqual(["fraud-scoring"]);
  await tabTo("fraud-scoring");
  server.replay(overloadedJob);
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: "Slow stage score" }).waitFor();
  await tabTo("score");
  await page.keyboard.press("Space");
  await expect.poll(() => page.getByRole("combobox").inputValue(), polling).toBe("score");
  expect(page.url()).toBe(`${server.origin}${jobPath}?stage=score`);
});

describe("the focus stays in view when the keyboard shows more or fewer", () => {
  const numbers = Array.from({ length: 60 }, (_, index) => index + 10);
  const manyEvents = numbers.map((number) => ({ ...events[0]!, id: `${number}`, message: `event ${number}` }));
  const manyJobs = numbers.map((number) => jobRow(`job-${number}`));
  const isFocusInView = () =>
    page.evaluate(
      "(({ top, bottom }) => top >= 0 && bottom <= innerHeight)(document.activeElement.getBoundingClientRect())",
    );

  test.each([
    ["Events", "event 18"],
    ["Jobs", "job-20"],
  ])("%s", async (panel, firstNew) => {
    const messages = clusterMessages({ ...healthyCluster, jobs: manyJobs });
    await show(clusterPath, [...messages, { type: "events", part: ready(manyEvents) }]);
    await waitForText(region(page, "Events"), "8 of 60");
    await region(page, panel).getByRole("button", { name: "more" }).press("Enter");
    await waitForText(region(page, panel), "60 of 60");
    await waitForLayout(page);
    expect([await isFocusInView(), await focusedText()]).toEqual([true, expect.stringContaining(firstNew)]);
    await region(page, panel).getByRole("button", { name: "fewer" }).press("Enter");
    await region(page, panel).getByRole("button", { name: "more" }).waitFor();
    await waitForLayout(page);
    expect([await isFocusInView(), await focusedText()]).toEqual([true, expect.stringContaining("more")]);
  });
});

test("a status has one line in a narrow window, and never breaks within a word", async () => {
  const rows = [
    clusterRow("open", { severity: "problem", status: "ClientsNeedCertificates" }),
    jobRow("overdue", { severity: "problem", status: "SnapshotsOverdue" }),
    jobRow("ending", { severity: "progressing", status: "COMPLETING" }),
  ];
  await show("/", overviewMessages(rows));
  await waitForText(region(page, "Jobs"), "COMPLETING");
  /** Returns the lines of all statuses. */
  const linesAt = async (width: number) => {
    await page.setViewportSize({ width, height: 900 });
    await waitForLayout(page);
    return await page.evaluate<string[]>(`[...document.querySelectorAll("td .status")].flatMap((status) => {
      const lines = new Map();
      const texts = document.createTreeWalker(status, NodeFilter.SHOW_TEXT);
      for (let text; (text = texts.nextNode()); ) {
        if (text.parentElement.closest(".visually-hidden")) continue;
        for (let at = 0; at < text.length; at++) {
          const letter = new Range();
          letter.setStart(text, at);
          letter.setEnd(text, at + 1);
          const { top } = letter.getBoundingClientRect();
          lines.set(top, (lines.get(top) ?? "") + text.data[at]);
        }
      }
      return [...lines.values()];
    })`);
  };
  expect(new Set(await linesAt(360))).toEqual(new Set(rows.map(({ status }) => status)));
  await saveScreenshots(page, "fixture-long-statuses");
  const wholeWords = /^(Clients|Need|Certificates|Snapshots|Overdue|COMPLETING)+$/;
  for (const width of [760, 1200]) {
    expect(
      (await linesAt(width)).filter((line) => !wholeWords.test(line)),
      `at ${width} px`,
    ).toEqual([]);
  }
});

describe("a page that lacks data says what to do", () => {
  const forbidden = {
    state: "forbidden",
    right: "create pods/portforward in namespace shop",
    message: "You may not create pods/portforward in namespace shop.",
    remedy: "Ask an administrator for this permission.",
    command: "kubectl auth can-i create pods/portforward -n shop",
  } as const;
  const outdated = {
    state: "disconnected",
    message: "The API server does not respond.",
    remedy: "Check your VPN.",
  } as const;
  const missing = { state: "unavailable", message: "The cluster does not exist.", remedy: "Check the name." } as const;

  test.each<[string, string, Message[], RegExp]>([
    ["loading", "/", [session], /Loading clusters and jobs.*check the terminal/],
    ["empty", "/", overviewMessages([]), /no clusters yet.*Apply a JetCluster/],
    ["forbidden", jobPath, jobMessages(stableJob, forbidden), /Ask an administrator.*can-i.*sliding-window.*Revisions/],
    ["missing", clusterPath, [session, { type: "cluster", part: missing }], /does not exist.*Check the name/],
    [
      "outdated",
      clusterPath,
      [session, { type: "cluster", part: { ...outdated, data: healthyCluster } }],
      /Check your VPN.*orders-2/,
    ],
  ])("%s", async (name, path, messages, advice) => {
    await show(path, messages);
    await expect.poll(() => main().textContent(), polling).toMatch(advice);
    await waitForText(page.getByRole("banner"), name === "outdated" ? "Out of date" : "Live");
    await saveScreenshots(page, `fixture-${name}`);
  });

  test("disconnected, until the server is back or the session has ended", async () => {
    await show("/", overviewMessages(overviewRows));
    server.answerWith(503);
    await waitForText(main(), /does not respond.*run it again.*payments/);
    await saveScreenshots(page, "fixture-disconnected");
    server.replay(overviewMessages([clusterRow("fresh")]));
    server.answerWith(200);
    await expect.poll(() => namesIn("Clusters"), polling).toEqual(["fresh"]);
    server.answerWith(401);
    await waitForText(main(), /not signed in.*kubectl jet dashboard/);
  });
});

describe("text from the cluster", () => {
  const html = `<img src=x onerror=alert(1)></svg><script>alert(2)</script><a href="javascript:alert(3)">${"W".repeat(80)}`;
  const vertices = [html, "__proto__", "constructor"].map((name) => ({ name }));
  const edges = [1, 2].map((to) => ({ from: html, to: vertices[to]!.name, distributed: false, partitioned: false }));
  const graph: LiveView = { member: "orders-0", vertices, edges, slowVertex: html, history: [] };
  const row = jobRow("hostile", { name: html, severity: "problem", summary: html });
  const blockers = [{ check: "Hostile", observed: html, remedies: [{ action: html, command: html }] }];
  const job = { ...stableJob, row, lastError: { message: html, current: true } };
  const hostileEvents: Message = { type: "events", part: ready([{ ...events[0]!, message: html }]) };

  test.each<[string, Message[], string[]]>([
    ["/", overviewMessages([row]), ["Needs attention", "Jobs"]],
    [
      clusterPath,
      [...clusterMessages({ ...healthyCluster, jobs: [row], blockers }), hostileEvents],
      ["Jobs", "Blockers", "Events"],
    ],
    [
      jobPath,
      jobMessages(job, ready(graph), [{ ...logLines(1)[0]!, text: html }]),
      ["Last error", "Graph", "Stages", "Logs"],
    ],
  ])("appears as text on %s", async (path, messages, panels) => {
    await show(path, messages);
    for (const panel of panels) await waitForText(region(page, panel), html);
    expect(await page.locator("#app").locator("img, script, a[href^=javascript]").count()).toBe(0);
    await expectToFitEveryWidth();
  });
});

async function expectToFitEveryWidth(): Promise<void> {
  for (const width of [360, 760, 1000, 1200, 1600]) {
    await page.setViewportSize({ width, height: 900 });
    await waitForLayout(page);
    const tooWide = await page.evaluate(
      "[...document.querySelectorAll('html, .panel')].filter((e) => e.scrollWidth > e.clientWidth).map((e) => e.textContent.slice(0, 30))",
    );
    expect(tooWide, `at ${width} px`).toEqual([]);
  }
}

test.each<[string, string, Message[]]>([
  ["overview", "/", overviewMessages(overviewRows)],
  ["scaling", clusterPath, clusterMessages(scalingCluster)],
  ["split", clusterPath, clusterMessages(splitCluster)],
  ["job", jobPath, overloadedJob],
])("the %s page fits every width and follows the theme", async (name, path, messages) => {
  await show(path, messages);
  await page.getByRole("table").first().waitFor();
  await saveScreenshots(page, `fixture-${name}`);
  await expectToFitEveryWidth();
  const textColor = () => page.evaluate("getComputedStyle(document.body).color");
  const light = await textColor();
  await page.emulateMedia({ colorScheme: "dark" });
  expect(await textColor()).not.toBe(light);
});
