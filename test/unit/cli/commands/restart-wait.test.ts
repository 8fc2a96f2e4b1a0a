import { afterAll, beforeEach, expect, test } from "vitest";
import { annotation, label } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { JetJobStatus } from "../../../../src/api/jetjob/jet-job.ts";
import { cluster, condition } from "../cluster-fixture.ts";
import { apiServer, now } from "../fake-api-server.ts";
import { jetJob, since, stalledStatus } from "../jetjob/job-fixture.ts";

const api = await apiServer();
afterAll(() => api.stop());

function setPods(...states: readonly ("Old" | "Starting" | "New")[]): void {
  api.objects["pods"] = states.map((state, ordinal) => ({
    metadata: {
      name: `orders-${ordinal}`,
      namespace: "shop",
      resourceVersion: "1",
      labels: { [label.cluster]: "orders" },
      annotations: { [annotation.restartAt]: state === "Old" ? since : new Date(now).toISOString() },
    },
    status: { conditions: [{ type: "Ready", status: state === "Starting" ? "False" : "True" }] },
  }));
}

const setCluster = (status = {}) =>
  Object.assign(api.objects["jetclusters"]![0]!, { status: cluster("orders", status).status });
const setJob = (status: JetJobStatus) =>
  Object.assign(api.objects["jetjobs"]![0]!, { status: jetJob("fraud", status).status });
const stable = { conditions: [condition("Ready", "True", "Running"), condition("Reconciling", "False", "UpToDate")] };
const revisions = jetJob("fraud").status!.revisions!.map((each) => ({ ...each, revision: 5 }));

/** Makes one change between each two polls, and checks that the command waited for all of them. */
async function restart(name: string, ...changes: (() => unknown)[]) {
  api.whileWaiting = () => changes.shift()?.();
  const result = await api.plugin("restart", name, "--wait", "--timeout=30s");
  expect(changes).toEqual([]);
  return result;
}

const success = { code: 0, printed: expect.stringMatching(/: restarted\n$/) };
const failure = (text: string) => ({ code: 1, errors: expect.stringContaining(text) });

beforeEach(() => {
  api.objects["jetclusters"] = [cluster("orders")];
  api.objects["jetjobs"] = [jetJob("fraud", stable)];
  setPods("Old", "Old", "Old");
});

test("waits until every member is replaced, although the old status says Ready", async () => {
  const result = await restart(
    "orders",
    () => setPods("Old", "New", "New"),
    () => setPods("New", "New"),
    () => setPods("Starting", "New", "New"),
    () => setCluster({ conditions: [condition("Ready", "False", "PartitionsNotSafe")] }),
    () => setPods("New", "New", "New"),
    () => setCluster(),
  );
  expect(result).toMatchObject(success);
});

test("names the maintenance window that the restart waits for", async () => {
  setCluster({ pendingTemplate: { hash: "a", reason: "members restart when maintenance window night opens" } });
  expect(await restart("orders")).toMatchObject(failure("remains in effect: members restart when maintenance window"));
});

test("says how to find the remedy when the restart is refused", async () => {
  setCluster({
    conditions: [condition("Ready", "False", "NotEnoughMemory"), condition("Stalled", "True", "NotEnoughMemory")],
  });
  expect(await restart("orders")).toMatchObject(failure("for the remedy: kubectl jet why orders"));
});

test.each([
  [2, 0, "runs with 2 members, but is not Ready"],
  [1, 1, "has not started"],
])("the wait for a start with %i of 3 members exits with %i", async (live, code, text) => {
  setCluster({
    readyMembers: live,
    quorum: { base: 3, needed: 2, live },
    conditions: [condition("Ready", "False", "PodsNotReady")],
  });
  expect(await api.plugin("start", "orders", "--wait", "--timeout=2s")).toMatchObject({
    code,
    errors: expect.stringContaining(text),
  });
});

test("the wait for a start names the command that resumes the jobs of a restore", async () => {
  setCluster({
    conditions: [condition("Ready", "True", "JobsWaiting")],
    acceptances: [{ action: "resume-jobs", value: "uid/3/resume-jobs", explainedBy: "JobsHealthy" }],
  });
  expect(await api.plugin("start", "orders", "--wait")).toMatchObject({
    code: 0,
    errors: expect.stringContaining("kubectl jet accept orders resume-jobs"),
  });
});

test("a stop says how old its list of losses can be, and prints the refreshed one once", async () => {
  api.whileWaiting = () => setCluster({ observedGeneration: 4, notKept: [{ kind: "cache", name: "sessions" }] });
  const { errors } = await api.plugin("stop", "orders", "--wait", "--timeout=5s");
  expect(errors.match(/ten minutes old|cache sessions/g)).toEqual(["ten minutes old", "cache sessions"]);
});

test("fails when the request is removed", async () => {
  const revert = () => Object.assign(api.objects, { jetclusters: [cluster("orders")] });
  expect(await restart("orders", revert)).toMatchObject(failure(annotation.restartAt));
});

test.each([stable, stalledStatus("RolledBack")])(
  "waits until a JetJob's new revision is stable (%#)",
  async (before) => {
    setJob(before);
    const verifying = () => setJob({ revisions, conditions: [condition("Ready", "False", "Verifying")] });
    expect(await restart("jj/fraud", verifying, () => setJob({ ...stable, revisions }))).toMatchObject(success);
  },
);

test("fails when the new revision fails, or the job has lost its state", async () => {
  const rollBack = () => setJob({ ...stalledStatus("RolledBack"), revisions });
  expect(await restart("jj/fraud", rollBack)).toMatchObject(failure("(RolledBack)"));
  setJob(stalledStatus("StateLost"));
  expect(await restart("jj/fraud")).toMatchObject(failure("(StateLost)"));
});

test("a stop does not print a problem of the backups as its progress", async () => {
  const shared = { ...condition("BackedUp", "False", "PrefixShared"), message: "The prefix has a second writer." };
  const stopping = { ...condition("Ready", "False", "Stopping"), message: "The cluster is stopping." };
  api.whileWaiting = () => setCluster({ observedGeneration: 4, conditions: [stopping, shared] });
  const { errors } = await api.plugin("stop", "orders", "--wait", "--timeout=5s");
  expect(errors).toContain(stopping.message);
  expect(errors).not.toContain(shared.message);
});
