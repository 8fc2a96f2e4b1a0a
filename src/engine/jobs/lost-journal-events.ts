import { stagingMap } from "../deploy/staging-reports.ts";
import type { ProtocolSession } from "../protocol/authenticated-session.ts";
import { partitionForKey, readLong, serializeString } from "../protocol/hazelcast-serialization.ts";
import { mapGet } from "../protocol/messages/cluster-and-jobs.ts";
import type { JobId } from "./job-id.ts";

/**
 * Reads how many events left a journal before the job read them. The agent's `JournalOverflows` class writes the count,
 * which expires an hour after the last loss.
 */
export async function fetchLostEvents(session: ProtocolSession, id: JobId): Promise<number | undefined> {
  const key = serializeString(`lost-events/${id}`);
  const data = await session.request(mapGet(stagingMap, key, partitionForKey(key, session.peer.partitionCount)));
  return data && Number(readLong(data));
}
