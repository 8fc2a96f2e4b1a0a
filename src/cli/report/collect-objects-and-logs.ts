import { stringify } from "yaml";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { label } from "../../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import type { LogQuery } from "../../kube/client/pod-logs.ts";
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

/** The child resources to collect. Secrets and the cluster's ConfigMap are never read. */
const children = {
  statefulsets: resources.statefulSets,
  services: resources.services,
  persistentvolumeclaims: resources.persistentVolumeClaims,
  poddisruptionbudgets: resources.podDisruptionBudgets,
  networkpolicies: resources.networkPolicies,
  jobs: resources.jobs,
} as const satisfies Record<string, Resource>;

const operatorSelector = "app.kubernetes.io/part-of=jet-operator";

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
  for (const [path, resource] of Object.entries(children)) {
    await attempt(path, async () => add(`${path}.yaml`, await listChildren(session, resource, cluster)));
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
  await createAttemptRunner(collected)(`helper pods of ${name}`, async () => {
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

/** Lists the cluster's children of one resource. The Job that saves or restores an archive has a different label. */
async function listChildren({ client }: Session, resource: Resource, { metadata: { namespace, name } }: JetCluster) {
  const key = resource === resources.jobs ? label.archiveOf : label.cluster;
  return (await client.list<KubeObject>(resource, { namespace, labelSelector: `${key}=${name}` })).items;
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
