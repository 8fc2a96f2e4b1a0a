import { describe, expect, test } from "vitest";
import type { RestartRisk } from "../../../../../../src/hazelcast/state-shape.ts";
import type { Revision } from "../../../../../../src/jetjob/core/ledger/revision-record.ts";
import type { JobObservation } from "../../../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../../../src/jetjob/core/plan/plan.ts";
import { blockerOf, type Change, created, edit, failed, jar, ledgerOf, nextStep } from "../../job-fixture.ts";
import { commands, run, runUntil, settle } from "../../run-planner.ts";
import { stable, verifying } from "../../situations.ts";

const held = "wait FindingNotAccepted";
const key = { stage: "count", kind: "CollectionInKey", subject: "shop.Key.tags" };
const unserializable = { stage: "count", kind: "UnserializableState", subject: "shop.Model" };
const source = { stage: "source", kind: "SourceWithoutSnapshot" };
const merging = { stage: "count", kind: "RepeatedUpdates" };
const journal = { stage: "count", kind: "DefaultJournalCapacity", subject: "orders" };
const serverName = { stage: "count", kind: "RandomServerName" };
const fromScratch = { spec: { upgrade: { ...stable.jetJob.spec.upgrade, mode: "FromScratch" } } } as const;

/** Changes what the ledger knows about the stable revision. */
function withStable(observation: JobObservation, revision: Partial<Revision>): JobObservation {
  const before = ledgerOf(observation);
  const changed = { ...before.stable!, ...revision };
  const job = before.job?.verified ? { ...before.job, revision: changed } : before.job;
  return edit(observation, {
    observation: { ledger: { kind: "ledger", ledger: { ...before, job, stable: changed } } },
  });
}

function running(revision: Partial<Revision>): JobObservation {
  return edit(withStable(stable, revision), { details: { takesSnapshots: revision.takesSnapshots ?? true } });
}

function finding(first: JobObservation, risks: RestartRisk[], ...changes: Change[]): JobObservation {
  const prepared = run(edit(first, ...changes)).find(({ engine }) => engine.known && engine.preparation)!;
  return edit(prepared, { preparation: { risks } });
}

const upgrade = (from: JobObservation, risks: RestartRisk[], ...changes: Change[]) =>
  finding(runUntil("wait Preparing", from, { spec: { jar: jar(2) } }, ...changes), risks);

test("holds back a first deployment, and an upgrade without touching the old job", () => {
  expect(commands(finding(created, [key]))).toEqual([held]);
  expect(commands(upgrade(stable, [key]))).toEqual([held]);
});

test.each([
  [["CollectionInKey:count"], "done"],
  [["CollectionInKey"], "done"],
  [["CollectionInKey:other", "RepeatedItems"], held],
])("with the acceptances %j, the last step is %s", (acceptFindings, last) => {
  expect(commands(upgrade(stable, [key]), { spec: { acceptFindings } }).at(-1)).toBe(last);
});

test.each<[string, Partial<Revision>, RestartRisk, string]>([
  ["has the finding", { risks: [key] }, key, "done"],
  ["has it in another stage", { risks: [{ ...key, stage: "other" }] }, key, held],
  ["has unknown findings and the stage", { risks: undefined }, key, "done"],
  ["has unknown findings, but not the stage", { risks: undefined }, { ...key, stage: "new" }, held],
  ["was adopted", { risks: undefined, vertices: undefined }, { ...key, stage: "new" }, "done"],
  ["has no guarantee and is no better off", { takesSnapshots: false }, key, "done"],
  ["has no guarantee and would fail with one", { takesSnapshots: false }, unserializable, held],
  ["has no source without snapshots, and no state follows", {}, source, "done"],
  ["has the source and its state", { risks: [source] }, { ...source, subject: "count" }, "done"],
  ["has the source without its state", { risks: [source] }, { ...source, subject: "new" }, held],
  ["has no merging sink", {}, merging, held],
  ["had the warning about a merging sink", { risks: [merging] }, merging, "done"],
  ["read the journal before that was a finding", { risks: [] }, journal, "done"],
  ["read another journal", { risks: [] }, { ...journal, stage: "new" }, held],
  ["would lose its position in this very upgrade", { risks: [] }, serverName, held],
])("an upgrade of a revision that %s", (_, revision, risk, last) => {
  expect(commands(upgrade(running(revision), [risk], fromScratch)).at(-1)).toBe(last);
});

test("offers only the kind if the stage's name has a password", () => {
  const step = planJob(finding(created, [{ stage: "jdbc:postgresql://me:sesame@db/a", kind: "RepeatedItems" }]));
  expect(JSON.stringify(step)).not.toContain("sesame");
  expect(step).toMatchObject({ for: { remedies: [{}, { command: expect.stringContaining('["RepeatedItems"]') }] } });
});

test.each([merging, journal, serverName])("$kind holds a new job, and leaves a running one alone", (risk) => {
  expect(commands(finding(created, [risk]))).toEqual([held]);
  expect(commands(running({ risks: [risk] }))).toEqual(["done"]);
});

test.each([
  ["JdbcWithoutXa", expect.stringContaining('{"spec":{"config":{"processingGuarantee":"AtLeastOnce"}}}')],
  ["UnsupportedField", undefined],
])("does not offer to accept %s, with which the job would fail", (kind, command) => {
  expect(blockerOf(finding(created, [{ stage: "sink", kind }])).command).toEqual(command);
});

describe("a rollback", () => {
  const rollingBack = (first: JobObservation) => runUntil("wait Preparing", first, { job: failed("boom") });

  test("is never held", () => {
    expect(commands(finding(rollingBack(verifying), [key])).at(-1)).toBe("wait RolledBack");
  });

  test.each([
    [false, "None"],
    [true, undefined],
  ])("to a revision with takesSnapshots %s is prepared with the guarantee %s", (takesSnapshots, guarantee) => {
    const tasks = run(edit(withStable(verifying, { takesSnapshots }), { job: failed("boom") }))
      .map(planJob)
      .flatMap((step) => (step.kind === "effect" && step.effect.kind === "CreateHelper" ? [step.effect.task] : []));
    expect(tasks.map((task) => task.task === "prepare" && task.program.config?.processingGuarantee)).toEqual([
      guarantee,
    ]);
  });

  test("ends when a finding is accepted, because it may have been the cause", () => {
    const rolledBack = settle(verifying, { job: failed("boom") });
    expect(nextStep(edit(rolledBack, { spec: { acceptFindings: [] } }))).toBe("wait RolledBack");
    expect(commands(rolledBack, { spec: { acceptFindings: ["RepeatedItems"] } }).at(-1)).toBe("done");
  });
});
