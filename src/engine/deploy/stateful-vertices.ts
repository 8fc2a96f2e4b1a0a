/**
 * Finds the vertices that have state in a snapshot. Each key of a snapshot map names the vertex that wrote the chunk,
 * so the state itself is never transferred.
 */

import { fetchExecutionRecord } from "../jobs/client.ts";
import { readChunkKey, readSnapshotSummary } from "../jobs/job-config-and-record-codec.ts";
import { parseJobId } from "../jobs/job-id.ts";
import type { ProtocolSession } from "../protocol/authenticated-session.ts";
import { EngineError } from "../protocol/errors.ts";
import { partitionForKey } from "../protocol/hazelcast-serialization.ts";
import { mapGet } from "../protocol/messages/cluster-and-jobs.ts";
import { mapKeys } from "../protocol/messages/maps.ts";
import type { SnapshotLocation } from "./job-deployer.ts";

const maxReads = 5;

export const exportedSnapshotMapName = (snapshot: string) => `__jet.exportedSnapshot.${snapshot}`;

/**
 * A running job clears a snapshot's map as soon as its next snapshot is complete. That newer snapshot is then read.
 * @throws EngineError if the snapshot is missing or incomplete, because a partial list would hide state
 */
export async function readStatefulVertices(session: ProtocolSession, of: SnapshotLocation): Promise<string[]> {
  if ("exported" in of) {
    const vertices = await readIfComplete(session, exportedSnapshotMapName(of.exported));
    if (vertices) return vertices;
    throw new EngineError("IncompleteSnapshot", `the exported snapshot ${of.exported} is missing or incomplete`);
  }
  let index: number | undefined = of.dataMapIndex;
  for (let read = 0; read < maxReads && index !== undefined; read++) {
    const vertices = await readIfComplete(session, `__jet.snapshot.${of.jobId}.${index}`);
    if (vertices) return vertices;
    index = (await fetchExecutionRecord(session, parseJobId(of.jobId)))?.snapshot?.dataMapIndex;
  }
  throw new EngineError("IncompleteSnapshot", `the last snapshot of job ${of.jobId} is missing or incomplete`);
}

/** Returns undefined unless the map has as many chunks as the snapshot's summary states. */
async function readIfComplete(session: ProtocolSession, map: string): Promise<string[] | undefined> {
  const keys = await session.request(mapKeys(map));
  const chunks = keys.map(readChunkKey);
  // The only key that is not a chunk's belongs to the summary.
  const summaryKey = keys[chunks.indexOf(undefined)];
  if (!summaryKey) return undefined;
  const data = await session.request(mapGet(map, summaryKey, partitionForKey(summaryKey, session.peer.partitionCount)));
  if (!data) return undefined;
  const summary = readSnapshotSummary(data);
  const vertices = chunks.flatMap((chunk) => (chunk?.snapshotId === summary.snapshotId ? [chunk.vertex] : []));
  return vertices.length === summary.chunks ? [...new Set(vertices)].sort() : undefined;
}
