/**
 * The demo for new users. It starts a real Kubernetes cluster, installs the operator with Helm, deploys a JetJob on real
 * members and upgrades it with its state. It then scales the cluster, stops it with four jobs and a 200 MB map, and
 * starts it again without losing an update. It can be rerun at any time.
 */
import type { JetCluster } from "../src/api/jetcluster/jet-cluster.ts";
import { restartDaemons } from "../test/cluster/bring-up.ts";
import { clusterHost, up } from "../test/cluster/cluster.ts";
import { requirePrerequisites } from "../test/cluster/prerequisites.ts";
import { nextReader } from "../test/e2e/support/archive/archived-clusters.ts";
import type { EngineClient } from "../test/e2e/support/clients/clients.ts";
import { submitSampleJob, suspendJob } from "../test/e2e/support/jobs/sample-job.ts";
import { importEngineImage } from "../test/e2e/support/members/engines.ts";
import { withLowCpuSettings } from "../test/e2e/support/members/jet-clusters.ts";
import {
  installOperator,
  removeWithClusters,
  restrictedNamespace,
} from "../test/e2e/support/operator/operator-release.ts";
import { rollOut, uploadJar } from "./demo/jet-job.ts";
import { demoJobs, type ProgressByJob, verifyProgress, waitForJobProgress, waitForJobStatuses } from "./demo/jobs.ts";
import { narrator } from "./demo/narrator.ts";
import { queryResults } from "./demo/query-results.ts";
import { printStatusUntil } from "./demo/table.ts";
import { prepareMainStory } from "./test/downloads.ts";

const namespace = "demo";
const name = "orders";
const clientLabels = { role: "client" };
const engine = { clusterName: name, address: `${name}:5701` };
const target = { namespace, version: "5.7.0", ...engine, engine, labels: clientLabels } as const;
/** A 200 MB map of user data that is independent of the jobs. */
const stock = { map: "stock", content: { entries: 10_000, length: 20_000 } };
const runningJobs = ["count", "fixed", "guarded"] as const;
const narration = narrator();

async function demo(): Promise<void> {
  await install();
  const { reader, counted } = await startFirstJob();
  narration.chapter("Reading the job's results with SQL");
  await queryResults({ namespace, name }, demoJobs.count.map, narration.quote);
  await scale(reader, await upgradeJob(reader, counted));
  await addState(reader);
  const beforeStop = await stop(reader);
  await start(beforeStop);
  printNextSteps();
}

async function install(): Promise<void> {
  narration.chapter("Starting a throw-away Kubernetes in its own network, with no route outside");
  await requirePrerequisites();
  await Promise.all([up({}, narration.line), prepareMainStory(narration.line)]);
  await removeEarlierDemo();

  narration.chapter("Installing the operator with its Helm chart");
  await Promise.all([
    installOperator({ name: "jet-operator", namespace: "jet-operator", watches: [] }),
    importEngineImage(target.version),
    restrictedNamespace(namespace),
  ]);
  narration.line("the operator is running and is the leader");
}

async function startFirstJob(): Promise<{ reader: EngineClient; counted: ProgressByJob }> {
  narration.chapter("Creating a JetCluster of three members");
  await runWithReplicas(3);

  narration.chapter("Deploying a JetJob, a streaming job whose state exists only in its snapshots");
  await uploadJar(namespace, narration.line);
  const [reader] = await Promise.all([
    nextReader(undefined, target),
    rollOut({ namespace, name }, demoJobs.count, narration.quote),
  ]);
  return { reader, counted: await waitForJobProgress(reader, ["count"], narration.line) };
}

async function upgradeJob(reader: EngineClient, first: ProgressByJob): Promise<ProgressByJob> {
  narration.chapter("Upgrading the JetJob: a changed argument makes it count twice as fast");
  await rollOut({ namespace, name }, { ...demoJobs.count, rate: 2 * demoJobs.count.rate }, narration.quote);
  const upgraded = await waitForJobProgress(reader, ["count"], narration.line);
  narration.line(
    `revision 2 continued from the state of revision 1, with nothing lost or repeated: ${verifyProgress(first, upgraded)}`,
  );
  return upgraded;
}

async function scale(reader: EngineClient, first: ProgressByJob): Promise<void> {
  narration.chapter("Scaling to five members while the job counts");
  await runWithReplicas(5);
  const grown = await waitForJobProgress(reader, ["count"], narration.line);
  narration.line(
    `the job resumed from its snapshot on five members, with nothing lost or repeated: ${verifyProgress(first, grown)}`,
  );

  narration.chapter("Scaling back to three: a member leaves only when every partition has its backups again");
  await runWithReplicas(3);
  narration.line(
    `nothing was lost or repeated: ${verifyProgress(grown, await waitForJobProgress(reader, ["count"], narration.line))}`,
  );
}

