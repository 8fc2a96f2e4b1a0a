import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";

/** The pod fields that are needed to find the engine process on this machine. */
export interface EnginePod {
  readonly status: {
    readonly containerStatuses?: readonly { readonly name: string; readonly containerID?: string }[];
  };
}

/**
 * Returns the host PID of the first process in each pod's engine container, or undefined unless all of them are
 * running. It reads /proc, which takes milliseconds, because some operator steps are no longer than a request to
 * containerd.
 */
export function engineProcesses(pods: readonly EnginePod[], proc = "/proc"): readonly number[] | undefined {
  const containers = pods.map(engineContainer);
  const found = new Map<string, number>();
  for (const pid of readdirSync(proc).filter((name) => /^\d+$/.test(name))) {
    const groups = readProcFile(join(proc, pid, "cgroup"));
    const container = containers.find((id) => id !== undefined && groups.includes(id));
    if (container !== undefined && isFirstAndAlive(readProcFile(join(proc, pid, "status"))))
      found.set(container, Number(pid));
  }
  const pids = containers.flatMap((id) => found.get(id ?? "") ?? []);
  return pids.length === pods.length ? pids : undefined;
}

/**
 * Sends a signal to every process in the engine containers of these pods, as the node would. The engine is a child of
 * the container's first process.
 * @returns false, without sending any signal, unless all containers are running.
 */
export function signalMembers(pods: readonly EnginePod[], signal: NodeJS.Signals): boolean {
  const first = engineProcesses(pods);
  for (const pid of first ? listContainerPids(pods) : []) {
    try {
      process.kill(pid, signal);
    } catch {
      // The process has already exited.
    }
  }
  return first !== undefined;
}

/**
 * Lists the PIDs in the engine containers, with each container's first process last. When that process exits, the
 * kernel kills the others, and their PIDs may be reused.
 */
function listContainerPids(pods: readonly EnginePod[]): readonly number[] {
  const containers = pods.flatMap((pod) => engineContainer(pod) ?? []);
  const isInContainer = (pid: string) => {
    const groups = readProcFile(join("/proc", pid, "cgroup"));
    return containers.some((id) => groups.includes(id));
  };
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name) && isInContainer(name));
  return pids.map(Number).sort((a, b) => b - a);
}

/** Extracts the ID from `containerd://<id>`. The container's cgroup is named after this ID. */
function engineContainer({ status }: EnginePod): string | undefined {
  const engine = status.containerStatuses?.find(({ name }) => name === "engine");
  return engine?.containerID?.split("//")[1];
}

/**
 * Whether this is a live first process of a container. Its last NSpid entry is 1, because a container has its own PID
 * namespace. A killed process may still be listed.
 */
function isFirstAndAlive(status: string): boolean {
  return /^NSpid:.*\s1$/m.test(status) && !/^State:\s+[ZX]/m.test(status);
}

/** Returns an empty string if the process has exited. */
function readProcFile(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}
