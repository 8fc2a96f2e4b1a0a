import type { ArchiveResult } from "../../../../api/archive/result.ts";
import { inspect } from "../../../../api/common/obstacle.ts";
import { childNames } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { storageOf } from "../../../../api/jetcluster/spec/object-storage.ts";
import type { ArchiveAttempt } from "../../desired/archive/archive-job.ts";
import { bucketUrl } from "../../desired/archive/bucket-settings-and-mounts.ts";
import { type Archive, archiveName } from "../../ledger/archive-record-schema.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import type { ClaimRecord } from "../../ledger/pvc-recovery-annotation.ts";
import { type ReopenOptions, reopenStopped } from "../../ledger/rebuild-transitions.ts";
import { accepting } from "../../messages/common-remedies.ts";
import { isInCurrentBucket } from "../../messages/lost-volume-advice.ts";
import { earlierArchiveRecord } from "../../model/archive/build-archive-record.ts";
import { findArchiveJob } from "../../model/archive/find-archive-job.ts";
import type { ClusterContext } from "../../model/cluster-context.ts";
import { desiredReplicas } from "../../model/spec/desired-and-current-replicas.ts";
import { askBeforeEmptyStart, continuesFromOwnBucket } from "../ask-before-empty-start.ts";
import { archiveImageKnown } from "../checks/archive/archive-volume-usable.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Blocker, blocked, type Step } from "../step/step.ts";
import { bootstrapFromCluster } from "./bootstrap-from-cluster.ts";
import { attemptNonce, isResultLost, runArchiveJob } from "./manage-archive-job.ts";

/**
 * Creates a new cluster from the backup of another one. The backup is first downloaded to the volume, and the cluster
 * is then treated as if it had been stopped with this archive.
 * @param other the archive that an earlier JetCluster of the same name left on the volume
 * @returns undefined if the cluster may start empty
 */
export function bootstrapFromBackup(
  context: ClusterContext,
  other: Archive | undefined,
  start: ReopenOptions,
): Step | undefined {
  const { spec } = context.cluster;
  if (!spec.restoreFrom && !continuesFromOwnBucket(context)) return askBeforeEmptyStart(context);
  const blocker = archiveImageKnown(context) ?? (other && conflictingRestoreSources(context, other));
  if (blocker) return blocked(blocker);
  if (spec.restoreFrom?.cluster) return bootstrapFromCluster(context, spec.restoreFrom.cluster, start);
  const storage = storageOf(spec.restoreFrom ?? spec.backup?.to);
  if (!storage || startsWithoutBackup(context)) return undefined;
  return runArchiveJob(context, downloadAttempt(context), {
    message: `downloading the backup from ${bucketUrl(storage)}`,
    outcome: ({ result }) => result && createFromBackup(context, result, start),
    retriesAtOnce: isResultLost,
    failure: (work) => ({
      check: "RestoreFailed",
      observed: `the backup cannot be downloaded from ${bucketUrl(storage)}: ${work.problem ?? "the download Job failed"}`,
      needed: "a complete backup on the cluster's volume",
      remedies: [
        { action: "fix the reported cause" },
        { action: "delete this JetCluster, which holds no data yet, and create it with the right restoreFrom" },
        spec.restoreFrom
          ? { action: "to start empty, remove spec.restoreFrom" }
          : accepting(context, "acknowledge-loss", "to start empty"),
      ],
      note: "the operator retries every minute",
    }),
  });
}

function createFromBackup(context: ClusterContext, result: ArchiveResult, start: ReopenOptions): Step {
  const { spec } = context.cluster;
  const size = desiredReplicas(spec);
  const archive = earlierArchiveRecord(context, result);
  const version = spec.version ?? result.version;
  const stopped = reopenStopped({ size, quorumBase: size, epoch: 0, version, archive }, true, start);
  const ledger = {
    ...stopped,
    ...(result.incompleteMaps && {
      mapRestores: result.incompleteMaps.map((map) => ({ ...map, job: "", owner: "", state: "Interrupted" as const })),
    }),
    ...otherCopyInBucket(context, result),
    pendingRestore: { nonce: archive.nonce },
    ...(holdsJobs(context, result) && { jobsOnHold: [], trialOf: result.location }),
    ...(result.skipped !== undefined && { skippedCopies: result.skipped }),
  };
  const message = `${archiveName(archive)} is on the volume: the cluster is being created and will start from it`;
  const effect = { kind: "CreateStatefulSet", replicas: 0, ledger } as const;
  if (result.skipped === undefined) return planEffect(context, effect, message);
  return planEffect(context, effect, `${message}; skipped: ${result.skipped}`, "BackupFailed");
}

