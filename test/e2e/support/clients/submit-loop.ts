import { connect } from "../../../cluster/kube-watch.ts";
import { until } from "../../../cluster/run.ts";
import {
  engineFamily,
  type JobTarget,
  jarPath,
  jarPod,
  removeJarPod,
  type SampleJob,
  sampleJobArguments,
} from "../jobs/sample-job.ts";
import type { ClientHost } from "./clients.ts";

/**
 * A Java client that loops forever, submitting a job if it is absent and writing the entries that are absent from a
 * map.
 */
export interface SubmitLoop {
  /** Returns the client's log, which has a line for each failed round. */
  log(): Promise<string>;
  stop(): Promise<void>;
}

/** The map whose absent entries the client writes. The keys start at 0. */
interface LoopMap {
  readonly map: string;
  readonly entries: number;
}

const name = "submit-loop";
const engineHome = { platform: "/opt/hazelcast", jet: "/opt/hazelcast-jet" } as const;

/**
 * Starts the client and resolves when its pod is running. The client reports statistics in the map `loop`. `worked` is
 * the number of completed rounds. `silentFrom` and `silentTo` delimit the longest period without a response from the
 * cluster, in milliseconds since the epoch.
 */
export async function startSubmitLoop(
  host: ClientHost,
  target: JobTarget,
  job: SampleJob,
  { map, entries }: LoopMap,
): Promise<SubmitLoop> {
  const programArguments = [
    target.clusterName,
    target.address,
    jarPath,
    map,
    String(entries),
    ...sampleJobArguments(job),
  ];
  const classPath = `${engineHome[engineFamily(target)]}/lib/*:${jarPath}`;
  const java = ["java", "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classPath];
  const pod = await jarPod(
    host,
    target,
    { name, command: [...java, "sample.SubmitLoop", ...programArguments] },
    console.log,
  );
  const api = connect(host.kubeconfigPath);
  const pods = `/api/v1/namespaces/${target.namespace}/pods`;
  await api.request("POST", pods, pod);
  const running = async () => {
    const { status } = (await api.request("GET", `${pods}/${name}`)) as { status: { phase?: string } };
    return status.phase === "Running" ? true : undefined;
  };
  await until("the loop's pod to run", running, { timeoutMillis: 120_000, everyMillis: 500 });
  return {
    log: () => api.request("GET", `${pods}/${name}/log?tailLines=40`).then(String, String),
    stop: () => removeJarPod(host, target.namespace, name),
  };
}
