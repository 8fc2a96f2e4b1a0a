/**
 * The demo for new users. It starts a real Kubernetes cluster, installs the operator with Helm, and scales a cluster of
 * real members while a streaming job runs. It then stops the cluster with four jobs and a 200 MB map, and starts it
 * again without losing an update. It can be rerun at any time.
 */
import type { JetCluster } from "../src/api/jet-cluster.ts";
import { restartDaemons } from "../test/cluster/bring-up.ts";
import { clusterHost, up } from "../test/cluster/cluster.ts";
import { requirePrerequisites } from "../test/cluster/prerequisites.ts";
import { nextReader } from "../test/e2e/archived-clusters.ts";
import type { EngineClient } from "../test/e2e/clients.ts";
import { engineImages } from "../test/e2e/engines.ts";
import { frugal } from "../test/e2e/jet-clusters.ts";
import { installOperator, removeWithClusters, restrictedNamespace } from "../test/e2e/operator-release.ts";
import { submitSampleJob, suspendJob } from "../test/e2e/sample-job.ts";
import { type Counted, countOn, demoJobs, untilAllStand, wentOn } from "./demo/jobs.ts";
import { narrator } from "./demo/narrator.ts";
import { showUntil } from "./demo/table.ts";
import { prepareMainStory } from "./test/downloads.ts";

const namespace = "demo";
const name = "orders";
const clientLabels = { role: "client" };
const engine = { clusterName: name, address: `${name}:5701` };
const target = { namespace, version: "5.7.0", ...engine, engine, labels: clientLabels } as const;
/** A 200 MB map of user data that is independent of the jobs. */
const stock = { map: "stock", content: { entries: 10_000, length: 20_000 } };
const running = ["count", "fixed", "guarded"] as const;
const say = narrator();

async function demo(): Promise<void> {
  await install();
  const { reader, counted } = await firstJob();
  await scale(reader, counted);
  await addState(reader);
  const beforeStop = await stop(reader);
  await start(beforeStop);
  sayWhatToTry();
}

async function install(): Promise<void> {
  say.chapter("Starting a throw-away Kubernetes in its own network, with no route outside");
  await requirePrerequisites();
  await Promise.all([up({}, say.line), prepareMainStory(say.line)]);
  await removeEarlierDemo();

  say.chapter("Installing the operator with its Helm chart");
  await Promise.all([
    installOperator({ name: "jet-operator", namespace: "jet-operator", watches: [] }),
    engineImages(target.version),
    restrictedNamespace(namespace),
  ]);
  say.line("the operator is running and is the leader");
}

async function firstJob(): Promise<{ reader: EngineClient; counted: Counted }> {
  say.chapter("Creating a JetCluster of three members");
  await runWith(3);

  say.chapter("Submitting a streaming job whose state exists only in its snapshots");
  const [reader] = await Promise.all([
    nextReader(undefined, target),
    submitSampleJob(clusterHost, target, demoJobs.count, say.line),
  ]);
  return { reader, counted: await countOn(reader, ["count"], say.line) };
}

async function scale(reader: EngineClient, first: Counted): Promise<void> {
  say.chapter("Scaling to five members while the job counts");
  await runWith(5);
  const grown = await countOn(reader, ["count"], say.line);
  say.line(`the job resumed from its snapshot on five members, with nothing lost or repeated: ${wentOn(first, grown)}`);

  say.chapter("Scaling back to three: a member leaves only when every partition has its backups again");
  await runWith(3);
  say.line(`nothing was lost or repeated: ${wentOn(grown, await countOn(reader, ["count"], say.line))}`);
}

async function addState(reader: EngineClient): Promise<void> {
  say.chapter("Adding three more jobs and a map of 200 MB");
  const jobs = [demoJobs.fixed, demoJobs.guarded, demoJobs.resting];
  await Promise.all(jobs.map((job) => submitSampleJob(clusterHost, target, job)));
  say.line(
    '"fixed" has auto-scaling turned off, "guarded" has split-brain protection, and "resting" is like the first',
  );
  await Promise.all([suspendJob(clusterHost, target, demoJobs.resting.name), reader.fill(stock.map, stock.content)]);
  say.line('the user has suspended "resting" with the engine\'s own command line');
  say.line(`a client has written ${stock.content.entries} entries, 200 MB, to the map "${stock.map}"`);
}

