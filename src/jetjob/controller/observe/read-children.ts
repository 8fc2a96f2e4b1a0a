/** Reads the ledger and the helpers of a JetJob. */

import type { V1ConfigMap, V1Job, V1Pod } from "@kubernetes/client-node";
import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import { jobChildNames, jobLabel } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { type KubeObject, keyOf, resources } from "../../../kube/resource-types.ts";
import { getUncached } from "../../../runtime/ensure-child.ts";
import { jobPodCreationWarning, listObjectEvents, mountWarning } from "../../../runtime/read-warning-events.ts";
import type { JobLedgerReading } from "../../core/ledger/ledger.ts";
import { readLedgerConfigMap } from "../../core/ledger/read-config-map.ts";
import { helperFacts } from "../../core/model/helper-facts.ts";
import type { HelperFacts } from "../../core/model/observation.ts";
import type { JobControllerDependencies } from "../dependencies.ts";
import { byJetJob } from "../informer-caches.ts";
import type { JobState } from "../per-job-state.ts";
import type { Depth } from "./read-engine-facts.ts";

export interface LedgerObject {
  readonly configMap: V1ConfigMap | undefined;
  readonly reading: JobLedgerReading;
}

/**
 * For this long after the controller has written the ledger, it uses the written version instead of an older cached
 * one. If the ConfigMap is deleted in that time, a routine observation notices it only afterward.
 */
const ownWriteMillis = 10_000;

/**
 * Before an effect, the ledger is read from the API server. An engine command has no precondition, so it must not be
 * based on a ledger that a write with an unknown outcome has replaced.
 */
export async function readLedgerObject(
  deps: JobControllerDependencies,
  { jetJob, state, depth }: { readonly jetJob: JetJob; readonly state: JobState; readonly depth: Depth },
  signal: AbortSignal,
): Promise<LedgerObject> {
  const { namespace } = jetJob.metadata;
  const name = jobChildNames(jetJob.metadata.name).ledger;
  if (depth === "BeforeEffect") {
    const found = await getUncached(deps.client, { resource: resources.configMaps, namespace, name }, signal);
    return interpret(jetJob, found as V1ConfigMap | undefined);
  }
  const cached = interpret(jetJob, deps.caches.configMaps.get(namespace, name));
  const epoch = cached.reading.kind === "ledger" ? cached.reading.ledger.epoch : 0;
  const { written } = state;
  if (written && written.epoch > epoch && deps.clock.monotonic() - written.at < ownWriteMillis) {
    return interpret(jetJob, written.configMap);
  }
  state.written = undefined;
  return cached;
}

function interpret(jetJob: JetJob, configMap: V1ConfigMap | undefined): LedgerObject {
  return { configMap, reading: readLedgerConfigMap(jetJob, configMap) };
}

export function isUnownedChild(jetJob: JetJob, configMap: V1ConfigMap | undefined): boolean {
  const { labels, ownerReferences = [] } = configMap?.metadata ?? {};
  return labels?.[jobLabel.job] === jetJob.metadata.name && !ownerReferences.some(({ controller }) => controller);
}

export function findUnownedConfigMap({ caches }: JobControllerDependencies, jetJob: JetJob): string | undefined {
  const { ledger, launcher } = jobChildNames(jetJob.metadata.name);
  return (jetJob.spec.deletionPolicy === "Retain" ? [launcher] : [ledger, launcher]).find((name) =>
    isUnownedChild(jetJob, caches.configMaps.get(jetJob.metadata.namespace, name)),
  );
}

export function readHelpers(
  deps: JobControllerDependencies,
  jetJob: JetJob,
  signal: AbortSignal,
): Promise<HelperFacts[]> {
  const { jobs, pods } = deps.caches;
  const read = async (job: V1Job & KubeObject) => {
    const [pod] = pods.ownedBy(job.metadata.uid ?? "");
    return helperFacts(jetJob, { job, pod, warning: await readWarning(deps, job, pod, signal) }, deps.now());
  };
  return Promise.all(jobs.byIndex(byJetJob, keyOf(jetJob)).map(read));
}

/** Kubernetes explains a pod that is not created, or whose ConfigMap is missing, only in an event. */
const explainAfterMillis = 15_000;

async function readWarning(
  { client, now }: JobControllerDependencies,
  { metadata, status }: V1Job & KubeObject,
  pod: V1Pod | undefined,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { namespace = "", name, uid = "", creationTimestamp = "" } = metadata;
  if (now() - Date.parse(creationTimestamp) < explainAfterMillis || status?.conditions?.length) return undefined;
  if (!pod) return jobPodCreationWarning(await listObjectEvents(client, namespace, { kind: "Job", name, uid }, signal));
  if (pod.status?.phase !== "Pending") return undefined;
  const involved = { kind: "Pod", name: pod.metadata?.name ?? "", uid: pod.metadata?.uid ?? "" };
  return mountWarning(await listObjectEvents(client, namespace, involved, signal));
}
