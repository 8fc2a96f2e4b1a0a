/**
 * The settings that the operator has given a cluster's members, and the certificates that it has issued. The operator cannot read its
 * Secrets back, so this record in the cluster's TLS ConfigMap is all that it knows about them.
 */

import * as z from "zod";
import { parseStoredJson } from "../../../../api/common/parse-stored-json.ts";
import { tlsStages } from "../../../../api/jetcluster/tls-status.ts";

export const tlsRecordKey = "record.json";
export const tlsRecordVersion = 2;

const issuedSecret = z.object({
  issuedAt: z.number(),
  expiresAt: z.number(),
  /** A hash of what the Secret holds apart from its certificate and key. */
  inputs: z.string(),
});

const userAuthority = z.object({
  /** In PEM. */
  certificate: z.string(),
  /** Members trust the CA in every state, but present its certificates only while it is InUse. */
  use: z.enum(["Added", "InUse", "Leaving"]),
});

const recordSchema = z.object({
  v: z.literal(tlsRecordVersion),
  /** The UID of the JetCluster for which the CA's key was first derived. A successor that adopts the record keeps the CA. */
  firstUid: z.string(),
  /** When the members' settings last changed. Members report it once they have applied them. */
  generation: z.int(),
  stage: z.enum(tlsStages),
  clients: z.array(z.string()),
  /** The members refuse the users' clients for now. */
  shutsClientsOut: z.boolean(),
  /** Only members of the engine's cluster with this ID admit the users' clients. */
  onlyClusterId: z.string().optional(),
  /** The settings admit clients that were refused before, and some member has yet to confirm that. */
  isOpening: z.literal(true).optional(),
  /** The certificates of the trusted CAs in PEM. The first one issues, and the others belong to root keys that are lost. */
  authorities: z.array(z.string()),
  /** From `spec.tls.caBundle`. A change is a new generation too. */
  userAuthorities: z.array(userAuthority).optional(),
  /** The last result of the network test. A stopped cluster cannot repeat it. */
  isPolicyEnforced: z.boolean(),
  /** Absent once the spec has said `Disabled`, so that the removal of `spec.tls` does not turn TLS on again. */
  isWanted: z.literal(true).optional(),
  /** Only for TLS by default. `Passed`: the test of this JetCluster has ended without finding an open network. */
  networkTest: z
    .object({ uid: z.string(), result: z.enum(["Passed", "Open"]), hasClientPolicy: z.literal(true).optional() })
    .optional(),
  /** By the Secret's name. */
  secrets: z.record(z.string(), issuedSecret),
});

export type TlsRecord = z.output<typeof recordSchema>;
export type UserAuthority = z.output<typeof userAuthority>;
export type IssuedSecret = z.output<typeof issuedSecret>;

/** Returns what members and clients get as ca.crt. */
export function trustedAuthorities({ authorities, userAuthorities = [] }: TlsRecord): string[] {
  return [...authorities, ...userAuthorities.map(({ certificate }) => certificate)];
}

/** The schema fixes the order of the fields, so that a record that has been read is written the same way again. */
export const writeTlsRecord = (record: TlsRecord) => JSON.stringify(recordSchema.parse(record));

type ReadRecord = TlsRecord | "Newer" | undefined;

/** Each reconcile reads the record several times, and the cache never changes an object. */
const readRecords = new WeakMap<object, ReadRecord>();
const anyRecordSchema = z.looseObject({ v: z.int() });

/** @returns undefined if the record is missing or damaged. It is then rebuilt. */
export function readTlsRecord(data: Readonly<Record<string, string>> | undefined): ReadRecord {
  if (data && !readRecords.has(data)) readRecords.set(data, parseRecord(data[tlsRecordKey]));
  return data && readRecords.get(data);
}

function parseRecord(text: string | undefined): ReadRecord {
  const stored = parseStoredJson(anyRecordSchema, text);
  if (stored && stored.v > tlsRecordVersion) return "Newer";
  // Version 2 added only optional fields.
  return recordSchema.safeParse(stored && { ...stored, v: tlsRecordVersion }).data;
}
