import type { V1Job, V1Pod } from "@kubernetes/client-node";
import type { ArchiveResult } from "../../../api/archive/result.ts";
import { taskArguments } from "../../../api/archive/task.ts";
import { findCondition } from "../../../api/common/condition-and-blocker-entries.ts";
import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { archiveContainerName, uploadContainerName } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { usesArchive } from "../../../api/jetcluster/spec/lossless-restart.ts";
import { isUncheckedExpiry } from "../../../api/jetcluster/unchecked-kinds.ts";
import { describeUncheckedExpiry } from "../../../jetcluster/core/messages/describe-dropped-data.ts";
import type { ArchiveJobFacts } from "../../../jetcluster/core/model/archive/archive-pvc-and-job-types.ts";
import { backupFacts } from "../../../jetcluster/core/model/archive/read-archive-pvc-and-jobs.ts";
import { fullBackupId } from "../../../jetcluster/core/model/archive/restore-request-annotation.ts";
import { containerOutcome } from "../../../jetcluster/core/model/pods/helper-pod-outcome.ts";
import { formatCount, formatSize } from "../../../lib/format-numbers.ts";
import { printableText } from "../../../terminal/escape-control-characters.ts";
import { findIncompleteMap, hasJobsOnHold, reportsPartialLoss } from "../../../views/blockers-and-risks.ts";
import type { Session } from "../../api-server-session.ts";
import {
  type BackupCronJob,
  createJob,
  type JobRef,
  podStartMillis,
  readBackupCronJob,
  readJob,
  readPodRefusal,
  readProgressLine,
} from "../../backup/helper-kubernetes-job.ts";
import { createProgressPrinter, poll, type ShowProgress } from "../../backup/poll-and-print-progress.ts";
import { defineCommand } from "../../command-definition.ts";
import { Refused } from "../../errors.ts";
import { namespacedName, readCluster } from "../../fetch-clusters.ts";
import { formatJson } from "../../terminal-output-formatting.ts";

export const backupCreate = defineCommand({
  name: "backup create",
  description: "makes a backup of the running cluster and waits for the result",
  details: "The backup is uploaded if spec.backup.to is set. It continues if you interrupt this command.",
  positionals: [{ name: "NAME", required: true }],
  options: {},
  examples: ["kubectl jet backup create orders"],
  accepts: { json: true },
  async run({ connect, positionals: [word = ""], terminal, json }) {
    const session = connect();
    const show = createProgressPrinter(terminal);
    const { cluster, cronJob } = await waitUntilReadyForBackup(session, word, show);
    if (reportsPartialLoss(cluster)) show("Part of the state may be lost, so this backup may be incomplete.");
    const backedUp = findCondition(cluster, "BackedUp");
    if (findIncompleteMap(cluster) || (hasJobsOnHold(cluster) && backedUp?.status === "False")) show(backedUp?.message);
    const job = await createJob(session, jobFromCronJob(cronJob));
    show(`Started the Job ${job.name}.`);
    const result = await followBackup(session, job, show);
    const journals = result.dropped?.filter((item) => !isUncheckedExpiry(item)) ?? [];
    const unchecked = result.dropped?.filter(isUncheckedExpiry) ?? [];
    if (journals.length > 0) show(`The backup had to leave out ${journals.join(", ")}.`);
    if (unchecked.length > 0) show(describeUncheckedExpiry(unchecked));
    if (await overlapsOperation(session, word, result)) show(overlapWarning);
    const { generation: number, nonce, entries, jobs, storedBytes, location, since: time } = result;
    if (json) {
      const { namespace, name } = cluster.metadata;
      const id = fullBackupId({ kind: "backup", number, nonce });
      await terminal.print(formatJson({ namespace, name, id, time, jobs, entries, storedBytes, location }));
      return 0;
    }
    const contents = `${formatCount(jobs, "job")}, ${entries} entries, ${formatSize(storedBytes ?? result.bytes)}`;
    const places = location === undefined ? "on the volume" : `on the volume and in ${printableText(location)}`;
    await terminal.print(`${namespacedName(cluster)}: backup-${number} (${contents}) is ${places}\n`);
    return 0;
  },
});

const overlapWarning =
  "An operation ran during this backup, so the operator may not count it as the latest usable one. " +
  "Make another backup when the cluster is Ready.";

/** An operation can begin just after the CronJob was read. The backup's result stands even if this check fails. */
async function overlapsOperation(session: Session, word: string, { since = "" }: ArchiveResult): Promise<boolean> {
  const { operation, lastOperation } = (await readCluster(session, word).catch(() => undefined))?.status ?? {};
  return operation !== undefined || Date.parse(lastOperation?.finishedAt ?? "") > Date.parse(since);
}

/** How long to wait for the operator to update the CronJob after a spec edit or the end of an operation. */
const cronJobUpdateMillis = 15_000;
/** How long to wait for JetJobs to release the cluster's lock. */
const jobLockMillis = 600_000;

