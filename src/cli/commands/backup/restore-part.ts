/** Implements `kubectl jet backup restore` with `--map` or `--job`, which leaves the cluster running. */

import type { V1Job } from "@kubernetes/client-node";
import { parse } from "yaml";
import * as z from "zod";
import { repairRun } from "../../../api/archive/restored-part.ts";
import { findCondition } from "../../../api/common/condition-and-blocker-entries.ts";
import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { annotation, asUserEdit, childNames } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { jobNameOf } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { startFromPatch } from "../../../api/jetjob/start-from.ts";
import { partialRestoreFacts } from "../../../jetcluster/core/model/archive/partial-restore.ts";
import { backupFacts } from "../../../jetcluster/core/model/archive/read-archive-pvc-and-jobs.ts";
import {
  fullBackupId,
  type RestoreRequest,
} from "../../../jetcluster/core/model/archive/restore-request-annotation.ts";
import { belongsTo } from "../../../jetcluster/core/model/pods/belongs-to-jetcluster.ts";
import { resources } from "../../../kube/resource-types.ts";
import { shellQuote } from "../../../lib/shell-quote.ts";
import { printableText } from "../../../terminal/escape-control-characters.ts";
import { reportsPartialLoss } from "../../../views/blockers-and-risks.ts";
import { isRestoreComing } from "../../../views/incident.ts";
import { repairRemedy } from "../../../views/job-repair.ts";
import type { Session } from "../../api-server-session.ts";
import { buildCatalog, resolveId } from "../../backup/backup-catalog-and-ids.ts";
import { type BackupSource, withSourceBucket } from "../../backup/choose-backup-source.ts";
import { deleteRestoreJob, followRestore } from "../../backup/follow-partial-restore.ts";
import {
  createJob,
  ignoreNotFound,
  type JobRef,
  readBackupCronJob,
  readJob,
} from "../../backup/helper-kubernetes-job.ts";
import { type RestoredPart, requireSnapshotName } from "../../backup/parse-restored-part.ts";
import { partialRestoreJob, targetName } from "../../backup/partial-restore-job.ts";
import { createProgressPrinter, poll, type ShowProgress } from "../../backup/poll-and-print-progress.ts";
import { describeIncompleteCopies, readMapRestores } from "../../backup/read-ledger.ts";
import { findCopies } from "../../backup/run-backup-listing-job.ts";
import type { Invocation } from "../../command-definition.ts";
import { Refused } from "../../errors.ts";
import { namespacedName, readCluster } from "../../fetch-clusters.ts";
import { listJetJobsOf, readJetJob } from "../../jetjob/fetch-jet-jobs.ts";
import { formatJson } from "../../terminal-output-formatting.ts";

type Call = Omit<Invocation, "optionValues">;

interface PartContext {
  readonly session: Session;
  readonly cluster: JetCluster;
  readonly part: RestoredPart;
  readonly show: ShowProgress;
}

/** The copy is looked up once, so that all maps come from the same one. They are restored one after the other. */
export async function restoreParts(
  call: Call,
  [requested, ...others]: readonly [RestoredPart, ...RestoredPart[]],
  source: BackupSource,
): Promise<number> {
  const [word = "", id = ""] = call.positionals;
  const session = call.connect();
  const show = createProgressPrinter(call.terminal);
  const cluster = withSourceBucket(await readCluster(session, word), source);
  const first = await withJetJobNames(session, cluster, requested);
  requireSnapshotName(first);
  const context = { session, cluster, part: first, show };
  const interrupted = await reportEarlierRestore(context);
  requireRunning(session, cluster, first);
  const copy = await findCopy(context, id, source);
  const parts = [first, ...others];
  for (const [index, part] of parts.entries()) {
    const entries = await restoreOne({ ...context, part }, copy, {
      interrupted: index === 0 ? interrupted : await reportEarlierRestore({ ...context, part }),
      remaining: others.length > 0 ? parts.slice(index + 1) : undefined,
    });
    await call.terminal.print(await formatResult(call, { ...context, part }, copy, entries));
  }
  if (first.kind === "map" && (first.as === first.name || first.replace)) {
    const backUp = session.plugin(`backup create ${cluster.metadata.name} -n ${cluster.metadata.namespace}`);
    show(
      `When you have checked the ${others.length > 0 ? "maps" : "map"}, make a backup, so that a recovery does not undo this restore: ${backUp}`,
    );
  }
  if (first.isDetached)
    show(
      "The snapshot is detached, so its transactions are left to the original job. If that has failed and never runs again, repeat with --original-gone.",
    );
  return 0;
}

