import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type NodePlan, nodeStateDirectory } from "./paths.ts";
import { createProcessManager, type Processes, type ProcessRecord } from "./processes.ts";
import { run, succeeds, until } from "./run.ts";

/**
 * Starts the node's holder: a sleeping process that keeps a mount namespace alive. All components of the node share
 * that namespace, so that containerd sees the volumes that the kubelet mounts, and all mounts disappear when the holder
 * exits. State directories are bind-mounted over the paths that the programs expect.
 */
export async function startHolder(node: NodePlan): Promise<ProcessRecord> {
  const processes = nodeProcesses(node);
  const alive = processes.running("holder");
  if (alive) return alive;
  const holder = processes.start("holder", [
    "nsenter",
    `--net=/run/netns/${node.id}`,
    "unshare",
    "-m",
    "--propagation",
    "private",
    "sleep",
    "infinity",
  ]);
  await until("the holder's mount namespace", async () => ((await hasOwnMountNamespace(holder)) ? true : undefined), {
    timeoutMillis: 10_000,
    everyMillis: 20,
  });
  await mountAll(node, holder);
  return holder;
}

/** Returns the process records of a node's components. Those of the first node include the control plane. */
export function nodeProcesses(node: NodePlan): Processes {
  return createProcessManager(nodeStateDirectory(node), nodeStateDirectory(node));
}

/** Returns a command line that runs a program in the holder's mount and network namespaces. */
export function enterNamespaces(holder: ProcessRecord, ...argv: string[]): string[] {
  return ["nsenter", "-t", String(holder.pid), "-m", "-n", "--", ...argv];
}

async function hasOwnMountNamespace(holder: ProcessRecord): Promise<boolean> {
  const mounts = (pid: number | "self") => run(["readlink", `/proc/${pid}/ns/mnt`]);
  const command = readFileSync(`/proc/${holder.pid}/comm`, "utf8").trim();
  return command === "sleep" && (await mounts(holder.pid)) !== (await mounts("self"));
}

/** A marker file that is created last, inside the holder's mounts. It is missing if `up` was killed halfway. */
const mountsCompleteMarker = "/run/containerd/mounts-complete";

/** Whether the holder has all the mounts that the node's components need. */
export function mountsAreComplete(holder: ProcessRecord): boolean {
  return existsSync(`/proc/${holder.pid}/root${mountsCompleteMarker}`);
}

const bindMountPaths = ["/var/lib/kubelet", "/var/lib/containerd", "/var/log/pods", "/etc/cni/net.d"];
const tmpfsPaths = ["/run/containerd", "/run/netns", "/var/log/containers", "/var/lib/cni"];

/**
 * The sysctl values that the kubelet expects. They are bind-mounted over /proc/sys, because the kubelet would otherwise
 * set them for the whole machine.
 */
const kubeletSysctls: Record<string, string> = {
  "vm/overcommit_memory": "1",
  "vm/panic_on_oom": "0",
  "kernel/panic": "10",
  "kernel/panic_on_oops": "1",
  "kernel/keys/root_maxkeys": "1000000",
  "kernel/keys/root_maxbytes": "25000000",
};

async function mountAll(node: NodePlan, holder: ProcessRecord): Promise<void> {
  const state = nodeStateDirectory(node);
  const volumes = join(state, "..", "volumes");
  mkdirSync(volumes, { recursive: true });
  // Unmount inherited network namespace mounts. A copy here would keep that namespace alive after it is removed.
  const lines = [
    "mount --make-rshared /",
    "grep -E ' (/var)?/run/netns' /proc/self/mounts | cut -d' ' -f2 | sort -r | while read -r at; do umount -l \"$at\"; done",
  ];
  for (const path of [...bindMountPaths, ...tmpfsPaths]) mkdirSync(path, { recursive: true });
  for (const path of bindMountPaths) {
    const own = join(state, "root", path);
    mkdirSync(own, { recursive: true });
    lines.push(`mount --bind '${own}' '${path}'`);
  }
  for (const path of tmpfsPaths) lines.push(`mount -t tmpfs tmpfs '${path}'`);
  const settings = join(state, "sysctl");
  mkdirSync(settings, { recursive: true });
  for (const [name, value] of Object.entries(kubeletSysctls)) {
    const path = `/proc/sys/${name}`;
    if (!existsSync(path)) continue;
    const file = join(settings, name.replaceAll("/", "."));
    writeFileSync(file, `${value}\n`);
    lines.push(`mount --bind '${file}' '${path}'`);
  }
  lines.push(`touch ${mountsCompleteMarker}`);
  await run(enterNamespaces(holder, "sh", "-ec", lines.join("\n")));
}

