/**
 * Stores the jars of `kubectl jet submit` in the cluster, where `StoredJar.java` reads them. A jar is split into parts with
 * the keys `JETJOB/SHA256/INDEX/COUNT`. They share the map of the stamps, which every release carries through a stop, a
 * backup and an engine upgrade. docs/design/jet-jobs.md#uploaded-jars has the reasons.
 */

import type { ProtocolSession } from "../protocol/authenticated-session.ts";
import {
  objectReader,
  partitionForKey,
  serializeByteArray,
  serializeString,
} from "../protocol/hazelcast-serialization.ts";
import { mapGet } from "../protocol/messages/cluster-and-jobs.ts";
import { putExpiring } from "../protocol/messages/map-entry-expiry.ts";
import { createProxy, mapDelete, mapKeys, mapService } from "../protocol/messages/maps.ts";
import { mapInBatches } from "../send-requests-in-batches.ts";
import { jobStampsMap, readStamp } from "./job-stamps.ts";
import { requestEntry } from "./staged-entries.ts";
import { stagingMap } from "./staging-reports.ts";

export interface JarId {
  readonly jetJob: string;
  readonly sha256: string;
}

export interface StoredJar extends JarId {
  /** The keys of the parts that exist. */
  readonly keys: readonly string[];
  readonly isComplete: boolean;
}

export interface JarPart {
  readonly key: string;
  readonly bytes: Buffer;
}

/** The garbage collector of a small heap needs whole regions for an array of twice this size. */
const partBytes = 256 * 1024;
const partKey = /^([^/]+)\/([0-9a-f]{64})\/\d+\/(\d+)$/;

export const reservationMillis = 600_000;
const reservationKey = (jetJob: string) => `jar/${jetJob}`;

export function splitJar({ jetJob, sha256 }: JarId, content: Buffer): JarPart[] {
  const count = Math.ceil(content.length / partBytes);
  return Array.from({ length: count }, (_, index) => ({
    key: `${jetJob}/${sha256}/${index}/${count}`,
    bytes: content.subarray(index * partBytes, (index + 1) * partBytes),
  }));
}

export async function listStoredJars(session: ProtocolSession): Promise<StoredJar[]> {
  const jars = new Map<string, JarId & { keys: string[]; isComplete: boolean }>();
  for (const data of await session.request(mapKeys(jobStampsMap))) {
    const [key, jetJob = "", sha256 = "", count] = partKey.exec(objectReader(data).textObject() ?? "") ?? [];
    if (key === undefined) continue;
    const jar = jars.get(`${jetJob}/${sha256}`) ?? { jetJob, sha256, keys: [], isComplete: false };
    jar.keys.push(key);
    jar.isComplete = jar.keys.length >= Number(count);
    jars.set(`${jetJob}/${sha256}`, jar);
  }
  return [...jars.values()];
}

/**
 * Writes the parts, and reserves the jar so that it is not removed before a spec names it. A JetJob has one reservation,
 * so that a series of uploads does not fill the heap.
 */
export async function reserveAndWrite(session: ProtocolSession, jar: JarId, parts: readonly JarPart[]): Promise<void> {
  const put = (map: string, name: string, value: Buffer, ttlMillis: number) => {
    const key = serializeString(name);
    const partition = partitionForKey(key, session.peer.partitionCount);
    return session.request(putExpiring(map, partition, { key, value }, { ttlMillis, maxIdleMillis: 0 }));
  };
  await Promise.all([
    // An archive contains only the maps that have a proxy.
    session.request(createProxy({ service: mapService, name: jobStampsMap })),
    put(stagingMap, reservationKey(jar.jetJob), serializeString(jar.sha256), reservationMillis),
    ...parts.map(({ key, bytes }) => put(jobStampsMap, key, serializeByteArray(bytes), 0)),
  ]);
}

export interface JarRemoval {
  /** @param stamp the stamp of the jar's JetJob */
  isUnused(jar: StoredJar, stamp: string | undefined): boolean;
  /** The JetJob whose reservation ends first. */
  readonly release?: string | undefined;
}

/** Never removes a reserved jar. */
export async function removeJars(session: ProtocolSession, { isUnused, release }: JarRemoval): Promise<"Done"> {
  if (release !== undefined) await requestEntry(session, mapDelete, stagingMap, reservationKey(release));
  for (const jar of await listStoredJars(session)) {
    if (!isUnused(jar, await readStamp(session, jar.jetJob))) continue;
    const reserved = await requestEntry(session, mapGet, stagingMap, reservationKey(jar.jetJob));
    if (reserved && objectReader(reserved).textObject() === jar.sha256) continue;
    await mapInBatches(jar.keys, (key) => requestEntry(session, mapDelete, jobStampsMap, key));
  }
  return "Done";
}
