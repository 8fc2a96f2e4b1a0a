import { clusterHost } from "../../../cluster/cluster.ts";
import { cpuShare } from "../../../cluster/cpu-share.ts";

export interface ServerPod {
  readonly namespace: string;
  /** The name of both the pod and its Service. */
  readonly name: string;
  readonly image: string;
  readonly command?: readonly string[];
  /** The pod is ready when the first port accepts connections. */
  readonly ports: readonly [number, ...number[]];
}

/**
 * Starts a pod that meets the restricted Pod Security level, with a Service, and waits until it is ready.
 * @throws Error with the pod's log if it is not ready within five minutes.
 */
export async function startServerPod({ namespace, name, image, command, ports }: ServerPod): Promise<void> {
  const metadata = { name, namespace, labels: { app: name } };
  const container = {
    name,
    image,
    command,
    resources: cpuShare,
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
    readinessProbe: { tcpSocket: { port: ports[0] }, periodSeconds: 2, failureThreshold: 30 },
  };
  const specs = {
    Service: { selector: metadata.labels, ports: ports.map((port) => ({ name: `port-${port}`, port })) },
    Pod: {
      containers: [container],
      restartPolicy: "Never",
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      terminationGracePeriodSeconds: 0,
      securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
    },
  };
  const items = Object.entries(specs).map(([kind, spec]) => ({ apiVersion: "v1", kind, metadata, spec }));
  await clusterHost.kubectl(["apply", "-f", "-"], { input: JSON.stringify({ apiVersion: "v1", kind: "List", items }) });
  try {
    const wait = ["wait", "-n", namespace, `pod/${name}`, "--for=condition=Ready", "--timeout=5m"];
    await clusterHost.kubectl(wait, { timeoutMillis: 320_000 });
  } catch (error) {
    const log = await clusterHost.kubectl(["logs", "-n", namespace, name, "--tail=60"]).catch(String);
    throw new Error(`the pod ${name} is not ready:\n${log}`, { cause: error });
  }
}
