import type { V1Job } from "@kubernetes/client-node";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { formatResult } from "../../../../../src/api/archive/result.ts";
import { taskOf } from "../../../../archive-tasks.ts";
import { naming } from "../../../../naming.ts";
import { type ApiServer, apiServer } from "../../fake-api-server.ts";
import {
  currentJob,
  finishListing,
  install,
  inventoryItem,
  setPod,
  terminatedState,
  withBucket,
  writes,
} from "../backup-fixture.ts";

let api: ApiServer;
beforeEach(async () => {
  api = await apiServer();
  install(api);
});
afterEach(() => api.stop());

const ends = (exitCode: number, message: string) => () => setPod(api, { archive: terminatedState(exitCode, message) });
const succeeds = ends(0, formatResult({ outcome: "PartRestored", entries: 7, warnings: ["A warning."] }));

async function restore(finish: () => unknown, ...options: string[]) {
  let job: V1Job | undefined;
  api.whileWaiting = () => {
    if (currentJob(api)?.metadata?.name !== "orders-restore")
      return finishListing(api, [inventoryItem("backup", 3)], [inventoryItem("backup", 3)]);
    job = currentJob(api);
    finish();
  };
  const result = await api.plugin("backup", "restore", "orders", "backup-3", "-n", "shop", ...options);
  const pod = job?.spec?.template.spec;
  return { ...result, job, pod, task: pod && taskOf(pod.containers[0]) };
}

test.each(["fraud", "Fraud Scores"])("finds the job of a JetJob with spec.jobName as %s", async (name) => {
  const spec = { cluster: "orders", jobName: "Fraud Scores" };
  api.objects["jetjobs"] = [{ metadata: { name: "fraud", namespace: "shop" }, spec } as never];
  const { task } = await restore(succeeds, `--job=${name}`);
  expect(task).toMatchObject({ name: "Fraud Scores", target: "fraud.backup-3-3333333333333333" });
});

test("restores each of several maps, and names those that a failure leaves out", async () => {
  const maps = ["--map=a", "--map=b", "--map=c"];
  expect(await restore(succeeds, ...maps)).toMatchObject({ code: 0, printed: naming("into a", "into b", "into c") });
  expect(await restore(ends(3, "has 5 entries"), ...maps)).toMatchObject({
    code: 1,
    errors: naming('"a" was not changed', "not restored either: b, c"),
  });
});

test("needs --as for a job whose name cannot name a snapshot", async () => {
  expect(await restore(succeeds, "--job=ä")).toMatchObject({ code: 2, errors: naming("--as"), job: undefined });
});

test("restores a map with any name, without changing the JetCluster", async () => {
  const name = "--a $$(HOME) s3://b";
  const result = await restore(succeeds, `--map=${name}`, "--as=copy", "--replace");
  expect(result).toMatchObject({ code: 0, printed: naming("copy", "7 entries"), errors: naming("A warning.") });
  expect(result.task).toMatchObject({
    name,
    target: "copy",
    replace: true,
    clusterId: "cluster-id",
    place: "/archive",
    generation: 3,
    beginPort: 8081,
  });
  expect(writes(api).filter((request) => !request.includes("/jobs"))).toEqual([]);
  expect(api.objects["jobs"]).toEqual([]);
});

test("restores a job from the bucket of another cluster, without the volume", async () => {
  install(api, { backup: {} });
  api.input = JSON.stringify({
    apiVersion: "jet-operator.io/v1beta1",
    kind: "JetCluster",
    metadata: { name: "main", namespace: "live" },
    spec: withBucket,
  });
  const { task, pod, printed } = await restore(succeeds, "--job=fraud", "--as=trial", "--bucket-of=-");
  const target = "trial.backup-3-3333333333333333.detached";
  expect(task).toMatchObject({ part: "job", name: "fraud", target, place: { location: { prefix: "live/main/" } } });
  expect(pod?.volumes?.map(({ name }) => name)).toEqual(["tmp", "credentials"]);
  expect(printed).toEqual(
    naming(
      `startFrom: {snapshot: "${target}"`,
      "patch jetjob trial",
      "jetjob/trial backup-3-3333333333333333.detached",
    ),
  );
  expect(printed).toMatch(/manifest, in place of .*\n +startFrom:/);
});

