/**
 * Nothing is saved while a cluster is stopped, so its archive is the newest copy when it starts. A newer one shows that
 * the operator's record has gone back in time, as in a restore of etcd, which keeps all UIDs.
 */

import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import { describeCopy } from "../object-storage/describe-copies.ts";
import { listGenerations } from "./generation-directories.ts";
import { findBackupDirectories } from "./volume-ownership.ts";

export interface DatedCopy {
  readonly nonce: string;
  /** The UID of the JetCluster that made it. */
  readonly writer: string;
  readonly clusterId: string;
  readonly at: number;
}

export interface StopRecord {
  readonly uid: string;
  readonly nonce: string;
}

/**
 * The members of the recorded archive have ended with it, so their other copies are older, whatever the clocks said.
 * @returns the JetCluster's newest copy, if it is newer than the recorded archive
 */
export function findUnrecordedCopy<Copy extends DatedCopy>(copies: readonly Copy[], { uid, nonce }: StopRecord) {
  const recorded = copies.find((copy) => copy.nonce === nonce);
  if (!recorded) return undefined;
  const newer = copies.filter(
    ({ writer, clusterId, at }) => writer === uid && clusterId !== recorded.clusterId && at > recorded.at,
  );
  return newer.sort((a, b) => b.at - a.at)[0];
}

/** @throws ArchiveRefusedError, ArchiveIoError */
export async function requireNewestCopy(directory: string, record: StopRecord): Promise<void> {
  const directories = [directory, ...(await findBackupDirectories(directory))];
  const generations = (await Promise.all(directories.map((each) => listGenerations(each)))).flat();
  const copies = generations.flatMap((generation) => {
    const { nonce, content } = generation;
    if (content.kind !== "complete" || !content.verified) return [];
    const { cluster, live, createdAt } = content.manifest;
    const at = Date.parse(live?.since ?? createdAt);
    return [{ nonce, writer: cluster.uid, clusterId: cluster.id, at, name: describeCopy(generation) }];
  });
  const newer = findUnrecordedCopy(copies, record);
  if (!newer) return;
  const observed = `the volume has ${newer.name}, which is newer than the recorded archive`;
  throw new ArchiveRefusedError("NewerCopyExists", observed, "choose the copy to start from");
}
