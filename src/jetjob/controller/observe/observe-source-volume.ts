/** Finds out whether a helper may mount the archive volume of the cluster that `spec.startFrom.copy` names. */

import { childNames, label } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import type { JobLedger } from "../../core/ledger/ledger.ts";
import { importOfRollout } from "../../core/model/imported-state.ts";
import type { SourceVolume } from "../../core/model/observation.ts";
import type { JobControllerDependencies } from "../dependencies.ts";
import { sourcePodStartMillis } from "../timing.ts";

export function observeSourceVolume(
  { caches, now }: JobControllerDependencies,
  { metadata: { namespace } }: JetJob,
  ledger: JobLedger | undefined,
): SourceVolume | undefined {
  const name = ledger && importOfRollout(ledger)?.source.cluster;
  if (name === undefined) return undefined;
  // A deleted cluster has no spec that could allow access to its PVC.
  const source = caches.jetClusters.get(namespace, name);
  if (!source || source.metadata.deletionTimestamp !== undefined) return "NoCluster";
  if (!source.spec.jobs.allowJetJobs) return "NotAllowed";
  const claim = caches.persistentVolumeClaims.get(namespace, childNames(name).archiveClaim);
  if (!claim || claim.metadata.deletionTimestamp !== undefined) return "NoVolume";
  const pods = caches.pods
    .list(namespace)
    .filter(({ metadata }) => metadata?.labels?.[label.archiveOf] === name)
    .map(({ metadata, status }) => ({
      phase: status?.phase ?? "Pending",
      // A pod is Pending also while its init containers work.
      hasStarted: status?.initContainerStatuses?.some(({ state }) => state?.running ?? state?.terminated) ?? false,
      ageMillis: now() - new Date(metadata?.creationTimestamp ?? now()).getTime(),
    }))
    .filter(({ phase }) => phase === "Pending" || phase === "Running");
  if (
    pods.some(
      ({ phase, hasStarted, ageMillis }) => phase === "Pending" && !hasStarted && ageMillis > sourcePodStartMillis,
    )
  )
    return "Wanted";
  return pods.length > 0 ? "InUse" : undefined;
}