test("does not detach the copy of a job that is gone", async () => {
  const { task } = await restore(succeeds, "--job=fraud", "--as=trial", "--original-gone");
  expect(task).toMatchObject({ target: expect.stringMatching(/^trial\.backup-3-\d+$/) });
});

test.each([
  ["a refusal", ends(3, "no map"), ["no map", "Nothing was changed"]],
  ["a refused argument", ends(2, "Unknown option '--cluster-name'"), ["--cluster-name", "Nothing was changed"]],
  ["a pod that never starts", () => {}, ["not running", "Nothing was changed"]],
  ["a deleted Job", () => api.objects["jobs"]?.pop(), ["was deleted", "may be incomplete"]],
])("says what %s means for the map", async (_, finish, words) => {
  expect(await restore(finish, "--map=stock")).toMatchObject({ code: 1, errors: naming(...words) });
  expect(api.objects["jobs"]).toEqual([]);
});

test("keeps the Job of an interrupted restore until its map is repaired", async () => {
  const incomplete = { code: 1, errors: naming("may be incomplete", "--replace") };
  expect(await restore(ends(137, "killed"), "--map=stock")).toMatchObject(incomplete);
  expect(currentJob(api)?.spec).not.toHaveProperty("ttlSecondsAfterFinished");
  expect(await restore(succeeds, "--map=prices")).toMatchObject({
    code: 1,
    errors: naming('left "stock" incomplete', "killed", "delete job"),
  });
  expect(await restore(ends(3, "has 5 entries"), "--map=stock")).toMatchObject(incomplete);
  expect(api.objects["jobs"]).toHaveLength(1);
  expect(await restore(succeeds, "--map=stock", "--replace")).toMatchObject({ code: 0 });
  expect(api.objects["jobs"]).toEqual([]);
});

describe("with an interrupted restore in the ledger", () => {
  function setRecord(more: object = {}): void {
    const source = { id: "backup-1", name: "stock" };
    const record = {
      job: "j",
      owner: "u",
      target: "stock",
      source,
      state: "Interrupted",
      since: "2026-01-02T12:00:00Z",
    };
    const ledger = { v: 1, epoch: 1, uid: "u", version: "5.7.0", quorumBase: 3, mapRestores: [{ ...record, ...more }] };
    const annotations = { "jet-operator.io/ledger": JSON.stringify(ledger) };
    api.objects["statefulsets"] = [{ metadata: { name: "orders", namespace: "shop", annotations } } as never];
  }
  beforeEach(() => setRecord());

  test("deletes the Job of the repetition once the operator has recorded it", async () => {
    let polls = 0;
    const { code } = await restore(() => (++polls < 3 ? succeeds() : setRecord({ state: "Resolved" })), "--map=stock");
    expect([code, polls, api.objects["jobs"]]).toEqual([0, 3, []]);
  });

  test("leaves that Job to an operator that is down, until the next restore", async () => {
    expect([(await restore(succeeds, "--map=stock")).code, api.objects["jobs"]?.length]).toEqual([0, 1]);
    expect([(await restore(succeeds, "--map=prices")).code, api.objects["jobs"]]).toEqual([0, []]);
  });

  test("keeps the only proof that a restore which the operator saw begin has succeeded", async () => {
    await restore(succeeds, "--map=stock");
    setRecord({ job: currentJob(api)?.metadata?.uid, state: "Writing" });
    expect((await restore(succeeds, "--map=prices")).errors).toContain("not yet recorded");
    expect(api.objects["jobs"]).toHaveLength(1);
  });

  test("names the copies that have the incomplete map", async () => {
    setRecord({ state: "Resolved", until: "2026-01-03T12:00:00Z" });
    expect((await restore(succeeds, "--map=stock")).errors).toContain("incomplete in backup-3,");
    api.whileWaiting = () =>
      finishListing(
        api,
        [2, 3, 4].map((number) => inventoryItem("backup", number)),
      );
    const { errors } = await api.plugin("backup", "list", "orders", "-n", "shop");
    expect(errors.match(/backup-\d/g)).toEqual(["backup-3", "backup-1"]);
  });
});

