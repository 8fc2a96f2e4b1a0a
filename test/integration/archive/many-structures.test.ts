/** A copy of many small structures, which the agents count and which a restore writes side by side. */

import { afterAll, describe, expect, test } from "vitest";
import { openCluster } from "../../../src/archive/cluster/connection.ts";
import { restoreInto } from "../../../src/archive/restore/restore.ts";
import type { VerifiedGeneration } from "../../../src/archive/volume/verified-generations.ts";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import type { ClusterStructures } from "../../../src/engine/maps/client.ts";
import { chooseTlsWith } from "../../../src/engine/open-connection.ts";
import { enginesToTest, fastStartOptions, startCluster, type TestCluster } from "../engine/members.ts";
import { clientUri, createAuthority, issue, memberUri, TlsDirectory } from "../engine/tls-files.ts";
import { archiveVolumes, memberAddresses, restoreAll, saveAll } from "./archives.ts";
import { createJobControl } from "./jobs.ts";

const upTo = (count: number) => Array.from({ length: count }, (_, index) => index + 1);
/** Each number is also a size, so some maps have fewer entries than the cluster has partitions, and some have more. */
const maps = upTo(60);
const journaled = upTo(6);
const others = ["queue", "list", "set", "ringbuffer", "multimap"].flatMap((kind) =>
  upTo(8).map((number) => ({ kind, number, name: `${kind}-${number}` })),
);
const fills = [
  ...maps.map((number) => `fill map-${number} ${number} 20`),
  ...journaled.flatMap((number) => [`fill in-${number} ${number} 20`, `put brief-${number} key ${1_000 * number} 0`]),
  ...others.map(({ kind, name, number }) => `hold ${kind} ${name} ${number} ${number}`),
];
const reads = [
  ...maps.map((number) => `right map-${number} 20`),
  ...journaled.flatMap((number) => [`right in-${number} 20`, `size brief-${number}`]),
  ...others.map(({ kind, name }) => `held ${kind} ${name}`),
];

const authority = await createAuthority();
const memberPair = await issue(authority, memberUri);
const operator = { ...(await issue(authority, clientUri("operator"))), ca: [authority.cert] };

const setups = [
  ...enginesToTest().map((version) => ({ version, setup: "the agent and TLS" as const })),
  { version: "5.7.0", setup: "no agent" as const },
];

describe.each(setups)("many small structures on $version with $setup", ({ version, setup }) => {
  const agent = setup !== "no agent";
  const volumes = archiveVolumes();
  const files = new TlsDirectory().writePair(memberPair);
  let cluster: TestCluster;
  let archive: VerifiedGeneration;
  let content: string[];

  afterAll(async () => {
    chooseTlsWith(() => undefined);
    await cluster?.[Symbol.asyncDispose]();
    files[Symbol.dispose]();
    volumes[Symbol.dispose]();
  });

  async function start(): Promise<void> {
    await cluster?.[Symbol.asyncDispose]();
    files.writeSettings({ authorities: [authority], mode: "Require", plainClients: false, clients: ["operator"] });
    const tls = { ...operator, servername: "orders.shop.svc" };
    chooseTlsWith(() => (agent ? tls : undefined));
    const javaOptions = [...(await fastStartOptions(version)), ...(agent ? [files.agentOption] : [])];
    const journals = { "in-*": { "event-journal": { enabled: true } } };
    cluster = await startCluster({ version, size: 2, partitions: 31, maps: journals, agent, javaOptions });
  }

  async function run(commands: readonly string[]): Promise<string[]> {
    const responses: string[] = [];
    for (const command of commands) responses.push(await cluster.members[0]!.command(command));
    return responses;
  }

  const open = (signal = AbortSignal.timeout(120_000)) =>
    openCluster(
      { clusterName: cluster.name, members: memberAddresses(cluster), addresses: podOrLoopbackAddresses() },
      signal,
    );

  test("are counted and saved while the cluster is PASSIVE", async () => {
    await start();
    await run(fills);
    content = await run(reads);
    await createJobControl(cluster).changeState("PASSIVE");
    archive = await saveAll(memberAddresses(cluster), volumes.next(), { recordedJobs: [] });
    const saved = new Map(archive.manifest.maps.map(({ name, entries }) => [name, entries]));
    expect(maps.map((number) => saved.get(`map-${number}`))).toEqual(maps);
    using connection = await open();
    expect((await connection.maps.survey("map-7"))?.count).toBe(agent ? 7 : undefined);
  }, 300_000);

  test("are complete after a restore has been interrupted and repeated", async () => {
    await start();
    const interruption = new AbortController();
    const { signal } = interruption;
    using connection = await open(signal);
    const { structures } = connection.maps;
    const append: ClusterStructures["append"] = async (structure, items) => {
      await structures.append(structure, items);
      if (structure.name === "queue-4") interruption.abort();
    };
    const interrupted = { ...connection, maps: { ...connection.maps, structures: { ...structures, append } } };
    const request = { streams: 4, mapStores: {}, signal, onProgress() {} };
    await expect(restoreInto(interrupted, request, archive)).rejects.toThrow();

    const { skipped = [] } = await restoreAll(memberAddresses(cluster), archive);
    expect(skipped.toSorted()).toEqual(agent ? [] : journaled.map((number) => `event journal/in-${number}`));
    expect(await run(reads)).toEqual(content);
  }, 300_000);

  if (agent)
    test("get no wrong count from the agents while partitions move to a new member", async () => {
      using connection = await open();
      const answers = new Set<number | undefined>();
      const count = async () => answers.add((await connection.maps.survey("map-60"))?.count).has(undefined);
      await count();
      await Promise.all([cluster.add(), expect.poll(count, { interval: 5, timeout: 120_000 }).toBe(true)]);
      expect([...answers]).toEqual([60, undefined]);
      await createJobControl(cluster).safe(3);
      using withAll = await open();
      expect((await withAll.maps.survey("map-60"))?.count).toBe(60);
    }, 300_000);
});
