/** Asks src/agent/jetagent/SurveyMaps.java about one member's part of several maps. */

import { DataReader, readByteArray } from "../hazelcast-serialization.ts";
import type { Message } from "../message.ts";
import { bytesAt } from "../message-field-codec.ts";
import { int, serializeAgentObject, withLength } from "./agent-objects.ts";

export interface SurveyedPart {
  readonly hasStore: boolean;
  readonly isObserved: boolean;
  readonly count: number;
  /** The partitions that have entries. */
  readonly partitions: readonly number[];
}

export interface MemberSurvey {
  /** The partitions that the member has counted. It is empty if they changed meanwhile. */
  readonly owned: readonly number[];
  /** In the order of the request. */
  readonly maps: readonly SurveyedPart[];
}

const enginePredicate = (classId: number) => [int(-2), Buffer.of(1), int(-20), int(classId)];
const integerKey = [int(-7), int(0)];
/** A `PartitionPredicate` around a `FalsePredicate`, so that the aggregation itself visits one partition and no entry. */
const noEntries = Buffer.concat([int(0), ...enginePredicate(16), ...integerKey, ...enginePredicate(13)]);

/** The response is null if the agent has no result. Does not create a proxy. */
export function surveyMaps(names: readonly string[]): Message<MemberSurvey | null> {
  const encoded = names.flatMap((name) => withLength(Buffer.from(name)));
  return {
    type: 0x013a00,
    // Older engines visit this partition instead of the predicate's.
    partition: 0,
    fields: [
      Buffer.from("__jet.records"),
      serializeAgentObject("SurveyMaps", [int(names.length), ...encoded]),
      noEntries,
    ],
    read: (_, fields) => (fields[0] === null ? null : parseSurvey(readByteArray(bytesAt(fields, 0)), names.length)),
  };
}

/** @throws MalformedError */
function parseSurvey(bytes: Buffer, count: number): MemberSurvey {
  if (bytes.length === 0) return { owned: [], maps: [] };
  const reader = new DataReader(bytes);
  const readPartitions = () => Array.from({ length: reader.count(4) }, () => reader.int());
  const readMap = () => ({
    hasStore: reader.byte() !== 0,
    isObserved: reader.byte() !== 0,
    count: Number(reader.long()),
    partitions: readPartitions(),
  });
  return { owned: readPartitions(), maps: Array.from({ length: count }, readMap) };
}
