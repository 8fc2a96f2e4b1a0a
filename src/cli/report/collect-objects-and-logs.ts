import { stringify } from "yaml";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { label } from "../../api/jetcluster/labels-annotations-and-names.ts";
import type { LogQuery } from "../../kube/client/pod-logs.ts";
import { type KubeObject, type Resource, resources } from "../../kube/resource-types.ts";
import type { Session } from "../api-server-session.ts";
import { containerRestartCount, listClusterPods, mainContainer, type Pod } from "../list-cluster-pods.ts";
import { formatEvents } from "./format-events.ts";
import type { Mask } from "./mask-secrets.ts";

export interface ReportContents {
  /** File contents by their path in the report. */
  readonly files: Map<string, string>;
  /** The items that could not be collected, each with the reason. */
  readonly missing: string[];
}

export interface CollectOptions {
  readonly cluster: JetCluster;
  readonly mask: Mask;
  /** The number of lines to read from each log. */
  readonly tailLines: number;
  /** The operator's namespace. If undefined, all namespaces are searched. */
  readonly operatorNamespace: string | undefined;
}

/** The child resources to collect. Secrets and ConfigMaps are never read. */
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
  const collected: ReportContents = { files: new Map(), missing: [] };
  const { cluster, mask } = options;
  const { namespace, name } = cluster.metadata;
  const add = (path: string, value: unknown) => collected.files.set(path, stringify(mask.object(value)));
  const attempt = createAttemptRunner(collected);
  add("jetcluster.yaml", cluster);
  for (const [path, resource] of Object.entries(children)) {
    await attempt(path, async () => add(`${path}.yaml`, await listChildren(session, resource, cluster)));
  }
  await attempt("events", async () => {
    const { items } = await session.client.list<KubeObject>(resources.events, { namespace });
    collected.files.set("events.txt", mask.text(formatEvents(items, name)));
  });
  await attempt("pods", async () => {
    const pods = await listClusterPods(session, namespace, name);
    add("pods.yaml", pods);
    await addLogs(session, options, collected, { pods, directory: "logs" });
  });
  await attempt("the operator", () => addOperator(session, options, collected));
  return collected;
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
}

/**
 * Adds the log of each pod. For a restarted container it also adds the previous log, which shows the cause of the
 * restart.
 */
async function addLogs(
  session: Session,
  options: CollectOptions,
  collected: ReportContents,
  { pods, directory }: LogSource,
): Promise<void> {
  const attempt = createAttemptRunner(collected);
  for (const pod of pods) {
    const { namespace = "", name } = pod.metadata;
    const container = mainContainer(pod);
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
