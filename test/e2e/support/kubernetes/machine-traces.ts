import { existsSync, readdirSync, readFileSync } from "node:fs";
import { run } from "../../../cluster/run.ts";

/**
 * Lists everything on this machine that belongs to the disposable cluster with this name prefix and these address
 * ranges, as `kind: what` lines. It inspects the machine itself instead of the cluster's records.
 */
export async function findClusterTraces(
  id: string,
  stateDirectory: string,
  ranges: readonly string[],
): Promise<string[]> {
  const named = new RegExp(`\\b${id}[0-9]?\\b`);
  const starts = ranges.map((range) => range.replace(/(\.0)*\/\d+$/, "."));
  const lines = async (...argv: string[]) => (await run(argv)).split("\n");
  const belongsToCluster = (line: string) => named.test(line) || starts.some((start) => line.includes(start));
  return [
    ...(await lines("ip", "netns")).filter(belongsToCluster).map((line) => `network namespace: ${line}`),
    ...(await lines("ip", "-o", "link")).filter(belongsToCluster).map((line) => `link: ${line}`),
    ...(await lines("ip", "route", "show", "table", "all")).filter(belongsToCluster).map((line) => `route: ${line}`),
    ...(await lines("nft", "list", "ruleset")).filter(belongsToCluster).map((line) => `packet rule: ${line}`),
    ...["/run/netns", "/etc/netns"].flatMap((directory) =>
      namesIn(directory)
        .filter(belongsToCluster)
        .map((name) => `file: ${directory}/${name}`),
    ),
    ...namesIn("/sys/fs/cgroup").flatMap((hierarchy) =>
      namesIn(`/sys/fs/cgroup/${hierarchy}`)
        .filter(belongsToCluster)
        .map((name) => `cgroup: ${hierarchy}/${name}`),
    ),
    ...processes(stateDirectory, id),
  ];
}

function namesIn(directory: string): string[] {
  try {
    return existsSync(directory) ? readdirSync(directory) : [];
  } catch {
    return [];
  }
}

/**
 * Finds the cluster's processes and mounts from the command line, cgroup and mount table of every process on the
 * machine.
 */
function processes(stateDirectory: string, id: string): string[] {
  const read = (pid: string, file: string) => {
    try {
      return readFileSync(`/proc/${pid}/${file}`, "utf8").replaceAll("\0", " ");
    } catch {
      return "";
    }
  };
  const mounted = new RegExp(`${stateDirectory}/|/netns/${id}([23]|-outside)? `);
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => [
      ...(read(pid, "cmdline").includes(`${stateDirectory}/`) ? [`process: ${pid} ${read(pid, "cmdline")}`] : []),
      ...(new RegExp(`:/${id}[23]?/`).test(read(pid, "cgroup")) ? [`pod process: ${pid} ${read(pid, "cmdline")}`] : []),
      ...(mounted.test(read(pid, "mountinfo")) ? [`mount: seen by ${pid}`] : []),
    ]);
}
