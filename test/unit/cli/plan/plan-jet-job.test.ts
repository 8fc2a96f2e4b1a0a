import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { JetJob } from "../../../../src/api/jetjob/jet-job.ts";
import type { JobLedger } from "../../../../src/jetjob/core/ledger/ledger.ts";
import { programHash, programOf } from "../../../../src/jetjob/core/model/program.ts";
import { requestedRevision } from "../../../../src/jetjob/core/model/requested-revision.ts";
import { cluster } from "../cluster-fixture.ts";
import { type ApiServer, apiServer } from "../fake-api-server.ts";
import {
  jar,
  jetJob,
  jobId,
  ledgerConfigMap,
  rejectJetJobs,
  since,
  stalledStatus,
  unavailable,
} from "../jetjob/job-fixture.ts";

let api: ApiServer;
const allowed = { jobs: { allowJetJobs: true } };
const newJar = { jar: { ...jar, image: "example.com/fraud:2" } };

beforeEach(async () => {
  api = await apiServer();
  api.objects["jetclusters"] = [cluster("orders", {}, allowed)];
});
afterEach(() => api.stop());

/** @param running The JetJob whose program the ledger records, if it differs from the stored spec. */
function store(job: JetJob, ledger: Partial<JobLedger> = {}, running = job): void {
  api.objects["jetjobs"] = [job];
  api.objects["configmaps"] = [ledgerConfigMap(running, ledger)];
}

const manifest = (kind: string, name: string, spec: object) =>
  JSON.stringify({ apiVersion: "jet-operator.io/v1beta1", kind, metadata: { name }, spec });
const fraud = (spec: object) => manifest("JetJob", "fraud", { cluster: "orders", jar, ...spec });

function plan(documents: string | readonly string[], ...flags: string[]) {
  api.input = [documents].flat().join("\n---\n");
  return api.plugin("plan", "-f", "-", ...flags);
}

async function expectPlan(spec: object, code: number, text: RegExp): Promise<void> {
  expect(await plan(fraud(spec))).toEqual({ code, errors: "", printed: expect.stringMatching(text) });
}

describe("a stable JetJob", () => {
  beforeEach(() => store(jetJob("fraud")));

  test.each<[string, object, number, RegExp]>([
    ["the same spec", {}, 0, /^JetJob shop\/fraud: nothing to do.*\n$/],
    ["other resources", { pod: { resources: { limits: { memory: "1Gi" } } } }, 0, /nothing to do/],
    [
      "FromScratch",
      { ...newJar, upgrade: { mode: "FromScratch" } },
      0,
      /revision 5, without state.*state is discarded/s,
    ],
    ["dropStateOf", { ...newJar, upgrade: { dropStateOf: ["sum"] } }, 0, /keeping its state.*Warning.*: sum/s],
    [
      "startFrom",
      { startFrom: { snapshot: "fraud.r4", token: "1" } },
      0,
      /from the snapshot fraud\.r4.*produced again/s,
    ],
    ["suspend", { suspend: true }, 0, /would suspend the job.*\n$/],
    ["suspend with a new jar", { ...newJar, suspend: true }, 0, /would suspend.*not deployed until/s],
    ["suspend with an empty start", { startFrom: { empty: true, token: "1" }, suspend: true }, 0, /then discarded/],
    ["no guarantee", { config: { processingGuarantee: "None" } }, 3, /would not start.*NoGuarantee/s],
  ])("with %s", (_, spec, code, text) => expectPlan(spec, code, text));

  test("with a new jar is upgraded, and nothing is written", async () => {
    await expectPlan(newJar, 0, /revision 5, keeping its state.*runs main.*final snapshot.*submits.*rolls back/s);
    expect(api.requests.filter((request) => !/^GET |dryRun=All/.test(request))).toEqual([]);
  });

  test("has its plan in JSON", async () => {
    const { jetJobs } = JSON.parse((await plan(fraud(newJar), "-o", "json")).printed);
    expect(jetJobs).toMatchObject([
      { name: "fraud", exists: true, change: "Rollout", rollout: { revision: 5, state: "Kept" } },
    ]);
  });
});

describe("a new JetJob", () => {
  test("is deployed", () => expectPlan({}, 0, /would deploy revision 1, without state\n.*no stable revision/s));

  test("is blocked by a missing cluster", () => expectPlan({ cluster: "other" }, 3, /ClusterNotFound/));

  test("is blocked by a cluster that has not opted in, unless the same file opts in", async () => {
    api.objects["jetclusters"] = [cluster("orders")];
    await expectPlan({}, 3, /JetJobsNotAllowed.*kubectl patch jetcluster/s);
    api.objects["jetclusters"] = [];
    const { code, printed } = await plan([fraud({}), manifest("JetCluster", "orders", allowed)]);
    expect(printed).toMatch(/^shop\/orders: does not exist yet.*JetJob shop\/fraud: the operator would deploy/s);
    expect(code).toBe(0);
  });

  test("is refused if it has SQL for Jet 4.5", () => {
    api.objects["jetclusters"] = [cluster("orders", {}, { ...allowed, version: "4.5.4" })];
    return expectPlan({ jar: undefined, sql: { statement: "SINK INTO a" } }, 3, /SqlNotSupported/);
  });

  test("needs adopt if another job has its name", async () => {
    api.objects["jetclusters"] = [
      cluster("orders", { jobs: [{ id: "0001", name: "fraud", status: "RUNNING" }] }, allowed),
    ];
    await expectPlan({}, 3, /NameInUse/);
    await expectPlan({ adopt: true }, 0, /adopt the running job.*keeping its state.*no stable revision/s);
  });

  test.each(unavailable)("does not hide the plan for the cluster if JetJobs are $situation", async (situation) => {
    api.objects["jetclusters"] = [];
    rejectJetJobs(api, situation);
    expect(await plan([manifest("JetCluster", "orders", allowed), fraud({})])).toEqual({
      code: 1,
      printed: expect.stringContaining("shop/orders: does not exist yet"),
      errors: expect.stringContaining(situation.error),
    });
  });
});

