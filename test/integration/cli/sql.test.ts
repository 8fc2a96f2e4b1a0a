/** Checks the internals of the official client that the plugin relies on, with one connection to a cluster of two members. */

import { connect } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import { jobSummaries } from "../../../src/engine/protocol/messages/cluster-and-jobs.ts";
import { listMapNames, readMapSizes, type SendAll, sampleEntries } from "../../../src/engine/sql/browse-maps.ts";
import { connectOfficialClient, type OfficialClient } from "../../../src/engine/sql/official-client.ts";
import { createMemberTunnel } from "../../../src/tunnel/member-tunnel.ts";
import { shopJar, sqlJar } from "../archive/shop-classes.ts";
import { clusterName, startCluster, type TestCluster } from "../engine/members.ts";

const version = "5.7.0";
const partitions = 23;
const ended = new AbortController();
let cluster: TestCluster;
let client: OfficialClient;

const openStream = () => connect({ ...cluster.members[1]!.address, signal: ended.signal }).on("error", () => {});
const tunnel = createMemberTunnel(async () => openStream(), ended.signal);
const send: SendAll = (messages) =>
  tunnel.use({ namespace: "shop", pod: "orders-1", clusterName }, (session) =>
    Promise.all(messages.map((each) => session.request(each))),
  );

beforeAll(async () => {
  cluster = await startCluster({ version, size: 2, partitions, classPath: [await sqlJar(version), await shopJar()] });
  client = await connectOfficialClient(openStream(), clusterName);
});
afterAll(async () => {
  ended.abort();
  await cluster?.[Symbol.asyncDispose]();
});

async function query(statement: string): Promise<string[][]> {
  const rows: string[][] = [];
  for await (const row of (await client.execute(statement))?.rows ?? []) rows.push(row.map(({ text }) => text));
  return rows;
}

async function values(map: string, limit = 10): Promise<string[]> {
  const texts: string[] = [];
  for await (const { value } of sampleEntries(send, map, partitions, limit))
    texts.push((await client.decode(value)).text);
  return texts;
}

test("returns a value of each type as it was written", async () => {
  const samples = Object.entries({
    TINYINT: "-5",
    SMALLINT: "-300",
    BIGINT: "-9223372036854775807",
    DECIMAL: "-12345678901234567890.012345678901",
    REAL: "0.1",
    DOUBLE: "1e+300",
    BOOLEAN: "true",
    VARCHAR: "größe 😀",
    DATE: "2026-02-03",
    TIME: "04:05:06",
    TIMESTAMP: "2026-02-03T04:05:06.123456789",
    "TIMESTAMP WITH TIME ZONE": "2026-02-03T04:05:06-03:30",
    JSON: '{"id":9223372036854775807}',
  });
  const casts = samples.map(([type, text]) => `CAST('${text}' AS ${type})`);
  const texts = samples.map(([, text]) => text);
  expect(await query(`SELECT ${casts}`)).toEqual([texts]);
  // The engine itself turns a date literal into a number when it casts it to OBJECT.
  const objects = casts.slice(0, 8).map((cast) => `CAST(${cast} AS OBJECT)`);
  expect(await query(`SELECT ${objects}`)).toEqual([texts.slice(0, objects.length)]);
  // The engine fails to cast NULL to JSON.
  const nulls = samples.filter(([type]) => type !== "JSON").map(([type]) => `CAST(NULL AS ${type})`);
  expect(await query(`SELECT ${nulls}`)).toEqual([nulls.map(() => "null")]);
});

test("reads the entries of all members, with and without a mapping", async () => {
  await query("CREATE MAPPING numbers TYPE IMap OPTIONS ('keyFormat'='int', 'valueFormat'='int')");
  await query("SINK INTO numbers SELECT v, v FROM TABLE(generate_series(1, 3000))");
  expect(await query("SELECT * FROM numbers")).toHaveLength(3_000);
  await query("DROP MAPPING numbers");
  await expect(query("SELECT * FROM numbers")).rejects.toThrow(/suggests: CREATE .*MAPPING/);
  expect(await listMapNames(send)).toEqual(["numbers"]);
  expect(await readMapSizes(send, ["numbers"])).toEqual([3_000]);
  expect(await values("numbers", 20)).toHaveLength(20);
  expect(new Set(await values("numbers", 5_000)).size).toBe(3_000);
});

test("shows the fields of a Compact record, and the class of a Java object", async () => {
  const options = "'keyFormat'='int', 'valueFormat'='compact', 'valueCompactTypeName'='person'";
  await query(`CREATE MAPPING people (__key INT, id BIGINT, name VARCHAR) TYPE IMap OPTIONS (${options})`);
  await query("INSERT INTO people VALUES (1, 9007199254740993, 'Ada')");
  const person = '{"id":9007199254740993,"name":"Ada"}';
  expect(await query("SELECT this FROM people")).toEqual([[person]]);
  expect(await values("people")).toEqual([person]);
  await cluster.members[0]!.command("orders purchases 1");
  expect(await values("purchases")).toEqual([expect.stringMatching(/^<shop\.Order, \d+ bytes>$/)]);
});

test.each([
  ["after", "v >= 0"],
  ["before", "v < 0"],
])("closing the connection cancels a query %s its first row", async (_, condition) => {
  const queries = () => expect.poll(async () => (await send([jobSummaries])).flat().length, { timeout: 60_000 });
  const stream = openStream();
  const other = await connectOfficialClient(stream, clusterName);
  const read = async () => {
    const result = await other.execute(`SELECT * FROM TABLE(generate_stream(100)) WHERE ${condition}`);
    for await (const row of result!.rows) expect(row).toHaveLength(1);
  };
  const failure = read().catch(String);
  await queries().toBe(1);
  stream.destroy();
  expect(await failure).toMatch(/shutting down|cannot be reached/);
  await queries().toBe(0);
});

test("fails for a wrong cluster name instead of retrying", async () => {
  await expect(connectOfficialClient(openStream(), "other")).rejects.toThrow(/connect/);
});
