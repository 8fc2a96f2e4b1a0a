/** Collects what is needed to investigate a failed end-to-end test or chaos run. */

import { existsSync, linkSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { clusterHost } from "./cluster.ts";
import { nodePlans, nodeStateDirectory, stateDirectory } from "./paths.ts";

const keptLogs = join(stateDirectory, "kept-pod-logs");

/** The kubelet deletes the logs of replaced pods and old containers. A hard link keeps each file, at no cost. */
export function keepPodLogs(): Disposable {
  const timer = setInterval(linkPodLogs, 1_000);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

function linkPodLogs(): void {
  for (const node of nodePlans) {
    const directory = join(nodeStateDirectory(node), "root/var/log/pods");
    try {
      const files = readdirSync(directory, { recursive: true, encoding: "utf8" });
      if (!existsSync(keptLogs)) mkdirSync(keptLogs);
      for (const file of files.filter((name) => name.endsWith(".log"))) {
        // After a rotation, another file has the same name.
        const link = join(
          keptLogs,
          `${file.slice(0, -4).replaceAll("/", "_")}_${statSync(join(directory, file)).ino}.log`,
        );
        if (!existsSync(link)) linkSync(join(directory, file), link);
      }
    } catch {
      // The node is not up yet, or the kubelet has just deleted a file. The next pass links the remaining ones.
    }
  }
}

/** Returns the kept log files that were written to since this time, each with the name of its pod. */
export function readPodLogs(since: number): { readonly pod: string; readonly text: string }[] {
  linkPodLogs();
  return filesSince(keptLogs, since).map((name) => ({
    pod: name.split("_")[1] ?? name,
    text: readFileSync(join(keptLogs, name), "utf8"),
  }));
}

function filesSince(directory: string, since: number): string[] {
  if (!existsSync(directory)) return [];
  return readdirSync(directory).filter((name) => statSync(join(directory, name)).mtimeMs >= since);
}

/** Saves the logs that pods and Kubernetes components have written to since this time, and the current objects. */
export async function saveLogs(directory: string, since: number): Promise<void> {
  mkdirSync(directory, { recursive: true });
  linkPodLogs();
  copyFiles(keptLogs, join(directory, "pods"), since);
  for (const node of nodePlans) copyFiles(join(nodeStateDirectory(node), "logs"), join(directory, node.name), since);
  const commands = {
    "events.txt": ["events"],
    "pods.txt": ["get", "pods", "-o=wide"],
    "objects.yaml": ["get", "jetclusters,jetjobs,statefulsets,poddisruptionbudgets,jobs,configmaps,pods", "-o=yaml"],
  };
  for (const [file, command] of Object.entries(commands)) {
    writeFileSync(
      join(directory, file),
      await clusterHost.kubectl([...command, "--all-namespaces"], { timeoutMillis: 30_000 }).catch(String),
    );
  }
}

/** Copies the content without the mode, because only root can read a pod's log and CI uploads it as another user. */
function copyFiles(from: string, to: string, since: number): void {
  for (const name of filesSince(from, since)) {
    mkdirSync(to, { recursive: true });
    writeFileSync(join(to, name), readFileSync(join(from, name)));
  }
}
