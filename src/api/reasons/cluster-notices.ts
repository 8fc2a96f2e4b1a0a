/** Codes for situations that a reason does not identify, because they occur together with others. Views read these, and never a message. */

import * as z from "zod";
import type { LossReason } from "../common/lost-records.ts";
import { atomic } from "../common/reusable-field-schemas.ts";
import { longText, shortText } from "../common/shared-status-schemas.ts";

export type NoticeCode =
  /** A total loss will be restored without a command. */
  | "AutomaticRestore"
  /** Nothing has failed, but only a new backup makes a recovery return the current state. */
  | "BackupAdvised"
  /** A JetJob's request for the lock waits for the backup whose Job the detail names. */
  | "BackupBeforeLock"
  /** A recovery from the bucket alone would return another copy, which the detail names. */
  | "BucketBehind"
  /** The archive PVC lacks the StorageClass in the detail, and may be replaced, because the members hold all state. */
  | "ClaimReplaceable"
  /** The archive PVC lacks the StorageClass in the detail, but must be kept, because it may hold the only good copy. */
  | "ClaimStillNeeded"
  /** A loss can be repaired by restoring only jobs. */
  | "JobRepair"
  /** BackedUp names retained copies whose key is no longer in the Secret. */
  | "KeyMissing"
  /** The extent of a loss has not been checked yet. */
  | "LossUnchecked"
  /** That repair has steps that no JetJob's command covers. */
  | "ManualJobRepair"
  /** The restore of the map in the detail was interrupted. */
  | "MapIncomplete"
  /** BackedUp warns that `spec.restoreFrom` would not return the newest backup. */
  | "OtherRestoreSource"
  /** The members of deleted pods keep running for a save. */
  | "PodsHeld"
  /** A split, whose period is the detail, has not been acknowledged. */
  | "Split"
  /** StateLost reports nothing but that split. */
  | "SplitOnly"
  /** BackedUp is False only because the operator's own upload has failed. */
  | "UploadFailed"
  /** A pod has only just begun to wait for a node that can mount the archive volume. */
  | "VolumeAwaited"
  /** JobsHealthy reports as many losses of records with this reason as the detail says. */
  | LossReason;

const notice = z.object({
  code: shortText().describe("Such as `Split`."),
  detail: longText().describe("Its subject.").exactOptional(),
});

type Notice = z.output<typeof notice>;

export const noticeList = z
  .array(notice)
  .max(32)
  .meta({ ...atomic, description: "What the messages say, as codes." });

interface WithNotices {
  readonly status?: { readonly notices?: readonly Notice[] } | undefined;
}

export function findNotice({ status }: WithNotices, code: NoticeCode): Notice | undefined {
  return status?.notices?.find((each) => each.code === code);
}

export const hasNotice = (cluster: WithNotices, code: NoticeCode) => findNotice(cluster, code) !== undefined;
