import { deflateSync } from "node:zlib";

export interface MetricSample {
  readonly prefix: string;
  readonly metric: string;
  readonly subject: string;
  readonly value: number;
  /** The name of a tag, whose value is the subject. */
  readonly tag?: string;
}

const int = (value: number) => {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
};

/**
 * Encodes metrics as a member does: a dictionary, then one record for each sample. No record reuses fields of the
 * previous one.
 */
export function metricsBlob(measured: readonly MetricSample[]): Buffer {
  const words = [
    ...new Set(measured.flatMap(({ prefix, metric, subject, tag = "name" }) => [prefix, metric, subject, "name", tag])),
  ];
  const id = (word: string) => int(words.indexOf(word));
  const dictionary = words.map((word, index) =>
    Buffer.concat([int(index), Buffer.from([0, word.length]), Buffer.from(word, "utf16le").swap16()]),
  );
  const records = measured.map(({ prefix, metric, subject, value, tag }) => {
    const long = Buffer.alloc(8);
    long.writeBigInt64BE(BigInt(value));
    const named = [id(prefix), id(metric), id("name"), id(subject)];
    const tags = tag ? [Buffer.from([1]), id(tag), id(subject)] : [Buffer.from([0])];
    // The unit and the excluded targets precede the tags, and the value type (integer) follows them.
    return Buffer.concat([Buffer.from([0]), ...named, Buffer.from([1, 0]), ...tags, Buffer.from([0]), long]);
  });
  const packed = deflateSync(Buffer.concat([int(words.length), ...dictionary]));
  return Buffer.concat([
    Buffer.from([0, 1]),
    int(packed.length),
    packed,
    int(measured.length),
    deflateSync(Buffer.concat(records)),
  ]);
}