/** @returns the progress of the jobs before the stop */
async function stop(reader: EngineClient): Promise<Counted> {
  say.chapter("Stopping the cluster with suspend: true, which saves the members' memory to the archive volume");
  const counted = await countOn(reader, running, say.line);
  say.line(`the jobs are: ${await untilAllStand(read)}`);
  await reader.stop();
  say.line("setting suspend: true");
  await apply({ replicas: 3, suspend: true });
  await showUntil({ namespace, name }, (seen) => seen.suspended, say.quote);
  const selector = `jet-operator.io/cluster=${name}`;
  const left = await clusterHost.kubectl(["get", "pods,persistentvolumeclaims", "-n", namespace, "-l", selector]);
  for (const line of left.trim().split("\n")) say.quote(line);
  say.line("no member is left, and the Community Edition keeps its state only in memory");
  await restartDaemons();
  say.line("the node's containerd and kubelet were restarted too, so only the volume remains");
  return counted;
}

async function start(beforeStop: Counted): Promise<void> {
  say.chapter("Starting the cluster again, without submitting any job");
  await runWith(3);
  const reader = await nextReader(undefined, target);
  const progress = wentOn(beforeStop, await countOn(reader, running, say.line));
  say.line(`each job resumed where it had stopped, with nothing lost or repeated: ${progress}`);
  say.line(`the job that the user had suspended is still suspended: ${await untilAllStand(read)}`);
  const differing = await reader.differing(stock.map, stock.content);
  if (differing > 0) throw new Error(`${differing} entries of "${stock.map}" differ: this is a bug, please report it`);
  say.line(`all ${stock.content.entries} entries of the map "${stock.map}" are back, exactly as they were written`);
  await reader.stop();
}

function sayWhatToTry(): void {
  say.chapter("The cluster is still running. Try these commands:");
  for (const command of [
    `kubectl get jetclusters,pods -n ${namespace}`,
    `kubectl describe jetcluster ${name} -n ${namespace}`,
    `kubectl explain jetcluster.spec`,
    `kubectl scale jetcluster ${name} -n ${namespace} --replicas=4`,
    `kubectl scale jetcluster ${name} -n ${namespace} --replicas=3`,
    `kubectl logs -n jet-operator deployment/jet-operator`,
  ]) {
    console.log(`  npm run cluster -- ${command}`);
  }
  console.log("\nTo stop: npm run cluster -- down          (add --purge to remove its state as well)");
}

async function removeEarlierDemo(): Promise<void> {
  const found = await clusterHost.kubectl(["get", "namespace", namespace, "--ignore-not-found", "-o", "name"]);
  if (found.trim() === "") return;
  say.line("removing what an earlier demo left");
  await removeWithClusters(namespace);
}

/** Sets the replica count and prints the status until the cluster is Ready with that many members. */
async function runWith(replicas: number): Promise<void> {
  await apply({ replicas, suspend: false });
  await showUntil({ namespace, name }, (seen) => seen.ready && seen.replicas === replicas, say.quote);
  say.line(`the cluster is Ready with ${replicas} members`);
}

/** The JVMs are tuned to use little CPU, because up to five members share one machine with Kubernetes. */
async function apply(fields: { readonly replicas: number; readonly suspend: boolean }): Promise<void> {
  const spec = frugal({
    ...fields,
    version: target.version,
    losslessRestart: { mode: "Archive", archive: { storage: { size: "1Gi" } } },
    network: { clients: [{ podSelector: { matchLabels: clientLabels } }] },
    resources: { requests: { cpu: "50m", memory: "384Mi" }, limits: { memory: "512Mi" } },
  });
  const cluster = { apiVersion: "jet-operator.io/v1beta1", kind: "JetCluster", metadata: { name, namespace }, spec };
  await clusterHost.kubectl(["apply", "-f", "-"], { input: JSON.stringify(cluster) });
}

async function read(): Promise<JetCluster> {
  return JSON.parse(await clusterHost.kubectl(["get", "jetcluster", name, "-n", namespace, "-o", "json"]));
}

try {
  await demo();
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
} finally {
  say.close();
}
