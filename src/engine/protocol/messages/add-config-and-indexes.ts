/**
 * Messages that add configurations and indexes at run time. They have the fields of Jet 4.5's protocol, which later
 * members accept because new fields are only ever appended.
 */
import type { IndexDefinition, RestorableConfig, RestorableSection } from "../../../hazelcast/data-structure-config.ts";
import { MalformedError } from "../errors.ts";
import type { Message } from "../message.ts";
import { bytesAt, type Field, intField, optionalTextAt, structListAt, textAt } from "../message-field-codec.ts";

/** In the order of their ordinals in the protocol. */
const indexTypes = ["SORTED", "HASH", "BITMAP"] as const;
const keyTransformations = ["OBJECT", "LONG", "RAW"] as const;
const metadataPolicies = ["CREATE_ON_UPDATE", "OFF"];

/** Encodes the settings of a configuration, looked up by path. */
interface Encoder {
  readonly config: RestorableConfig;
  int(path: string): Buffer;
  flag(path: string): Buffer;
  text(path: string): Field;
}

type Layout = (encode: Encoder) => Required<Pick<Message<undefined>, "type" | "fixed" | "fields">>;

const protection = "split-brain-protection-ref";
const mergeBatch = "merge-policy@batch-size";
const backups = ({ int }: Encoder) => [int("backup-count"), int("async-backup-count")];
/** The value that is sent for listeners, stores and other settings that need the application's classes. */
const absent = null;

const collection =
  (type: number): Layout =>
  (encode) => ({
    type,
    fixed: [...backups(encode), encode.int("max-size"), encode.flag("statistics-enabled"), encode.int(mergeBatch)],
    fields: [absent, encode.text(protection), encode.text("merge-policy")],
  });

/** The message layout for each section. Every message has the configuration's name before these fields. */
const layouts: Readonly<Record<RestorableSection, Layout>> = {
  list: collection(0x1b0400),
  set: collection(0x1b0500),
  queue: ({ int, flag, text }) => ({
    type: 0x1b0b00,
    fixed: [
      ...["backup-count", "async-backup-count", "max-size", "empty-queue-ttl"].map(int),
      ...[flag("statistics-enabled"), int(mergeBatch)],
    ],
    fields: [absent, text(protection), absent, text("merge-policy"), text("priority-comparator-class-name")],
  }),
  ringbuffer: ({ int, text }) => ({
    type: 0x1b0200,
    fixed: ["capacity", "backup-count", "async-backup-count", "time-to-live-seconds", mergeBatch].map(int),
    fields: [text("in-memory-format"), absent, text(protection), text("merge-policy")],
  }),
  multimap: (encode) => ({
    type: 0x1b0100,
    fixed: [encode.flag("binary"), ...backups(encode), encode.flag("statistics-enabled"), encode.int(mergeBatch)],
    fields: [encode.text("value-collection-type"), absent, encode.text(protection), encode.text("merge-policy")],
  }),
  replicatedmap: ({ int, flag, text }) => ({
    type: 0x1b0600,
    fixed: [flag("async-fillup"), flag("statistics-enabled"), int(mergeBatch)],
    fields: [text("in-memory-format"), text("merge-policy"), absent, text(protection)],
  }),
  map: mapLayout,
};

function mapLayout({ config: { settings, indexes }, int, flag, text }: Encoder): ReturnType<Layout> {
  const eviction = [int("eviction@size"), text("eviction@max-size-policy"), text("eviction@eviction-policy")];
  const journal = [
    flag("event-journal@enabled"),
    int("event-journal/capacity"),
    int("event-journal/time-to-live-seconds"),
  ];
  return {
    type: 0x1b0c00,
    fixed: [
      ...["backup-count", "async-backup-count", "time-to-live-seconds", "max-idle-seconds"].map(int),
      ...[flag("read-backup-data"), int(mergeBatch), flag("statistics-enabled")],
      intField(Math.max(0, metadataPolicies.indexOf(settings["metadata-policy"] ?? ""))),
      flag("per-entry-stats-enabled"),
    ],
    fields: [
      [...eviction, absent, absent],
      Buffer.from((settings["cache-deserialized-values"] ?? "INDEX-ONLY").replace("-", "_")),
      ...[text("merge-policy"), text("in-memory-format"), absent, absent, text(protection), absent, absent, absent],
      // The member needs a list of attribute extractors, even an empty one.
      ...[indexes.map(indexField), [], absent, absent, absent, absent],
      settings["event-journal@enabled"] === undefined ? absent : [Buffer.concat(journal)],
      absent,
    ],
  };
}

/** Adds a configuration on all members. Adding an equal one again changes nothing. */
export function addConfig(config: RestorableConfig): Message<undefined> {
  const { section, name, settings } = config;
  const { fields, ...rest } = layouts[section]({
    config,
    int: (path) => intField(Number(settings[path] ?? 0)),
    flag: (path) => Buffer.from([settings[path] === "true" ? 1 : 0]),
    text: (path) => optionalText(settings[path]),
  });
  return { ...rest, fields: [Buffer.from(name), ...fields], read: () => undefined };
}

/** Adds an index on all members. Adding an equal one again changes nothing. */
export function addIndex(map: string, index: IndexDefinition): Message<undefined> {
  return { type: 0x012900, fields: [Buffer.from(map), indexField(index)], read: () => undefined };
}

/** Lists all indexes of a map. Jet 4.5 does not report them, and a PASSIVE cluster rejects the request. */
export function mapIndexes(map: string): Message<IndexDefinition[]> {
  const read = (_: Buffer, fields: readonly Field[]) =>
    fields.length < 2 ? [] : structListAt(fields, 1).map(readIndexDefinition);
  return { type: 0x200300, fields: [Buffer.from(map)], read };
}

function indexField({ name, type, attributes, bitmap }: IndexDefinition): Field {
  const options = bitmap && [
    intField(keyTransformations.indexOf(bitmap.transformation)),
    Buffer.from(bitmap.uniqueKey),
  ];
  const names = attributes.map((attribute) => Buffer.from(attribute));
  return [intField(indexTypes.indexOf(type)), optionalText(name), names, options ?? null];
}

function readIndexDefinition(fields: readonly Field[]): IndexDefinition {
  const [, , attributes, options] = fields;
  const type = constantAt(fields, indexTypes);
  if (!Array.isArray(attributes)) throw new MalformedError("an index without attributes");
  const name = optionalTextAt(fields, 1);
  const hasOptions = type === "BITMAP" && Array.isArray(options);
  return {
    ...(name !== undefined && { name }),
    type,
    attributes: attributes.map((_, at) => textAt(attributes, at)),
    ...(hasOptions && {
      bitmap: { uniqueKey: textAt(options, 1), transformation: constantAt(options, keyTransformations) },
    }),
  };
}

function constantAt<T>(fields: readonly Field[], constants: readonly T[]): T {
  const number = bytesAt(fields, 0, 4).readInt32LE(0);
  const constant = constants[number];
  if (constant === undefined) throw new MalformedError(`an index setting with the unknown number ${number}`);
  return constant;
}

function optionalText(text: string | undefined): Field {
  return text === undefined ? null : Buffer.from(text);
}
