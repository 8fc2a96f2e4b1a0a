import { inflateSync } from "node:zlib";
import { MalformedError } from "../protocol/errors.ts";
import { DataReader } from "../protocol/hazelcast-serialization.ts";

/** One value that a member measured, with tags such as `vertex`, `proc`, `ordinal` and `exec`. */
export interface Measurement {
  readonly metric: string;
  readonly value: number;
  readonly tags: ReadonlyMap<string, string>;
}

/** A measurement of any kind, with the object that it describes. */
interface NamedMeasurement extends Measurement {
  /** The kind of object, such as `map`. Empty for job metrics. */
  readonly prefix: string;
  /** The specific object, such as a map's name. Empty if there is only one object of the kind. */
  readonly subject: string;
}

/** The remaining budget for decoding one response, shared by all of its blobs. */
interface DecodeBudget {
  inflatedBytes: number;
  measurements: number;
}

/**
 * These limits stop a decompression bomb. A job with hundreds of vertices and a member with thousands of maps stay far
 * below them. Measurements have their own limit, because a measurement of ten bytes takes about 250 bytes once it is
 * parsed.
 */
export const newDecodeBudget = (): DecodeBudget => ({ inflatedBytes: 16 * 1024 * 1024, measurements: 50_000 });
const maxDictionaryWords = 30_000;

/**
 * Parses version 1 of the engine's compressed metrics format, which is the same in 4.5.4 and 5.7.0. It consists of a
 * dictionary followed by one record per metric.
 * @param metricNames the names of the metrics to return; all others are skipped
 * @throws MalformedError
 */
export function readMetricsBlob(
  blob: Buffer,
  metricNames: readonly string[],
  budget = newDecodeBudget(),
): NamedMeasurement[] {
  const reader = new DataReader(blob);
  const version = reader.take(2).readUInt16BE(0);
  if (version !== 1) throw new MalformedError(`unsupported metrics version ${version}`);
  const words = readDictionary(inflate(reader.take(reader.int()), budget));
  const count = reader.int();
  const all = readRecords(inflate(reader.rest(), budget), words, { count, metricNames, budget });
  // A member passes on the metrics of its clients, such as their heaps, under the same names as its own.
  return all.filter(({ tags }) => !tags.has("client"));
}

/**
 * Reads the dictionary. Each word is encoded as the length of the prefix that it shares with the previous word,
 * followed by the rest in UTF-16.
 */
function readDictionary(reader: DataReader): ReadonlyMap<number, string> {
  const words = new Map<number, string>();
  let word = "";
  for (let left = reader.count(6); left > 0; left--) {
    const id = reader.int();
    const common = reader.byte();
    word =
      word.slice(0, common) +
      reader
        .take(2 * reader.byte())
        .swap16()
        .toString("utf16le");
    words.set(id, word);
    if (words.size > maxDictionaryWords)
      throw new MalformedError(`the metrics dictionary has more than ${maxDictionaryWords} words`);
  }
  return words;
}

/** A tag is two dictionary IDs. A value is a type byte and eight bytes. */
const tagBytes = 8;
const valueBytes = 9;

/** The bits of a record's first byte. A set bit means that the field is the same as in the previous record. */
const unchangedBit = {
  prefix: 1,
  metric: 2,
  discriminator: 4,
  discriminatorValue: 8,
  unit: 16,
  targets: 32,
  tagCount: 64,
} as const;

interface RecordOptions {
  readonly count: number;
  readonly metricNames: readonly string[];
  readonly budget: DecodeBudget;
}

function readRecords(
  reader: DataReader,
  words: ReadonlyMap<number, string>,
  { count, metricNames, budget }: RecordOptions,
): NamedMeasurement[] {
  const measurements: NamedMeasurement[] = [];
  const word = () => words.get(reader.int()) ?? "";
  const descriptor: Descriptor = { prefix: "", metric: "", subject: "", tagCount: 0 };
  for (let left = count; left > 0; left--) {
    updateDescriptor(descriptor, reader, word);
    const { prefix, metric, subject, tagCount } = descriptor;
    if (!metricNames.includes(metric)) {
      reader.take(tagCount * tagBytes + valueBytes);
      continue;
    }
    budget.measurements -= 1;
    if (budget.measurements < 0) throw new MalformedError("too many measurements");
    const tags = new Map<string, string>();
    for (let tag = 0; tag < tagCount; tag++) tags.set(word(), word());
    const value = reader.byte() === 0 ? Number(reader.long()) : reader.double();
    measurements.push({ prefix, metric, subject, value, tags });
  }
  return measurements;
}

interface Descriptor {
  prefix: string;
  metric: string;
  subject: string;
  tagCount: number;
}

/** A record has only those fields of its descriptor that differ from the previous record's. */
function updateDescriptor(descriptor: Descriptor, reader: DataReader, word: () => string): void {
  const mask = reader.byte();
  if ((mask & unchangedBit.prefix) === 0) descriptor.prefix = word();
  if ((mask & unchangedBit.metric) === 0) descriptor.metric = word();
  if ((mask & unchangedBit.discriminator) === 0) reader.int();
  if ((mask & unchangedBit.discriminatorValue) === 0) descriptor.subject = word();
  if ((mask & unchangedBit.unit) === 0) reader.byte();
  if ((mask & unchangedBit.targets) === 0) reader.byte();
  if ((mask & unchangedBit.tagCount) === 0) descriptor.tagCount = reader.byte();
}

function inflate(bytes: Buffer, budget: DecodeBudget): DataReader {
  try {
    const inflated = inflateSync(bytes, { maxOutputLength: Math.max(1, budget.inflatedBytes) });
    budget.inflatedBytes -= inflated.length;
    return new DataReader(inflated);
  } catch {
    throw new MalformedError("the metrics cannot be decompressed");
  }
}