const cgroupRoot = "/sys/fs/cgroup";

function isCgroupV2(): boolean {
  return existsSync(join(cgroupRoot, "cgroup.controllers"));
}

/** Creates the node's own cgroup root in every hierarchy. Only the node's pods run in it. */
export function makeCgroups(node: NodePlan): void {
  for (const directory of cgroupParents()) {
    const own = join(directory, node.id);
    if (!existsSync(own)) mkdirSync(own);
    for (const file of ["cpuset.cpus", "cpuset.mems"]) {
      const parent = join(directory, file);
      const child = join(own, file);
      if (!isCgroupV2() && existsSync(parent) && existsSync(child)) writeFileSync(child, readFileSync(parent));
    }
    for (const [file, weight] of Object.entries(cpuWeights)) {
      if (existsSync(join(own, file))) writeFileSync(join(own, file), weight);
    }
  }
}

/**
 * Gives the pods the CPU weight of three busy threads outside the cluster. With the default weight of one thread, three
 * members that normally form a cluster in 30 s take eight minutes next to a CPU-bound test. With eight times the
 * weight, busy members cause the API server or an operator outside the cluster to lose its lease.
 */
const cpuWeights = { "cpu.shares": "3072", "cpu.weight": "300" };

function cgroupParents(): string[] {
  return cgroupHierarchies().filter((path) => !path.endsWith("/unified"));
}

function cgroupHierarchies(): string[] {
  if (isCgroupV2()) return [cgroupRoot];
  return readdirSync(cgroupRoot)
    .map((name) => join(cgroupRoot, name))
    .filter((path) => existsSync(join(path, "cgroup.procs")));
}

/** Kills the processes that remain in the node's cgroup root, which can only be pods, and removes the directories. */
export async function removeCgroups(node: NodePlan): Promise<void> {
  for (const parent of cgroupHierarchies()) {
    const own = join(parent, node.id);
    if (!existsSync(own)) continue;
    for (const pid of pidsBelow(own)) await succeeds(["kill", "-KILL", pid]);
    await until(
      `${own} to be empty`,
      async () => {
        for (const directory of directoriesBelow(own)) await succeeds(["rmdir", directory]);
        return existsSync(own) ? undefined : true;
      },
      { timeoutMillis: 15_000, everyMillis: 100 },
    );
  }
}

function directoriesBelow(directory: string): string[] {
  const entries = unlessRemoved(() => readdirSync(directory, { withFileTypes: true }));
  const children = entries.filter((entry) => entry.isDirectory());
  return [...children.flatMap((child) => directoriesBelow(join(directory, child.name))), directory];
}

function pidsBelow(directory: string): string[] {
  return directoriesBelow(directory).flatMap((path) =>
    unlessRemoved(() => readFileSync(join(path, "cgroup.procs"), "utf8").split("\n").filter(Boolean)),
  );
}

/** The runtime removes the cgroup of a container that has just exited, possibly while we read it. */
function unlessRemoved<T>(read: () => T[]): T[] {
  try {
    return read();
  } catch (error) {
    if (["ENOENT", "ENODEV"].includes((error as NodeJS.ErrnoException).code ?? "")) return [];
    throw error;
  }
}
