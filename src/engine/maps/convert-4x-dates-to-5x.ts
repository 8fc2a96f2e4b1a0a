import { constants, gunzipSync } from "node:zlib";
import { DataReader } from "../protocol/hazelcast-serialization.ts";

/**
 * The constant prefix of a Java-serialized `java.time` value: the engine's type ID and the class descriptor. It is
 * followed by a length byte and the value itself.
 */
const javaTimePrefix = Buffer.concat([
  Buffer.from("ffffff9caced00057372000d", "hex"),
  Buffer.from("java.time.Ser"),
  Buffer.from("955d84ba1b2248b20c0000787077", "hex"),
]);
/**
 * Maps Java's numbers for the `java.time` kinds to the engine's type IDs. 5.x still uses Java serialization for the
 * other kinds.
 */
const engineTypeIds: Readonly<Record<number, number>> = { 3: -51, 4: -52, 5: -53, 10: -54 };
const kinds = { date: 3, time: 4, withOffset: 10 } as const;
/**
 * Only values whose type ID is at most this one are searched for dates. Bytes, strings and numbers have higher IDs. So
 * do user classes, which may store the length of their content, and a converted date would change that length.
 */
const maxContainerTypeId = -13;

/**
 * Converts dates and times in 4.x data to the 5.x encoding, including those inside lists and tuples. A map looks up a
 * key by its bytes, so 5.x would not find a key in the old encoding.
 * @throws MalformedError
 */
export function withPlatformDates(data: Buffer): Buffer {
  let at = data.indexOf(javaTimePrefix);
  if (at < 0 || data.readInt32BE(4) > maxContainerTypeId) return data;
  const parts: Buffer[] = [];
  let done = 0;
  for (; at >= 0; at = data.indexOf(javaTimePrefix, done)) {
    const start = at + javaTimePrefix.length;
    const end = start + 1 + data.readUInt8(start);
    const changed = platformDate(data.subarray(start + 1, end));
    parts.push(data.subarray(done, changed ? at : end), changed ?? emptyBuffer);
    // Skip the end-of-object marker that Java writes after the value.
    done = changed ? end + 1 : end;
  }
  return Buffer.concat([...parts, data.subarray(done)]);
}

/**
 * Returns whether the data has a date in the 4.x encoding that `withPlatformDates` leaves as it is, because the date is
 * compressed or is part of a user's class.
 */
export function hasUnconvertibleDate(data: Buffer): boolean {
  return hasDateInUserClass(data) || hasCompressedDate(data);
}

function hasDateInUserClass(data: Buffer): boolean {
  for (let at = data.indexOf(javaTimePrefix); at >= 0; at = data.indexOf(javaTimePrefix, at + 1)) {
    const kind = data[at + javaTimePrefix.length + 1] ?? 0;
    if (kind in engineTypeIds) return data.readInt32BE(4) >= minUserTypeId;
  }
  return false;
}

function hasCompressedDate(data: Buffer): boolean {
  for (let at = data.indexOf(compressedPrefix); at >= 0; at = data.indexOf(compressedPrefix, at + 1)) {
    const type = data.readInt32BE(4);
    if (type > maxContainerTypeId && type < minUserTypeId) return false;
    if (isCompressedDate(data.subarray(at + typeIdBytes))) return true;
  }
  return false;
}

function isCompressedDate(gzip: Buffer): boolean {
  // Most compressed keys are no dates, and decompressing each of them would slow the restore down.
  if (!gzip.subarray(gzipHeaderBytes, gzipHeaderBytes + deflatedJavaTime.length).equals(deflatedJavaTime)) return false;
  try {
    const start = gzip.subarray(0, bytesUpToKind);
    const java = gunzipSync(start, { finishFlush: constants.Z_SYNC_FLUSH, chunkSize: 128 });
    return (java[javaTimePrefix.length - typeIdBytes + 1] ?? 0) in engineTypeIds;
  } catch {
    return false;
  }
}

/** With `enable-compression`, the type ID of each Java-serialized object is followed by a gzip stream. */
const compressedPrefix = Buffer.from("ffffff9c1f8b08", "hex");
/** What Java's compression makes of the class descriptor in `javaTimePrefix`. */
const deflatedJavaTime = Buffer.from("5bf39681b5b88881372bb12c51af243337552f38b5686a6ccb2e69258f4d3c0c0c15", "hex");
const typeIdBytes = 4;
const gzipHeaderBytes = 10;
/** This much of the gzip stream includes the kind of the value, and ends before any data that follows the stream. */
const bytesUpToKind = gzipHeaderBytes + deflatedJavaTime.length + 8;

/** `DataSerializable` has this type ID. `Portable` and custom serializers have higher ones. */
const minUserTypeId = -2;
const emptyBuffer = Buffer.alloc(0);

function platformDate(java: Buffer): Buffer | undefined {
  const reader = new DataReader(java);
  const kind = reader.byte();
  const type = engineTypeIds[kind];
  if (type === undefined) return undefined;
  return Buffer.concat([
    int(type),
    kind === kinds.time ? emptyBuffer : reader.take(6),
    kind === kinds.date ? emptyBuffer : readTime(reader),
    kind === kinds.withOffset ? readZoneOffset(reader) : emptyBuffer,
  ]);
}

/**
 * Reads the hour, minute, second and nanoseconds. Java omits trailing zero fields, and marks this by inverting the bits
 * of the last field that it writes.
 */
function readTime(reader: DataReader): Buffer {
  const time = Buffer.alloc(7);
  for (let part = 0; part < 3; part++) {
    const found = reader.take(1).readInt8();
    time.writeInt8(found < 0 ? ~found : found, part);
    if (found < 0) return time;
  }
  reader.take(4).copy(time, 3);
  return time;
}

/** Reads the zone offset and returns it in seconds. Java writes it in quarter hours where possible. */
function readZoneOffset(reader: DataReader): Buffer {
  const quarters = reader.take(1).readInt8();
  return quarters === 127 ? reader.take(4) : int(900 * quarters);
}

function int(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}