async function findCopy(
  { session, cluster, show }: PartContext,
  id: string,
  source: BackupSource,
): Promise<RestoreRequest> {
  show(`Looking for ${id}.`);
  const copies = await findCopies({ session, show }, cluster, source.place);
  const copy = resolveId(buildCatalog(copies), id);
  if (copies.some(({ nonce, doubtful }) => nonce === copy.nonce && doubtful))
    show(`${id} was made after a possible loss, so it may be incomplete.`);
  const ownCopies = source.otherBucket ? [] : buildCatalog(copies).filter(({ nonce }) => nonce === copy.nonce);
  for (const line of await describeIncompleteCopies(session, cluster, ownCopies)) show(line);
  return copy;
}

interface Progress {
  /** The Job of an interrupted restore that this one repeats. */
  readonly interrupted: JobRef | undefined;
  /** With a repeated `--map`, the maps that follow this one. */
  readonly remaining: readonly RestoredPart[] | undefined;
}

/**
 * @returns the number of entries
 * @throws Refused
 */
async function restoreOne(
  context: PartContext,
  copy: RestoreRequest,
  { interrupted, remaining }: Progress,
): Promise<number> {
  const { session, cluster, part, show } = context;
  await waitForBackups(context);
  const job = await startRestore(session, await jobWhenIdle(context, copy), interrupted);
  show(`Started the Job ${job.name}. It continues if you interrupt this command.`);
  const outcome = await followRestore(session, cluster, job, show);
  if (outcome.kind !== "Restored") {
    const advice =
      part.kind === "map"
        ? `The map "${part.as}" may be incomplete. Repeat the command ${remaining ? "for it alone, " : ""}with --replace.`
        : "No job was changed. Repeat the command.";
    const unchanged = remaining ? `The map "${part.as}" was not changed.` : "Nothing was changed.";
    const rest = remaining?.length
      ? ` These were not restored either: ${remaining.map(({ name }) => name).join(", ")}.`
      : "";
    throw new Refused(
      outcome.kind === "Unchanged"
        ? `${outcome.cause}. ${unchanged}${interrupted ? ` ${advice}` : ""}${rest}`
        : `the restore was interrupted: ${outcome.cause}. ${advice}${rest}`,
    );
  }
  for (const warning of outcome.warnings) show(warning);
  return outcome.entries;
}

/** Either name of a JetJob with `spec.jobName` selects its job. Its snapshots have the JetJob's name. */
async function withJetJobNames(session: Session, cluster: JetCluster, part: RestoredPart): Promise<RestoredPart> {
  const jetJobs = part.kind === "job" ? await listJetJobsOf(session, cluster) : [];
  const jetJob =
    jetJobs.find((each) => jobNameOf(each) === part.name) ??
    jetJobs.find(({ metadata }) => metadata.name === part.name);
  return jetJob
    ? { ...part, name: jobNameOf(jetJob), as: part.as === part.name ? jetJob.metadata.name : part.as }
    : part;
}

/** The Job of an interrupted restore protects its backup, so it is deleted only at the last moment. */
async function startRestore(session: Session, job: V1Job, interrupted: JobRef | undefined): Promise<JobRef> {
  if (!interrupted) return await createJob(session, job);
  await deleteRestoreJob(session, interrupted);
  const annotations = { ...job.metadata?.annotations, [annotation.archiveRun]: repairRun };
  return await createJob(session, { ...job, metadata: { ...job.metadata, annotations } });
}

/**
 * Only one restore runs at a time, and the outcome of one whose command was interrupted has not been shown yet.
 * @returns the Job of an interrupted restore that this one repeats
 */
