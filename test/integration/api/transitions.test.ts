import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type JetClusterServer, startJetClusterServer } from "./jet-cluster-server.ts";
import { acceptedTransitions, rejectedTransitions } from "./transition-cases.ts";

let api: JetClusterServer;
let serial = 0;

beforeAll(async () => {
  api = await startJetClusterServer();
});
afterAll(() => api?.stop());

async function change(from: Record<string, unknown>, patch: Record<string, unknown>) {
  const name = `cluster-${serial++}`;
  await api.make(name, from);
  return api.dryRunPatch(name, { spec: patch });
}

const withTitles = <T extends { from: unknown; patch: unknown }>(cases: readonly T[]) =>
  cases.map((c) => ({ ...c, shown: `${JSON.stringify(c.from)} to ${JSON.stringify(c.patch)}` }));

describe("the API server rejects the change from", () => {
  test.each(withTitles(rejectedTransitions))("$shown", async ({ at, message, from, patch }) => {
    const { status, causes } = await change(from, patch);
    expect(status).toBe(422);
    expect(causes).toEqual([
      { field: expect.stringContaining(at), reason: "FieldValueInvalid", message: expect.stringContaining(message) },
    ]);
  });
});

describe("the API server accepts the change from", () => {
  test.each(withTitles(acceptedTransitions))("$shown", async ({ from, patch }) => {
    expect(await change(from, patch)).toMatchObject({ status: 200, causes: [] });
  });
});

test("the spec cannot be removed, because that would reset every field to its default", async () => {
  await api.make("whole", { replicas: 5 });
  const { status, causes } = await api.dryRunPatch("whole", { spec: null });
  expect(status).toBe(422);
  expect(causes).toContainEqual({ field: "spec", reason: "FieldValueRequired", message: "Required value" });
});

test("a rejected change leaves the object unchanged, and the next valid change is accepted", async () => {
  await api.make("steady", specWithReplicas(3));
  expect((await api.send({ method: "PATCH", path: "steady", body: { spec: specWithReplicas(4) } })).status).toBe(422);
  expect((await api.send({ method: "GET", path: "steady" })).body).toMatchObject({ spec: { replicas: 3 } });
  expect((await api.send({ method: "PATCH", path: "steady", body: { spec: specWithReplicas(5) } })).status).toBe(200);
});

test("a migrating cluster can start only after the copy, because an older operator would start it empty", async () => {
  await api.make("moving", { suspend: true, restoreFrom: { cluster: { address: "old.shop", clusterName: "dev" } } });
  const patch = async (path: string, body: Record<string, unknown>) =>
    (await api.send({ method: "PATCH", path, body })).status;
  expect(await patch("moving", { spec: { suspend: false } })).toBe(422);
  expect(await patch("moving", { spec: { suspend: null } })).toBe(422);
  const archive = {
    generation: 1,
    digest: "d",
    verifiedAt: "2026-01-01T00:00:00Z",
    version: "5.3.8",
    entries: 1,
    bytes: 1,
    jobs: 0,
  };
  expect(await patch("moving/status", { status: { archive } })).toBe(200);
  expect(await patch("moving", { spec: { suspend: false } })).toBe(200);
  expect(await patch("moving/status", { status: { archive: null } })).toBe(200);
});

const specWithReplicas = (replicas: number) => ({ replicas });
