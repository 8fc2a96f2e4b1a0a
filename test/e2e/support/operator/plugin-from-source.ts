import { join } from "node:path";
import { clusterHost } from "../../../cluster/cluster.ts";
import { run } from "../../../cluster/run.ts";

/** Runs `kubectl jet` from its source, and returns what it prints. */
export function runPlugin(namespace: string, ...args: readonly string[]): Promise<string> {
  const argv = [process.execPath, join(import.meta.dirname, "../../../../src/kubectl-jet.ts"), ...args];
  return run([...argv, ...(args.includes("-n") ? [] : ["-n", namespace])], {
    env: { KUBECONFIG: clusterHost.kubeconfigPath },
    timeoutMillis: 540_000,
  });
}
