import { findCondition } from "../../../api/common/condition-and-blocker-entries.ts";
import type { Condition, JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { annotation, childNames } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { Ledger } from "../../../jetcluster/core/ledger/ledger.ts";
import { editCommand } from "../../../jetcluster/core/messages/kubectl-commands.ts";
import {
  canceledRestoreValue,
  currentRestoreRequest,
  fullBackupId,
  isStateOnVolumeOnly,
  parseRestoreValue,
  type RestoreRequest,
  type RestoreSourceKind,
  restoreValue,
} from "../../../jetcluster/core/model/archive/restore-request-annotation.ts";
import { annotationPath } from "../../../kube/client/annotation-json-pointer.ts";
import { type KubeObject, resources } from "../../../kube/resource-types.ts";
import type { Session } from "../../api-server-session.ts";
import {
  buildCatalog,
  checkBackupId,
  describeNotes,
  fromOption,
  hasId,
  parsePlace,
  resolveId,
} from "../../backup/backup-catalog-and-ids.ts";
import { parseSource, startFromNamedCopy } from "../../backup/choose-backup-source.ts";
import { describeBucketBehind } from "../../backup/describe-bucket-behind.ts";
import { describeNewerJetJobs } from "../../backup/describe-newer-jet-jobs.ts";
import { describeRepeatedWrites } from "../../backup/describe-repeated-writes.ts";
import { ignoreNotFound } from "../../backup/helper-kubernetes-job.ts";
import { parseParts, partOptions } from "../../backup/parse-restored-part.ts";
import { createProgressPrinter, poll, type ShowProgress } from "../../backup/poll-and-print-progress.ts";
import { describeIncompleteCopies, readClusterLedger } from "../../backup/read-ledger.ts";
import { findCopies } from "../../backup/run-backup-listing-job.ts";
import { defineCommand } from "../../command-definition.ts";
import { Refused } from "../../errors.ts";
import { namespacedName, readCluster } from "../../fetch-clusters.ts";
import { annotationPatch, editCluster, pausedNotice } from "../../patch-cluster.ts";
import { formatJson } from "../../terminal-output-formatting.ts";
import { describeJobsOnHold } from "../../wait-for-edit.ts";
import { restoreParts } from "./restore-part.ts";

export const backupRestore = defineCommand({
  name: "backup restore",
  description: "restores the whole cluster, one map or one job's state from a backup",
  details: `With --map or --job, the cluster keeps running. Otherwise it stops, and starts from the backup or stop archive.
The stop saves the current state as an archive, which you can restore to undo this command.
Clients are disconnected, and jobs repeat the work that they did after the backup, if their sources still have the input.
If the command fails or is interrupted, run it again to continue.`,
  positionals: [
    { name: "NAME", required: true },
    { name: "ID", required: true },
  ],
  options: {
    from: fromOption,
    "new-volume": {
      type: "boolean",
      description: "delete a stopped cluster's PVC with all its copies; needs --from=bucket",
    },
    "suspend-jobs": { type: "boolean", description: "keep all jobs suspended until you accept resume-jobs" },
    ...partOptions,
  },
  examples: [
    "kubectl jet backup restore orders backup-7",
    "kubectl jet backup restore orders backup-7 --from=bucket",
    "kubectl jet backup restore orders backup-7 --map=stock --as=stock-before",
    "kubectl jet backup restore staging backup-7 --job=fraud --bucket-of=orders-live.yaml",
  ],
  accepts: { json: true },
  async run(call) {
    const { connect, optionValues, terminal, json } = call;
    const [word = "", id = ""] = call.positionals;
    checkBackupId(id);
    const [part, ...others] = parseParts(optionValues);
    if (part) return await restoreParts(call, [part, ...others], await parseSource(optionValues, terminal));
    const place = parsePlace(optionValues.from);
    const session = connect();
    const cluster = await readCluster(session, word);
    const options = optionValues["suspend-jobs"] ? ({ suspendJobs: true } as const) : {};
    const context = { session, initial: cluster, options, show: createProgressPrinter(terminal) };
    const request = await (optionValues["new-volume"] ? restoreOnNewVolume : restore)(context, id, place);
    const { namespace, name } = cluster.metadata;
    if ((await fetchLedger(context))?.jobsOnHold) context.show(describeJobsOnHold(session, cluster));
    await terminal.print(
      json
        ? formatJson({ namespace, name, id: fullBackupId(request), source: request.source })
        : `${namespacedName(cluster)}: restored ${id} from the ${request.source}\n`,
    );
    return 0;
  },
});

interface RestoreContext {
  readonly session: Session;
  /** The JetCluster as it was when the command started. */
  readonly initial: JetCluster;
  readonly options: Pick<RestoreRequest, "suspendJobs">;
  readonly show: ShowProgress;
}

/**
 * Finds the backup, stops the cluster, and starts it from that backup. It skips the steps that an earlier run with the
 * same arguments has completed.
 */
async function restore(
  context: RestoreContext,
  id: string,
  place: RestoreSourceKind | undefined,
): Promise<RestoreRequest> {
  const { session, initial, show } = context;
  const ifSame = (request: RestoreRequest | undefined) =>
    request &&
    hasId(request, id) &&
    (place ?? request.source) === request.source &&
    request.suspendJobs === context.options.suspendJobs
      ? request
      : undefined;
  const starting = ifSame(startingRequest(initial, await fetchLedger(context)));
  if (starting) return await awaitReady(context, starting);
  let request = ifSame(initial.spec.suspend ? currentRestoreRequest(initial.metadata) : undefined);
  if (!request) {
    rejectIfUnrestorable(session, initial);
    show(`Looking for ${id}.`);
    const catalog = buildCatalog(await findCopies({ session, show }, initial, place));
    request = { ...resolveId(catalog, id), ...context.options };
    const chosen = catalog.find((entry) => hasId(entry, id));
    for (const line of chosen ? [...describeNotes(chosen), ...describeRepeatedWrites(chosen)] : []) show(line);
    for (const line of chosen ? await describeNewerJetJobs(session, initial, chosen) : []) show(line);
    for (const line of await describeIncompleteCopies(session, initial, chosen ? [chosen] : [])) show(line);
    await stopAndRequest(context, request);
  }
  return await completeRestore(context, request);
}

/** Gives up a volume that no pod can mount. It is deleted only after the backup has been verified in the bucket. */
async function restoreOnNewVolume(
  context: RestoreContext,
  id: string,
  place: RestoreSourceKind | undefined,
): Promise<RestoreRequest> {
  const { session, initial, show } = context;
  const { namespace, name } = initial.metadata;
  if (place !== "bucket") throw new Refused("--new-volume deletes all copies on the volume, so it needs --from=bucket");
  rejectIfUnrestorable(session, initial);
  await requireNotRunning(context);
  show(`Looking for ${id}.`);
  const catalog = buildCatalog(await findCopies({ session, show }, initial, place));
  const request = { ...resolveId(catalog, id), ...context.options };
  for (const line of catalog.filter((entry) => hasId(entry, id)).flatMap(describeRepeatedWrites)) show(line);
  show(`Verifying ${id} in the bucket.`);
  await findCopies({ session, show }, initial, place, request.nonce);
  const ledger = await requireNotRunning(context);
  const claim = { resource: resources.persistentVolumeClaims, namespace, name: childNames(name).archiveClaim };
  const oldVolume = await ignoreNotFound(session.client.get<KubeObject>(claim));
  await stopAndRequest(context, request);
  const isDownloaded = ledger?.accepted === restoreValue(initial.metadata, request);
  if (oldVolume && !oldVolume.metadata.deletionTimestamp && !isDownloaded) {
    show(`Deleting the PVC ${claim.name}.`);
    await session.client.delete(claim, { uid: oldVolume.metadata.uid ?? "" });
  }
  return await completeRestore(context, request);
}

async function requireNotRunning(context: RestoreContext): Promise<Ledger | undefined> {
  const ledger = await fetchLedger(context);
  if (!isStateOnVolumeOnly(ledger)) {
    throw new Refused(
      `${namespacedName(context.initial)} is running, and --new-volume is only for a cluster that is stopped or cannot start`,
    );
  }
  return ledger;
}

async function completeRestore(context: RestoreContext, request: RestoreRequest): Promise<RestoreRequest> {
  context.show("Waiting for the backup to be verified and for the cluster to stop.");
  await awaitSelection(context, request);
  await start(context, request);
  return await awaitReady(context, request);
}

/**
 * Reads the ledger, which is the operator's record of the cluster in an annotation of the StatefulSet. It is needed
 * because the status does not show whether the operator has fulfilled a request.
 */
const fetchLedger = ({ session, initial }: RestoreContext) => readClusterLedger(session, initial);

/** Returns the fulfilled restore request that the cluster is currently starting from, if any. */
function startingRequest({ spec }: JetCluster, ledger: Ledger | undefined): RestoreRequest | undefined {
  const isStarting =
    !spec.suspend && spec.replicas > 0 && (ledger?.stopped?.lossless || ledger?.operation?.kind === "Start");
  const request = parseRestoreValue(ledger?.accepted);
  return isStarting && request?.digest === ledger?.archive?.digest ? request : undefined;
}

function rejectIfUnrestorable(session: Session, cluster: JetCluster): void {
  const [paused] = pausedNotice(session, cluster);
  if (paused !== undefined) throw new Refused(`${namespacedName(cluster)} is paused. ${paused}`);
  if (cluster.status?.blockedBy?.some(({ check }) => check === "PrefixHasCopies" || check === "PrefixUnchecked"))
    throw new Refused(
      `${namespacedName(cluster)} has never started. To start from a copy's ID, ${startFromNamedCopy}.`,
    );
  if (cluster.spec.replicas === 0) {
    throw new Refused(
      `${namespacedName(cluster)} has spec.replicas: 0. Set spec.suspend to true and spec.replicas to the size that it should start with.`,
    );
  }
}

/**
 * Stops the cluster and requests the restore in a single patch, so that the requested archive is kept when old archives
 * are pruned during the stop.
 */
async function stopAndRequest({ session, initial, show }: RestoreContext, request: RestoreRequest): Promise<void> {
  const { overriddenFields = [] } = await editCluster(session, initial.metadata.name, (cluster) => {
    const { metadata, spec } = cluster;
    if (metadata.uid !== initial.metadata.uid) throw new Refused(`${namespacedName(cluster)} was recreated meanwhile`);
    rejectIfUnrestorable(session, cluster);
    const generation = (metadata.generation ?? 0) + (spec.suspend ? 0 : 1);
    return [
      ...(spec.suspend ? [] : [{ op: "add", path: "/spec/suspend", value: true } as const]),
      ...annotationPatch(cluster, annotation.restore, restoreValue({ uid: metadata.uid, generation }, request)),
    ];
  });
  if (overriddenFields.includes("spec.suspend"))
    show("The manifest sets spec.suspend, so applying it now cancels the restore. Pause any GitOps tool that does so.");
}

/**
 * @returns the value of the JetCluster's restore annotation
 * @throws Refused if the request no longer applies
 */
function requireRequest(cluster: JetCluster, request: RestoreRequest): string {
  const value = restoreValue(cluster.metadata, request);
  if (cluster.metadata.annotations?.[annotation.restore] === value) return value;
  const state = cluster.spec.suspend
    ? "spec.suspend is still set, and a stopped cluster starts from the copy in status.archive. Run the command again to finish the restore."
    : "Check which state the cluster has in status.archive, or run the command again.";
  throw new Refused(
    `the spec or the restore annotation of ${namespacedName(cluster)} was changed, so this command has stopped. ${state}`,
  );
}

async function awaitSelection(context: RestoreContext, request: RestoreRequest): Promise<void> {
  const { session, initial } = context;
  const stopsForRestore = !initial.spec.suspend || currentRestoreRequest(initial.metadata) !== undefined;
  const cancel = session.plugin(`start ${initial.metadata.name} -n ${initial.metadata.namespace}`);
  const advice = `The operator keeps trying. Run this command again to continue. While the problem persists, this cancels the restore: ${cancel}`;
  await poll(session, async (waitedMillis) => {
    const cluster = await readCluster(session, initial.metadata.name);
    const ledger = await fetchLedger(context);
    const wasRunning = !initial.spec.suspend || (stopsForRestore && !ledger?.stopped);
    if (wasRunning && cluster.spec.suspend && canceledRestoreValue(cluster.metadata, ledger) !== undefined) {
      // Until the operator has seen the edit, it may still fulfill the request.
      if (isObserved(cluster)) await undoStop(context, cluster);
      followStatus(context, cluster, waitedMillis, advice);
      return undefined;
    }
    const value = requireRequest(cluster, request);
    if (ledger?.accepted === value) return true;
    const { status, reason } = findCondition(cluster, "Stalled") ?? {};
    const isRefused = isObserved(cluster) && status === "True" && reason === "RestoreFailed";
    if (isRefused && ledger && !ledger.stopped && !ledger.operation && stopsForRestore) {
      await start(context, request);
      throw new Refused(`${describeRefusal(cluster)}. The restore is canceled, and the cluster keeps running.`);
    }
    followStatus(context, cluster, waitedMillis, advice);
    return undefined;
  });
}

/** @anyText The status builds the command with the same function. */
function describeRefusal({ metadata, status }: JetCluster): string {
  const { observed = "the copy cannot be restored", remedy = "", command } = status?.blockedBy?.[0] ?? {};
  // Any other remedy assumes that the operator keeps trying.
  const needsEdit = command === editCommand("jetcluster", metadata);
  return needsEdit ? `${observed}; ${remedy}` : observed;
}

const startPatch = [
  { op: "add", path: "/spec/suspend", value: false },
  { op: "remove", path: annotationPath(annotation.restore) },
] as const;

async function start({ session, initial }: RestoreContext, request: RestoreRequest): Promise<void> {
  await editCluster(session, initial.metadata.name, (cluster) => {
    requireRequest(cluster, request);
    return startPatch;
  });
}

/** @throws Refused unless the request has changed meanwhile */
async function undoStop({ session }: RestoreContext, seen: JetCluster): Promise<void> {
  const requestOf = ({ metadata }: JetCluster) => metadata.annotations?.[annotation.restore];
  const { changed } = await editCluster(session, seen.metadata.name, (cluster) =>
    requestOf(cluster) === requestOf(seen) ? startPatch : [],
  );
  if (changed)
    throw new Refused(
      `the spec of ${namespacedName(seen)} was changed, which cancels the restore. The cluster continues with its own state.`,
    );
}

function awaitReady(context: RestoreContext, request: RestoreRequest): Promise<RestoreRequest> {
  const { session, initial, show } = context;
  show(`Starting the cluster from ${fullBackupId(request)}.`);
  return poll(session, async (waitedMillis) => {
    const cluster = await readCluster(session, initial.metadata.name);
    if (cluster.spec.suspend || cluster.spec.replicas === 0) {
      throw new Refused(`${namespacedName(cluster)} was stopped again before the restore had finished`);
    }
    if (isObserved(cluster) && findCondition(cluster, "Ready")?.status === "True") {
      for (const line of describeBucketBehind(cluster)) show(line);
      return request;
    }
    // A cluster that lacks a pod is restored into the others, and does not become Ready.
    const { stopped, operation, lastOperation } = (await fetchLedger(context)) ?? {};
    const hasStarted =
      !stopped && !operation && lastOperation?.kind === "Start" && lastOperation.result === "Succeeded";
    if (hasStarted && findCondition(cluster, "Ready")?.reason === "PodsNotReady") {
      for (const line of describeBucketBehind(cluster)) show(line);
      return request;
    }
    followStatus(context, cluster, waitedMillis, "The start continues when this is resolved.");
    return undefined;
  });
}

const isObserved = ({ metadata, status }: JetCluster) => status?.observedGeneration === metadata.generation;

/** The operator retries every minute, so a failure from before this command may have been fixed already. */
const retryMillis = 90_000;

/**
 * Shows what the operator is doing, or that it has not processed the change yet.
 * @throws Refused if the operator is stalled
 */
function followStatus(
  { initial, show }: RestoreContext,
  cluster: JetCluster,
  waitedMillis: number,
  advice: string,
): void {
  if (!isObserved(cluster)) {
    if (waitedMillis > retryMillis) show("Waiting for the operator to process the change. Check that it is running.");
    return;
  }
  const stalled = findCondition(cluster, "Stalled");
  // A download reports no progress, so a long one counts as stalled. Its Job has a deadline.
  if (stalled?.status !== "True" || stalled.reason === "Restoring") {
    const reconciling = findCondition(cluster, "Reconciling");
    if (reconciling?.status === "True") show(cluster.status?.blockedBy?.[0]?.observed ?? reconciling.message);
    return;
  }
  if (waitedMillis > retryMillis || !isSameCondition(stalled, findCondition(initial, "Stalled"))) {
    throw new Refused(`${stalled.reason}: ${stalled.message} ${advice}`);
  }
  show(`Waiting for the operator to retry after ${stalled.reason}.`);
}

/** @anyText */
function isSameCondition(condition: Condition, earlier: Condition | undefined): boolean {
  return condition.lastTransitionTime === earlier?.lastTransitionTime && condition.message === earlier.message;
}
