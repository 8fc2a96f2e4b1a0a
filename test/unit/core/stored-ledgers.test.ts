import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { finalizer } from "../../../src/api/jetcluster/names.ts";
import { forecast } from "../../../src/jetcluster/core/forecast/forecast.ts";
import {
  type Ledger,
  readLedger,
  suspendedJobs,
  type WrittenLedger,
  writeLedger,
} from "../../../src/jetcluster/core/ledger/ledger.ts";
import { withoutLegacyOperation } from "../../../src/jetcluster/core/ledger/legacy-operation.ts";
import { archiveMode, claim } from "./archive-cases.ts";
import { observe, uuidOf } from "./observation-fixture.ts";

interface Stored {
  /** Of test/sim/workloads.ts, where the planner of that release wrote it. */
  readonly story: string;
  readonly mode: "Archive" | "HotRestart" | "Disabled";
  /** Of the StatefulSet once it was written. */
  readonly replicas: number;
  readonly ledger: WrittenLedger;
}

const directory = join(import.meta.dirname, "../../fixtures/ledgers");
const stored = (commit: string): readonly Stored[] =>
  readFileSync(join(directory, `${commit}.jsonl`), "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));

/** The members and the engine's cluster that it names are those of the observation. */
function withNames(ledger: WrittenLedger): Ledger {
  const { members = [], clusterId } = ledger;
  const named = members.reduce((text, id, at) => text.replaceAll(`"${id}"`, `"${uuidOf(at)}"`), JSON.stringify(ledger));
  return withoutLegacyOperation(
    JSON.parse(clusterId === undefined ? named : named.replaceAll(clusterId, "cluster-id")),
  );
}

/** All that it names are there, and its jobs suspended, but for those that an archive is still to bring back. */
function clusterOf({ mode, replicas, ledger: read }: Stored) {
  const ledger = withNames(read);
  const { operation, jobs: memory } = ledger;
  const isEmpty = operation?.archive !== undefined && operation.kind === "Start" && operation.step === "Joining";
  const ids = new Set([...suspendedJobs(ledger), ...(memory?.waiting ?? [])].map(({ id }) => id));
  const jobs = isEmpty ? [] : [...ids].map((id) => ({ id, status: "SUSPENDED" as const }));
  return observe({
    ...{ size: replicas, ledger, jobs, metadata: { finalizers: [finalizer] } },
    spec: { ...(mode === "Archive" ? archiveMode : { losslessRestart: { mode } }), replicas: 3 },
    ...(mode === "Archive" && { archive: { claim, work: undefined } }),
    ...(mode === "HotRestart" && { claims: [0, 1, 2, 3, 4].map((ordinal) => ({ ordinal, bound: true })) }),
  });
}

/** In every kind and step of an operation, at rest and stopped, in each mode. */
describe.each(["f63df2d", "5c62112"])("a ledger that %s has written", (commit) => {
  const cases = stored(commit).map((one) => {
    const { operation, stopped } = one.ledger;
    const at = operation ? `${operation.kind}, ${operation.step}` : stopped ? "stopped" : "at rest";
    return { ...one, at };
  });

  test.each(cases)("is read whole, and that release finds it again after a rollback: $mode, $at", ({ ledger }) => {
    const reading = readLedger(JSON.stringify(ledger));
    const again = reading.kind === "ledger" ? JSON.parse(writeLedger(reading.ledger, ledger.v)) : undefined;
    const { operation } = ledger;
    if (!operation || !["Grow", "Shrink", "Roll"].includes(operation.kind)) return expect(again).toEqual(ledger);
    // It goes on from an earlier step of these as well.
    expect(again).toMatchObject({ ...ledger, operation: { ...operation, step: expect.any(String) } });
  });

  test.each(cases)("leads to three members with their jobs: $mode, $at", (one) => {
    const { ends, obstacles } = forecast(clusterOf(one));
    // Only a person can say what a cluster that has lost everything goes on with.
    const isLost = one.ledger.stateLost !== undefined;
    expect([ends, ...obstacles.map(({ check }) => check)]).toEqual(isLost ? ["Blocked", "StateLost"] : ["Done"]);
  });
});
