import type { V1Job } from "@kubernetes/client-node";
import { PermanentFailure } from "../../../../test/cluster/run.ts";
import { poll } from "../../job-upgrade/engine-control.ts";
import type { Baseline } from "./baseline-context.ts";

interface HelperPod {
  readonly address: string | undefined;
  /** The termination message, once the container has succeeded. */
  readonly result: string | undefined;
}

export interface HelperJob {
  /** @throws Error with the termination message as soon as the pod has failed */
  waitFor<T>(what: string, everyMillis: number, probe: (pod: HelperPod) => Promise<T | undefined>): Promise<T>;
}

/** Creates a Kubernetes Job. It watches the Job's pod, whose container status changes before the Job's status does. */
export async function startHelper({ cluster, signal }: Baseline, job: V1Job): Promise<HelperJob> {
  const { api, namespace } = cluster.handle;
  const name = job.metadata?.name;
  await api.request("POST", `/apis/batch/v1/namespaces/${namespace}/jobs`, job);
  const readPod = (): HelperPod => {
    const pod = cluster.pods().find(({ metadata }) => metadata.labels?.["batch.kubernetes.io/job-name"] === name);
    const ended = pod?.status.containerStatuses?.[0]?.state?.terminated;
    if (ended && ended.exitCode !== 0) throw new PermanentFailure(`the Job ${name} failed: ${ended.message}`);
    return { address: pod?.status.podIP, result: ended && (ended.message ?? "") };
  };
  return {
    waitFor: (what, everyMillis, probe) =>
      poll(`Job ${name}: ${what}`, { everyMillis, signal }, async () => probe(readPod())),
  };
}
