import * as z from "zod";
import { parseStoredJson } from "../common/parse-stored-json.ts";

const item = z.object({
  /**
   * An `archive` is saved when the cluster stops, and a `backup` is copied from a running cluster. Each kind has its
   * own sequence of numbers.
   */
  kind: z.enum(["archive", "backup"]),
  number: z.int().min(1),
  nonce: z.string().regex(/^[0-9a-f]{16}$/),
  /** Only `verified` can be restored. Later versions may add states. */
  state: z.string(),
  /** The cluster had an unresolved loss when it was copied. */
  doubtful: z.boolean().optional(),
  /** What the bucket has noted about the copy. It continues a sentence that begins with the ID. */
  note: z.string().optional(),
  problem: z.string().optional(),
  /** Absent if the manifest is missing or unreadable. */
  content: z
    .object({
      /** SHA-256 digest of the manifest. */
      digest: z.string().regex(/^[0-9a-f]{64}$/),
      /** When the backup started or the archive was saved, in ISO 8601. */
      time: z.string(),
      engineVersion: z.string(),
      jobs: z.number(),
      entries: z.number(),
      storedBytes: z.number(),
    })
    .optional(),
});

const inventory = z.object({ inventory: z.array(item) });

/** What `archive inventory` prints and `kubectl jet backup` reads. The two programs can be of different versions. */
export type Inventory = z.output<typeof inventory>;
export type InventoryItem = z.output<typeof item>;

/** Parses a log line that holds an inventory. Returns undefined for any other line. */
export function readInventory(line: string): Inventory | undefined {
  return parseStoredJson(inventory, line);
}
