import { afterAll, beforeEach, expect, test } from "vitest";
import { parse } from "yaml";
import { spec as specSchema } from "../../../../src/api/jetjob/spec.ts";
import { naming } from "../../../naming.ts";
import { cluster } from "../cluster-fixture.ts";
import { apiServer, sendError } from "../fake-api-server.ts";
import { jetJob, ledgerConfigMap } from "../jetjob/job-fixture.ts";

const api = await apiServer();
afterAll(() => api.stop());

const statement = "SINK INTO b SELECT * FROM a";
const upgrade = { cluster: "orders", sql: { statement } };
const submit = (...flags: string[]) => api.plugin("submit", "orders", "-", "--no-wait", ...flags);
const storedSpec = () => api.objects["jetjobs"]?.[0]?.spec;

beforeEach(() => {
  Object.assign(api.objects, {
    jetclusters: [cluster("orders", {}, { jobs: { allowJetJobs: true } })],
    jetjobs: [],
    configmaps: [],
  });
  api.instead = () => false;
  api.input = `DROP JOB totals WITH SNAPSHOT s; CREATE JOB totals OPTIONS ('initialSnapshotName' = 's') AS ${statement}`;
});

test.each(["--dry-run", "--dry-run=client"])(
  "%s does not start an upgrade from a snapshot that nothing exports",
  async (flag) => {
    const before = api.requests.length;
    const { printed, errors } = await submit(flag);
    expect(api.requests).toHaveLength(before);
    expect(parse(printed).spec).toEqual(upgrade);
    expect(errors).toContain("spec.startFrom");
  },
);

test.each([
  ["a new JetJob", {}, "s"],
  ["an existing JetJob", { jetjobs: [jetJob("totals")] }, undefined],
  ["retained state", { configmaps: [ledgerConfigMap(jetJob("totals"), { retainedIn: "orders" })] }, undefined],
])("--dry-run=server changes nothing, and prints what submit stores for %s", async (_, objects, snapshot) => {
  const before = structuredClone(Object.assign(api.objects, objects));
  const { printed, errors } = await submit("--dry-run=server");
  expect(api.objects).toEqual(before);
  const { spec } = parse(printed);
  expect(spec.startFrom?.snapshot).toBe(snapshot);
  expect(errors.includes("does not export")).toBe(snapshot !== undefined);
  await submit();
  expect(spec).toEqual(specSchema.parse(storedSpec()));
});

test("a misspelled dry run submits nothing", async () => {
  expect(await submit("--dry-run=sever")).toMatchObject({ code: 2, errors: naming("sever", "client, server") });
  expect(await submit("--dry-run", "server")).toMatchObject({ code: 2 });
  expect(storedSpec()).toBeUndefined();
});

test("a new JetJob still needs that snapshot, instead of starting empty", async () => {
  await submit("--deletion-policy=Retain");
  expect(storedSpec()).toMatchObject({ startFrom: { snapshot: "s" }, deletionPolicy: "Retain" });
});

test.each([
  ["initialSnapshotName", "SnapshotNotFound", false],
  ["set-by-hand", "SnapshotNotFound", true],
  ["initialSnapshotName", "ClusterStopped", true],
])("a script without a snapshot keeps the startFrom %s of a job in %s: %s", async (token, check, isKept) => {
  const job = jetJob("totals");
  job.spec.startFrom = { snapshot: "s", token };
  api.objects["jetjobs"] = [Object.assign(job, { status: { blockedBy: [{ check }] } })];
  await submit();
  expect(storedSpec()).toHaveProperty("startFrom");
  api.input = `CREATE JOB totals AS ${statement}`;
  await submit();
  expect(Object.hasOwn(storedSpec() ?? {}, "startFrom")).toBe(isKept);
});

test("--deletion-policy changes an existing JetJob, and accepts only a policy", async () => {
  api.objects["jetjobs"] = [jetJob("totals")];
  await submit("--deletion-policy=Retain");
  expect(await submit("--deletion-policy=keep")).toMatchObject({ code: 2, errors: naming('"keep"', "Retain") });
  expect(storedSpec()).toMatchObject({ deletionPolicy: "Retain" });
});

test("--job-name sets the engine's name of a new JetJob, and accepts only a valid name", async () => {
  expect(await submit("--job-name=a\tb")).toMatchObject({ code: 2, errors: naming("--job-name", "control character") });
  await submit("--job-name=Daily totals");
  expect(api.objects["jetjobs"]).toMatchObject([{ metadata: { name: "totals" }, spec: { jobName: "Daily totals" } }]);
});

test("--job-name is refused if an existing JetJob would run beside the job of that name", async () => {
  api.objects["jetjobs"] = [jetJob("totals")];
  expect(await submit("--job-name=count")).toMatchObject({ code: 1, errors: naming("count already runs", "--name") });
  expect(storedSpec()).toEqual(jetJob("totals").spec);
});

test("says that a new JetJob continues with retained state", async () => {
  api.objects["configmaps"] = [ledgerConfigMap(jetJob("totals"), { retainedIn: "orders" })];
  expect((await submit()).errors).toContain("continues with the state");
  expect(storedSpec()).toEqual(upgrade);
});

test("submits for a user who may not look for retained state", async () => {
  api.instead = ({ url = "" }, response) => {
    if (url.includes("configmaps")) sendError(response, 403, "Forbidden", "forbidden");
    return url.includes("configmaps");
  };
  expect(await submit()).toMatchObject({ code: 0, errors: "" });
});

test.each([
  ["TYPE IMap", "unchanged"],
  ["TYPE JDBC OPTIONS ('password' = 'hunter2')", "configured"],
])("a JetJob that has the script's unused definition with %s is %s", async (rest, action) => {
  const mappings = [`CREATE OR REPLACE MAPPING unused ${rest}`];
  api.objects["jetjobs"] = [jetJob("totals", {}, { sql: { mappings, statement } })];
  api.input = `${mappings[0]}; CREATE JOB totals AS ${statement}`;
  expect((await submit()).printed).toContain(action);
  expect(JSON.stringify(storedSpec())).not.toContain("hunter2");
});

test("--secret sets its variables, and keeps the others", async () => {
  const env = [
    { name: "PASSWORD", value: "old" },
    { name: "USER", value: "me" },
  ];
  api.objects["jetjobs"] = [jetJob("totals", {}, { pod: { env } })];
  await submit("--secret", "PASSWORD=login/password");
  const secretKeyRef = { name: "login", key: "password" };
  expect(storedSpec()).toMatchObject({ pod: { env: [{ name: "PASSWORD", valueFrom: { secretKeyRef } }, env[1]] } });
  expect((await submit("--secret", "PASSWORD=login/password")).printed).toContain("unchanged");
});

test.each([["A=hunter2"], ["1=a/hunter2"], ["A=a/hunter2", "A=b/c"]])("--secret refuses %s", async (...values) => {
  const { code, errors } = await submit(...values.map((value) => `--secret=${value}`));
  expect([code, errors]).toEqual([2, naming("VARIABLE=SECRET/KEY")]);
  expect(errors).not.toContain("hunter2");
});
