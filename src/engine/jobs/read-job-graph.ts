/** Reads a job's graph from the JSON that the engine keeps in the job's record for monitoring tools. */

import type { JobEdge, JobGraph, JobVertex } from "../../hazelcast/job-graph.ts";
import type { ProtocolSession } from "../protocol/authenticated-session.ts";
import { MalformedError } from "../protocol/errors.ts";
import { objectReader, partitionForKey, serializeLong } from "../protocol/hazelcast-serialization.ts";
import { mapGet } from "../protocol/messages/cluster-and-jobs.ts";
import { isPlatform } from "../server-version.ts";
import { type JobId, parseJobId } from "./job-id.ts";

const jobRecord = { factory: -10_002, classId: 3 };
const clusterVersion = { factory: 0, classId: 32 };

/** Real jobs have at most a few hundred vertices. The limit bounds the cost of analyzing and drawing a graph. */
const maxElements = 2_000;

/**
 * Reads the graph of a job. It never changes, so callers should keep it: the record also contains the serialized job.
 * @returns undefined if the engine has no record, because the job has ended or is a light job
 * @throws EngineError, MalformedError, NoAnswerError
 */
export async function readJobGraph(session: ProtocolSession, id: JobId): Promise<JobGraph | undefined> {
  const { partitionCount, serverVersion } = session.peer;
  const key = serializeLong(parseJobId(id));
  const record = await session.request(mapGet("__jet.records", key, partitionForKey(key, partitionCount)));
  return record && parseJobGraph(record, serverVersion);
}

/** @throws MalformedError */
export function parseJobGraph(record: Buffer, serverVersion: string): JobGraph {
  const reader = objectReader(record);
  if (!reader.identified(jobRecord.factory, jobRecord.classId)) throw new MalformedError("no job record");
  if (isPlatform(serverVersion) && reader.identified(clusterVersion.factory, clusterVersion.classId)) reader.take(2);
  reader.long(); // job ID
  reader.long(); // creation time
  reader.take(reader.int()); // serialized DAG
  const json = parseJson(reader.text() ?? "");
  const vertices = listField(json, "vertices").map(parseVertex);
  const edges = listField(json, "edges").map(parseEdge);
  const names = new Set(vertices.map(({ name }) => name));
  if (!edges.every(({ from, to }) => names.has(from) && names.has(to))) {
    throw new MalformedError("an edge of the job's graph refers to an unknown vertex");
  }
  return { vertices, edges };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new MalformedError("the job's graph is not valid JSON");
  }
}

function parseVertex(json: unknown): JobVertex {
  return { name: textField(json, "name"), localParallelism: integerField(json, "parallelism") };
}

function parseEdge(json: unknown): JobEdge {
  return {
    from: textField(json, "from"),
    to: textField(json, "to"),
    fromOrdinal: integerField(json, "fromOrdinal"),
    toOrdinal: integerField(json, "toOrdinal"),
    routing: textField(json, "type"),
    // The engine writes the target address as text, and a local edge has none.
    distributed: textField(json, "distributedTo") !== "null",
  };
}

function field(json: unknown, name: string): unknown {
  return typeof json === "object" && json !== null ? Reflect.get(json, name) : undefined;
}

function listField(json: unknown, name: string): unknown[] {
  const value = field(json, name);
  if (Array.isArray(value) && value.length <= maxElements) return value;
  throw new MalformedError(`"${name}" in the job's graph must be a list of at most ${maxElements} elements`);
}

function textField(json: unknown, name: string): string {
  const value = field(json, name);
  if (typeof value === "string") return value;
  throw new MalformedError(`"${name}" in the job's graph must be a string`);
}

function integerField(json: unknown, name: string): number {
  const value = field(json, name);
  if (typeof value === "number" && Number.isInteger(value)) return value;
  throw new MalformedError(`"${name}" in the job's graph must be an integer`);
}
