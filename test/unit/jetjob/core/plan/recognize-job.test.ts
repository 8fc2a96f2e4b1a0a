import { describe, expect, test } from "vitest";
import { formatJobStamp, readJobStamp } from "../../../../../src/jetjob/core/ledger/job-stamp.ts";
import { readJobLedger } from "../../../../../src/jetjob/core/ledger/ledger.ts";
import type { JobObservation } from "../../../../../src/jetjob/core/model/observation.ts";
import {
  blockerOf,
  type Change,
  canceled,
  created,
  deleted,
  discarded,
  edit,
  jar,
  ledgerOf,
  nextStep,
  sql,
  unavailable,
} from "../job-fixture.ts";
import { commands, run, settle } from "../run-planner.ts";
import { edited, engineUpgrade, rolledBack, stable, upgraded } from "../situations.ts";

/** Returns a new JetJob with the same manifest, whose cluster was restored from a copy of this moment. */
function recreated(before: JobObservation, ...changes: readonly Change[]): JobObservation {
  const stamp = readJobStamp(formatJobStamp(ledgerOf(before)));
  const engine = { stamp, clusterId: "c2", preparation: undefined, copy: undefined };
  // The epoch keeps the fixture's job IDs apart from those of the earlier JetJob.
  const ledger = readJobLedger(JSON.stringify({ v: 1, epoch: 100, lastRevision: 0, restart: {}, programs: {} }));
  return edit(before, { engine, observation: { ledger, helpers: [] } }, ...changes);
}

const fromEmpty = (token: string) => ({ spec: { startFrom: { empty: true, token } } });
const unstamped = { engine: { stamp: undefined } };
const adopt = { spec: { adopt: true } };
const restarted = settle(stable, fromEmpty("1"));
const submissions = (from: JobObservation, ...changes: Change[]) =>
  commands(from, ...changes).filter((command) => command.startsWith("Submit"));

describe("a JetJob that is applied again", () => {
  test.each([
    ["a jar", upgraded],
    ["an SQL job", settle(created, { spec: sql("alerts") })],
    ["a used startFrom", restarted],
    ["a used startFrom and adopt", edit(restarted, adopt)],
    ["the mode FromScratch and adopt", edit(stable, adopt, { spec: { upgrade: { mode: "FromScratch" } } })],
    ["a suspended job", settle(stable, { spec: { suspend: true } })],
    ["a completed job", settle(stable, { job: { status: "COMPLETED", details: undefined } })],
  ])("continues without any command, with %s", (_, before) => {
    expect(commands(recreated(before))).toEqual(["done"]);
    expect(ledgerOf(settle(recreated(before))).job).toEqual(ledgerOf(before).job);
  });

  test("never starts without state, whichever step of an upgrade the copy is from", () => {
    for (const before of run(edited)) {
      expect(commands(recreated(before)).join()).not.toMatch(/from nothing|NameInUse/);
    }
  });

  test("upgrades with the state if the manifest is newer than the copy", () => {
    expect(submissions(recreated(upgraded, { spec: { jar: jar(3) } }))).toEqual(["Submit 3 from fraud.r3"]);
  });

  test("does not try a revision again that was rolled back", () => {
    expect(commands(recreated(rolledBack))).toEqual(["wait RolledBack"]);
  });

  test("resubmits the job with its state on another engine version", () => {
    expect(submissions(recreated(restarted, engineUpgrade))).toEqual(["Submit 2 from fraud"]);
  });

  test("offers the copy of a job that is gone, and deploys anew if there is none", () => {
    expect(blockerOf(settle(recreated(upgraded, { job: canceled }))).command).toContain("fraud.r2");
    expect(submissions(recreated(stable, { job: canceled }))).toEqual(["Submit 1 from nothing"]);
  });

  test("leaves a job alone that the stamp does not name", () => {
    expect(commands(recreated(stable, { job: { id: "other", marker: undefined } }))).toEqual(["wait NameInUse"]);
  });

  test("recognizes a job that is newer than its restored ledger", () => {
    expect(commands(recreated(upgraded, { observation: { ledger: stable.ledger } }))).toEqual(["done"]);
  });

  test("advises an adoption that keeps the state of a job without a stamp", () => {
    const blocker = blockerOf(settle(recreated(stable, unstamped, { spec: { upgrade: { mode: "FromScratch" } } })));
    expect(blocker.remedy).not.toContain("cancel");
    expect(blocker.command).toContain('"adopt":true,"upgrade":{"mode":"KeepState"}');
  });
});

