import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type ApiServer, apiServer } from "../fake-api-server.ts";

let api: ApiServer;
beforeAll(async () => {
  api = await apiServer();
});
afterAll(() => api.stop());

test.each(["80", "65536", "http"])("--port=%s is rejected with the accepted range", async (port) => {
  const { code, errors } = await api.plugin("dashboard", `--port=${port}`);
  expect([code, errors]).toEqual([2, expect.stringContaining(`"${port}": expected a whole number from 1024 to 65535`)]);
});

test("a port that is in use is reported before any request is sent", async () => {
  const { port } = new URL(JSON.parse(readFileSync(api.kubeconfig, "utf8")).clusters[0].cluster.server);
  const { code, errors } = await api.plugin("dashboard", `--port=${port}`);
  expect([code, errors]).toEqual([1, expect.stringContaining(`127.0.0.1:${port} (EADDRINUSE): choose another --port`)]);
  expect(api.requests).toEqual([]);
});
