import { stagingMap } from "../deploy/staging-reports.ts";
import type { ProtocolSession } from "../protocol/authenticated-session.ts";
import { partitionForKey, readLong, serializeString } from "../protocol/hazelcast-serialization.ts";
import { mapGet } from "../protocol/messages/cluster-and-jobs.ts";
import type { JobId } from "./job-id.ts";

/**
 * Reads how many events left a journal before the job read them, or how many records of its output Kafka has aborted. The
 * agent's classes `JournalOverflows` and `PendingCommits` write the counts, which expire an hour after the last loss.
 */
export async function fetchLostRecords(
  session: ProtocolSession,
  id: JobId,
  kind: "events" | "output",
): Promise<number | undefined> {
  const key = serializeString(`lost-${kind}/${id}`);
  const data = await session.request(mapGet(stagingMap, key, partitionForKey(key, session.peer.partitionCount)));
  return data && Number(readLong(data));
}
