/** What the pod that reads a copy for `spec.startFrom.copy` has found in it. It is a report first, and then part of the ledger. */

import * as z from "zod";
import { stateShapeSchema } from "./state-shape.ts";

/** The revision that wrote the state, according to its JetJob's stamp. Any client could have written that, so it is only compared. */
export const stateWriterSchema = z.object({
  number: z.int().min(0),
  hash: z.string(),
  vertices: z.array(z.string()).optional(),
  shape: stateShapeSchema.optional(),
});

export const importedCopySchema = z.object({
  /** Such as `backup-7-0123456789abcdef`. */
  id: z.string(),
  digest: z.string(),
  /** The UID of the JetCluster that made it. */
  clusterUid: z.string(),
  copiedAt: z.string(),
  snapshotAt: z.string(),
  /** Whether the job kept running during the copy, so that the maps can be newer than its state. */
  wasRunning: z.boolean(),
  hasJournals: z.boolean(),
  maps: z.array(z.object({ name: z.string(), entries: z.int().min(0) })),
  writer: stateWriterSchema.optional(),
});

export type ImportedCopy = z.output<typeof importedCopySchema>;
