import { type ExecutionRecord, readExecutionRecord } from "../../engine/jobs/job-config-and-record-codec.ts";
import { formatJobId, type JobId } from "../../engine/jobs/job-id.ts";
import type { RawEntries } from "../../engine/maps/client.ts";
import { readLong } from "../../engine/protocol/hazelcast-serialization.ts";

/**
 * Decodes the keys of the engine's job record maps.
 * @throws MalformedError
 */
export function decodeJobIds(entries: RawEntries): JobId[] {
  return Array.from(entries, ({ key }) => formatJobId(readLong(key)));
}

/** @throws MalformedError */
export function decodeExecutionRecords(entries: RawEntries): ReadonlyMap<JobId, ExecutionRecord> {
  return new Map(Array.from(entries, ({ key, value }) => [formatJobId(readLong(key)), readExecutionRecord(value)]));
}
