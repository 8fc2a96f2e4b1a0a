import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { finalizer } from "../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { forecast } from "../../../../../src/jetcluster/core/forecast/predict-operator-steps.ts";
import { withoutLegacyOperation } from "../../../../../src/jetcluster/core/ledger/convert-legacy-operation.ts";
import { withoutJobLock } from "../../../../../src/jetcluster/core/ledger/job-lock-transitions.ts";
import { type Ledger, suspendedJobs, type WrittenLedger } from "../../../../../src/jetcluster/core/ledger/ledger.ts";
import { readLedger, writeLedger } from "../../../../../src/jetcluster/core/ledger/ledger-annotation.ts";
import { parseClaimRecord } from "../../../../../src/jetcluster/core/ledger/pvc-recovery-annotation.ts";
import { fromStoredLoss } from "../../../../../src/jetcluster/core/ledger/stored-loss.ts";
import * as previousRelease from "../../../../fixtures/planners/2ca03fd4.mjs";
import * as firstRelease from "../../../../fixtures/planners/f63df2d.mjs";
import { archiveMode, claim } from "../archive-fixture.ts";
import { observe, uuidAt } from "../observation-fixture.ts";

interface StoredLedger {
  /** The scenario of test/sim/workloads.ts in which the planner of that release wrote the ledger. */
  readonly story: string;
  readonly mode: "Archive" | "HotRestart" | "Disabled";
  /** The replicas of the StatefulSet after the ledger was written. */
  readonly replicas: number;
  readonly ledger: WrittenLedger;
}

