import { describe, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../../src/engine/allowed-address-policy.ts";
import { createEngineRest, defaultLimits } from "../../../../src/engine/rest/client.ts";
import { serveRecorded } from "../raw-server.ts";

const rest = createEngineRest({ addresses: podOrLoopbackAddresses() });
const signal = new AbortController().signal;
const names = { "4.5.4": "jet", "5.7.0": "dev" };

test("the default timeouts are at most three seconds to connect and ten in total", () => {
  expect(defaultLimits.connectMillis).toBeLessThanOrEqual(3_000);
  expect(defaultLimits.totalMillis).toBeLessThanOrEqual(10_000);
});

describe.each(["4.5.4", "5.7.0"] as const)("recorded responses of %s", (version) => {
  const change = { clusterName: names[version], deadlineMillis: 10_000 };

  test("parses the health response", async () => {
    await using server = await serveRecorded(version, "GET_health");
    expect(await rest.health(server.address, signal)).toEqual({
      known: true,
      value: {
        nodeState: "ACTIVE",
        clusterState: "ACTIVE",
        clusterSafe: true,
        migrationQueueSize: 0,
        clusterSize: 3,
      },
    });
    expect(server.received[0]).toMatch(/^GET \/hazelcast\/health HTTP\/1\.1\r\n/);
  });

  test("keeps the join order in the view and marks the queried member", async () => {
    await using server = await serveRecorded(version, "GET_rest_cluster");
    const answer = await rest.view(server.address, signal);
    expect(answer.known && answer.value.members.map((m) => [m.address, m.local])).toEqual([
      ["[127.0.0.1]:5701", true],
      ["[127.0.0.3]:5701", false],
      ["[127.0.0.2]:5701", false],
    ]);
  });

  test("treats status 200 as ready", async () => {
    await using server = await serveRecorded(version, "GET_health_ready");
    expect(await rest.ready(server.address, signal)).toEqual({ known: true, value: true });
  });

  test("requests the cluster state by cluster name and returns it in uppercase", async () => {
    await using server = await serveRecorded(version, "POST_state");
    expect(await rest.clusterState(server.address, names[version], signal)).toEqual({ known: true, value: "ACTIVE" });
    expect(server.received[0]).toMatch(new RegExp(`\r\n\r\n${names[version]}&$`));
  });

  test("reports the engine's message for a wrong cluster name", async () => {
    await using server = await serveRecorded(version, "POST_state_wrongname");
    expect(await rest.clusterState(server.address, "wrong", signal)).toMatchObject({
      known: false,
      reason: expect.stringMatching(/^Refused: .*\b403, unauthenticated$/),
    });
  });

  test("reports a successful state change", async () => {
    await using server = await serveRecorded(version, "POST_changeState_passive_2");
    expect(await rest.changeState(server.address, { ...change, to: "PASSIVE" }, signal)).toEqual({
      known: true,
      value: { changed: true, state: "PASSIVE" },
    });
    expect(server.received[0]).toMatch(new RegExp(`\r\n\r\n${names[version]}&&passive$`));
  });

  test("treats status 200 with a fail result as no change", async () => {
    await using server = await serveRecorded(version, "POST_changeState_active_5");
    expect(await rest.changeState(server.address, { ...change, to: "ACTIVE" }, signal)).toEqual({
      known: true,
      value: { changed: false, state: "ACTIVE" },
    });
  });

  test("reports the message of an engine error", async () => {
    await using server = await serveRecorded(version, "POST_changeState_bogus_3");
    expect(await rest.changeState(server.address, { ...change, to: "ACTIVE" }, signal)).toMatchObject({
      known: false,
      reason: expect.stringMatching(
        /^Refused: .*\b500, No enum constant com\.hazelcast\.cluster\.ClusterState\.BOGUS$/,
      ),
    });
  });

  test("returns NotEnabled when the engine closes the connection for an unknown path", async () => {
    await using server = await serveRecorded(version, "GET_rest_bogus");
    const answer = await rest.view(server.address, signal);
    expect(answer).toMatchObject({ known: false, reason: expect.stringMatching(/^NotEnabled: /) });
  });
});

describe("recorded responses of an engine with REST endpoint groups disabled", () => {
  test.each([
    ["DISABLED_ALL_GET_node-state", rest.health],
    ["DISABLED_CLUSTER_READ_GET_rest_cluster", rest.view],
    ["DISABLED_ALL_GET_node-state", rest.ready],
  ])("%s is NotEnabled", async (name, request) => {
    await using server = await serveRecorded("5.7.0", name);
    expect(await request(server.address, signal)).toMatchObject({
      known: false,
      reason: expect.stringMatching(/^NotEnabled: /),
    });
  });
});

test("a cluster name with special characters stays one parameter", async () => {
  await using server = await serveRecorded("5.7.0", "POST_state");
  await rest.clusterState(server.address, "a&b=c d", signal);
  expect(server.received[0]).toMatch(/\r\n\r\na%26b%3Dc%20d&$/);
});
