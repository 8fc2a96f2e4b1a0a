import { fstatSync, openSync, readFileSync, readSync } from "node:fs";
import { join } from "node:path";
import { until } from "../../../test/cluster/run.ts";
import { type ManagedProcess, managedProcess } from "../../../test/integration/managed-process.ts";
import { readProcessUsage } from "../measured-process.ts";

/** The operator's user name at the API server, which identifies its requests in the audit log. */
export const operatorUser = "jet-operator";

export const auditPolicy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived, ResponseStarted]
rules:
- {level: Metadata, users: ["${operatorUser}"]}
- {level: None}
`;

/** Returns the Node options from the ENTRYPOINT of a Dockerfile. */
export function readNodeOptions(dockerfile: string): string[] {
  const [, words = "[]"] = /^ENTRYPOINT (.*)$/m.exec(readFileSync(dockerfile, "utf8").replaceAll("\\\n", "")) ?? [];
  return (JSON.parse(words) as string[]).filter((word) => word.startsWith("--"));
}

/** The allocator settings of the chart's container. */
const allocatorEnvironment = {
  MALLOC_ARENA_MAX: "1",
  MALLOC_TRIM_THRESHOLD_: "131072",
  MALLOC_MMAP_THRESHOLD_: "131072",
};

interface OperatorOptions {
  /** Path of the bundle that the operator image contains. */
  readonly program: string;
  readonly node: readonly string[];
  readonly nodeOptions: readonly string[];
  readonly kubeconfig: string;
  readonly directory: string;
  /** The pod's memory limit. The heap size is derived from it as in the chart. */
  readonly memoryMiB: number;
  readonly profile?: string | undefined;
}

export function operatorProcess({
  program,
  node,
  nodeOptions,
  kubeconfig,
  directory,
  memoryMiB,
  profile,
}: OperatorOptions): ManagedProcess {
  const environment = { ...allocatorEnvironment, NODE_OPTIONS: `--max-old-space-size=${heapMiB(memoryMiB)}` };
  const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
  const flags = [
    `--kubeconfig=${kubeconfig}`,
    ...["--pod-name=jet-operator-0", "--pod-namespace=default", "--archive-image=registry.example.com/jet-operator:1"],
    ...["--metrics-bind-address=127.0.0.1:8080", "--health-bind-address=127.0.0.1:8081"],
  ];
  const profiling = profile === undefined ? [] : ["--cpu-prof", `--cpu-prof-dir=${profile}`];
  return managedProcess(
    ["env", ...variables, ...node, ...nodeOptions, ...profiling, program, ...flags],
    join(directory, "operator.log"),
  );
}

/**
 * Waits until the operator has reconciled each cluster twice, which it needs to learn the jobs. This reads the metrics,
 * because an operator with nothing to write sends no requests.
 */
export async function waitForInitialReconciles(clusters: number, checkOperator: () => void): Promise<void> {
  const everyMillis = Math.max(5_000, 15 * clusters);
  const hasReconciledAll = async () => {
    checkOperator();
    const metrics = await (await fetch("http://127.0.0.1:8080/metrics")).text();
    const reconciles = Number(/^controller_runtime_reconcile_time_seconds_count\S* (\d+)/m.exec(metrics)?.[1]);
    return reconciles >= 2 * clusters ? true : undefined;
  };
  await until("the operator to reconcile all clusters", hasReconciledAll, { timeoutMillis: 1_200_000, everyMillis });
}

/** The resources that the operator used during an interval. */
export interface Cost {
  readonly cpuSeconds: number;
  /** Request counts by verb and resource, excluding the Lease and watches. */
  readonly requests: Readonly<Record<string, number>>;
  readonly writes: number;
  readonly residentMB: number;
  /** Peak memory since the process started. */
  readonly peakMB: number;
}

const dryRun = "dry-run";
const isWrite = (request: string) => !["get", "list", dryRun].includes(request.split(" ")[0] ?? "");

/** Even an idle operator looks for deleted Secrets, with dry runs. */
export const isIdle = ({ requests }: Cost) => Object.keys(requests).every((kind) => kind.startsWith(dryRun));

/** Returns a function that reads the process usage and the audit log, and reports the cost since its previous call. */
export function costMeter(operator: ManagedProcess, auditLog: string): () => Cost {
  const log = openSync(auditLog, "r");
  let cpuBefore = 0;
  let bytesBefore = 0;
  let pidBefore = operator.pid;
  return () => {
    const { pid } = operator;
    const [peakBytes, cpu] = readProcessUsage(pid) ?? [0, 0];
    if (pid !== pidBefore) {
      cpuBefore = 0;
      pidBefore = pid;
    }
    const added = Buffer.alloc(fstatSync(log).size - bytesBefore);
    readSync(log, added, { position: bytesBefore });
    const lines = added.toString().split("\n").slice(0, -1);
    const requests: Record<string, number> = {};
    for (const line of lines) {
      const { objectRef, requestURI, ...event } = JSON.parse(line) as AuditEvent;
      const verb = requestURI.includes("dryRun=") ? dryRun : event.verb;
      if (verb === "watch" || !objectRef || objectRef.resource === "leases") continue;
      const kind = [verb, objectRef.resource, objectRef.subresource].filter((word) => word !== undefined).join(" ");
      requests[kind] = (requests[kind] ?? 0) + 1;
    }
    const cpuSeconds = (cpu - cpuBefore) / 1_000;
    cpuBefore = cpu;
    bytesBefore = bytesBefore + added.lastIndexOf("\n") + 1;
    const writes = Object.entries(requests).reduce((sum, [kind, count]) => sum + (isWrite(kind) ? count : 0), 0);
    return { cpuSeconds, requests, writes, residentMB: residentMB(pid), peakMB: peakBytes / 1_024_000 };
  };
}

interface AuditEvent {
  readonly verb: string;
  readonly requestURI: string;
  readonly objectRef?: { readonly resource: string; readonly subresource?: string };
}

function residentMB(pid: number | undefined): number {
  const [, kilobytes] = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, "utf8")) ?? [];
  return Number(kilobytes) / 1_000;
}

/** 60% of the limit, like `jet-operator.heapMiB` in the chart. */
const heapMiB = (memoryMiB: number) => Math.floor(memoryMiB * 0.6);
