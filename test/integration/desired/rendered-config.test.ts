import { describe, expect, test } from "vitest";
import { hazelcastKeys } from "../../../src/api/jetcluster/engine-keys/hazelcast-yaml-key-policies.ts";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { desiredContext, hotRestart } from "../../unit/jetcluster/core/desired/desired-fixture.ts";
import { startRenderedMember } from "./rendered-member.ts";

/**
 * The engine versions to test: one 5.x and one 4.x version, or those in JET_TEST_ENGINES, such as `5.7.0,5.5.0,4.5.4`.
 */
const versions = (process.env["JET_TEST_ENGINES"] ?? "5.7.0,4.5.4").split(",");

async function clusterStateHttpStatus(clusterName: string): Promise<number> {
  const url = "http://127.0.0.1:5701/hazelcast/rest/management/cluster/state";
  const response = await fetch(url, { method: "POST", body: `${clusterName}&`, signal: AbortSignal.timeout(10_000) });
  await response.text();
  return response.status;
}

describe.each(versions)("a real %s member with the rendered configuration", (version) => {
  test("starts with the intended settings, serves the enabled REST groups and shuts down gracefully on SIGTERM", async () => {
    const spec = {
      clusterName: "prod",
      backupCount: 3,
      config: {
        hazelcast: { map: { orders: { "backup-count": 2 } } },
        properties: { "hazelcast.partition.count": "31" },
      },
    };
    await using member = await startRenderedMember(desiredContext({ version, spec }));
    expect(await member.started()).toEqual({
      cluster: "prod",
      snapshotBackups: "3",
      recordBackups: "3",
      userBackups: "2",
      multicast: "false",
      autoDetection: "false",
      shutdownPolicy: "GRACEFUL",
      user: "31",
      asyncFillup: "false",
    });
    expect(await clusterStateHttpStatus("prod")).toBe(200);
    expect(await clusterStateHttpStatus("orders")).toBe(403);
    const health = await fetch("http://127.0.0.1:5701/hazelcast/health/node-state");
    expect(await health.text()).toBe('"ACTIVE"');
    // The engine closes the connection without a response if the endpoint group is disabled.
    await expect(fetch("http://127.0.0.1:5701/hazelcast/rest/maps/orders/1")).rejects.toThrow();
    member.terminate();
    // Exit code 143 means that the JVM exited through its own shutdown hook, which ends all threads.
    expect((await member.ended()).code).toBe(143);
  });

  test("refuses HotRestart without Enterprise with its own message, which shows that it recognizes the rendered keys", async () => {
    await using member = await startRenderedMember(desiredContext({ version, spec: hotRestart }));
    const { code, log } = await member.ended();
    expect(log).toMatch(/(Lossless Restart|Hot Restart) requires Hazelcast (Jet )?Enterprise/);
    expect(code).toBe(1);
  });
});

describe("a real 4.5.4 member with unknown configuration keys", () => {
  const unknown = { "our-own": 1 };
  const start = (config: NonNullable<JetClusterSpecInput["config"]>) =>
    startRenderedMember(desiredContext({ version: "4.5.4", spec: { config } }));

  test("ignores them and starts", async () => {
    const sections = Object.entries(hazelcastKeys).filter(([key, { kind }]) => kind === "Section" && key !== "jet");
    const hazelcast = { ...Object.fromEntries(sections.map(([key]) => [key, unknown])), "our-own": unknown };
    await using member = await start({ hazelcast, hazelcastJet: { "our-own": unknown } });
    expect(await member.started()).toMatchObject({ cluster: "orders" });
  });

  test.each(["instance", "edge-defaults"])(
    "fails to start if they are in the %s section of hazelcast-jet.yaml",
    async (section) => {
      await using member = await start({ hazelcastJet: { [section]: unknown } });
      expect((await member.ended()).log).toContain("Unrecognized element: our-own");
    },
  );
});
