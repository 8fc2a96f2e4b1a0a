/** Stores the stamps of JetJobs in the cluster. src/jetjob/core/ledger/job-stamp.ts explains their content. */

import type { ProtocolSession } from "../protocol/authenticated-session.ts";
import { objectReader } from "../protocol/hazelcast-serialization.ts";
import { mapGet } from "../protocol/messages/cluster-and-jobs.ts";
import { createProxy, mapRemove, mapService } from "../protocol/messages/maps.ts";
import { putText, requestEntry } from "./staged-entries.ts";

/**
 * Each stamp is a string under its JetJob's name, and again under `job:` and its job's name. The other keys belong to stored-jars.ts.
 * Because of the prefix, no setting excludes the map from an archive.
 */
export const jobStampsMap = "__jet.operator.jobs";

export async function readStamp(session: ProtocolSession, name: string): Promise<string | undefined> {
  const data = await requestEntry(session, mapGet, jobStampsMap, name);
  return data && objectReader(data).textObject();
}

export async function writeStamp(session: ProtocolSession, name: string, stamp: string | undefined): Promise<"Done"> {
  if (stamp === undefined) {
    await requestEntry(session, mapRemove, jobStampsMap, name);
    return "Done";
  }
  // An archive contains only the maps that have a proxy.
  await session.request(createProxy({ service: mapService, name: jobStampsMap }));
  await putText(session, jobStampsMap, name, stamp);
  return "Done";
}
