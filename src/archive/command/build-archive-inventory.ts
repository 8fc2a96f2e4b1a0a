import type { Inventory, InventoryItem } from "../../api/jetcluster/archive-inventory-schema.ts";
import { type GenerationContent, type GenerationName, listGenerations } from "../volume/generation-directories.ts";
import { findBackupDirectories } from "../volume/volume-ownership.ts";
import { summarizeGeneration } from "./generation-summary.ts";

type Found = GenerationName & {
  readonly content: GenerationContent;
  readonly isStop?: boolean;
  readonly note?: string | undefined;
};

/**
 * Lists the archives that stops have saved on a volume, and the backups on it.
 * @throws ArchiveIoError if the volume cannot be read
 */
export async function volumeInventory(volume: string): Promise<Inventory> {
  const inventory = (await listGenerations(volume)).map((found) => toInventoryItem(found, "archive"));
  for (const directory of await findBackupDirectories(volume)) {
    inventory.push(...backupInventory(await listGenerations(directory)).inventory);
  }
  return { inventory };
}

/** The contents of a bucket prefix, or of the backup directory of a volume. */
export function backupInventory(generations: readonly Found[]): Inventory {
  return { inventory: generations.map((found) => toInventoryItem(found, found.isStop ? "archive" : "backup")) };
}

/**
 * Formats the inventory as a single line, so that a reader can find it in a pod's log and cannot mistake a part of it
 * for the whole.
 */
export function inventoryLine(inventory: Inventory): string {
  return `${JSON.stringify(inventory)}\n`;
}

/** @param presumedKind the kind to report if there is no manifest */
function toInventoryItem(found: Found, presumedKind: InventoryItem["kind"]): InventoryItem {
  const { content: totals, ...facts } = summarizeGeneration(found);
  if (found.content.kind !== "complete" || !totals) return { kind: presumedKind, ...facts };
  const { digest, manifest } = found.content;
  const { createdAt, engineVersion, jobs, entries, storedBytes } = totals;
  const time = manifest.live?.since ?? createdAt;
  const content = { digest, time, engineVersion, jobs, entries, storedBytes };
  return { kind: manifest.live ? "backup" : "archive", ...facts, content, ...(found.note && { note: found.note }) };
}