async function reportEarlierRestore({ session, cluster, part, show }: PartContext): Promise<JobRef | undefined> {
  const ref = {
    resource: resources.jobs,
    namespace: session.namespace,
    name: childNames(cluster.metadata.name).partialRestoreJob,
  };
  const job = await ignoreNotFound(session.client.get<V1Job>(ref));
  if (!job) return undefined;
  if (!belongsTo(cluster.metadata, job))
    throw new Refused(`the restore needs the name of the Job ${ref.name}, which does not belong to this cluster`);
  if (job.metadata?.deletionTimestamp)
    throw new Refused(`an earlier restore was canceled; try again when the Job ${ref.name} is gone`);
  const { target, uid } = partialRestoreFacts(job, []);
  show(`Following an earlier restore into "${target}".`);
  const outcome = await followRestore(session, cluster, { ...ref, uid }, show);
  if (outcome.kind === "Restored") {
    show(`The earlier restore has written ${outcome.entries} entries. ${outcome.warnings.join(" ")}`);
  } else
    show(
      `The earlier restore ${outcome.kind === "Unchanged" ? "changed nothing" : `may have left "${target}" incomplete`}: ${outcome.cause}`,
    );
  if (!outcome.isKept) {
    // Without the Job, the operator would report the map as incomplete, and advise replacing it.
    const records = outcome.kind === "Restored" ? await readMapRestores(session, cluster) : [];
    if (records?.some((record) => record.job === uid))
      throw new Refused("the operator has not yet recorded the earlier restore; check that it runs, and try again");
    await deleteRestoreJob(session, { ...ref, uid });
    return undefined;
  }
  if (part.kind === "map" && part.as === target) return { ...ref, uid };
  const accept = session.kubectl(`kubectl delete job -n ${ref.namespace} ${ref.name}`);
  throw new Refused(`first repeat the restore into "${target}" with --replace, or accept that map as it is: ${accept}`);
}

/**
 * Lets the backups finish that are making progress now, which their Jobs' deadline limits. The operator cancels all
 * others, so that neither a failing backup nor a tight schedule can keep a restore waiting.
 */
async function waitForBackups({ session, cluster, show }: PartContext): Promise<void> {
  const { client, namespace } = session;
  const cronJob = await readBackupCronJob(session, cluster);
  const { items } = await client.list<V1Job>(resources.jobs, { namespace });
  for (const { metadata: { name = "", uid = "", ownerReferences = [] } = {} } of items) {
    if (!ownerReferences.some((owner) => owner.uid === cronJob.object.metadata?.uid)) continue;
    await poll(session, async () => {
      const found = await readJob(session, { resource: resources.jobs, namespace, name, uid });
      const backup = found && backupFacts(found.job, found.pods);
      if (backup?.phase !== "Starting" || backup.unstarted || backup.problem !== undefined) return true;
      const cancel = session.kubectl(`kubectl delete job -n ${namespace} ${name}`);
      show(`Waiting for a running backup, which may displace the oldest one. To cancel it: ${cancel}`);
      return undefined;
    });
  }
}

function requireRunning(session: Session, cluster: JetCluster, part: RestoredPart): void {
  const { namespace, name } = cluster.metadata;
  const refusal = (problem: string, command: string) =>
    new Refused(`${namespacedName(cluster)} ${problem}: ${session.plugin(`${command} ${name} -n ${namespace}`)}`);
  if (cluster.spec.suspend || cluster.spec.replicas === 0)
    throw refusal("is stopped or stopping, and --map and --job need a running cluster", "start");
  if (findCondition(cluster, "StateLost")?.status === "True" && !mayRepairJob(cluster, part))
    throw refusal("has lost state, so decide first how it continues", "why");
}

/** A job's state becomes a new snapshot, which decides nothing. A restore of the whole cluster would discard it, though. */
function mayRepairJob(cluster: JetCluster, { kind }: RestoredPart): boolean {
  return kind === "job" && reportsPartialLoss(cluster) && !isRestoreComing(cluster);
}

/**
 * A merge would discard the snapshot, so the members must have settled. An operation that waits for the decision about
 * the loss changes no member, and would never end before the repair.
 */
