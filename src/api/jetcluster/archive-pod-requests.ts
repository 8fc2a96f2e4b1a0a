/**
 * Returns the path of the POST request that lets a standby restore begin. It names the archive and the members, so that a
 * pod that was created for other members refuses it.
 */
export function beginRequestPath(nonce: string, hosts: readonly string[]): string {
  return `/begin/${nonce}/${hosts.toSorted().join(",")}`;
}

/** Returns the path of the POST request that tells a save that it has no more time for event journals. */
export function hurryRequestPath(nonce: string): string {
  return `/hurry/${nonce}`;
}

/**
 * Names the port on which the restore of one map waits for the request to begin. Every plugin copies the environment of the
 * backup CronJob, and earlier images ignore the variable, so a pod waits only for an operator that sends the request.
 */
export const beginPortVariable = "JET_RESTORE_BEGIN_PORT";

/** Returns the path of the POST request that tells a save that the cluster or its pods are being deleted. */
export function deadlineRequestPath(nonce: string): string {
  return `/deadline/${nonce}`;
}

/** Marks the backups of the default schedule. The plugin omits this flag from a backup that the user requests. */
export const defaultBackupFlag = "--default";
