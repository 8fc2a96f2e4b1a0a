/** What the ledger knows about one revision of the program. */

import * as z from "zod";
import { restartRiskSchema, stateShapeSchema } from "../../../hazelcast/state-shape.ts";

export const revisionSchema = z.object({
  number: z.int().min(0),
  /** The hash of the program, and its key in `programs`. It is `unknownProgram` for an adopted job. */
  hash: z.string(),
  /** The following fields come from the preparation. A job that was adopted or recovered from the status has none. */
  jarSha256: z.string().optional(),
  /** The jar's image with its digest, so that a rollback does not depend on the tag. */
  pinnedImage: z.string().optional(),
  /** The line at which `main` was ended because it waits for the job. */
  mainEndedAt: z.string().optional(),
  mainClass: z.string().optional(),
  /** The Java packages of the JAR's own code. */
  packages: z.array(z.string()).optional(),
  /** Set if the job can leave prepared transactions in a database or a message broker. */
  xaSink: z.literal(true).optional(),
  vertices: z.array(z.string()).optional(),
  /** Empty for SQL, whose definitions are compared instead. Absent if it is unknown. */
  shape: stateShapeSchema.optional(),
  /** The findings. Absent if they are unknown. */
  risks: z.array(restartRiskSchema).optional(),
  /** The Kafka sources of a JAR that can skip records. */
  skippingSources: z.array(z.string()).optional(),
  /** The stages of the previous revision whose state this one did not take over. */
  droppedStages: z.array(z.string()).optional(),
  initialSnapshot: z.literal(true).optional(),
  takesSnapshots: z.boolean().optional(),
});

export const unknownProgram = "unknown";

export type Revision = z.output<typeof revisionSchema>;
