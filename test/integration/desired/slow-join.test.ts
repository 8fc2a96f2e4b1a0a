/** Hazelcast 5.7.0 forgets the master if a member's join timeout ends while it joins (docs/design/members.md#discovery). */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createEngineRest } from "../../../src/engine/rest/client.ts";
import { joinConfig } from "../../../src/jetcluster/core/desired/engine-config/member-discovery-config.ts";
import { run } from "../../cluster/run.ts";
import { desiredContext } from "../../unit/jetcluster/core/desired/desired-fixture.ts";
import { fastStartOptions, startCluster } from "../engine/members.ts";

const version = "5.7.0";
const rest = createEngineRest({ addresses: podOrLoopbackAddresses() });
const directory = mkdtempSync(join(tmpdir(), "jet-slow-join-"));
const logging = join(directory, "logging.properties");

beforeAll(async () => {
  await run(["javac", "-d", directory, join(import.meta.dirname, "java/SlowJoin.java")]);
  writeFileSync(logging, "handlers=SlowJoin\n");
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Starts three members in turn. The second must accept the master's list that adds the third. */
async function expectSizes(tcpIp: object, sizes: readonly number[]): Promise<void> {
  const javaOptions = [
    ...(await fastStartOptions(version)),
    `-Djava.util.logging.config.file=${logging}`,
    ...Object.entries({ ...tcpIp, enabled: true }).map(([key, value]) => `-Dhz.network.join.tcp-ip.${key}=${value}`),
  ];
  await using cluster = await startCluster({ version, size: 3, agent: false, classPath: [directory], javaOptions });
  const health = () =>
    Promise.all(cluster.members.map(({ address }) => rest.health(address, AbortSignal.timeout(30_000))));
  await expect
    .poll(health, { timeout: 40_000, interval: 500 })
    .toMatchObject(sizes.map((clusterSize) => ({ value: { clusterSize } })));
}

test("with a join timeout of one second, a member that joins slowly drops out again", () =>
  expectSizes({ "connection-timeout-seconds": 1 }, [2, 2, 2]));

test("with the operator's settings, it stays in the cluster", () =>
  expectSizes(joinConfig(desiredContext({ version }))["tcp-ip"], [3, 3, 3]));