/**
 * Resumed jobs repeat the output of an original that still runs, and abort its Kafka transactions. Only a manifest that
 * is written to recover its own backups needs no decision, because such a recovery may run unattended.
 */
function holdsJobs({ cluster }: ClusterContext, { jobs, location = "" }: ArchiveResult): boolean {
  const { restoreFrom, backup } = cluster.spec;
  if (!restoreFrom) return false;
  const isStandingRecovery =
    isInCurrentBucket(cluster, location) || (backup?.to !== undefined && restoreFrom.ifNoBackup === "StartEmpty");
  return restoreFrom.suspendJobs ?? (jobs > 0 && !isStandingRecovery);
}

/** A cluster that starts from a named copy may be a drill, so only its first backup changes what a recovery returns. */
function otherCopyInBucket({ cluster }: ClusterContext, { latest }: ArchiveResult): Pick<Ledger, "inBucket"> {
  if (!latest || !isInCurrentBucket(cluster, latest.location)) return {};
  return { inBucket: { ...latest, otherWriter: "another JetCluster made the copy that a recovery would choose" } };
}

/**
 * Whether the cluster starts empty, because the spec allows that and the bucket has no backup. Only an explicit answer
 * from the download Job counts. A Job that failed, or whose result was lost, proves nothing about the bucket.
 */
export function startsWithoutBackup(context: ClusterContext): boolean {
  if (context.cluster.spec.restoreFrom?.ifNoBackup !== "StartEmpty") return false;
  const work = findArchiveJob(context, downloadAttempt(context).run);
  return work?.phase === "Succeeded" && work.noBackup === true;
}

function downloadAttempt({ cluster: { metadata, spec } }: ClusterContext): ArchiveAttempt {
  const { name = "latest", ifNoBackup } = spec.restoreFrom ?? {};
  return {
    run: { kind: "fetch", nonce: attemptNonce({ uid: metadata.uid, epoch: 0 }) },
    task: {
      kind: "download",
      name: name === "latest" ? undefined : name,
      allowEmpty: ifNoBackup === "StartEmpty",
      // Without restoreFrom, the user has accepted to continue from the copies that a search of both places has named.
      orVolume: spec.restoreFrom === undefined,
    },
  };
}

/**
 * Only the user knows whether the archive on the volume or the backup is wanted. Later saves would displace the archive
 * on the volume.
 */
function conflictingRestoreSources({ cluster, archive: volume }: ClusterContext, archive: Archive): Blocker {
  const { namespace, name } = cluster.metadata;
  const claim = childNames(name).archiveClaim;
  const risk = describeDeletionRisk(archive, volume?.claim?.stamp);
  return {
    check: "ForeignVolumes",
    observed: `${claim} has ${archiveName(archive)} of ${archive.at}, from an earlier JetCluster with this name, but spec.restoreFrom requests a backup`,
    needed: "either the archive or the backup, not both",
    remedies: [
      {
        action:
          `decide which state is wanted. ${risk}. ` +
          "The bucket can instead be newer if the archive is a test copy's, or if another cluster has run since",
      },
      inspect(`kubectl describe pvc -n ${namespace} ${claim}`),
      {
        action:
          "to start from the volume, remove spec.restoreFrom, which cannot be added to this JetCluster again. " +
          "Then decide on any loss that the cluster reports, and make a backup",
        role: "NextStep",
      },
      {
        action: "to discard the archive and start from the backup",
        command: `kubectl delete pvc ${claim} -n ${namespace}`,
        role: "LastResort",
      },
    ],
  };
}

function describeDeletionRisk({ doubtful, location }: Archive, stamp: ClaimRecord | undefined): string {
  const onlyCopy = "The bucket may not return this archive, so deleting the PVC can lose its state for good";
  if (doubtful) return `This archive was saved after a loss, so it may lack state that the backup has. ${onlyCopy}`;
  // A deletion does not wait until the stamp shows the end of its upload.
  if (stamp?.uploadDue || stamp?.inBucket || location === undefined) return onlyCopy;
  return "The copy that spec.restoreFrom chooses can be older than this archive";
}
