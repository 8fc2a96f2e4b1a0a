import { stringify } from "yaml";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { label } from "../../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { jobLabel } from "../../api/jetjob/labels-annotations-and-names.ts";
import type { Child } from "../../jetcluster/core/desired/list-child-objects.ts";
import type { LogQuery } from "../../kube/client/pod-logs.ts";
import { operatorSelector } from "../../kube/leader/find-operators.ts";
import { type KubeObject, type Resource, resources } from "../../kube/resource-types.ts";
import type { Mask } from "../../views/mask-secrets.ts";
import { containerRestartCount, helperLogContainer, mainContainer } from "../../views/pod-containers.ts";
import type { Session } from "../api-server-session.ts";
import { listHelperPods } from "../jetjob/list-helper-pods.ts";
import { listClusterPods, type Pod } from "../list-cluster-pods.ts";
import { formatEvents } from "./format-events.ts";
import type { JetJobObjects } from "./read-jet-job-objects.ts";

export interface ReportContents {
  /** File contents by their path in the report. */
  readonly files: Map<string, string>;
  /** The items that could not be collected, each with the reason. */
  readonly missing: string[];
}

export interface CollectOptions {
  /** Undefined in the report about a JetJob whose cluster does not exist. */
  readonly cluster: JetCluster | undefined;
  readonly jetJobs: JetJobObjects;
  readonly mask: Mask;
  /** The number of lines to read from each log. */
  readonly tailLines: number;
  /** The operator's namespace. If undefined, all namespaces are searched. */
  readonly operatorNamespace: string | undefined;
}

type ChildResource = Child["resource"] | "statefulSets" | "persistentVolumeClaims" | "jobs";

/**
 * The labels that select each kind of child. The type makes a new kind of child a compile error until it is listed.
 * Secrets and the cluster's ConfigMap are never read.
 */
const childLabels: Record<Exclude<ChildResource, "configMaps">, readonly string[]> = {
  statefulSets: [label.cluster],
  serviceAccounts: [label.cluster],
  services: [label.cluster],
  persistentVolumeClaims: [label.cluster],
  podDisruptionBudgets: [label.cluster],
  networkPolicies: [label.cluster],
  cronJobs: [label.cluster],
  jobs: [label.cluster, label.archiveOf],
};

/**
 * Collects the files of a report. Anything that the user may not read is listed in `missing` and does not block the
 * rest.
 */
export async function collect(session: Session, options: CollectOptions): Promise<ReportContents> {
  const { cluster, jetJobs, mask } = options;
  const collected: ReportContents = { files: new Map(), missing: [...jetJobs.missing] };
  const attempt = createAttemptRunner(collected);
  if (cluster) await addCluster(session, options, collected, cluster);
  for (const job of jetJobs.jobs) await addJetJob(session, options, collected, job);
  await attempt("events", async () => {
    const { items } = await session.client.list<KubeObject>(resources.events, { namespace: session.namespace });
    const names = [cluster, ...jetJobs.jobs].flatMap((object) => object?.metadata.name ?? []);
    collected.files.set("events.txt", mask.text(formatEvents(items, names)));
  });
  await attempt("the operator", () => addOperator(session, options, collected));
  return collected;
}

async function addCluster(session: Session, options: CollectOptions, collected: ReportContents, cluster: JetCluster) {
  const { namespace, name } = cluster.metadata;
  const add = (path: string, value: unknown) => collected.files.set(path, stringify(options.mask.object(value)));
  const attempt = createAttemptRunner(collected);
  add("jetcluster.yaml", cluster);
  for (const [kind, labels] of Object.entries(childLabels)) {
    const resource = resources[kind as ChildResource];
    await attempt(resource.plural, async () =>
      add(`${resource.plural}.yaml`, await listChildren(session, resource, cluster, labels)),
    );
  }
  await attempt("pods", async () => {
    const pods = await listClusterPods(session, namespace, name);
    add("pods.yaml", pods);
    await addLogs(session, options, collected, { pods, directory: "logs" });
  });
}

async function addJetJob(session: Session, options: CollectOptions, collected: ReportContents, job: JetJob) {
  const { name } = job.metadata;
  const directory = `jetjobs/${name}`;
  const add = (file: string, value: unknown) =>
    collected.files.set(`${directory}/${file}`, stringify(options.mask.object(value)));
  const ledger = options.jetJobs.ledgers.get(name);
  add("jetjob.yaml", job);
  if (ledger) add("ledger.yaml", ledger);
  const attempt = createAttemptRunner(collected);
  await attempt(`helper Jobs of ${name}`, async () =>
    add("jobs.yaml", await listChildren(session, resources.jobs, job, [jobLabel.job])),
  );
  await attempt(`helper pods of ${name}`, async () => {
    const pods = await listHelperPods(session, job);
    add("pods.yaml", pods);
    // A path in the archive is limited to 100 characters, and the name of a pod begins with the name of its job.
    await addLogs(session, options, collected, { pods, directory: "logs", containerOf: helperLogContainer });
  });
}

function createAttemptRunner({ missing }: ReportContents) {
  return async (what: string, work: () => Promise<unknown>) => {
    try {
      await work();
    } catch (error) {
      missing.push(`${what}: ${error instanceof Error ? error.message : String(error)}`);
    }
  };
}

/** Lists the objects that have the owner's name in any of the labels, each of them once. */
async function listChildren(
  { client }: Session,
  resource: Resource,
  { metadata: { namespace, name } }: JetCluster | JetJob,
  labels: readonly string[],
): Promise<KubeObject[]> {
  const lists = await Promise.all(
    labels.map((key) => client.list<KubeObject>(resource, { namespace, labelSelector: `${key}=${name}` })),
  );
  const found = lists.flatMap(({ items }) => items);
  return [...new Map(found.map((child) => [child.metadata.name, child])).values()];
}

async function addOperator(session: Session, options: CollectOptions, collected: ReportContents): Promise<void> {
  const where = options.operatorNamespace === undefined ? {} : { namespace: options.operatorNamespace };
  const { items: pods } = await session.client.list<Pod>(resources.pods, { ...where, labelSelector: operatorSelector });
  if (pods.length === 0) throw new Error(`no pod with the label ${operatorSelector}`);
  collected.files.set("operator/pods.yaml", stringify(options.mask.object(pods)));
  await addLogs(session, options, collected, { pods, directory: "operator" });
}

interface LogSource {
  readonly pods: readonly Pod[];
  readonly directory: string;
  readonly containerOf?: (pod: Pod) => string | undefined;
}

/**
 * Adds the log of each pod. For a restarted container it also adds the previous log, which shows the cause of the
 * restart.
 */
async function addLogs(
  session: Session,
  options: CollectOptions,
  collected: ReportContents,
  { pods, directory, containerOf = mainContainer }: LogSource,
): Promise<void> {
  const attempt = createAttemptRunner(collected);
  for (const pod of pods) {
    const { namespace = "", name } = pod.metadata;
    const container = containerOf(pod);
    const read = async (path: string, more: LogQuery) => {
      const query = { container, tailLines: options.tailLines, timestamps: true, ...more };
      const lines: string[] = [];
      for await (const line of session.logs.lines({ namespace, name }, query, new AbortController().signal))
        lines.push(line);
      collected.files.set(path, options.mask.text(lines.map((line) => `${line}\n`).join("")));
    };
    await attempt(`log of ${name}`, () => read(`${directory}/${name}.log`, {}));
    if (containerRestartCount(pod, container) > 0) {
      await attempt(`previous log of ${name}`, () => read(`${directory}/${name}.previous.log`, { previous: true }));
    }
  }
}
