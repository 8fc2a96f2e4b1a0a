import { randomBytes } from "node:crypto";
import { clusterHost } from "../../../cluster/cluster.ts";
import { cpuShare } from "../../../cluster/cpu-share.ts";
import { ApiError, connect, type KubeApi } from "../../../cluster/kube-watch.ts";
import { until } from "../../../cluster/run.ts";
import { ensureImage } from "../../../images/images.ts";

/** The settings of a busybox test pod. Only the name is required. The grace period defaults to one second. */
interface BusyboxPod {
  readonly name: string;
  readonly labels?: Readonly<Record<string, string>>;
  /** The script for `sh -c`. By default, the pod sleeps. */
  readonly script?: string;
  /** The PVC to mount at /data. */
  readonly claim?: string;
  readonly node?: string;
  readonly graceSeconds?: number;
}

/** A namespace for one test file, with helpers for running pods in it. */
export interface PodNamespace {
  readonly name: string;
  readonly api: KubeApi;
  /** Returns the path of a core API collection in this namespace. */
  path(plural: string): string;
  create(pod: BusyboxPod): Promise<void>;
  /**
   * Waits until the pod is Ready.
   * @returns its IP address.
   */
  ready(pod: string): Promise<string>;
  /**
   * Creates the pod and waits until it is Ready.
   * @returns its IP address.
   */
  run(pod: BusyboxPod): Promise<string>;
  /** Creates a PVC of the storage class `standard`. */
  claim(name: string): Promise<void>;
  /**
   * Runs a shell script in the pod.
   * @returns its output, including standard error.
   * @throws CommandFailed, or Error if the connection broke before the script ended.
   */
  shell(pod: string, script: string): Promise<string>;
  /** Deletes the pod and waits until it is gone. */
  remove(pod: string): Promise<void>;
  apply(objects: readonly object[]): Promise<void>;
  /** Deletes the namespace and waits until everything in it is gone. */
  end(): Promise<void>;
}

const waitOptions = { timeoutMillis: 120_000, everyMillis: 200 };

/**
 * Creates a namespace with a random suffix.
 * @throws Error if the cluster is down.
 */
export async function podNamespace(prefix: string): Promise<PodNamespace> {
  const { reference, tar } = await ensureImage("busybox", console.log);
  await clusterHost.importImage(tar);
  const api = connect(clusterHost.kubeconfigPath);
  const name = `${prefix}-${randomBytes(3).toString("hex")}`;
  await api.request("POST", "/api/v1/namespaces", { metadata: { name } });
  const account = `/api/v1/namespaces/${name}/serviceaccounts/default`;
  await until("the namespace's service account", () => api.request("GET", account), waitOptions);
  const path = (plural: string) => `/api/v1/namespaces/${name}/${plural}`;
  const create = async (pod: BusyboxPod) => {
    await api.request("POST", path("pods"), manifest(pod, reference));
  };
  const ready = (pod: string) =>
    until(`pod ${pod} to be ready`, () => readyAddress(api, `${path("pods")}/${pod}`), waitOptions);
  return {
    name,
    api,
    path,
    create,
    ready,
    async run(pod) {
      await create(pod);
      return ready(pod.name);
    },
    async claim(claim) {
      const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
      await api.request("POST", path("persistentvolumeclaims"), { metadata: { name: claim }, spec });
    },
    shell: (pod, script) => shell(["-n", name, "exec", pod], script),
    remove: (pod) => removeAndWait(api, `${path("pods")}/${pod}`),
    async apply(objects) {
      const input = JSON.stringify({ apiVersion: "v1", kind: "List", items: objects });
      await clusterHost.kubectl(["-n", name, "apply", "-f", "-"], { input });
    },
    end: () => removeAndWait(api, `/api/v1/namespaces/${name}`),
  };
}

/**
 * Runs the script and prints an end marker after it. The marker is needed because kubectl reports an exec with a broken
 * connection as a success without output (kubernetes/kubectl#1726).
 */
async function shell(exec: readonly string[], script: string): Promise<string> {
  const mark = "<end>";
  const marked = `exec 2>&1; (${script}\n) && printf '${mark}'`;
  const output = await clusterHost.kubectl([...exec, "--", "sh", "-c", marked]);
  if (!output.endsWith(mark)) throw new Error(`the connection broke before the end of: ${script}`);
  return output.slice(0, -mark.length);
}

function manifest({ name, labels = {}, script, claim, node, graceSeconds = 1 }: BusyboxPod, image: string) {
  return {
    metadata: { name, labels: { app: name, ...labels } },
    spec: {
      terminationGracePeriodSeconds: graceSeconds,
      automountServiceAccountToken: false,
      securityContext: { runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001 },
      ...(node !== undefined && { nodeSelector: { "kubernetes.io/hostname": node } }),
      containers: [
        {
          name: "busybox",
          image,
          command: ["sh", "-c", script ?? "exec sleep 100000"],
          resources: cpuShare,
          volumeMounts: claim === undefined ? [] : [{ name: "data", mountPath: "/data" }],
        },
      ],
      volumes: claim === undefined ? [] : [{ name: "data", persistentVolumeClaim: { claimName: claim } }],
    },
  };
}

async function readyAddress(api: KubeApi, path: string): Promise<string | undefined> {
  const { status } = (await api.request("GET", path)) as {
    status: { podIP?: string; conditions?: { type: string; status: string }[] };
  };
  const ready = status.conditions?.find(({ type }) => type === "Ready")?.status === "True";
  return ready ? status.podIP : undefined;
}

async function removeAndWait(api: KubeApi, path: string): Promise<void> {
  const missing = async (answer: Promise<unknown>) => {
    try {
      await answer;
      return undefined;
    } catch (error) {
      if (error instanceof ApiError && error.status === 404) return true;
      throw error;
    }
  };
  if (await missing(api.request("DELETE", path))) return;
  await until(`${path} to be gone`, () => missing(api.request("GET", path)), waitOptions);
}
