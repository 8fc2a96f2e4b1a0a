/** The checks of the JetCluster that `submit` makes before it uploads or changes anything. */

import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { jobNameOf } from "../../api/jetjob/labels-annotations-and-names.ts";
import { maxHeapShare, memoryLimitFor, roomForUpload } from "../../hazelcast/heap-capacity.ts";
import { patchCommand } from "../../jetcluster/core/messages/kubectl-commands.ts";
import { formatSize } from "../../lib/format-numbers.ts";
import type { Session } from "../api-server-session.ts";
import { createProgressPrinter, poll } from "../backup/poll-and-print-progress.ts";
import { Refused } from "../errors.ts";
import { namespacedName, readCluster } from "../fetch-clusters.ts";
import type { Terminal } from "../terminal-output-formatting.ts";
import type { JarFile } from "./read-jar-file.ts";
import type { Submission } from "./read-submissions.ts";

/** @throws Refused */
export function requireClusterAccepts(session: Session, cluster: JetCluster, { jar }: Submission): void {
  const { metadata, spec } = cluster;
  const title = namespacedName(cluster);
  if (!spec.jobs.allowJetJobs) {
    const command = session.kubectl(patchCommand(metadata, { jobs: { allowJetJobs: true } }));
    throw new Refused(
      `${title} does not allow JetJobs. To let everyone who can write one in this namespace run code in the members: ${command}`,
    );
  }
  if (jar && !spec.resourceUpload)
    throw new Refused(`${title} does not accept JARs; set its spec.resourceUpload to true`);
  if (spec.suspend || spec.replicas === 0) {
    throw new Refused(`${title} is stopped: ${session.plugin(`start ${metadata.name} -n ${metadata.namespace}`)}`);
  }
}

/**
 * A JetJob cannot change its job's name, so an existing one keeps the name that it has.
 * @param stored the JetJob as the submission would leave it
 * @throws Refused
 */
export function requireNoTwin(cluster: JetCluster, { name, spec: { jobName } }: Submission, stored: JetJob): void {
  if (jobName === undefined || jobName === jobNameOf(stored)) return;
  if (!cluster.status?.jobs?.some((job) => job.name === jobName)) return;
  throw new Refused(
    `the job ${jobName} already runs in ${namespacedName(cluster)}, and the job of the JetJob ${name} would run beside it; ` +
      "drop that job first, or pass another --name with --job-name",
  );
}

const readyMillis = 120_000;

/**
 * Waits until the cluster can take an upload. A port-forward bypasses the NetworkPolicy that keeps clients away from a
 * save or a restore, and a new cluster has no measurement of its heaps yet.
 * @throws Refused
 */
export function waitUntilUploadable(session: Session, known: JetCluster, terminal: Terminal): Promise<JetCluster> {
  const { name, namespace } = known.metadata;
  const show = createProgressPrinter(terminal);
  return poll(session, async (waitedMillis) => {
    const cluster = waitedMillis === 0 ? known : await readCluster(session, name);
    const { operation, memory } = cluster.status ?? {};
    if (!operation && memory) return cluster;
    const awaited = operation
      ? `the end of the cluster's operation ${operation.kind}`
      : "a measurement of the members' heaps";
    if (waitedMillis >= readyMillis)
      throw new Refused(`the upload needs ${awaited}: ${session.plugin(`why ${name} -n ${namespace}`)}`);
    show(`Waiting for ${awaited}`);
    return undefined;
  });
}

/** The engine unpacks the JAR for the job, and holds that twice while it forwards partition backups (UploadCheck.java). */
const unpackedCopies = 2;

/**
 * Also counts the room that the preparation will need, because the operator's own check may use a measurement from before the upload.
 * @throws Refused
 */
export function requireRoom(
  session: Session,
  { metadata, spec, status }: JetCluster,
  jar: JarFile,
  missingBytes: number,
): void {
  const members = status?.memory?.members ?? [];
  const [fullest] = members.toSorted((a, b) => roomForUpload(a) - roomForUpload(b));
  const share = Math.min(1, (spec.backupCount + 1) / members.length);
  const bytes = Math.ceil(share * (missingBytes + unpackedCopies * jar.content.length));
  if (!fullest || bytes <= roomForUpload(fullest)) return;
  const memory = memoryLimitFor(fullest.usedBytes + bytes, spec.jvm.heapPercent);
  const isTooFull = status?.conditions?.some(
    ({ type, reason }) => type === "MemorySafe" && reason === "NotEnoughMemory",
  );
  const caveat = isTooFull
    ? "The cluster is too full for a rolling update, so also follow its MemorySafe condition. "
    : "";
  throw new Refused(
    `${jar.name} was not uploaded: it needs about ${formatSize(bytes)} of each member's heap, and ${fullest.name} already uses ` +
      `${formatSize(fullest.usedBytes)} of ${formatSize(fullest.heapBytes)}, of which ${maxHeapShare * 100} % may be filled. ` +
      `${caveat}Use a smaller JAR, or add memory: ${session.kubectl(patchCommand(metadata, { resources: { limits: { memory } } }))}`,
  );
}