function waitUntilReadyForBackup(
  session: Session,
  word: string,
  show: ShowProgress,
): Promise<{ cluster: JetCluster; cronJob: BackupCronJob }> {
  let lastLockedMillis = 0;
  return poll(session, async (waitedMillis) => {
    const cluster = await readCluster(session, word);
    rejectIfStoppedOrStateLost(session, cluster);
    const holder = cluster.status?.jobLock?.name;
    if (holder !== undefined) {
      const cause = `JetJob ${holder} is replacing its job`;
      if (waitedMillis >= jobLockMillis)
        throw new Refused(`${namespacedName(cluster)} cannot be backed up while ${cause}`);
      show(`Waiting, because ${cause}`);
      lastLockedMillis = waitedMillis;
      return undefined;
    }
    const isObserved = cluster.status?.observedGeneration === cluster.metadata.generation;
    const cronJob = isObserved || !usesArchive({ cluster }) ? await readBackupCronJob(session, cluster) : undefined;
    if (cronJob && makesCompleteBackups(cronJob, cluster)) return { cluster, cronJob };
    if (waitedMillis - lastLockedMillis < cronJobUpdateMillis) return undefined;
    const cause = isObserved
      ? findCondition(cluster, "Ready")?.message
      : "The operator has not processed the spec yet.";
    const later = cluster.status?.operation
      ? "its operation has ended"
      : "it is Ready and no map or job is being restored";
    throw new Refused(`${namespacedName(cluster)} cannot be backed up now; try again when ${later}. ${cause ?? ""}`);
  });
}

function rejectIfStoppedOrStateLost(session: Session, cluster: JetCluster): void {
  const { namespace, name } = cluster.metadata;
  if (cluster.spec.suspend || cluster.spec.replicas === 0) {
    const start = session.plugin(`start ${name} -n ${namespace}`);
    throw new Refused(
      `${namespacedName(cluster)} is stopped or stopping, and a backup needs a running cluster: ${start}`,
    );
  }
  if (findCondition(cluster, "StateLost")?.status !== "True") return;
  const why = session.plugin(`why ${name} -n ${namespace}`);
  throw new Refused(
    `${namespacedName(cluster)} has lost state, and a new backup could displace a good one. Decide how to continue first: ${why}`,
  );
}

/**
 * Returns whether the CronJob has the cluster ID and, if a bucket is configured, the upload container. During an
 * operation, the operator removes both from the CronJob and ignores the backups that the CronJob makes. During a possible
 * loss, it removes only the upload.
 */
function makesCompleteBackups({ object, task }: BackupCronJob, cluster: JetCluster): boolean {
  const { containers = [] } = object.spec?.jobTemplate.spec?.template.spec ?? {};
  const uploads = containers.some(({ name }) => name === uploadContainerName);
  const mayBeWithheld = reportsPartialLoss(cluster) || hasJobsOnHold(cluster);
  const isUploadCurrent = uploads === (cluster.spec.backup?.to !== undefined) || mayBeWithheld;
  return task.clusterId !== undefined && isUploadCurrent;
}

/** Builds a Job as `kubectl create job --from` does, but not as a default backup. The operator recognizes a backup by its owner. */
function jobFromCronJob(cronJob: BackupCronJob): V1Job {
  // In the clone too, `container` is a part of `object`.
  const { object, container, task } = structuredClone(cronJob);
  container.args = taskArguments({ ...task, default: undefined });
  const { name = "", uid = "" } = object.metadata ?? {};
  const { metadata, ...template } = object.spec?.jobTemplate ?? {};
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: {
      generateName: `${name}-manual-`,
      labels: { ...metadata?.labels },
      annotations: { ...metadata?.annotations, "cronjob.kubernetes.io/instantiate": "manual" },
      ownerReferences: [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }],
    },
    ...template,
  };
}

const usualStartMillis = 20_000;
const unexplainedWait = "it may be waiting for its image, a volume, a Secret or a quota";

function followBackup(session: Session, ref: JobRef, show: ShowProgress): Promise<ArchiveResult> {
  let lastActiveMillis = 0;
  return poll(session, async (waitedMillis) => {
    const found = await readJob(session, ref);
    if (!found)
      throw new Refused(
        `the Job ${ref.name} was deleted before it finished; a stop or restore cancels a running backup, and a JetJob one that does not start`,
      );
    const backup = backupFacts(found.job, found.pods);
    if (backup.phase === "Failed") throw new Refused(failureMessage(backup));
    if (backup.phase === "Succeeded") {
      if (backup.result) return backup.result;
      throw new Refused(`the Job ${ref.name} succeeded, but its result is unavailable; check kubectl jet backup list`);
    }
    const pod = found.pods.find(({ metadata }) => metadata?.name === backup.pod?.name);
    const delay = backup.unstarted?.why ?? (await readPodRefusal(session, found));
    if (!backup.unstarted) lastActiveMillis = waitedMillis;
    if (waitedMillis - lastActiveMillis > podStartMillis) {
      const describe = session.kubectl(
        `kubectl describe -n ${ref.namespace} ${pod ? `pod ${backup.pod?.name}` : `job ${ref.name}`}`,
      );
      const cause = delay ?? unexplainedWait;
      throw new Refused(`the backup has not started: ${cause}. Its Job keeps waiting; see ${describe}`);
    }
    show((await readProgress(session, backup, pod)) ?? describeDelay(delay, waitedMillis - lastActiveMillis));
    return undefined;
  });
}

function describeDelay(cause: string | undefined, waitedMillis: number): string | undefined {
  if (cause !== undefined) return `Waiting for the pod: ${cause}`;
  return waitedMillis > usualStartMillis ? `The pod has not started: ${unexplainedWait}.` : undefined;
}

function failureMessage({ problem = "its pod is gone", result }: ArchiveJobFacts): string {
  if (!result) return `the backup failed: ${problem}`;
  return `backup-${result.generation} is on the volume, but its upload failed: ${problem}`;
}

async function readProgress(
  session: Session,
  backup: ArchiveJobFacts,
  pod: V1Pod | undefined,
): Promise<string | undefined> {
  if (pod && containerOutcome(pod, archiveContainerName).state === "Running")
    return await readProgressLine(session, pod);
  if (backup.result) return "Uploading the backup to the bucket.";
  return backup.problem && `An attempt failed and will be retried: ${backup.problem}`;
}