test.for([
  ["runs", { running: {} }, 3],
  ["cannot start", { waiting: {} }, 0],
  ["keeps failing", terminatedState(1, "no room"), 0],
] as const)("waits for a backup only if it makes progress: one that %s", async ([, state, expectedPolls]) => {
  const metadata = { name: "nightly", namespace: "shop", uid: "b", ownerReferences: [{ uid: "uid-cron" }] };
  api.objects["jobs"] = [{ metadata, spec: { template: { spec: { containers: [{ name: "archive" }] } } } } as never];
  setPod(api, { archive: state });
  const backupPods = api.objects["pods"] ?? [];
  let polls = 0;
  api.whileWaiting = () => {
    const { name } = currentJob(api)?.metadata ?? {};
    if (name === "orders-restore") return succeeds();
    if (name === "nightly") return setPod(api, { archive: ++polls < 3 ? state : terminatedState(0) });
    finishListing(api, [inventoryItem("backup", 3)]);
    api.objects["pods"]?.push(...backupPods);
  };
  const { code } = await api.plugin("backup", "restore", "orders", "backup-3", "--map=stock");
  expect([code, polls]).toEqual([0, expectedPolls]);
});

test.each([
  [{ ...withBucket, suspend: true }, "stopped"],
  [withBucket, "busy"],
])("starts no restore unless the cluster runs normally", async (spec, cause) => {
  install(api, spec, "busy");
  expect(await restore(succeeds, "--map=stock")).toMatchObject({ code: 1, errors: naming(cause), job: undefined });
});

test.each([
  "--map=",
  "--job=",
  "--as=other",
  "--replace",
  "--bucket-of=-",
  "--map=a --job=b",
  "--map=a --map=b --as=c",
  "--job=a --replace",
  "--map=a --as=__jet.records",
  "--map=a --suspend-jobs",
  "--map=a --new-volume",
  "--map=a --bucket-of=- --from=volume",
])("rejects %s instead of restoring the whole cluster", async (options) => {
  expect([(await restore(succeeds, ...options.split(" "))).code, api.requests]).toEqual([2, []]);
});

describe("before a loss is acknowledged", () => {
  const condition = (type: string, status: string, reason = "") => ({ type, status, reason, message: "" });
  const partlyLost = condition("StateLost", "True", "StatePartlyLost");
  const whole = condition("SingleView", "True");
  const operation = { kind: "Shrink" };

  function installLoss(more: object = {}): void {
    const orders = install(api, withBucket, "busy");
    const metadata = { ...orders.metadata, annotations: { "jet-operator.io/accept": "given" } };
    const status = { clusterId: "merged", conditions: [partlyLost, whole], ...more };
    api.objects["jetclusters"] = [{ ...orders, metadata, status } as never];
  }

  test.each([{}, { operation, blockedBy: [{ check: "StatePartlyLost" }] }])(
    "restores a job with the status %j",
    async (status) => {
      installLoss(status);
      expect(await restore(succeeds, "--job=fraud")).toMatchObject({
        code: 0,
        task: { clusterId: "merged" },
        printed: naming("your decision"),
      });
    },
  );

  test.each([
    ["a map", "--map=stock", {}],
    [
      "a job after a total loss",
      "--job=fraud",
      { conditions: [condition("StateLost", "True", "MembersReplaced"), whole] },
    ],
    ["a job during a split", "--job=fraud", { conditions: [partlyLost, condition("SingleView", "False")] }],
    [
      "a job during migrations",
      "--job=fraud",
      { conditions: [partlyLost, whole, condition("PartitionsSafe", "False", "BackupsMissing")] },
    ],
    ["a job during an operation", "--job=fraud", { operation }],
    [
      "a job once the full restore is accepted",
      "--job=fraud",
      { acceptances: [{ action: "restore-archive", value: "given" }] },
    ],
  ])("does not restore %s", async (_, option, status) => {
    installLoss(status);
    expect(await restore(succeeds, option)).toMatchObject({
      code: 1,
      errors: expect.stringMatching(/lost state|busy/),
      job: undefined,
    });
  });

  test("prints the token that the JetJob's status suggests", async () => {
    installLoss();
    const manifest = 'startFrom: {snapshot: "fraud.backup-3-3333333333333333", token: "repair-2"}';
    api.objects["jetjobs"] = [
      {
        metadata: { name: "fraud", namespace: "shop" },
        spec: { cluster: "orders" },
        status: { blockedBy: [{ remedies: [{ manifest, role: "JobRepair" }] }] },
      } as never,
    ];
    expect((await restore(succeeds, "--job=fraud")).printed).toContain("token: repair-2");
  });
});
