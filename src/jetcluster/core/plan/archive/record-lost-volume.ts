import { childNames } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { archiveName } from "../../ledger/archive-record-schema.ts";
import { isLossRecorded } from "../../ledger/ledger.ts";
import { hasGoodCopy, hasReadableCopy, lastGoodCopy } from "../../ledger/loss-record.ts";
import { markVolumeLost } from "../../ledger/stop-transitions.ts";
import { isImageCheck } from "../../model/archive/find-archive-job.ts";
import { mayReplaceVolume } from "../../model/archive/restore-request-annotation.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { currentIdentity } from "../../model/membership/current-cluster-identity.ts";
import { recordInterruption } from "../loss/track-map-restores.ts";
import { planEffect } from "../step/build-effect-step.ts";
import type { Step } from "../step/step.ts";

export const deletedVolumeText = ({ cluster }: LedgerContext) =>
  `the PVC ${childNames(cluster.metadata.name).archiveClaim} was deleted`;

/** Records that a cluster's newest copy has gone with its PVC. A new PVC is created only after that. */
export function recordLostVolume(context: LedgerContext): Step | undefined {
  const { ledger, archive: facts } = context;
  if (
    !facts ||
    facts.claim?.deleting === false ||
    !usesArchive(context) ||
    !mayReplaceVolume(ledger, context.cluster.metadata)
  )
    return undefined;
  if (!hasReadableCopy(ledger) || !ledger.archive) return releaseVolume(context);
  const problem = deletedVolumeText(context);
  const next = markVolumeLost(ledger, ledger.archive, problem);
  return planEffect(context, { kind: "WriteLedger", ledger: next }, `${problem}, with ${archiveName(ledger.archive)}`);
}

/**
 * Even a finished pod keeps a PVC Terminating, and no new pod can mount it. If it has the only copy of lost state, that
 * gives the user the time to retain its volume.
 */
function releaseVolume(context: LedgerContext): Step | undefined {
  const { claim, work, partialRestore, backups = [] } = context.archive ?? {};
  const { cluster, ledger } = context;
  const isInBucket = cluster.spec.backup?.to && (ledger.stopped ?? lastGoodCopy(ledger)?.location);
  const { clusterId } = currentIdentity(context);
  const isInMembers =
    clusterId !== undefined && clusterId === ledger.clusterId && !(isLossRecorded(ledger) && hasGoodCopy(ledger));
  // A backup that has begun may still reach the bucket.
  const idleBackups = backups.filter(({ phase, unstarted }) => phase !== "Starting" || unstarted);
  const idleRestore =
    partialRestore?.phase === "Succeeded" || partialRestore?.phase === "Failed" ? [partialRestore] : [];
  const user = [...idleBackups, ...idleRestore, ...(work && !isImageCheck(work) ? [work] : [])].find(
    ({ deleting }) => !deleting,
  );
  if (!claim || !user || !(isInBucket || isInMembers)) return undefined;
  const { name, uid } = user;
  return (
    recordInterruption(context, uid) ??
    planEffect(context, { kind: "DeleteArchiveJob", name, uid }, `deleting ${name}, which holds a deleted PVC`)
  );
}
