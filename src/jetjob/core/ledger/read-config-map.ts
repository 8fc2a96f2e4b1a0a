import type { V1ConfigMap } from "@kubernetes/client-node";
import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import { jobLabel, jobNameOf } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { type JobLedgerReading, ledgerKey, readJobLedger } from "./ledger.ts";

/** A ledger without an owner is taken over, because it was retained or a backup tool has restored it. */
export function readLedgerConfigMap({ metadata, spec }: JetJob, configMap: V1ConfigMap | undefined): JobLedgerReading {
  if (!configMap) return { kind: "absent" };
  const owner = configMap.metadata?.ownerReferences?.find(({ controller }) => controller === true);
  const isOwn = owner ? owner.uid === metadata.uid : configMap.metadata?.labels?.[jobLabel.job] === metadata.name;
  if (!isOwn) return { kind: "foreign" };
  const reading = readJobLedger(configMap.data?.[ledgerKey]);
  if (reading.kind !== "ledger") return reading;
  const { retainedIn = spec.cluster, jobName = metadata.name } = reading.ledger;
  if (retainedIn !== spec.cluster) return { kind: "foreign", retainedIn };
  return jobName === jobNameOf({ metadata, spec }) ? reading : { kind: "foreign", jobName };
}
