import { type ExecutionRecord, readExecutionRecord } from "../engine/job-data.ts";
import { type JobId, jobIdOf } from "../engine/job-id.ts";
import type { RawEntries } from "../engine/maps.ts";
import { readLong } from "../engine/protocol/data.ts";

/**
 * Decodes the keys of the engine's job record maps.
 * @throws MalformedError
 */
export function jobIdsOf(entries: RawEntries): JobId[] {
  return Array.from(entries, ({ key }) => jobIdOf(readLong(key)));
}

/** @throws MalformedError */
export function executionRecordsOf(entries: RawEntries): ReadonlyMap<JobId, ExecutionRecord> {
  return new Map(Array.from(entries, ({ key, value }) => [jobIdOf(readLong(key)), readExecutionRecord(value)]));
}
