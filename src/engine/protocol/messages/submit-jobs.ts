/** The client protocol messages that start a job, from a serialized pipeline or from an SQL statement. */

import { randomBytes } from "node:crypto";
import { EngineError } from "../errors.ts";
import type { Message } from "../message.ts";
import { intField, longField, optionalTextAt, uuidField } from "../message-field-codec.ts";

export interface SerializedJob {
  readonly id: bigint;
  /** A serialized `Pipeline` or `DAG`. */
  readonly pipeline: Buffer;
  readonly config: Buffer;
}

/** The response arrives when the master has stored the job's record, which is before the job runs. */
export function submitJob({ id, pipeline, config }: SerializedJob): Message<undefined> {
  // Version 5.x expects the UUID of a light job's coordinator, and 4.x ignores the additional bytes.
  const fixed = [longField(id), uuidField(undefined)];
  return { type: 0xfe0100, fixed, fields: [pipeline, config], read: () => undefined };
}

const noTimeout = 0n;
const cursorRows = 1;
const expectsNoRows = Buffer.from([2]);
const updatesStatistics = Buffer.from([0]);
const queryIdBytes = 32;

/**
 * Executes an SQL statement that has no parameters and returns no rows. Available from 5.0.
 * @throws EngineError from `read` if the statement failed, which the engine reports in an ordinary response
 */
export function executeSql(statement: string): Message<undefined> {
  return {
    type: 0x210400,
    fixed: [longField(noTimeout), intField(cursorRows), expectsNoRows, updatesStatistics],
    // The fields are: the statement, its parameters, the schema and an ID that the client chooses.
    fields: [Buffer.from(statement), [], null, [randomBytes(queryIdBytes)]],
    read(_, [, , error]) {
      if (!Array.isArray(error)) return undefined;
      throw new EngineError("HazelcastSqlException", optionalTextAt(error, 1) ?? "");
    },
  };
}
