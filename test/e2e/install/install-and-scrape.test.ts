import { cpSync, globSync, mkdtempDisposableSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { annotation } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { connect, type KubeApi } from "../../cluster/kube-watch.ts";
import { deployPrometheus, type Prometheus } from "../../cluster/prometheus.ts";
import type { PodMonitor } from "../../cluster/prometheus-discovery.ts";
import { run, until } from "../../cluster/run.ts";
import { ensureImage } from "../../images/images.ts";
import { filterByKind } from "../../unit/chart/manifests.ts";
import { repositoryRoot } from "../../unit/docs/pages.ts";
import { type EngineClient, startClient } from "../support/clients/clients.ts";
import { submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { type PodNamespace, podNamespace } from "../support/kubernetes/busybox-pods.ts";
import {
  buildAsDocumented,
  createDocumentationShell,
  type DocumentationShell,
  documentedCommands,
} from "../support/operator/documented-commands.ts";
import {
  operatorImage,
  type Release,
  releaseHandle,
  restrictedNamespace,
  uninstallAll,
  updateDefinitions,
} from "../support/operator/operator-release.ts";

const shop = "first-hour";
const waitOptions = { timeoutMillis: 300_000, everyMillis: 1_000 };
const client = { "client-of": "orders" };

let api: KubeApi;
let release: Release;
let shell: DocumentationShell | undefined;
let prometheus: Prometheus | undefined;
let jobReader: EngineClient | undefined;
let strangers: PodNamespace | undefined;

beforeAll(async () => {
  await up({}, console.log);
  api = connect(clusterHost.kubeconfigPath);
  await clusterHost.importImage((await ensureImage("hazelcast-5.7.0", console.log)).tar);
  release = releaseHandle({
    name: "jet-operator",
    namespace: "jet-operator",
    watches: [shop],
    values: [],
    settings: ["--set=image.repository=jet-operator"],
  });
  // Remove what an earlier run left behind, because the README's commands assume an empty cluster.
  await uninstallAll("jet-operator");
  await release.end();
  await updateDefinitions();
  await restrictedNamespace(shop);
  await buildAsDocumented("README.md");
  shell = await createDocumentationShell(shop);
});

afterAll(async () => {
  shell?.close();
  await jobReader?.stop();
  await strangers?.end();
  await release?.end();
});

const target = {
  namespace: shop,
  version: "5.7.0",
  clusterName: "orders",
  address: "orders:5701",
  labels: client,
} as const;
const keys = 8;

const cluster = () =>
  api.request("GET", `/apis/jet-operator.io/v1beta1/namespaces/${shop}/jetclusters/orders`) as Promise<JetCluster>;

const readyStatus = async () => (await cluster()).status?.conditions?.find(({ type }) => type === "Ready")?.status;

interface PodList {
  readonly items: readonly { metadata: { name: string; uid: string }; status: { podIP?: string } }[];
}

const pods = async (namespace: string, selector: string) => {
  const path = `/api/v1/namespaces/${namespace}/pods?labelSelector=${encodeURIComponent(selector)}`;
  return ((await api.request("GET", path)) as PodList).items;
};

const members = () => pods(shop, "jet-operator.io/cluster=orders");
const memberIds = async () => (await members()).map(({ metadata }) => `${metadata.name} ${metadata.uid}`).sort();

/**
 * Waits until the job has counted further. Fails if it makes no progress, restarted from empty state, or lost an
 * update.
 */
async function expectJobProgress(): Promise<void> {
  if (!jobReader) throw new Error("the client did not start");
  const before = await waitForCount(jobReader, { count: 1, keys, ...waitOptions });
  const after = await waitForCount(jobReader, { count: before.count + 40, keys, ...waitOptions });
  expect(after).toMatchObject({ bad: 0, origin: before.origin });
}

let countedBefore = 0;

const countsIn = (output = "") => [...output.matchAll(/counted (\d+) events/g)].map(([, number]) => Number(number));

/**
 * Checks the output of the quick start's job: one line for every ten events, with no count repeated from earlier
 * output. The job's stages run in parallel, so two lines may be out of order.
 */
function expectCounting(output: string | undefined): void {
  const [first = 0, ...others] = countsIn(output).sort((one, other) => one - other);
  expect(others).toEqual([first + 10, first + 20]);
  expect(first).toBeGreaterThan(countedBefore);
  countedBefore = first;
}

describe("the quick start of the README, in an empty cluster", () => {
  let output: string | undefined;

  test.each(documentedCommands("README.md", "Quick start"))("$page:$line", async (block) => {
    output = await shell?.run(block);
  });

  test("ends with a job that is counting", () => expectCounting(output));
});

describe("the upgrade in docs/guide/quick-start.md", () => {
  test("runs the new revision, which continues the count", async () => {
    const [upgrade] = documentedCommands("docs/guide/quick-start.md", "Upgrade the job");
    expectCounting(await shell?.run(upgrade!));
    const log = await clusterHost.kubectl(["logs", "-n", shop, "-l", "jet-operator.io/cluster=orders", "--tail=-1"]);
    const countsOf = (label: string) => countsIn(log.match(new RegExp(`${label} counted .*`, "g"))?.join("\n"));
    expect(countsOf("v2").length).toBeGreaterThanOrEqual(3);
    expect(Math.min(...countsOf("v2"))).toBe(Math.max(...countsOf("v1")) + 10);
  });
});

describe("the plugin in docs/guide/quick-start.md", () => {
  const runSection = (heading: string, directory?: string) =>
    shell?.run(documentedCommands("docs/guide/quick-start.md", heading)[0]!, directory);

  test("is installed, and reads the job's count", async () => {
    onTestFinished(() => {
      for (const file of globSync(join(repositoryRoot, "jet-operator-*.tgz"))) rmSync(file);
    });
    await runSection("Install the plugin");
    const [, total] = /^events\s+(\d+)$/m.exec((await runSection("Query the results")) ?? "") ?? [];
    expect(Number(total)).toBeGreaterThanOrEqual(countedBefore);
  });

  test("submits a copy of the example as the JetJob app", async () => {
    using copy = mkdtempDisposableSync(join(tmpdir(), "own-job-"));
    cpSync(join(repositoryRoot, "examples/first-job"), copy.path, { recursive: true });
    const edit = (file: string, from: string, to: string) =>
      writeFileSync(join(copy.path, file), readFileSync(join(copy.path, file), "utf8").replaceAll(from, to));
    edit("pom.xml", "<finalName>first-job<", "<finalName>app<");
    // The later tests read the first job's lines and its map.
    edit("src/main/java/first/FirstJob.java", " counted ", " saw ");
    edit("src/main/java/first/FirstJob.java", '"counts"', '"own-counts"');
    await run(["mvn", "--quiet", "package"], { cwd: copy.path, timeoutMillis: 300_000 });
    await runSection("Deploy your own job", copy.path);
    const kubectl = (...args: string[]) => clusterHost.kubectl(["-n", shop, ...args]);
    expect(await kubectl("get", "jetjob", "app", "-o=jsonpath={.status.phase}")).toBe("Stable");
    await kubectl("patch", "jetjob", "app", "--type=merge", "-p", '{"spec":{"deletionPolicy":"Cancel"}}');
    await kubectl("delete", "jetjob", "app");
  });
});

describe("a real Prometheus with the chart's PodMonitors", () => {
  beforeAll(async () => {
    // These members have the default JVM settings, with which frequent snapshots would use up two cores.
    await submitSampleJob(clusterHost, target, { name: "count", rate: 20, keys, snapshotMillis: 10_000 }, console.log);
    jobReader = await startClient(clusterHost, { namespace: shop, name: "reader", engine: target, labels: client });
    const rendered = await release.rendered(["--set=podMonitor.enabled=true"]);
    prometheus = await deployPrometheus(clusterHost, filterByKind(rendered, "PodMonitor") as unknown as PodMonitor[]);
  });
  afterAll(() => prometheus?.stop());

  const querySamples = async (expression: string) => (await prometheus?.query(expression)) ?? [];
  const untilFound = (expression: string) =>
    until(
      expression,
      async () => ((await querySamples(expression)).length > 0 ? querySamples(expression) : undefined),
      waitOptions,
    );

  test("shows the operator and every member as targets that are up", async () => {
    const up = async () => {
      // The operator manages all namespaces, and a demo may have left a cluster in its own.
      const ours = ({ labels: { namespace = "" } }: { labels: Readonly<Record<string, string>> }) =>
        [shop, release.namespace].includes(namespace);
      const targets = ((await prometheus?.targets()) ?? []).filter(ours);
      return targets.length === 4 && targets.every(({ health }) => health === "up") ? targets : undefined;
    };
    const targets = await until("four targets that are up", up, waitOptions);
    const names = targets.map(({ labels: { pod } }) => pod?.replace(/^jet-operator-.*/, "the operator"));
    expect(names.sort()).toEqual(["orders-0", "orders-1", "orders-2", "the operator", "the operator"]);
  });

  test("has the operator's metrics, labeled with the JetCluster's namespace and name", async () => {
    const [sample] = await untilFound('jetcluster_members_ready{namespace="first-hour",name="orders"}');
    expect(sample?.value).toBe(3);
    const [leader] = await untilFound('leader_election_master_status{name="jet-operator"} == 1');
    expect(leader?.labels).toMatchObject({ namespace: "jet-operator" });
    // Wait for the second job, which was submitted only a moment ago.
    await untilFound('jetcluster_jobs{namespace="first-hour",name="orders",status="RUNNING"} == 2');
  });

  test("has the engine's job metrics from each member, labeled by cluster", async () => {
    const emitted =
      'com_hazelcast_jet_Metrics_emittedCount{jet_operator_io_cluster="orders",tag1=~".*jobName=count.*"}';
    const perMember = `sum by (pod) (${emitted}) > 0`;
    const found = async () => ((await querySamples(perMember)).length === 3 ? true : undefined);
    await until("what the job emitted on each of three members", found, waitOptions);
  });

  /** Substitutes the variables as Grafana does. The rate interval is longer than the scrape interval. */
  const substituteVariables = (expression: string) =>
    expression.replaceAll(/\$(namespace|cluster)\b/g, ".*").replaceAll("$__rate_interval", "2m");

  test("has a series for each query of the chart's dashboard", { timeout: 900_000 }, async () => {
    const [shown] = filterByKind(await release.rendered(["--set=dashboard.enabled=true"]), "ConfigMap") as unknown as {
      data: Record<string, string>;
    }[];
    const { panels } = JSON.parse(shown?.data["jet-operator.json"] ?? "") as { panels: Panel[] };
    const queries = panels.flatMap(({ panels: inside = [], targets = [] }) => [
      ...targets,
      ...inside.flatMap((panel) => panel.targets ?? []),
    ]);
    expect(queries.length).toBeGreaterThan(15);
    // The archive query has a series only after a stop, which may not have happened yet.
    const [archives, others] = [true, false].map((is) => queries.filter(({ expr }) => expr.includes("archive") === is));
    expect(archives).toHaveLength(1);
    // The chart's integration test evaluates the queries about JetJobs and load signals.
    for (const { expr } of (others ?? []).filter((query) => !/jetjob_|jetcluster_job_/.test(query.expr)))
      await untilFound(substituteVariables(expr));
  });

  test("is admitted to the metrics by its label, while other pods reach neither a member nor the operator", async () => {
    strangers = await podNamespace("scrape-stranger");
    await strangers.run({ name: "stranger" });
    await strangers.run({ name: "scraper", labels: { "app.kubernetes.io/name": "prometheus" } });
    const [member] = await members();
    const [operator] = await pods(release.namespace, "app.kubernetes.io/name=jet-operator");
    const metrics = [`${member?.status.podIP}:8080/metrics`, `${operator?.status.podIP}:8080/metrics`];
    const others = [`${member?.status.podIP}:5701/hazelcast/health`, `${operator?.status.podIP}:8081/healthz`];
    const reached = async (pod: string, urls: readonly string[]) => {
      const tries = await Promise.all(urls.map((url) => strangers?.shell(pod, fetchCommand(url))));
      // The shell may report the timeout before it prints the result.
      expect(tries.filter((output) => !/(^|\n)(reached|cut off)\n$/.test(output ?? ""))).toEqual([]);
      return urls.filter((_, index) => tries[index]?.endsWith("reached\n"));
    };
    expect(await reached("scraper", metrics)).toEqual(metrics);
    expect(await reached("scraper", others)).toEqual([]);
    expect(await reached("stranger", [...metrics, ...others])).toEqual([]);
  });
});

interface Panel {
  readonly targets?: readonly { readonly expr: string }[];
  /** The nested panels of a row. */
  readonly panels?: readonly Panel[];
}

/**
 * Returns a command that fetches the URL. A NetworkPolicy drops packets instead of rejecting them, so a blocked request
 * ends only by timeout.
 */
const fetchCommand = (url: string) =>
  `(timeout 20 wget -q -O /dev/null http://${url}) >/dev/null 2>&1 && echo reached || echo cut off`;

describe("an upgrade to an operator with a different pod template", () => {
  test("restarts no pod, reports the pending template, and keeps the job running", async () => {
    const before = await memberIds();
    await release.upgrade(await operatorImage("operator-next"));
    const pending = await until(
      "the pending template",
      async () => (await cluster()).status?.pendingTemplate,
      waitOptions,
    );
    expect(pending.reason).toContain(annotation.restartAt);
    await expectJobProgress();
    expect(await memberIds()).toEqual(before);
    expect(await readyStatus()).toBe("True");
  });

  test("leaves nothing pending after it is reverted", async () => {
    await release.upgrade([]);
    const settled = async () => ((await cluster()).status?.pendingTemplate === undefined ? true : undefined);
    await until("nothing to be pending", settled, waitOptions);
  });
});

describe("uninstalling the operator", () => {
  test("leaves the JetCluster, its members, and the job running", async () => {
    const before = await memberIds();
    await release.uninstall();
    await expectJobProgress();
    expect(await memberIds()).toEqual(before);
    expect((await cluster()).metadata.name).toBe("orders");
  });

  test("lets a reinstalled operator take over the cluster unchanged", async () => {
    const before = await memberIds();
    await release.install();
    const [scale] = documentedCommands("docs/guide/quick-start.md", "Scale up");
    expectCounting(await shell?.run(scale!));
    expect((await cluster()).status?.readyMembers).toBe(5);
    expect((await memberIds()).slice(0, 3)).toEqual(before);
    await expectJobProgress();
  });
});

describe("docs/guide/quick-start.md", () => {
  let output: string | undefined;

  test.each(documentedCommands("docs/guide/quick-start.md", "Stop and start the cluster"))(
    "$page:$line",
    async (block) => {
      output = await shell?.run(block);
    },
  );

  test("shows a job that resumes where it stopped", async () => {
    expectCounting(output);
    await expectJobProgress();
  });

  const [deleteJob, deleteCluster] = documentedCommands("docs/guide/quick-start.md", "Clean up");

  test.each([...documentedCommands("docs/guide/quick-start.md", "Inspect the cluster"), deleteJob!])(
    "$page:$line",
    async (block) => {
      await shell?.run(block);
    },
  );

  test("frees the job's name, so that the same jar can be submitted with hz-cli", async () => {
    const [submit] = documentedCommands("docs/guide/members-and-clients.md", "With a Kubernetes Job");
    // The JetJob's job had the label v2, so this line can only come from the new job.
    expect(await shell?.run(submit!)).toMatch(/v1 counted \d+ events/);
  });

  test("deletes the cluster", async () => {
    await shell?.run(deleteCluster!);
  });

  test("has no command that did not run", () => {
    expect(shell?.notRun("docs/guide/quick-start.md")).toEqual([]);
  });

  test("removes all objects of the cluster", async () => {
    const left = ["get", "jetclusters,jetjobs,statefulsets,pvc,jobs", "-n", shop, "-o", "name"];
    const gone = async () => ((await clusterHost.kubectl(left)) === "" ? true : undefined);
    await until("all objects of the cluster to be deleted", gone, waitOptions);
  });
});
