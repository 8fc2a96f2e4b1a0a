/**
 * The owner file has only a namespace and a name, so that a recreated JetCluster keeps its prefix. The same manifest in a
 * second Kubernetes cluster passes that check too, and shows only in the order of the backups.
 */

import type { StoredGeneration } from "./bucket-generations-and-owner.ts";
import { describeCopy } from "./describe-copies.ts";

/** Another writer counts as gone, as after a drill, once this many backups in a row have followed its last one. */
const backupsToForget = 3;

/**
 * Describes the newest backup that another JetCluster has made between the recent backups of this one. A predecessor has none.
 * @param stored sorted newest first
 */
export function findSecondWriter(stored: readonly StoredGeneration[], uid: string | undefined): string | undefined {
  const oldestOwn = stored.findLastIndex((each) => writerOf(each) === uid);
  const other = stored.slice(0, oldestOwn + 1).find((each) => (writerOf(each) ?? uid) !== uid);
  if (!other) return undefined;
  const ownSince = stored.slice(0, stored.indexOf(other)).filter((each) => writerOf(each) === uid);
  return ownSince.length >= backupsToForget ? undefined : describeUpload(other);
}

export function describeUpload(copy: StoredGeneration): string {
  const uid = writerOf(copy);
  return uid === undefined
    ? `another JetCluster may have uploaded ${describeCopy(copy)}, which cannot be read`
    : `the JetCluster with the UID ${uid} has uploaded ${describeCopy(copy)}`;
}

/** Returns the UID of the JetCluster that made the backup. */
export function writerOf(generation: StoredGeneration | undefined): string | undefined {
  return generation?.content.kind === "complete" ? generation.content.manifest.cluster.uid : undefined;
}
