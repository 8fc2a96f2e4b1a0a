/**
 * The claim record, or stamp, is an annotation on each PVC. It copies the parts of the ledger that are needed to
 * recover the cluster if the ledger is lost.
 */

import * as z from "zod";
import { parseStoredJson } from "../../../api/common/parse-stored-json.ts";
import { archiveSchema } from "./archive-record-schema.ts";
import { suspendedJobSchema, waitingJobSchema } from "./job-record-schemas.ts";
import { type Ledger, ledgerSchema, suspendedJobs, unsavedSchema } from "./ledger.ts";
import { totalLoss, withLossInherited } from "./loss-record.ts";
import { migrateStamp } from "./migrations.ts";
import { isPassedOver, type UploadDue, uploadDueSchema } from "./upload-record.ts";

const claimRecordSchema = z.object({
  uid: z.string(),
  epoch: z.int(),
  clusterName: z.string(),
  version: z.string(),
  defaultResources: ledgerSchema.shape.defaultResources,
  /** A later JetCluster without `spec.tls` gets TLS only if this one had it. */
  hasTls: z.literal(true).optional(),
  quorumBase: z.int(),
  formedSize: z.int().optional(),
  archive: archiveSchema.optional(),
  /**
   * The ID of the engine cluster that holds the changes since the archive. A cluster with another ID has lost them.
   * Absent if those changes are already lost.
   */
  clusterId: z.string().optional(),
  /** Set if the JetCluster was deleted without saving its state. */
  unsaved: unsavedSchema.optional(),
  loss: ledgerSchema.shape.loss,
  splits: ledgerSchema.shape.splits,
  mapRestores: ledgerSchema.shape.mapRestores,
  jobsOnHold: ledgerSchema.shape.jobsOnHold,
  trialOf: ledgerSchema.shape.trialOf,
  /** `archive` shows neither whether the user has discarded the newer copies, nor whether the bucket has marked them. */
  uploadDue: uploadDueSchema.omit({ failure: true }).optional(),
  /** Only recorded while the bucket passes over the last good copy, whose location would otherwise suggest the opposite. */
  inBucket: ledgerSchema.shape.inBucket,
  /** Only later copies in the bucket may replace `archive`. Without it, none may. */
  passedOverUntil: z.string().optional(),
  /** True if the archive holds all the cluster's state, because the cluster is stopping, stopped or being restored. */
  stopped: z.literal(true).optional(),
  /**
   * The jobs that the operator suspends and will resume. The engine does not distinguish them from jobs that a user
   * suspended.
   */
  suspended: z.array(suspendedJobSchema).optional(),
  /** The jobs that were suspended by a stop or on the smaller side of a split, and that the engine does not restart automatically. */
  waiting: z.array(waitingJobSchema).optional(),
});

/** What a PVC records about the cluster whose data it stores. */
export type ClaimRecord = z.output<typeof claimRecordSchema>;

export function toClaimRecord(ledger: Ledger, clusterName: string): ClaimRecord {
  const { uid, epoch, version, quorumBase, formedSize, clusterId } = ledger;
  const { archive: saved, jobs, unsaved: lost } = ledger;
  const suspended = suspendedJobs(ledger);
  const waiting = jobs?.waiting.filter(({ by }) => by !== "MemberLoss") ?? [];
  // The missing cluster ID is enough to show a total loss.
  const loss = totalLoss(ledger) && !ledger.loss?.lastGood ? undefined : withLossInherited(ledger).loss;
  return {
    uid,
    epoch,
    clusterName,
    version,
    ...(ledger.defaultResources && { defaultResources: ledger.defaultResources }),
    quorumBase,
    ...(formedSize !== undefined && { formedSize }),
    ...(saved && { archive: saved, ...(clusterId !== undefined && !totalLoss(ledger) && { clusterId }) }),
    ...(lost && { unsaved: lost, ...(clusterId !== undefined && { clusterId }) }),
    ...(saved && isOnlyInArchive(ledger) && { stopped: true as const }),
    ...(loss && { loss }),
    ...(ledger.splits && { splits: ledger.splits }),
    ...(ledger.mapRestores && { mapRestores: ledger.mapRestores }),
    ...(ledger.jobsOnHold && { jobsOnHold: ledger.jobsOnHold }),
    ...(ledger.trialOf !== undefined && { trialOf: ledger.trialOf }),
    ...(ledger.uploadDue && ledger.uploadDue.kind !== "Check" && { uploadDue: withoutFailure(ledger.uploadDue) }),
    ...(isPassedOver(ledger) && { inBucket: ledger.inBucket }),
    ...(suspended.length > 0 && { suspended: [...suspended] }),
    ...(waiting.length > 0 && { waiting }),
  };
}

const withoutFailure = ({ failure: _, ...due }: UploadDue) => due;

/** True from the write that scales the cluster to zero until the first job resumes from the restored state. */
function isOnlyInArchive({ stopped, operation }: Ledger): boolean {
  if (operation?.kind === "Start") return operation.archive !== undefined && operation.step !== "Releasing";
  return (stopped ?? (operation?.step === "Halting" ? operation : undefined))?.lossless === true;
}

/** An operator leaves a cluster alone whose stamp has a higher version. Raise it in each release that changes the format. */
export const stampVersion = 3;

/**
 * Operators up to 0.7.0 do not look at a stamp's version, and they take a PVC whose stamp they cannot read for an empty one.
 * With these fields beside the record, they see the archive of a cluster whose name no JetCluster can have, and leave it alone.
 */
const foreignToEarlierOperators = {
  uid: "",
  epoch: 0,
  clusterName: "(unknown; keep this PVC and run the newer operator again)",
  version: "",
  quorumBase: 0,
  archive: {
    generation: 1,
    nonce: "-",
    digest: "-",
    at: "by a newer operator",
    version: "-",
    entries: 0,
    bytes: 0,
    jobs: [],
  },
};

export function writeStamp(record: ClaimRecord): string {
  return JSON.stringify({ v: stampVersion, record, ...foreignToEarlierOperators });
}

export interface StampFacts {
  /** Undefined if the annotation is missing, damaged or from a newer operator. */
  readonly stamp: ClaimRecord | undefined;
  /** Set if a newer operator has written the annotation. Nothing is then known about the data on the PVC. */
  readonly newerStampVersion?: number;
}

/** Version 1 has no number. */
const anyStampSchema = z.looseObject({ v: z.int().min(1).default(1), record: z.unknown().optional() });

export function readStamp(annotation: string | undefined): StampFacts {
  const stored = parseStoredJson(anyStampSchema, annotation);
  if (!stored) return { stamp: undefined };
  if (stored.v > stampVersion) return { stamp: undefined, newerStampVersion: stored.v };
  try {
    return { stamp: claimRecordSchema.parse(migrateStamp(stored, stored.v)) };
  } catch (error) {
    if (error instanceof z.ZodError) return { stamp: undefined };
    throw error;
  }
}
