/**
 * The reports that helper pods leave for the operator in a map of the cluster. A map is used because a pipeline does
 * not fit into a termination message, and because the operator sees an entry sooner than a pod's status.
 */

import * as z from "zod";
import { importedCopySchema } from "../../hazelcast/imported-copy.ts";
import { restartRiskSchema, stateShapeSchema } from "../../hazelcast/state-shape.ts";

/** Each report is a JSON string under the helper's key. Other entries of the helper have keys that begin with `KEY/`. */
export const stagingMap = "__jet.operator.staging";

/** What the launcher found out about a program. The serialized pipeline and configuration are separate entries. */
export const preparationReport = z.object({
  kind: z.literal("Prepared"),
  /** The ID under which the jar was uploaded. It may be submitted only once. An SQL job gets its ID from the engine. */
  jobId: z.string().optional(),
  vertices: z.array(z.string()),
  guarantee: z.enum(["NONE", "AT_LEAST_ONCE", "EXACTLY_ONCE"]),
  snapshotIntervalMillis: z.number(),
  /** Set if an exactly-once job has a JDBC or JMS sink, which uses XA transactions unless the program turns them off. */
  xaSink: z.literal(true).optional(),
  shape: stateShapeSchema.optional(),
  /** Set if a job that starts without state takes a snapshot before it processes anything. */
  initialSnapshot: z.literal(true).optional(),
  /** The Kafka sources of a JAR that begin at the end of a partition for which they have no offset. */
  skippingSources: z.array(z.string()).optional(),
  /** The JAR's classes in stateful stages that have no serializer but the Compact one. */
  compactClasses: z.array(z.string()).optional(),
  risks: z.array(restartRiskSchema).optional(),
  /** What matters only for a start from a time or from a detached snapshot. */
  startRisks: z.array(restartRiskSchema).optional(),
  jarSha256: z.string().optional(),
  /** The line at which `main` was ended because it waits for the job. */
  mainEndedAt: z.string().optional(),
  mainClass: z.string().optional(),
  /** The Java packages of the JAR's own code. */
  packages: z.array(z.string()).optional(),
  /** The kinds of state in an SQL job whose meaning depends on the statement. */
  sqlState: z.array(z.enum(["KeyedWindow", "UnkeyedWindow", "Join"])).optional(),
});

/** `Connected` means that the pod is ready to copy as soon as the job is suspended. */
export const copyReport = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("Connected") }),
  z.object({ kind: z.literal("Copied"), snapshotId: z.number(), bytes: z.number() }),
]);

/** It is written last, and means that all entries are in the cluster for as long as none of these members has left. */
export const importReport = z.object({
  kind: z.literal("Imported"),
  members: z.array(z.string()),
  copy: importedCopySchema,
});

export type ImportReport = z.output<typeof importReport>;
export type PreparationReport = z.output<typeof preparationReport>;
export type CopyReport = z.output<typeof copyReport>;