const directory = join(import.meta.dirname, "../../../../fixtures/ledgers");
const readStoredLedgers = (commit: string): readonly StoredLedger[] =>
  readFileSync(join(directory, `${commit}.jsonl`), "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));

/** Replaces the member UUIDs and the cluster ID in the ledger with those of the observation fixture. */
function withFixtureIds(ledger: WrittenLedger): Ledger {
  const { members = [], clusterId } = ledger;
  const named = members.reduce((text, id, at) => text.replaceAll(`"${id}"`, `"${uuidAt(at)}"`), JSON.stringify(ledger));
  return withoutLegacyOperation(
    fromStoredLoss<WrittenLedger>(
      JSON.parse(clusterId === undefined ? named : named.replaceAll(clusterId, "cluster-id")),
    ),
  );
}

/**
 * Builds an observation in which all members of the ledger exist and its jobs are suspended. Jobs that still have to be
 * restored from an archive are absent.
 */
function observeStored({ mode, replicas, ledger: read }: StoredLedger) {
  const ledger = withFixtureIds(read);
  const { operation, jobs: memory } = ledger;
  const isEmpty = operation?.archive !== undefined && operation.kind === "Start" && operation.step === "Joining";
  const ids = new Set([...suspendedJobs(ledger), ...(memory?.waiting ?? [])].map(({ id }) => id));
  const jobs = isEmpty ? [] : [...ids].map((id) => ({ id, status: "SUSPENDED" as const }));
  return observe({
    size: replicas,
    ledger,
    jobs,
    metadata: { finalizers: [finalizer] },
    spec: { ...(mode === "Archive" ? archiveMode : { losslessRestart: { mode } }), replicas: 3 },
    ...(mode === "Archive" && { archive: { claim, work: undefined } }),
    ...(mode === "HotRestart" && { claims: [0, 1, 2, 3, 4].map((ordinal) => ({ ordinal, bound: true })) }),
  });
}

/**
 * The first two fixtures cover every kind and step of an operation, and idle and stopped clusters, in each mode. The
 * third adds a start that records `askedPassive`.
 */
describe.each(["f63df2d", "5c62112", "d04482e"])("a ledger written by %s", (commit) => {
  const cases = readStoredLedgers(commit).map((one) => {
    const { operation, stopped } = one.ledger;
    const at = operation ? `${operation.kind}, ${operation.step}` : stopped ? "stopped" : "at rest";
    return { ...one, at };
  });

  test.each(cases)(
    "is read completely and written back so that the release can read it after a rollback: $mode, $at",
    ({ ledger }) => {
      const reading = readLedger(JSON.stringify(ledger));
      const rewritten = reading.kind === "ledger" ? JSON.parse(writeLedger(reading.ledger, ledger.v)) : undefined;
      const { operation } = ledger;
      if (!operation || !["Grow", "Shrink", "Roll"].includes(operation.kind)) return expect(rewritten).toEqual(ledger);
      // For these operations, that release can also continue from an earlier step.
      expect(rewritten).toMatchObject({ ...ledger, operation: { ...operation, step: expect.any(String) } });
    },
  );

  test.each(cases)("converges to three members with their jobs: $mode, $at", (one) => {
    const { ends, obstacles } = forecast(observeStored(one));
    // Only the user can decide how a cluster continues after a total loss.
    const isLost = one.ledger.stateLost !== undefined;
    expect([ends, ...obstacles.map(({ check }) => check)]).toEqual(isLost ? ["Blocked", "StateLost"] : ["Done"]);
  });
});

test.each(readStoredLedgers("d04482e"))("the first release reads a start with askedPassive: $story", ({ ledger }) => {
  const operation = { kind: "Start", step: "Activating", askedPassive: true };
  expect(firstRelease.readLedger(JSON.stringify(ledger))).toMatchObject({ kind: "ledger", ledger: { operation } });
});

describe.each(readStoredLedgers("5c58f26"))("a ledger with a JetJob's lock: $story", (one) => {
  const text = JSON.stringify(one.ledger);

  test("is written back with version 3, and with the version of the spec once the lock is released", () => {
    const reading = readLedger(text);
    if (reading.kind !== "ledger") throw new Error(`the ledger is ${reading.kind}`);
    expect(JSON.parse(writeLedger(reading.ledger))).toEqual({ ...one.ledger, v: 3 });
    const released = withoutJobLock(reading.ledger, "2026-01-01T12:00:00.000Z");
    expect([1, 2].map((v) => JSON.parse(writeLedger(released, v)).v)).toEqual([1, 2]);
  });

  test("is refused by the first release, which reads it again once the lock is released", () => {
    const reading = readLedger(text);
    if (reading.kind !== "ledger") throw new Error(`the ledger is ${reading.kind}`);
    expect(firstRelease.readLedger(text)).toEqual({ kind: "tooNew", version: 3 });
    const released = withoutJobLock(reading.ledger, "2026-01-01T12:00:00.000Z");
    expect(firstRelease.readLedger(writeLedger(released)).kind).toBe("ledger");
  });

  test("converges when the JetJob is gone", () => {
    expect(forecast(observeStored(one)).ends).toBe("Done");
  });
});

test.each(["887c538", "2f0df2c", "447b14a"].flatMap(readStoredLedgers))(
  "ledger %# of an automatic restore, an accepted memory risk or partition markers is kept, and allows a rollback",
  ({ ledger }) => {
    const text = JSON.stringify(ledger);
    const reading = readLedger(text);
    expect(reading.kind === "ledger" && JSON.parse(writeLedger(reading.ledger))).toMatchObject(ledger);
    expect(firstRelease.readLedger(text).kind).toBe("ledger");
  },
);

test("a PVC stamp keeps the loss that was not acknowledged before a deletion", () => {
  const text = readFileSync(join(directory, "../pvc-stamps/447b14a.jsonl"), "utf8");
  expect(parseClaimRecord(text)).toEqual(JSON.parse(text));
  expect(parseClaimRecord(text)?.earlierLoss?.certain).toBe(true);
});

test.each(readStoredLedgers("a55267b"))(
  "an autoscaled size is kept, and refused by the first release",
  ({ ledger }) => {
    const reading = readLedger(JSON.stringify(ledger));
    expect(reading.kind === "ledger" && JSON.parse(writeLedger(reading.ledger))).toEqual({ ...ledger, v: 4 });
    expect(firstRelease.readLedger(JSON.stringify(ledger))).toEqual({ kind: "tooNew", version: 4 });
  },
);

test.each(readStoredLedgers("8c624cc"))("0.3.0 refuses a ledger only while it is $story", ({ ledger }) => {
  const reading = readLedger(JSON.stringify(ledger));
  if (reading.kind !== "ledger") throw new Error(`the ledger is ${reading.kind}`);
  expect(JSON.parse(writeLedger(reading.ledger))).toEqual(ledger);
  expect(previousRelease.readLedger(JSON.stringify(ledger))).toEqual({ kind: "tooNew", version: 5 });
  const { jobsOnHold: _, usesAzure: __, ...released } = reading.ledger;
  const archive = {
    ...released.archive!,
    unreadable: "gone",
    clusterId: "id",
    insteadOf: { name: "backup 9", at: "" },
  };
  expect(
    previousRelease.readLedger(writeLedger({ ...released, archive, deferredReplicas: 5, checkedRestore: "value" }))
      .kind,
  ).toBe("ledger");
});

test.each(readStoredLedgers("f94d005e"))("keeps the last good copy of a cluster that is $story", ({ ledger }) => {
  const reading = readLedger(JSON.stringify(ledger));
  if (reading.kind !== "ledger") throw new Error(`the ledger is ${reading.kind}`);
  expect(reading.ledger).toMatchObject({
    archive: { doubtful: true },
    loss: { lastGood: { nonce: ledger.lastGood!.nonce } },
  });
  expect(JSON.parse(writeLedger(reading.ledger))).toEqual(ledger);
  expect(previousRelease.readLedger(JSON.stringify(ledger))).toEqual({ kind: "tooNew", version: 6 });
});

test("a start that may write to stores and was disturbed by clients stays readable for earlier releases", () => {
  const { ledger } = readStoredLedgers("f63df2d").find((each) => each.ledger.operation?.step === "Loading")!;
  const added = {
    restoreDisturbedAt: "2027-01-03T04:00:00.000Z",
    operation: { ...ledger.operation, askedAboutStores: true, writesStores: true },
  };
  const text = JSON.stringify({ ...ledger, ...added });
  expect(readLedger(text)).toMatchObject({ ledger: added });
  for (const release of [firstRelease, previousRelease]) expect(release.readLedger(text)).toMatchObject({ ledger });
});
