import type { Inventory, InventoryItem } from "../../api/inventory.ts";
import { type Content, type GenerationName, listGenerations } from "../generations.ts";
import { backupsOn } from "../volume.ts";
import { factsOf } from "./facts.ts";

type Found = GenerationName & { readonly content: Content };

/** The stop archives and the backups on a volume. @throws ArchiveIoError if the volume cannot be read */
export async function volumeInventory(volume: string): Promise<Inventory> {
  const inventory = (await listGenerations(volume)).map((found) => itemOf(found, "archive"));
  for (const directory of await backupsOn(volume)) {
    inventory.push(...backupInventory(await listGenerations(directory)).inventory);
  }
  return { inventory };
}

/** The contents of a bucket prefix, or of the backup directory of a volume. */
export function backupInventory(generations: readonly Found[]): Inventory {
  return { inventory: generations.map((found) => itemOf(found, "backup")) };
}

/** The inventory is a single line, so that a reader can find it in a pod's log and cannot mistake a part of it for the whole. */
export function inventoryLine(inventory: Inventory): string {
  return `${JSON.stringify(inventory)}\n`;
}

/** @param presumedKind the kind to report if there is no manifest */
function itemOf(found: Found, presumedKind: InventoryItem["kind"]): InventoryItem {
  const { content: totals, ...facts } = factsOf(found);
  if (found.content.kind !== "complete" || !totals) return { kind: presumedKind, ...facts };
  const { digest, manifest } = found.content;
  const { createdAt, engineVersion, jobs, entries, storedBytes } = totals;
  const time = manifest.live?.since ?? createdAt;
  const content = { digest, time, engineVersion, jobs, entries, storedBytes };
  return { kind: manifest.live ? "backup" : "archive", ...facts, content };
}
