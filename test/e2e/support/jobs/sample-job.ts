import { readFileSync } from "node:fs";
import type { Progress } from "../../../cluster/binaries.ts";
import { cpuShare } from "../../../cluster/cpu-share.ts";
import { ApiError, connect, type KubeApi } from "../../../cluster/kube-watch.ts";
import { until } from "../../../cluster/run.ts";
import { ensureImage, type ImageName } from "../../../images/images.ts";
import { type EngineProduct, sampleJobJar } from "../../../images/sample-job.ts";
import type { ClientHost, EngineClient } from "../clients/clients.ts";

/** The settings with which a user connects to the cluster. */
export interface JobTarget {
  /** The namespace of the submitting pod. */
  readonly namespace: string;
  readonly version: "5.7.0" | "5.5.0" | "4.5.4";
  readonly clusterName: string;
  /** `host:port` of the client Service. */
  readonly address: string;
  /** The labels of the submitting pod, which NetworkPolicies select. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Additional options for the submitting JVM. */
  readonly javaOptions?: readonly string[];
}

/** The arguments of the sample job. The defaults are in `test/sample-job`. */
export interface SampleJob {
  readonly name: string;
  /** The name of the map that the job writes to. */
  readonly map?: string;
  /** Numbers per second. */
  readonly rate?: number;
  readonly keys?: number;
  readonly snapshotMillis?: number;
  /** The padding in each key's state. The size of a snapshot is `keys * stateBytes`. */
  readonly stateBytes?: number;
  /**
   * The job blocks at this number, so that no further snapshot completes until the job has been resumed from a
   * snapshot.
   */
  readonly blockAt?: number;
  /** Split-brain protection. */
  readonly protected?: boolean;
  /** Whether the engine restarts the job automatically after a member is lost. */
  readonly autoScaling?: boolean;
  /** Submits the job without a JobConfig, so that it has neither a name nor a guarantee. */
  readonly plain?: boolean;
}

/** The job's progress, as read from its output map. */
export interface JobProgress {
  /** How many numbers the job has counted, according to the newest entry. */
  readonly count: number;
  /** The number of keys whose count is wrong because an update was lost or applied twice. */
  readonly bad: number;
  /** The number of keys written so far. */
  readonly keys: number;
  /** When the job began to count, in milliseconds. A different value means that it restarted from empty state. */
  readonly origin: number;
}

const commandMillis = 180_000;

/**
 * Submits the sample job as a user would, with the engine's CLI in a short-lived pod. It has no effect if a job with
 * this name exists. With `fromState`, the job resumes from the exported snapshot that has its name.
 * @throws Error with the CLI's output if the CLI fails, or if it does not finish within 3 minutes.
 */
export async function submitSampleJob(
  host: ClientHost,
  target: JobTarget,
  { fromState, ...job }: SampleJob & { readonly fromState?: boolean },
  progress: Progress = () => undefined,
): Promise<void> {
  const from = fromState ? ["-s", job.name] : [];
  const words = ["-v", "-t", `${target.clusterName}@${target.address}`, ...from, jarPath, ...sampleJobArguments(job)];
  const name = `submit-${job.name.toLowerCase().replaceAll(/[^a-z0-9]/g, "-")}`;
  await runEngineCli(host, target, { name, words: ["submit", ...words] }, progress);
}

/**
 * Submits the sample job with a command from `status.jobsToSubmit`, in which JAR stands for the jar and its arguments.
 * @throws as `submitSampleJob` does.
 */
export async function submitWithStatusCommand(
  host: ClientHost,
  target: JobTarget,
  statusCommand: string,
  job: SampleJob,
): Promise<void> {
  const [, ...words] = statusCommand
    .split(" ")
    .flatMap((word) => (word === "JAR" ? [jarPath, ...sampleJobArguments(job)] : [word]));
  await runEngineCli(host, target, { name: `submit-${job.name}`, words }, () => undefined);
}

/**
 * Suspends a job by name with the engine's CLI, and resolves when the job is SUSPENDED.
 * @throws as `submitSampleJob` does.
 */
export async function suspendJob(host: ClientHost, target: JobTarget, job: string): Promise<void> {
  const words = ["suspend", "-t", `${target.clusterName}@${target.address}`, job];
  await runEngineCli(host, target, { name: `suspend-${job}`, words }, () => undefined);
}

/**
 * Cancels a job by name with the engine's CLI.
 * @throws as `submitSampleJob` does.
 */
export async function cancelJob(host: ClientHost, target: JobTarget, job: string): Promise<void> {
  const words = ["cancel", "-t", `${target.clusterName}@${target.address}`, job];
  await runEngineCli(host, target, { name: `cancel-${job}`, words }, () => undefined);
}

async function runEngineCli(
  host: ClientHost,
  target: JobTarget,
  { name, words }: { readonly name: string; readonly words: readonly string[] },
  progress: Progress,
): Promise<void> {
  const api = connect(host.kubeconfigPath);
  const base = `/api/v1/namespaces/${target.namespace}`;
  const command = [engineFamily(target) === "platform" ? "hz-cli" : "jet", ...words];
  const pod = await jarPod(host, target, { name, command }, progress);
  try {
    await api.request("POST", `${base}/pods`, pod);
    await until(`the pod ${name} to end`, () => terminalPhase(api, `${base}/pods/${name}`), {
      timeoutMillis: commandMillis,
      everyMillis: 500,
    }).then((phase) => assertSucceeded(api, `${base}/pods/${name}`, phase));
  } finally {
    await removeJarPod(host, target.namespace, name);
  }
}

