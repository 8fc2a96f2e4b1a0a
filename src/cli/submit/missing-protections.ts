/** By default, the engine gives a JAR's job neither a processing guarantee nor split-brain protection. SQL jobs get both from the operator. */

import type { V1ConfigMap } from "@kubernetes/client-node";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { jobChildNames } from "../../api/jetjob/labels-annotations-and-names.ts";
import { ledgerKey, readJobLedger } from "../../jetjob/core/ledger/ledger.ts";
import { resources } from "../../kube/resource-types.ts";
import type { Session } from "../api-server-session.ts";
import { readCluster } from "../fetch-clusters.ts";

/** What the running job has. A field is undefined if that is not known. */
interface Protections {
  readonly processingGuarantee?: boolean | undefined;
  readonly splitBrainProtection?: boolean | undefined;
}

const protections = [
  {
    field: "processingGuarantee",
    name: "processing guarantee",
    advice:
      "Without one, a streaming job loses its state at every restart, and an upgrade waits until you let it start empty. " +
      "Submit it with --guarantee=ExactlyOnce, or with --guarantee=None if it needs none.",
  },
  {
    field: "splitBrainProtection",
    name: "split-brain protection",
    advice:
      "Without it, a job can run on both sides of a network split and repeat its output. " +
      "Submit it with --split-brain-protection, or with --split-brain-protection=false to accept that.",
  },
] as const;

/** Never fails, because the submission has succeeded, and it needs no permission to read ConfigMaps. */
export async function readProtections(session: Session, { metadata, spec, status }: JetJob): Promise<Protections> {
  const { client, namespace } = session;
  const ref = { resource: resources.configMaps, namespace, name: jobChildNames(metadata.name).ledger };
  const [configMap, cluster] = await Promise.all([
    client.get<V1ConfigMap>(ref).catch(() => undefined),
    readCluster(session, spec.cluster).catch(() => undefined),
  ]);
  const reading = readJobLedger(configMap?.data?.[ledgerKey]);
  const revision = reading.kind === "ledger" ? reading.ledger.job?.revision : undefined;
  return {
    processingGuarantee: status?.lastSnapshot ? true : revision?.takesSnapshots,
    splitBrainProtection: cluster?.status?.jobs?.find(({ id }) => id === status?.jobId)?.protected,
  };
}

/** Returns a line for each protection that the job may lack. A value in the spec is the user's decision, and gets none. */
export function describeMissingProtections({ spec }: JetJob, found: Protections): string {
  return protections
    .filter(({ field }) => spec.jar && spec.config?.[field] === undefined && !found[field])
    .map(({ field, name, advice }) =>
      found[field] === false
        ? `Warning: the job has no ${name}. ${advice}\n`
        : `Note: the job has no ${name} unless its JobConfig sets that. ${advice}\n`,
    )
    .join("");
}
