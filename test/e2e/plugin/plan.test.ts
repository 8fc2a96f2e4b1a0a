import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import type { JetCluster, JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import type { ForecastStep } from "../../../src/jetcluster/core/forecast/describe-step.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { CommandFailed, until } from "../../cluster/run.ts";
import { type UserShell, userShell } from "../../integration/cli/user-shell.ts";
import { submitSampleJob } from "../support/jobs/sample-job.ts";
import { importEngineImage } from "../support/members/engines.ts";
import { condition, disposableSpec, testedCluster } from "../support/members/jet-clusters.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

/**
 * Edits one cluster with a job. Each test runs `kubectl jet plan` before the edit, and then checks that the operator's
 * events and the replaced pods match the prediction. Each test depends on the previous ones.
 */
const namespace = "jet-e2e-plan";
const clients = { "jet-e2e/client": "yes" };
const cluster = testedCluster(namespace, "shop");
const archived = { mode: "Archive", archive: { storage: { size: "1Gi" } } } as const;

let spec: JetClusterSpecInput = {
  ...disposableSpec,
  replicas: 3,
  version: "5.7.0",
  losslessRestart: archived,
  resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "400Mi" } },
  network: { clients: [{ podSelector: { matchLabels: clients } }] },
};
let operator: Release | undefined;
let shell: UserShell;
let failed = false;

beforeAll(async () => {
  await up({}, console.log);
  await importEngineImage("5.7.0");
  operator = await installOperator({ name: "plan", watches: [namespace] });
  shell = userShell(clusterHost.kubeconfigPath);
  await cluster.remove();
  await cluster.apply(spec);
  await cluster.ready(3);
  const address = `shop.${namespace}.svc.cluster.local:5701`;
  await submitSampleJob(
    clusterHost,
    { namespace, version: "5.7.0", clusterName: "shop", address, labels: clients },
    { name: "count" },
    console.log,
  );
  await cluster.waitFor("its job to run", ({ status }) => status?.jobsSummary === "1/1");
});
afterEach(({ task }) => {
  failed ||= task.result?.state === "fail";
});
afterAll(async () => {
  if (failed) console.error((await operator?.log())?.split("\n").slice(-80).join("\n"));
  shell?.end();
  await cluster.remove();
  await operator?.end();
});

interface PlanOutput {
  readonly ends: string;
  readonly steps: readonly ForecastStep[];
  readonly obstacles: readonly { readonly check: string }[];
}

async function plan(): Promise<PlanOutput> {
  const file = join(shell.directory, "shop.json");
  writeFileSync(file, cluster.manifest(spec));
  console.log(await shell.run(`kubectl jet plan -f ${file} || test $? = 3`));
  const answer = await shell.run(`kubectl jet plan -f ${file} -o json`).catch((error: unknown) => {
    if (error instanceof CommandFailed && error.exitCode === 3) return error.output;
    throw error;
  });
  return JSON.parse(answer) as PlanOutput;
}

interface Event {
  readonly metadata: { readonly resourceVersion: string };
  readonly involvedObject: { readonly kind: string };
  readonly reason: string;
  readonly action?: string;
  readonly message: string;
}

/** Returns the events for the operator's actions, in order. Events that only report a condition are excluded. */
async function readActionEvents(): Promise<Event[]> {
  const { items } = JSON.parse(await cluster.kubectl("get", "events", "-o", "json")) as { items: Event[] };
  return items
    .filter(({ involvedObject, action }) => involvedObject.kind === "JetCluster" && action !== undefined)
    .sort((a, b) => Number(a.metadata.resourceVersion) - Number(b.metadata.resourceVersion));
}

const podUidsByName = async () => new Map((await cluster.pods()).map(({ metadata: { name, uid } }) => [name, uid]));

