/**
 * A detached snapshot holds the state of a job that may still run elsewhere. A job that starts from it leaves the
 * transactions in it to that original. The mark is in the name, because a job keeps that name through restarts and
 * backups, and DetachedStart.java reads it there.
 */

const suffix = ".detached";

export function detachedSnapshotName(name: string): string {
  return isDetachedSnapshot(name) ? name : `${name}${suffix}`;
}

export function isDetachedSnapshot(name: string | undefined): boolean {
  return name?.endsWith(suffix) ?? false;
}
