import { connect } from "../../../cluster/kube-watch.ts";
import { until } from "../../../cluster/run.ts";
import type { ClientHost } from "../clients/clients.ts";
import { engineFamily, type JobTarget, jarPath, jarPod, removeJarPod } from "../jobs/sample-job.ts";

const name = "holdings";
const engineHome = { platform: "/opt/hazelcast", jet: "/opt/hazelcast-jet" } as const;

export type Holdings = Readonly<Record<string, string>>;

/** Parses the program's output into the contents of each object, keyed by `kind/name`. */
export function parseHoldings(log: string): Holdings {
  return Object.fromEntries([...log.matchAll(/^holds (.*)=(.*)$/gm)].map(([, what = "", held = ""]) => [what, held]));
}

/**
 * Uses the engine's Java client to create one of every data structure and three jobs for each processing guarantee
 * (`fill`), or only to inspect them (`show`).
 * @returns a value for each `kind/name`: the amount that a data structure holds, or the time at which a job began to
 * count.
 * @throws Error if the program fails.
 */
export async function runHoldingsProgram(
  host: ClientHost,
  target: JobTarget,
  mode: "fill" | "show",
): Promise<Holdings> {
  const classPath = `${engineHome[engineFamily(target)]}/lib/*:${jarPath}`;
  const java = ["java", "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classPath];
  const command = [...java, "sample.Holdings", target.clusterName, target.address, jarPath, mode];
  const pods = `/api/v1/namespaces/${target.namespace}/pods`;
  const api = connect(host.kubeconfigPath);
  try {
    await api.request("POST", pods, await jarPod(host, target, { name, command }, () => undefined));
    const ended = async () => {
      const { status } = (await api.request("GET", `${pods}/${name}`)) as { status: { phase?: string } };
      return status.phase === "Succeeded" || status.phase === "Failed" ? status.phase : undefined;
    };
    const phase = await until(`${name} to ${mode}`, ended, { timeoutMillis: 180_000, everyMillis: 500 });
    const log = String(await api.request("GET", `${pods}/${name}/log`));
    if (phase === "Failed") throw new Error(`${name}: ${log.slice(-4_000)}`);
    return parseHoldings(log);
  } finally {
    await removeJarPod(host, target.namespace, name);
  }
}
