import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import type { Session } from "../api-server-session.ts";
import { listJetJobsOf } from "../jetjob/fetch-jet-jobs.ts";
import type { CatalogEntry } from "./backup-catalog-and-ids.ts";

/**
 * Warns about the JetJobs that a restore of this copy may leave without a job. Their state then exists only in newer
 * copies, which retention deletes. It is not certain, because a recreated JetJob can be newer than its job.
 */
export async function describeNewerJetJobs(
  session: Session,
  cluster: JetCluster,
  { shortId, content }: CatalogEntry,
): Promise<string[]> {
  const { namespace, name } = cluster.metadata;
  const copiedAt = Date.parse(content?.time ?? "");
  const newer = (await listJetJobsOf(session, cluster))
    .filter(({ status }) => status?.phase !== "Completed")
    .filter(({ metadata }) => Date.parse(metadata.creationTimestamp ?? "") > copiedAt)
    .map(({ metadata }) => metadata.name);
  if (newer.length === 0) return [];
  return [
    `Warning: these JetJobs are newer than ${shortId}, and will wait with StateLost if it lacks their jobs: ${newer.join(", ")}.`,
    "Their output in maps is set back too. To continue without a gap, find the newest copy from before this restore that is not doubtful.",
    "Unless the cluster is stopped or has lost state, that is the archive which this restore saves first.",
    "From it, first restore each map that only these jobs write to, and then their state:",
    `  ${session.plugin(`backup list ${name} -n ${namespace}`)}`,
    `  ${session.plugin(`backup restore ${name} ID -n ${namespace} --map=MAP --replace`)}`,
    ...newer.map((job) => `  ${session.plugin(`backup restore ${name} ID -n ${namespace} --job=${job}`)}`),
  ];
}
