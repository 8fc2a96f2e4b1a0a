/**
 * A JetCluster that starts empty on a used volume, such as a restored volume snapshot, must not displace the copies on
 * it. One that continues from an earlier JetCluster's copy inherits that cluster's copies. Otherwise the volume would fill
 * up when a cluster is deleted and recreated every night.
 */

import { join } from "node:path";
import { UnknownFormatError } from "../format/errors.ts";
import { writeDurably } from "./durable-file.ts";
import { listGenerations, readText } from "./generation-directories.ts";
import { findBackupDirectories } from "./volume-ownership.ts";

/** Has the UID of a JetCluster in its first line, and those of the JetClusters that it continues in the others. */
const lineageFileName = "lineage";

interface Writer {
  /** The mount path of the volume. */
  readonly directory: string;
  readonly uid: string;
  /** The nonce of the copy that the JetCluster's ledger names. */
  readonly noted?: string;
}

/**
 * Returns the nonces of the archives and backups that the JetCluster has neither written nor inherited, and records
 * what it has inherited.
 * @throws ArchiveIoError
 */
export async function findForeignGenerations({ directory, uid, noted }: Writer): Promise<string[]> {
  const directories = [directory, ...(await findBackupDirectories(directory))];
  const generations = (await Promise.all(directories.map((each) => listGenerations(each)))).flat();
  const copies = generations.flatMap(({ nonce, content }) =>
    content.kind === "complete" ? [{ nonce, writer: content.manifest.cluster.uid }] : [],
  );
  const own = [uid, ...copies.filter(({ nonce }) => nonce === noted).map(({ writer }) => writer)];
  const file = join(directory, lineageFileName);
  const recorded = (await readText(file).catch(() => "")).split("\n");
  const lineage = own.some((each) => recorded.includes(each)) ? [...own, ...recorded] : own;
  const remaining = new Set([uid, ...lineage.filter((each) => copies.some(({ writer }) => writer === each))]);
  // On a full volume the write fails, but the pruning that frees space must still follow.
  if (remaining.size > 1) await writeDurably(file, [...remaining].join("\n")).catch(() => {});
  // These may be intact, and their writer is unknown.
  const unknown = generations.filter(
    ({ content }) =>
      content.kind === "unreadable" && (content.error instanceof UnknownFormatError || "code" in content.error),
  );
  return [...unknown, ...copies.filter(({ writer }) => !lineage.includes(writer))].map(({ nonce }) => nonce);
}