function isSettledAfterLoss(cluster: JetCluster): boolean {
  const { operation, blockedBy = [] } = cluster.status ?? {};
  const isWhole =
    findCondition(cluster, "SingleView")?.status === "True" &&
    findCondition(cluster, "PartitionsSafe")?.reason !== "BackupsMissing";
  return isWhole && (!operation || blockedBy.some(({ check }) => check === "StatePartlyLost"));
}

const idleMillis = 120_000;

function jobWhenIdle({ session, cluster, part, show }: PartContext, copy: RestoreRequest): Promise<V1Job> {
  return poll(session, async (waitedMillis) => {
    const now = await readCluster(session, cluster.metadata.name);
    requireRunning(session, now, part);
    const isRepair = mayRepairJob(now, part) && isSettledAfterLoss(now);
    const clusterId = isRepair ? now.status?.clusterId : undefined;
    const job = partialRestoreJob(cluster, await readBackupCronJob(session, cluster), copy, part, clusterId);
    if (job && (isRepair || !now.status?.operation)) return job;
    if (waitedMillis >= idleMillis)
      throw new Refused(
        `${namespacedName(cluster)} is busy; try again when its members have settled, and its operation or JetJob rollout has ended`,
      );
    show("Waiting until the cluster has settled and has no operation or JetJob rollout.");
    return undefined;
  });
}

const offeredStart = z.object({ startFrom: z.object({ snapshot: z.string(), token: z.string() }) });

/** A user may run both the patch of the JetJob's status and the printed one, which must set the job back only once. */
async function offeredToken(session: Session, name: string, snapshot: string): Promise<string | undefined> {
  const { manifest = "" } = (await readJetJob(session, name).then(repairRemedy, () => undefined)) ?? {};
  const { startFrom } = offeredStart.safeParse(parse(manifest)).data ?? {};
  return startFrom?.snapshot === snapshot ? startFrom.token : undefined;
}

async function formatResult(
  { json, now, positionals }: Call,
  { session, cluster, part }: PartContext,
  copy: RestoreRequest,
  entries: number,
): Promise<string> {
  const { namespace, name } = cluster.metadata;
  const common = { namespace, name, id: fullBackupId(copy), source: copy.source };
  const target = targetName(part, copy);
  const summary = printableText(
    `${namespacedName(cluster)}: restored the ${part.kind} ${part.name} of ${positionals[1]} from the ${copy.source}`,
  );
  if (part.kind === "map")
    return json
      ? formatJson({ ...common, map: target, entries })
      : `${summary} into ${printableText(target)} (${entries} entries)\n`;
  // A JetJob applies each value of startFrom only once.
  const startFrom = { snapshot: target, token: (await offeredToken(session, part.as, target)) ?? `restored-${now}` };
  if (json) return formatJson({ ...common, job: part.name, startFrom });
  const patch = shellQuote(JSON.stringify({ spec: { startFrom: startFromPatch(startFrom) } }));
  const why = session.plugin(`why ${name} -n ${namespace}`);
  const decision = mayRepairJob(cluster, part)
    ? `JetJobs wait for your decision about the cluster's loss: ${why}\n`
    : "";
  return `${summary} as a snapshot
If the job's maps lack its output from before this copy, first restore them with --map.
To replace a JetJob's state with it, put this into the spec of its manifest, in place of any other startFrom:
  startFrom: {snapshot: ${JSON.stringify(target)}, token: ${startFrom.token}}
For an existing JetJob you can run this first, but a manifest that keeps its old startFrom may then fail to apply:
  ${session.kubectl(`kubectl patch jetjob ${shellQuote(part.as)} -n ${namespace} --type=merge ${asUserEdit} -p ${patch}`)}
If its uploaded JAR is gone, also submit that JAR again with the same arguments.
Without a JetJob, submit the job from that snapshot with the engine's own tools.
${decision}The job then repeats its output since the backup. Afterwards, free the snapshot's memory:
  ${session.plugin(`snapshot ${shellQuote(`jetjob/${part.as}`)} ${target.slice(part.as.length + 1)} -n ${namespace} --delete`)}
`;
}