test("a suspended JetJob is resumed", () => {
  store(jetJob("fraud", {}, { suspend: true }));
  return expectPlan({ suspend: false }, 0, /would resume the job/);
});

test("a spec that was rolled back does not run again, but another one does", async () => {
  const edited = jetJob("fraud", {}, newJar);
  const { request } = requestedRevision(edited, {
    v: 8,
    restart: { kind: "Settled" },
    epoch: 1,
    lastRevision: 0,
    programs: {},
  });
  store(edited, { lastRevision: 5, rejected: { request, revision: 5, message: "cannot cast" } }, jetJob("fraud"));
  await expectPlan(newJar, 3, /would not run again.*cannot cast/s);
  await expectPlan({ jar: { ...jar, image: "example.com/fraud:3" } }, 0, /upgrade the job to revision 6/);
  await expectPlan({}, 0, /nothing to do/);
});

test("a lost job runs again only with startFrom", async () => {
  store(jetJob("fraud", stalledStatus("StateLost")));
  await expectPlan(newJar, 3, /would not start\n.*StateLost/);
  await expectPlan({ startFrom: { empty: true, token: "1" } }, 0, /revision 5, without state/);
});

test("a completed job does not run again", () => {
  const job = jetJob("fraud");
  store(job, { job: { id: jobId, revision: { number: 4, hash: programHash(programOf(job.spec)) }, completed: true } });
  return expectPlan({}, 0, /nothing to do.*has completed/s);
});

test("names a Kafka mapping that can skip records on members without the patch", () => {
  const members = [{ pod: "orders-0", state: "Active", lacksKafkaPatch: true } as const];
  api.objects["jetclusters"] = [cluster("orders", { members }, allowed)];
  store(jetJob("fraud"));
  const sql = { statement: "SINK INTO a SELECT * FROM b", mappings: ["CREATE OR REPLACE MAPPING b TYPE Kafka"] };
  return expectPlan({ jar: undefined, sql }, 0, /'auto\.offset\.reset'.*for\sb/s);
});

describe("during a rollout", () => {
  const edited = (status = {}) => jetJob("fraud", status, newJar);
  const revision = { number: 5, hash: programHash(programOf(edited().spec)) };
  const rollout = {
    kind: "Upgrade",
    revision,
    startedAt: since,
    stepStartedAt: since,
    start: { kind: "Current" },
    preparation: 20,
  } as const;
  const programs = Object.fromEntries(
    [edited(), jetJob("fraud")].map(({ spec }) => [programHash(programOf(spec)), programOf(spec)]),
  );

  test("a refused spec stays refused, and reverting it changes nothing", async () => {
    const ledger = { programs, lastRevision: 5, rollout: { ...rollout, step: "Preparing" as const } };
    store(edited(stalledStatus("StateWouldBeDropped")), ledger, jetJob("fraud"));
    await expectPlan(newJar, 3, /revision 5.*StateWouldBeDropped/s);
    await expectPlan({}, 0, /nothing to do/);
  });

  test("an edit waits for a rollout that has already touched the job", () => {
    store(edited(), { programs, lastRevision: 5, rollout: { ...rollout, step: "Copying" } }, jetJob("fraud"));
    return expectPlan({}, 0, /upgrade the job to revision 6.*revision 5 is finished first/s);
  });
});

test.each<[string, object, number, RegExp]>([
  ["orders", {}, 0, /would resume/],
  ["orders", newJar, 0, /revision 5, keeping its state/],
  ["other", {}, 3, /kept its state in the cluster other/],
])("a JetJob whose state is retained in %s, with %j", (retainedIn, spec, code, text) => {
  const { metadata, ...content } = ledgerConfigMap(jetJob("fraud"), { retainedIn });
  const unowned = { ...metadata, ownerReferences: [], labels: { "jet-operator.io/job": "fraud" } };
  api.objects["configmaps"] = [{ ...content, metadata: unowned }];
  return expectPlan({ ...spec, deletionPolicy: "Retain" }, code, text);
});

test("a new value of the restart annotation is an upgrade with the state", async () => {
  store(jetJob("fraud"));
  const metadata = { name: "fraud", annotations: { "jet-operator.io/restart-at": "1" } };
  const { printed } = await plan(JSON.stringify({ ...JSON.parse(fraud({})), metadata }));
  expect(printed).toContain("revision 5, keeping its state");
});

test("a blocked job fails the plan unless the manifest changes it", async () => {
  store(jetJob("fraud", stalledStatus("SnapshotsOverdue")));
  await expectPlan({}, 3, /currently waiting: SnapshotsOverdue/);
  await expectPlan(newJar, 0, /before this change: SnapshotsOverdue/);
});