/** Runs the plan command for the edit, applies the edit, and compares the result with the prediction. */
async function edit(change: Partial<JetClusterSpecInput>, isOver: (now: JetCluster) => boolean): Promise<PlanOutput> {
  spec = { ...spec, ...change };
  const prediction = await plan();
  await cluster.kubectl("delete", "events", "--all");
  const before = await podUidsByName();
  await cluster.apply(spec);
  const hasSeen = ({ metadata, status }: JetCluster) => status?.observedGeneration === metadata.generation;
  await cluster.waitFor("the edit to be applied", (now) => hasSeen(now) && isOver(now), 900_000);
  const reasons = prediction.steps.map(({ reason }) => reason);
  const all = async () => ((await readActionEvents()).length >= reasons.length ? true : undefined);
  await until("the last event", all, { timeoutMillis: 30_000, everyMillis: 1_000 }).catch(() => undefined);
  const events = await readActionEvents();
  expect(events.map(({ reason }) => reason)).toEqual(reasons);
  expect(events.map(({ action }) => action)).toEqual(prediction.steps.map(({ action }) => action));
  for (const [index, { action, jobs, members }] of prediction.steps.entries()) {
    const named = action === "DeletePod" ? members : action === "Scale" ? [] : jobs;
    for (const name of named) expect(events[index]?.message).toContain(name);
  }
  const after = await podUidsByName();
  const names = [...new Set([...before.keys(), ...after.keys()])];
  const others = names.filter((name) => before.get(name) !== after.get(name));
  expect(new Set(others)).toEqual(new Set(prediction.steps.flatMap(({ members }) => members)));
  return prediction;
}

const isRefused = (check: string) => (now: JetCluster) => now.status?.blockedBy?.[0]?.check === check;

const isSteady = (members: number) => (now: JetCluster) =>
  condition(now, "Ready")?.status === "True" &&
  condition(now, "Reconciling")?.status === "False" &&
  now.status?.readyMembers === members &&
  now.status.jobsSummary === "1/1";

const night = { name: "night", schedule: "0 2 * * *", durationSeconds: 3_600, timeZone: "UTC" };
const emptyPlan = { ends: "Done", steps: [] };

test("predicts that maintenance windows affect no member", async () => {
  expect(await edit({ maintenanceWindows: [night] }, isSteady(3))).toMatchObject(emptyPlan);
});

test("predicts a rolling update for a new environment variable, with the job suspended on request", async () => {
  const prediction = await edit(
    {
      maintenanceWindows: [],
      env: [{ name: "GREETING", value: "hello" }],
      jobs: { duringDisruption: "Suspend", quorumRefresh: "Refuse" },
    },
    isSteady(3),
  );
  expect(prediction.steps.filter(({ reason }) => reason === "MemberReplaced")).toHaveLength(3);
});

test("predicts the refusal of fewer members than the job needs to restart", async () => {
  const prediction = await edit({ replicas: 1 }, isRefused("JobsWouldStrand"));
  expect(prediction).toMatchObject({ ends: "Blocked", steps: [], obstacles: [{ check: "JobsWouldStrand" }] });
});

test("predicts a scale-down that refreshes the job's protection", async () => {
  const prediction = await edit({ jobs: { duringDisruption: "Suspend", quorumRefresh: "Automatic" } }, isSteady(1));
  expect(prediction.steps.map(({ reason }) => reason)).toContain("SetJobProtection");
});

test("predicts a scale-up", async () => {
  expect((await edit({ replicas: 3 }, isSteady(3))).ends).toBe("Done");
});

test("predicts the refusal of another minor version", async () => {
  const prediction = await edit({ version: "5.5.0" }, isRefused("MinorVersionChanged"));
  expect(prediction).toMatchObject({ ends: "Blocked", steps: [], obstacles: [{ check: "MinorVersionChanged" }] });
});

test("predicts that changing the lossless restart mode and reverting the version affect no member", async () => {
  expect(await edit({ version: "5.7.0", losslessRestart: { mode: "Disabled" } }, isSteady(3))).toMatchObject(emptyPlan);
});

test("predicts the refusal of a change to a shared setting when a stop would lose the state", async () => {
  const prediction = await edit({ backupCount: 2 }, isRefused("NotLossless"));
  expect(prediction).toMatchObject({ ends: "Blocked", steps: [], obstacles: [{ check: "NotLossless" }] });
});

test("predicts that all members stop and start together in Archive mode", async () => {
  const prediction = await edit({ losslessRestart: archived }, isSteady(3));
  expect(prediction.steps.map(({ reason }) => reason)).toContain("RestoreCompleted");
});

test("predicts a stop", async () => {
  const prediction = await edit({ suspend: true }, (now) => condition(now, "Suspended")?.status === "True");
  expect(prediction.steps.map(({ reason }) => reason)).toContain("BackupCompleted");
});

test("predicts a start that restores the job", async () => {
  expect((await edit({ suspend: false }, isSteady(3))).ends).toBe("Done");
});
