import { expect, test } from "vitest";
import { annotation, finalizer } from "../../../../src/api/jetcluster/names.ts";
import type { Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import { beginStart, enterHalting, finishStop } from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { finishOperation, recordClusterIdentity } from "../../../../src/jetcluster/core/ledger/transitions.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { archiveMode, claim, saved } from "../archive-cases.ts";
import { type Case, clusterUid, formed, observe, uuidOf } from "../observation-fixture.ts";
import { told } from "./told.ts";

/** Somebody accepted that state is lost, for a drain say, which uses nothing up, and left the annotation there. */
const at = "2026-01-01T11:00:00.000Z";
const word = `${clusterUid}/1/lose-data`;
const about: Case = {
  ...{ size: 3, spec: archiveMode, archive: { claim, work: undefined } },
  metadata: { finalizers: [finalizer], annotations: { [annotation.accept]: word } },
};
const halted = enterHalting(
  formed(3),
  { size: 3, lossless: true, because: "Suspend", jobs: stoppedWith("payments") },
  at,
);
const started = recordClusterIdentity(finishOperation(beginStart(finishStop(halted, at), 3, at), 3, at), {
  members: [0, 1, 2].map(uuidOf),
  clusterId: "cluster-id",
});
const silent = { 0: "ECONNREFUSED", 1: "ECONNREFUSED" };
const down = { ready: false };

function stoppedWith(name: string) {
  return { waiting: [], vanished: [], stopped: [{ id: "r", name }] };
}

test.each<[string, Case, (ledger: Ledger) => unknown]>([
  [
    "of all members",
    { ledger: formed(3, { archive: saved, clusterId: "before", members: ["a", "b", "c"] }) },
    (ledger) => ledger.stateLost,
  ],
  [
    "of a part",
    { ledger: formed(3, { archive: saved }), islands: [[2]], pod: { 0: down, 1: down }, member: silent },
    (ledger) => ledger.partLost,
  ],
  ["of a job", { ledger: started, jobs: [] }, (ledger) => ledger.jobs?.vanished[0]],
])("a later loss %s is told all the same, until somebody takes note of it", (_, loss, toldOf) => {
  const step = plan(observe({ ...about, ...loss }));
  if (step.kind !== "effect" || step.effect.kind !== "WriteLedger") throw new Error(told(step));
  const { ledger } = step.effect;
  expect(toldOf(ledger)).toBeDefined();
  expect(ledger.accepted).toBe(word);
  const next = plan(observe({ ...about, ledger, jobs: [] }));
  expect(next.kind === "effect" && "ledger" in next.effect ? toldOf(next.effect.ledger) : toldOf(ledger)).toBeDefined();
});
