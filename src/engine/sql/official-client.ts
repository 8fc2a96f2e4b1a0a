/**
 * Runs SQL and decodes values with Hazelcast's Node.js client. This module is bundled separately, so its callers cannot
 * recognize its errors by class. The client's public API can neither use an existing stream nor decode raw bytes, so the
 * interfaces below declare the internals that are used. The client's version is pinned.
 */

import type { Duplex } from "node:stream";
import { Client, type ClientConfig, HazelcastSqlException, SqlColumnType, type SqlResult } from "hazelcast-client";
import configModule from "hazelcast-client/lib/config/ConfigBuilder.js";
import dataModule from "hazelcast-client/lib/serialization/HeapData.js";
import {
  correctNarrowNumbers,
  type Deserializers,
  describeOpaque,
  describeValue,
  type NarrowNumber,
  type Value,
} from "./describe-value.ts";

interface SerializedValue {
  toBuffer(): Buffer;
}

interface InternalClient extends Client {
  init(): Promise<unknown>;
  getClusterService(): { getMembers(): { version: { major: number } }[] };
  getConnectionManager(): { triggerConnect(): Promise<Duplex> };
  getSerializationService(): { readonly registry: Deserializers; toObject(data: SerializedValue): unknown };
  getInvocationService(): { fetchSchema(id: unknown): Promise<void> };
}

const { ConfigBuilder } = configModule as unknown as {
  ConfigBuilder: new (config: ClientConfig) => { build(): unknown };
};
const { HeapData } = dataModule as unknown as { HeapData: new (bytes: Buffer) => SerializedValue };
const UnstartedClient = Client as unknown as new (config: unknown) => InternalClient;

export interface Rows {
  readonly columns: readonly string[];
  readonly rows: AsyncIterable<readonly Value[]> | Iterable<readonly Value[]>;
}

export interface OfficialClient {
  /**
   * Resolves with the first row, or to undefined for a statement that is not a query. Further rows are fetched only as
   * they are consumed.
   */
  execute(statement: string): Promise<Rows | undefined>;
  decode(data: Buffer): Promise<Value>;
}

/** The default of 4,096 is twice as fast for small rows, but a member holds each batch in its heap, however large the rows are. */
const rowsPerFetch = 512;
const narrowColumns: Readonly<Record<number, NarrowNumber>> = {
  [SqlColumnType.TINYINT]: "byte",
  [SqlColumnType.REAL]: "float",
};

/**
 * Connects over a stream to one member, which forwards requests to the others. Destroying the stream ends the client and
 * fails its requests, and the member then cancels its queries.
 */
export async function connectOfficialClient(stream: Duplex, clusterName: string): Promise<OfficialClient> {
  const client = new UnstartedClient(new ConfigBuilder(clientConfig(clusterName)).build());
  correctNarrowNumbers(client.getSerializationService().registry);
  const socket = Object.defineProperties(stream, {
    setNoDelay: { value() {} },
    localAddress: { value: "127.0.0.1" },
    localPort: { value: 0 },
  });
  client.getConnectionManager().triggerConnect = async () => socket;
  const closed = new Promise<never>((_, reject) => {
    stream.once("close", () => {
      reject(new Error("the member closed the connection"));
      void client.shutdown();
    });
  });
  await Promise.race([client.init(), closed]);
  return { execute: (statement) => execute(client, statement), decode: (data) => decode(client, new HeapData(data)) };
}

function clientConfig(clusterName: string): ClientConfig {
  return {
    clusterName,
    instanceName: "kubectl-jet",
    // The address is never contacted.
    network: { clusterMembers: ["127.0.0.1:5701"], smartRouting: false },
    connectionStrategy: { reconnectMode: "OFF", connectionRetry: { clusterConnectTimeoutMillis: 0 } },
    // JSON.parse would round large numbers.
    serialization: { jsonStringDeserializationPolicy: "NO_DESERIALIZATION" },
    metrics: { enabled: false },
    properties: {
      "hazelcast.logging.level": "OFF",
      // Otherwise the client probes the members' addresses from the user's machine.
      "hazelcast.discovery.public.ip.enabled": false,
      // Pipelining reuses its buffer, which the stream may not have sent yet.
      "hazelcast.client.autopipelining.enabled": false,
    },
  } as ClientConfig;
}

async function execute(client: InternalClient, statement: string): Promise<Rows | undefined> {
  if (
    client
      .getClusterService()
      .getMembers()
      .some(({ version }) => version.major < 5)
  ) {
    throw new Error("SQL needs Hazelcast 5, but the cluster runs Jet 4");
  }
  try {
    const result = await client
      .getSql()
      .execute(statement, [], { returnRawResult: true, cursorBufferSize: rowsPerFetch });
    const columns = result.rowMetadata?.getColumns();
    return (
      columns && {
        columns: columns.map(({ name }) => name),
        rows: readRows(
          client,
          result,
          columns.map(({ type }) => narrowColumns[type]),
        ),
      }
    );
  } catch (error) {
    if (!(error instanceof HazelcastSqlException && error.suggestion)) throw error;
    throw new Error(`${error.message} The engine suggests: ${error.suggestion}`, { cause: error });
  }
}

async function* readRows(
  client: InternalClient,
  result: SqlResult,
  narrow: readonly (NarrowNumber | undefined)[],
): AsyncGenerator<Value[]> {
  for await (const row of result) {
    const values: Value[] = [];
    // The public getter fails for a Java object, and does not fetch Compact schemas.
    for (const [column, value] of (row as { values: unknown[] }).values.entries()) {
      values.push(value instanceof HeapData ? await decode(client, value) : describeValue(value, narrow[column]));
    }
    yield values;
  }
}

async function decode(client: InternalClient, data: SerializedValue): Promise<Value> {
  try {
    return describeValue(client.getSerializationService().toObject(data));
  } catch (error) {
    if (!(error instanceof Error && "schemaId" in error)) return describeOpaque(data.toBuffer());
    await client.getInvocationService().fetchSchema(error.schemaId);
    return decode(client, data);
  }
}