describe.each([
  ["a job without a stamp", recreated(restarted, unstamped, adopt)],
  ["a copy that is older than the value", recreated(stable, fromEmpty("1"))],
  ["state from another engine version", recreated(restarted, engineUpgrade, unstamped, adopt)],
])("a startFrom that may have been used, with %s", (_, found) => {
  const asking = settle(found);
  const removal = { spec: { startFrom: undefined } };

  test("is not applied, and the JetJob asks", () => {
    expect(commands(found)).toEqual(["wait StateWouldBeDropped"]);
    expect(blockerOf(asking).command).toContain('"startFrom":null');
  });

  test("keeps the state once it is removed, even if the manifest brings it back", () => {
    expect(commands(asking, removal).join()).not.toContain("from nothing");
    expect(commands(settle(asking, removal), fromEmpty("1"))).toEqual(["done"]);
  });

  test("applies with a new token", () => {
    expect(submissions(asking, fromEmpty("2"))).toEqual([expect.stringContaining("from nothing")]);
  });
});

test("a recovery from before a rollback suggests no command that keeps the abandoned state", () => {
  const rollback = (token: string) => ({
    spec: { jar: stable.jetJob.spec.jar, startFrom: { snapshot: "fraud.r2", token } },
  });
  const asking = settle(recreated(upgraded, rollback("undo")));
  expect(blockerOf(asking)).toMatchObject({
    check: "StateWouldBeDropped",
    remedy: expect.stringContaining("before a rollback"),
  });
  expect(blockerOf(asking).command).toBeUndefined();
  expect(submissions(asking, rollback("again"))).toEqual([expect.stringContaining("fraud.r2")]);
});

test("an adopted job keeps its state by the suggested command, although startFrom names a snapshot", () => {
  const startFrom = { snapshot: "fraud.r2", token: "old" };
  const asking = settle(recreated(upgraded, unstamped, adopt, { spec: { startFrom } }));
  expect(blockerOf(asking)).toMatchObject({
    check: "StateWouldBeDropped",
    command: expect.stringContaining('"startFrom":null'),
  });
});

describe("a stamp", () => {
  const stored =
    '{"lastRevision":2,"usedStartFrom":["f0"],"copies":[{"name":"fraud.r2","at":"2026-01-01T12:00:00.000Z"}],' +
    '"job":{"id":"job-8","revision":{"number":2,"hash":"12","takesSnapshots":true},"startFrom":"f0","clusterId":"c1","verified":true}}';

  test("of a newer operator holds back the JetJob, which could otherwise start without its state", () => {
    const engine = { stamp: readJobStamp('{"v":99,"job":8}') };
    expect(commands(recreated(stable), { engine })).toEqual(["wait LedgerTooNew"]);
    expect(commands(created, { engine })).toEqual(["wait LedgerTooNew"]);
  });

  test.each([undefined, "{", "[]", '{"lastRevision":-1}'])("counts as absent if it is %j", (text) => {
    expect(readJobStamp(text)).toBeUndefined();
  });

  test("neither reveals nor supplies a program or an image", () => {
    expect(formatJobStamp(ledgerOf(upgraded))).not.toContain("example.com");
    expect(readJobStamp(stored.replace('"hash"', '"pinnedImage":"other","hash"'))).toEqual({
      kind: "stamp",
      stamp: { ...JSON.parse(stored), v: 8 },
    });
  });
});

test("keeps the job if the cluster is deleted right after the JetJob", () => {
  const deleting = edit(stable, discarded, {
    metadata: { ...deleted, deletionTimestamp: new Date(stable.now).toISOString() },
  });
  expect(commands(deleting, { seconds: 4 })).toEqual(["wait Canceling"]);
  expect(commands(deleting, { seconds: 4, cluster: unavailable("Deleting") })).toEqual(["done"]);
  expect(commands(deleting, { seconds: 5 })).toEqual(["Cancel", "done"]);
});

test("adopts a ConfigMap without an owner, also while the cluster is stopped", () => {
  const unowned = { observation: { unownedConfigMap: "fraud-job-ledger" }, cluster: unavailable("Stopped") };
  expect(nextStep(edit(stable, unowned))).toBe("AdoptConfigMap");
});
