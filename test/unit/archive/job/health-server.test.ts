import { expect, test } from "vitest";
import { beginRequestPath } from "../../../../src/api/jetcluster/archive-pod-requests.ts";
import { serveHealth } from "../../../../src/archive/job/health-server.ts";

test("reports readiness only after it is marked ready, and serves the progress", async () => {
  await using health = await serveHealth(0);
  const get = async (path: string) => {
    const response = await fetch(`http://127.0.0.1:${health.port}${path}`);
    return { status: response.status, text: await response.text() };
  };
  expect(await get("/readyz")).toMatchObject({ status: 503 });
  expect(await get("/progress")).toEqual({ status: 200, text: "{}" });
  health.ready();
  const progress = { step: "copying", entries: 1, entriesTotal: 2, bytes: 3, bytesPerSecond: 4, millisLeft: 5 };
  health.progress(progress);
  expect(await get("/readyz")).toMatchObject({ status: 200 });
  expect(JSON.parse((await get("/progress")).text)).toEqual(progress);
  expect((await get("/other")).status).toBe(404);
});

test("lets a standby restore begin only at a POST for its own archive and members", async () => {
  await using health = await serveHealth(0);
  const send = async (method: string, hosts: string[]) =>
    (await fetch(`http://127.0.0.1:${health.port}${beginRequestPath("0a", hosts)}`, { method })).status;
  const own = ["fd00::1", "fd00::2"];
  let hasBegun = false;
  void health.waitForRequest(beginRequestPath("0a", own), new AbortController().signal).then(() => {
    hasBegun = true;
  });
  expect([await send("GET", own), await send("POST", ["fd00::1", "fd00::3"]), hasBegun]).toEqual([404, 404, false]);
  expect([await send("POST", own.toReversed()), await send("POST", own), hasBegun]).toEqual([200, 200, true]);
});
