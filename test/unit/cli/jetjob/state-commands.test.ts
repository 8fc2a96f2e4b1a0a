import { afterEach, beforeEach, expect, test } from "vitest";
import { cluster } from "../cluster-fixture.ts";
import { type ApiServer, apiServer, now } from "../fake-api-server.ts";
import { jetJob } from "./job-fixture.ts";

let api: ApiServer;
const fraud = () => api.objects["jetjobs"]![0]!;

function ledger(name: string, retainedIn?: string) {
  const job = { id: "job-1", revision: { number: 3, hash: "h" } };
  const content = { v: 2, epoch: 1, lastRevision: 3, programs: {}, job, retainedIn, namedSnapshots: [`${name}.a`] };
  const metadata = {
    name: `${name}-job-ledger`,
    namespace: "shop",
    resourceVersion: "1",
    labels: { "jet-operator.io/job": name },
  };
  return { metadata, data: { ledger: JSON.stringify(content) } };
}

beforeEach(async () => {
  api = await apiServer();
  api.objects["jetjobs"] = [jetJob("fraud")];
  api.objects["configmaps"] = [ledger("fraud", "orders"), ledger("pruned", "orders"), ledger("canceled")];
});
afterEach(() => api.stop());

test("stops, starts and restarts a JetJob, but does not restart a stopped one", async () => {
  await api.plugin("stop", "jetjob/fraud");
  expect(fraud().spec).toMatchObject({ suspend: true });
  expect(await api.plugin("restart", "jetjob/fraud")).toMatchObject({
    code: 1,
    errors: expect.stringContaining("start jetjob/fraud"),
  });
  await api.plugin("start", "jetjob/fraud");
  await api.plugin("restart", "jetjob/fraud");
  expect(fraud()).toMatchObject({
    spec: { suspend: false },
    metadata: { annotations: { "jet-operator.io/restart-at": new Date(now).toISOString() } },
  });
});

test.each([
  [[], "create:20260101-120000", "Succeeded", { code: 0, printed: "fraud.20260101-120000\n" }],
  [["fraud.a", "--delete"], "delete:a", "Succeeded", { code: 0, printed: "fraud.a\n" }],
  [["a"], "create:a", "Failed", { code: 1, errors: expect.stringContaining("the details") }],
  [["a"], "create:earlier", "Succeeded", { code: 1, errors: expect.stringContaining("jet-operator.io/snapshot-") }],
])("snapshot %j reads the status %s %s", async (words, request, result, expected) => {
  api.whileWaiting = () => {
    fraud().status = { snapshotRequest: { request: `${request}:${now}`, result, message: "the details" } };
  };
  expect(await api.plugin("snapshot", "jetjob/fraud", ...words)).toMatchObject(expected);
});

test.each([
  ["start jetjob/fraud --replicas=3", "--replicas=3"],
  ["snapshot jetcluster/orders", "jetjob/NAME"],
  ["snapshot fraud r2", '"r2"'],
  ["snapshot fraud --delete", "LABEL"],
])("refuses %s", async (line, words) => {
  expect(await api.plugin(...line.split(" "))).toMatchObject({ code: 2, errors: expect.stringContaining(words) });
});

test("lists and deletes retained state only if its JetJob is gone", async () => {
  expect((await api.plugin("retained", "list")).printed.split("\n").slice(1)).toEqual([
    "shop\tpruned\torders\t3\tjob-1\tpruned.a\tGone",
    "",
  ]);
  expect(await api.plugin("retained", "delete", "fraud")).toMatchObject({ code: 1 });
  expect(await api.plugin("retained", "delete", "pruned")).toMatchObject({ code: 0 });
  expect(api.requests.filter((line) => !line.startsWith("GET"))).toEqual([
    expect.stringMatching(/^POST .*jetjobs/),
    expect.stringMatching(/^DELETE .*jetjobs\/pruned/),
  ]);
});

const listed = { jobsListedAt: "2026-01-01T11:00:00Z", jobs: [] };
const orders = (status: object) => ({ jetclusters: [cluster("orders", status)] });
const labels = { "jet-operator.io/cluster": "orders" };
const claim = { metadata: { name: "orders-archive", namespace: "shop", resourceVersion: "1", labels } };

test.each([
  ["the cluster has the job", orders({ ...listed, jobs: [{ id: "job-1", status: "SUSPENDED" }] }), "InCluster"],
  ["the stopped cluster has saved it", orders({ conditions: [], savedJobs: [{ id: "job-1" }] }), "OnVolume"],
  ["only the PVC is left", { jetclusters: [], persistentvolumeclaims: [claim] }, "OnVolume"],
  ["the cluster and its PVC were deleted", { jetclusters: [] }, "Gone"],
  ["a new cluster of that name lacks the job", orders(listed), "Gone"],
  ["that cluster is still starting", orders({ ...listed, conditions: [] }), "Unknown"],
])("says where the retained state is if %s", async (_, objects, state) => {
  Object.assign(api.objects, objects);
  expect(JSON.parse((await api.plugin("retained", "list", "-o=json")).printed)).toMatchObject({
    retained: [{ state }],
  });
  expect((await api.plugin("retained", "list")).errors.includes("only a backup")).toBe(state === "Gone");
});
