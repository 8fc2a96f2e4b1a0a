import { stringify } from "yaml";
import type { JetCluster } from "../../api/jet-cluster.ts";
import { label } from "../../api/names.ts";
import { type KubeObject, type Resource, resources } from "../../kube/objects.ts";
import type { LogQuery } from "../../kube/pod-logs.ts";
import { mainContainer, type Pod, podsOf, restartsOf } from "../pods.ts";
import type { Session } from "../session.ts";
import { eventsText } from "./events.ts";
import type { Mask } from "./mask.ts";

export interface Collected {
  /** File contents by their path in the report. */
  readonly files: Map<string, string>;
  /** The items that could not be collected, each with the reason. */
  readonly missing: string[];
}

export interface Wanted {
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
export async function collect(session: Session, wanted: Wanted): Promise<Collected> {
  const collected: Collected = { files: new Map(), missing: [] };
  const { cluster, mask } = wanted;
  const { namespace, name } = cluster.metadata;
  const add = (path: string, value: unknown) => collected.files.set(path, stringify(mask.object(value)));
  const attempt = attempts(collected);
  add("jetcluster.yaml", cluster);
  for (const [path, resource] of Object.entries(children)) {
    await attempt(path, async () => add(`${path}.yaml`, await childrenOf(session, resource, cluster)));
  }
  await attempt("events", async () => {
    const { items } = await session.client.list<KubeObject>(resources.events, { namespace });
    collected.files.set("events.txt", mask.text(eventsText(items, name)));
  });
  await attempt("pods", async () => {
    const pods = await podsOf(session, namespace, name);
    add("pods.yaml", pods);
    await addLogs(session, wanted, collected, { pods, directory: "logs" });
  });
  await attempt("the operator", () => addOperator(session, wanted, collected));
  return collected;
}

function attempts({ missing }: Collected) {
  return async (what: string, work: () => Promise<unknown>) => {
    try {
      await work();
    } catch (error) {
      missing.push(`${what}: ${error instanceof Error ? error.message : String(error)}`);
    }
  };
}

/** Lists the cluster's children of one resource. The Job that saves or restores an archive has a different label. */
async function childrenOf({ client }: Session, resource: Resource, { metadata: { namespace, name } }: JetCluster) {
  const key = resource === resources.jobs ? label.archiveOf : label.cluster;
  return (await client.list<KubeObject>(resource, { namespace, labelSelector: `${key}=${name}` })).items;
}

async function addOperator(session: Session, wanted: Wanted, collected: Collected): Promise<void> {
  const where = wanted.operatorNamespace === undefined ? {} : { namespace: wanted.operatorNamespace };
  const { items: pods } = await session.client.list<Pod>(resources.pods, { ...where, labelSelector: operatorSelector });
  if (pods.length === 0) throw new Error(`no pod with the label ${operatorSelector}`);
  collected.files.set("operator/pods.yaml", stringify(wanted.mask.object(pods)));
  await addLogs(session, wanted, collected, { pods, directory: "operator" });
}

interface LogsOf {
  readonly pods: readonly Pod[];
  readonly directory: string;
}

/**
 * Adds the log of each pod. For a restarted container it also adds the previous log, which shows the cause of the
 * restart.
 */
async function addLogs(
  session: Session,
  wanted: Wanted,
  collected: Collected,
  { pods, directory }: LogsOf,
): Promise<void> {
  const attempt = attempts(collected);
  for (const pod of pods) {
    const { namespace = "", name } = pod.metadata;
    const container = mainContainer(pod);
    const read = async (path: string, more: LogQuery) => {
      const query = { container, tailLines: wanted.tailLines, timestamps: true, ...more };
      const lines: string[] = [];
      for await (const line of session.logs.lines({ namespace, name }, query, new AbortController().signal))
        lines.push(line);
      collected.files.set(path, wanted.mask.text(lines.map((line) => `${line}\n`).join("")));
    };
    await attempt(`log of ${name}`, () => read(`${directory}/${name}.log`, {}));
    if (restartsOf(pod, container) > 0) {
      await attempt(`previous log of ${name}`, () => read(`${directory}/${name}.previous.log`, { previous: true }));
    }
  }
}
