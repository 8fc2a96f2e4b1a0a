import { Client, Fields, GenericRecords } from "hazelcast-client";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { VerifiedGeneration } from "../../../src/archive/volume/verified-generations.ts";
import { clusterName, startCluster, type TestCluster } from "../engine/members.ts";
import { archiveVolumes, memberAddresses, restoreAll, saveAll } from "./archives.ts";
import { createJobControl } from "./jobs.ts";

/**
 * Tests values in the Compact format, which is used for Java records and for objects of other languages. Each value
 * carries only the ID of its schema. The schemas are not stored in any map, so they are lost when the last member
 * stops.
 */
const version = "5.7.0";
const volumes = archiveVolumes();
let cluster: TestCluster;
let archive: VerifiedGeneration;

const phone = (number: number) => GenericRecords.compact("phone", { number: Fields.INT32 }, { number });
const person = (name: string) =>
  GenericRecords.compact(
    "person",
    { name: Fields.STRING, phones: Fields.ARRAY_OF_GENERIC_RECORD },
    { name, phones: [phone(1), phone(2)] },
  );

/**
 * Runs `use` with a new client. The client has never seen a Compact value, so it must get all schemas from the members.
 */
async function withNewClient<T>(use: (client: Client) => Promise<T>): Promise<T> {
  const { host, port } = cluster.members[0]!.address;
  const client = await Client.newHazelcastClient({
    clusterName,
    network: { clusterMembers: [`${host}:${port}`] },
    properties: { "hazelcast.logging.level": "OFF" },
  });
  try {
    return await use(client);
  } finally {
    await client.shutdown();
  }
}

const read = () =>
  withNewClient(async (client) => String(await (await client.getMap<string, object>("people")).get("a")));

beforeAll(async () => {
  cluster = await startCluster({ version, size: 1, partitions: 31 });
  await withNewClient(async (client) => {
    const people = await client.getMap<string, object>("people");
    for (const key of ["a", "b"]) await people.set(key, person(key));
  });
  expect(await read()).toContain("phone");
  await createJobControl(cluster).changeState("PASSIVE");
  archive = await saveAll(memberAddresses(cluster), volumes.next(), { recordedJobs: [] });
  await cluster[Symbol.asyncDispose]();
  cluster = await startCluster({ version, size: 1, partitions: 31 });
}, 300_000);
afterAll(async () => {
  volumes[Symbol.dispose]();
  await cluster?.[Symbol.asyncDispose]();
});

test("Compact values are unreadable after a restore without their schemas", async () => {
  const { manifest } = archive;
  expect(manifest.schemas.map(({ typeName }) => typeName).sort()).toEqual(["person", "phone"]);
  await restoreAll(memberAddresses(cluster), { ...archive, manifest: { ...manifest, schemas: [] } });
  await expect(read()).rejects.toThrow(/schema can not be found/);
});

test("Compact values are readable after a restore with their schemas", async () => {
  await restoreAll(memberAddresses(cluster), archive);
  expect(await read()).toContain("phone");
});
