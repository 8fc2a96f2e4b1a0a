/**
 * A stamp is an extract of a JetJob's ledger that is kept in the cluster. Archives and backups contain it, so a JetJob
 * that is created again can recognize its job and knows which values of `spec.startFrom` were used.
 *
 * Every client of the cluster can read and write it. It therefore holds no program and no image, which would decide
 * what a preparation pod runs with the JetJob's Secrets.
 */

import * as z from "zod";
import { memoizeParser } from "../../../lib/memoize-parser.ts";
import { ownedJobSchema, savedSchema, submissionSchema } from "./job-records.ts";
import { type JobLedger, ledgerSchema, parseStored, type TooNew } from "./ledger.ts";
import { migrateStamp } from "./migrate.ts";
import { seekMoveSchema, skipSchema } from "./request-records.ts";
import { revisionSchema } from "./revision-record.ts";

const revision = revisionSchema.omit({ pinnedImage: true });

const stampSchema = ledgerSchema
  .pick({
    v: true,
    jobName: true,
    lastRevision: true,
    rejected: true,
    usedStartFrom: true,
    doubtfulStartFrom: true,
    copies: true,
    namedSnapshots: true,
    replay: true,
  })
  .extend({
    job: ownedJobSchema.omit({ restarts: true, failure: true, restored: true }).extend({ revision }).optional(),
    saved: savedSchema(revision).optional(),
    sent: z.array(submissionSchema.extend({ revision })).optional(),
    /** `KafkaRequests.java` and `SinkRetries.java` read these two. A member keeps its agent until it restarts. */
    kafka: z.object({ skip: z.array(skipSchema).optional(), moving: seekMoveSchema.optional() }).optional(),
    dropRow: z.string().optional(),
  });

export type JobStamp = z.output<typeof stampSchema>;
export type JobStampReading = { readonly kind: "stamp"; readonly stamp: JobStamp } | TooNew;

/** It also holds once the requests are done or withdrawn, because the stamp in the cluster may still have them. */
export function hasKafkaRequests({ skips, seek, replay }: JobLedger): boolean {
  return (skips ?? seek ?? replay) !== undefined;
}

export function formatJobStamp(ledger: JobLedger): string {
  const { skips, seek } = ledger;
  const kafka = { skip: skips?.ranges, moving: seek?.result === "InProgress" ? seek.move : undefined };
  return JSON.stringify(stampSchema.parse({ ...ledger, ...(hasKafkaRequests(ledger) && { kafka }) }));
}

/** @returns undefined if the stamp is absent or damaged. */
export const readJobStamp = memoizeParser((text): JobStampReading | undefined =>
  parseStored(text, (stored) => {
    const { data } = stampSchema.safeParse(migrateStamp(stored));
    return data && ({ kind: "stamp", stamp: data } as const);
  }),
);
