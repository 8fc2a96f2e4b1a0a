/** The phrases by which `kubectl jet why` recognizes a situation. Plugins of other versions read them too, so they must not change. */

export const automaticRestorePhrase = "the automatic restore, which";
export const backUpNowPhrase = "make a backup (kubectl jet backup create";
export const bucketBehindPhrase = "A recovery from the bucket alone would return";
export const failedUploadPhrase = "The bucket could not be updated, and the operator will retry";
export const heldPodsWarning = "do not delete the pods with --force, which loses what is not saved";
export const incompleteMapPhrase = "may be incomplete, also in new backups, because its restore failed";
export const jobRepairPhrase = "to keep the maps and repair only the jobs";
export const manualRepairPhrase = "as a separate step,";