async function addState(reader: EngineClient): Promise<void> {
  narration.chapter("Submitting three more jobs with the engine's own command line, and adding a map of 200 MB");
  const jobs = [demoJobs.fixed, demoJobs.guarded, demoJobs.resting];
  await Promise.all(jobs.map((job) => submitSampleJob(clusterHost, target, job)));
  narration.line(
    '"fixed" has auto-scaling turned off, "guarded" has split-brain protection, and "resting" is like the first',
  );
  await Promise.all([suspendJob(clusterHost, target, demoJobs.resting.name), reader.fill(stock.map, stock.content)]);
  narration.line('the user has suspended "resting" with the same command line');
  narration.line(`a client has written ${stock.content.entries} entries, 200 MB, to the map "${stock.map}"`);
}

/** @returns the progress of the jobs before the stop */
async function stop(reader: EngineClient): Promise<ProgressByJob> {
  narration.chapter("Stopping the cluster with suspend: true, which saves the members' memory to the archive volume");
  const counted = await waitForJobProgress(reader, runningJobs, narration.line);
  narration.line(`the jobs are: ${await waitForJobStatuses(read)}`);
  await reader.stop();
  narration.line("setting suspend: true");
  await apply({ replicas: 3, suspend: true });
  await printStatusUntil({ namespace, name }, (seen) => seen.suspended, narration.quote);
  const selector = `jet-operator.io/cluster=${name}`;
  const left = await clusterHost.kubectl(["get", "pods,persistentvolumeclaims", "-n", namespace, "-l", selector]);
  for (const line of left.trim().split("\n")) narration.quote(line);
  narration.line("no member is left, and the Community Edition keeps its state only in memory");
  await restartDaemons();
  narration.line("the node's containerd and kubelet were restarted too, so only the volume remains");
  return counted;
}

async function start(beforeStop: ProgressByJob): Promise<void> {
  narration.chapter("Starting the cluster again, without submitting any job");
  await runWithReplicas(3);
  const reader = await nextReader(undefined, target);
  const progress = verifyProgress(beforeStop, await waitForJobProgress(reader, runningJobs, narration.line));
  narration.line(`each job resumed where it had stopped, with nothing lost or repeated: ${progress}`);
  narration.line(`the job that the user had suspended is still suspended: ${await waitForJobStatuses(read)}`);
  const differing = await reader.differing(stock.map, stock.content);
  if (differing > 0) throw new Error(`${differing} entries of "${stock.map}" differ: this is a bug, please report it`);
  narration.line(
    `all ${stock.content.entries} entries of the map "${stock.map}" are back, exactly as they were written`,
  );
  await reader.stop();
}

function printNextSteps(): void {
  narration.chapter("The cluster is still running. Try these commands:");
  for (const command of [
    `kubectl get jetclusters,jetjobs,pods -n ${namespace}`,
    `kubectl describe jetcluster ${name} -n ${namespace}`,
    `kubectl explain jetcluster.spec`,
    `kubectl scale jetcluster ${name} -n ${namespace} --replicas=4`,
    `kubectl scale jetcluster ${name} -n ${namespace} --replicas=3`,
    `kubectl logs -n jet-operator --selector app.kubernetes.io/name=jet-operator --tail=-1`,
  ]) {
    console.log(`  npm run cluster -- ${command}`);
  }
  console.log("\nTo stop: npm run cluster -- down          (add --purge to remove its state as well)");
  console.log("\nTo see the cluster and its jobs in your browser: npm run cluster -- dashboard");
}

async function removeEarlierDemo(): Promise<void> {
  const found = await clusterHost.kubectl(["get", "namespace", namespace, "--ignore-not-found", "-o", "name"]);
  if (found.trim() === "") return;
  narration.line("removing the leftovers of an earlier demo");
  await removeWithClusters(namespace);
}

/** Sets the replica count and prints the status until the cluster is Ready with that many members. */
async function runWithReplicas(replicas: number): Promise<void> {
  await apply({ replicas, suspend: false });
  await printStatusUntil({ namespace, name }, (seen) => seen.ready && seen.replicas === replicas, narration.quote);
  narration.line(`the cluster is Ready with ${replicas} members`);
}

/** The JVMs are tuned to use little CPU, because up to five members share one machine with Kubernetes. */
async function apply(fields: { readonly replicas: number; readonly suspend: boolean }): Promise<void> {
  const spec = withLowCpuSettings({
    ...fields,
    jobs: { allowJetJobs: true },
    network: { clients: [{ podSelector: { matchLabels: clientLabels } }] },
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
  narration.close();
}