/** A pod that runs a command in the engine image, with the sample job's jar mounted. */
interface JarPod {
  readonly name: string;
  readonly command: readonly string[];
}

/** The path of the jar in that pod. */
export const jarPath = "/job/sample-job.jar";

/**
 * Uploads the jar as a ConfigMap with the pod's name.
 * @returns the pod manifest, which the caller must create.
 */
export async function jarPod(host: ClientHost, target: JobTarget, { name, command }: JarPod, progress: Progress) {
  const image = await ensureImage(imageNames[target.version], progress);
  await host.importImage(image.tar);
  const jar = readFileSync(await sampleJobJar(engineFamily(target), progress)).toString("base64");
  const configMaps = `/api/v1/namespaces/${target.namespace}/configmaps`;
  await connect(host.kubeconfigPath).request("POST", configMaps, {
    metadata: { name },
    binaryData: { [jarFile]: jar },
  });
  return jarPodManifest(name, image.reference, command, target);
}

export async function removeJarPod(host: ClientHost, namespace: string, name: string): Promise<void> {
  const api = connect(host.kubeconfigPath);
  for (const kind of ["pods", "configmaps"]) await remove(api, `/api/v1/namespaces/${namespace}/${kind}/${name}`);
}

const imageNames: Record<JobTarget["version"], ImageName> = {
  "5.7.0": "hazelcast-5.7.0",
  "5.5.0": "hazelcast-5.5.0",
  "4.5.4": "hazelcast-jet-4.5.4",
};

const jarFile = "sample-job.jar";

export const engineFamily = ({ version }: JobTarget): EngineProduct => (version.startsWith("5.") ? "platform" : "jet");

/** Formats the fields as command-line arguments for the job. */
export function sampleJobArguments(job: SampleJob): string[] {
  return Object.entries(job).map(([field, value]) => `${field}=${value}`);
}

async function terminalPhase(api: KubeApi, path: string): Promise<string | undefined> {
  const { status } = (await api.request("GET", path)) as { status: { phase?: string } };
  return status.phase === "Succeeded" || status.phase === "Failed" ? status.phase : undefined;
}

async function assertSucceeded(api: KubeApi, path: string, phase: string): Promise<void> {
  if (phase === "Succeeded") return;
  const log = String(await api.request("GET", `${path}/log?tailLines=60`));
  throw new Error(`the engine's command line failed: ${log.trim()}`);
}

async function remove(api: KubeApi, path: string): Promise<void> {
  try {
    await api.request("DELETE", `${path}?gracePeriodSeconds=0`);
  } catch (error) {
    if (!(error instanceof ApiError && error.status === 404)) throw error;
  }
}

function jarPodManifest(name: string, image: string, command: readonly string[], target: JobTarget) {
  return {
    metadata: { name, labels: target.labels ?? {} },
    spec: {
      restartPolicy: "Never",
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      securityContext: {
        runAsNonRoot: true,
        runAsUser: 10001,
        runAsGroup: 10001,
        seccompProfile: { type: "RuntimeDefault" },
      },
      containers: [
        {
          name: "submit",
          image,
          imagePullPolicy: "IfNotPresent",
          command,
          resources: cpuShare,
          env: [
            {
              name: "JAVA_OPTS",
              value: ["-Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1", ...(target.javaOptions ?? [])].join(" "),
            },
          ],
          securityContext: {
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            capabilities: { drop: ["ALL"] },
          },
          volumeMounts: [
            { name: "job", mountPath: "/job", readOnly: true },
            { name: "tmp", mountPath: "/tmp" },
          ],
        },
      ],
      volumes: [
        { name: "job", configMap: { name } },
        { name: "tmp", emptyDir: {} },
      ],
    },
  };
}

/**
 * Reads the job's progress from its map. Returns undefined until the job has written its first number.
 * @throws Error if a value was not written by the sample job.
 */
async function readProgress(client: EngineClient, map = "out"): Promise<JobProgress | undefined> {
  return computeJobProgress((await client.entries(map)).map(([, value]) => value));
}

/** Computes the progress from the map's values, which have the form `n:count:ok|BAD:origin`. */
export function computeJobProgress(values: readonly unknown[]): JobProgress | undefined {
  if (values.length === 0) return undefined;
  const entries = values.map(parseEntry);
  const origin = Math.max(...entries.map((entry) => entry.origin));
  // A job that restarted from empty state gradually overwrites the previous job's entries. Count only the numbers of
  // the newest job.
  const current = entries.filter((entry) => entry.origin === origin);
  return {
    count: Math.max(...current.map((entry) => entry.number)) + 1,
    bad: entries.filter((entry) => !entry.ok).length,
    keys: entries.length,
    origin,
  };
}

function parseEntry(value: unknown): { number: number; ok: boolean; origin: number } {
  const [, number, ok, origin] = /^(\d+):\d+:(ok|BAD):(\d+)$/.exec(String(value)) ?? [];
  if (number === undefined) throw new Error(`"${value}" is not the sample job's; n:count:ok|BAD:origin is expected`);
  return { number: Number(number), ok: ok === "ok", origin: Number(origin) };
}

/**
 * Waits until the job has counted at least `count` numbers and written every key.
 * @throws Error on timeout.
 */
export async function waitForCount(
  client: EngineClient,
  expected: { readonly count: number; readonly keys: number; readonly map?: string; readonly timeoutMillis: number },
): Promise<JobProgress> {
  return until(
    `the job to count ${expected.count}`,
    async () => {
      const now = await readProgress(client, expected.map);
      return now && now.count >= expected.count && now.keys >= expected.keys ? now : undefined;
    },
    { timeoutMillis: expected.timeoutMillis, everyMillis: 500 },
  );
}
