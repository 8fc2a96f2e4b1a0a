/** Says what a recovery would return now, from the volume and from the bucket. */

import { encryptionField } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { type Archive, archiveName } from "../../ledger/archive-record-schema.ts";
import { lastGoodCopy } from "../../ledger/loss-record.ts";
import { isPassedOver } from "../../ledger/upload-record.ts";
import { isInCurrentBucket } from "../../messages/lost-volume-advice.ts";
import {
  type DueUpload,
  dueUpload,
  isMissingFromBucket,
  withholdsPlainCopy,
  withholdsUploads,
} from "../../model/archive/due-upload.ts";
import { isUpload } from "../../model/archive/find-archive-job.ts";
import { isHealthy } from "../../plan/checks/cluster-health.ts";
import type { Assessment } from "../condition-inputs.ts";
import { uploadMayNeedBackup } from "./shared-prefix.ts";
import { describeUndoneRollback } from "./undone-rollback.ts";

interface Recovery {
  readonly text: string;
  /** Set if the text says that the bucket would return another copy than the volume. */
  readonly bucketBehind?: BucketBehind | undefined;
}

interface BucketBehind {
  /** What the bucket would return. */
  readonly sentence: string;
  /** Whether the operator's own upload waits for the members. */
  readonly isHeldUp?: boolean;
  /** Set if the user is advised to make a backup. */
  readonly backUp?: "Now" | "ToBeSure" | undefined;
}

export function describeRecovery(assessment: Assessment): Recovery {
  const newest = describeNewestBackup(assessment);
  const undone = describeUndoneRollback(assessment.context);
  return undone ? { ...newest, text: `${newest.text} ${undone}` } : newest;
}

function describeNewestBackup(assessment: Assessment): Recovery {
  const { inBucket } = assessment.ledger ?? {};
  const archive = lastGoodCopy(assessment.ledger);
  if (!archive) return { text: "There is no backup to restore." };
  if (archive.unreadable === undefined) {
    const bucketBehind = findBucketBehind(assessment);
    const bucket = bucketBehind ? describeBucketBehind(assessment, bucketBehind) : [];
    return { text: [`The latest usable ${describeArchive(archive)}.`, ...bucket].join(" "), bucketBehind };
  }
  const elsewhere =
    inBucket && assessment.cluster.spec.backup?.to ? ` The bucket has the state of ${inBucket.at}.` : "";
  return {
    text: `The volume has no readable copy of ${archiveName(archive)}: ${archive.unreadable.says}.${elsewhere}`,
  };
}

function describeArchive({ generation, at, live, savedByStop }: Archive): string {
  return live && !savedByStop
    ? `backup, ${generation}, has the state of ${at}`
    : `backup is the archive that a stop saved at ${at}`;
}

function describeBucketBehind(assessment: Assessment, { sentence, isHeldUp, backUp }: BucketBehind): string[] {
  return [
    sentence,
    ...(isHeldUp ? ["That update waits until all members are ready."] : []),
    ...(backUp === "Now" ? [`To update the bucket now, ${backUpNow(assessment)}.`] : []),
    ...(backUp === "ToBeSure" ? ["Make a backup to be sure."] : []),
  ];
}

export function backUpNow({ ledger, cluster: { metadata } }: Assessment): string {
  const start = ledger?.stopped ? "start the cluster and " : "";
  return `${start}make a backup (kubectl jet backup create ${metadata.name} -n ${metadata.namespace})`;
}

/** Returns the location of the last known upload, if `spec.backup.to` names another bucket or prefix. */
export function uploadElsewhere({ ledger, cluster }: Assessment): string | undefined {
  const { location } = (cluster.spec.backup?.to && ledger?.inBucket) ?? {};
  return location === undefined || isInCurrentBucket(cluster, location) ? undefined : location;
}

/** Whether a recovery from the bucket alone would not return the last good copy. */
export function returnsOtherCopy({ ledger, cluster }: Assessment): boolean {
  const copy = lastGoodCopy(ledger);
  if (!copy || !cluster.spec.backup?.to) return false;
  const { at = "", location } = ledger?.inBucket ?? {};
  return isMissingFromBucket(cluster, copy) || (location !== copy.location && Date.parse(at) > Date.parse(copy.at));
}

const bucketReturns = (what: string) => `A recovery from the bucket alone would return ${what}.`;
const noKnownCopy = "no copy that the operator knows of";

/** The bucket can differ from the last good copy because of a stop, a restore, an edit or another JetCluster. */
function findBucketBehind(assessment: Assessment): BucketBehind | undefined {
  const { ledger, cluster, context } = assessment;
  const { at, location } = ledger?.inBucket ?? {};
  const due = dueUpload(context);
  if (due && due.kind !== "Check") return behindUntilUpload(assessment, due);
  if (withholdsPlainCopy(context)) return behindPlainCopy(assessment);
  if (uploadElsewhere(assessment)) {
    const sentence = bucketReturns(`${noKnownCopy}, because the last one is outside spec.backup.to, in ${location}`);
    return { sentence, backUp: "Now" };
  }
  if (cluster.spec.backup?.to && isPassedOver(ledger))
    return { sentence: bucketReturns(`the state of ${at} or ask for a name, until this cluster makes a backup`) };
  if (!returnsOtherCopy(assessment)) return undefined;
  const sentence = bucketReturns(at === undefined ? noKnownCopy : `the state of ${at}`);
  return { sentence, backUp: ledger?.loss || withholdsUploads(context) ? undefined : "Now" };
}

function behindPlainCopy(assessment: Assessment): BucketBehind {
  const at = uploadElsewhere(assessment) ? undefined : assessment.ledger?.inBucket?.at;
  const cause = `the latest copy is from before the encryption, and is uploaded only if you set ${encryptionField}.allowUnencrypted`;
  const sentence = bucketReturns(`${at === undefined ? noKnownCopy : `the state of ${at}`}, because ${cause}`);
  return { sentence, backUp: assessment.ledger?.loss ? undefined : "Now" };
}

function behindUntilUpload(assessment: Assessment, due: DueUpload): BucketBehind {
  const { ledger, context } = assessment;
  const at = uploadElsewhere(assessment) ? undefined : ledger?.inBucket?.at;
  const isAbandoned = Date.parse(at ?? "") > Date.parse(due.abandoned?.after ?? "");
  const state = at === undefined ? noKnownCopy : `the ${isAbandoned ? "discarded " : ""}state of ${at}`;
  if (due.kind === "Adopted") {
    const sentence = bucketReturns(`${state}, unless the earlier JetCluster has finished its upload`);
    return { sentence, backUp: "ToBeSure" };
  }
  const proviso = uploadMayNeedBackup(context, due)
    ? ", which needs a backup from this cluster if it has made none yet"
    : "";
  const isHeldUp = !ledger?.stopped && !ledger?.operation && !isUpload(context.archive?.work) && !isHealthy(context);
  const sentence = bucketReturns(`${state}, until the operator has updated it${proviso}`);
  return { sentence, isHeldUp, backUp: isHeldUp ? "Now" : undefined };
}
