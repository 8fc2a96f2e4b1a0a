import { expect, test } from "vitest";
import { annotation } from "../../../../src/api/jetcluster/names.ts";
import type { Archive, Ledger, LedgerOperation } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import {
  beginArchiveStop,
  beginSaving,
  beginStopAbort,
  suspendForArchive,
} from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { enterStep } from "../../../../src/jetcluster/core/ledger/transitions.ts";
import type { ArchiveFacts } from "../../../../src/jetcluster/core/model/archive/archive.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../src/jetcluster/core/status/assessment.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { naming } from "../../../naming.ts";
import { archiveMode, claim, saved, saving } from "../archive-cases.ts";
import { type Case, clusterUid, formed, now, observe } from "../observation-fixture.ts";
import { told } from "./told.ts";

/** An archive was verified, and all members were lost before they could be let go. The ledger names the one before it. */
const at = "2026-01-01T11:00:00.000Z";
const older: Archive = { ...saved, generation: 3, nonce: "older" };
const before = formed(3, { archive: older, clusterId: "before", members: ["a", "b", "c"] });
const copying = beginSaving(beginArchiveStop(before, { size: 3, because: "Suspend", nonce: "n" }, at), saved.jobs, at);
const givenUp = beginStopAbort(copying, { step: "ResumingJobs", failure: "3 members came anew" }, at);
const result = { ...saved, nonce: "n", clusterId: "before", jobs: 1 };
const verified = (more: Partial<typeof result> = {}): ArchiveFacts => ({
  claim,
  work: { ...saving.archive!.work!, run: "save/n", phase: "Succeeded", result: { ...result, ...more } },
});
const about = (ledger: Ledger, archive: ArchiveFacts = verified()): Case => ({
  ...{ size: 3, ledger, archive, spec: { ...archiveMode, suspend: true }, metadata: saving.metadata! },
});
const having = (more: Partial<LedgerOperation>): Ledger => ({
  ...givenUp,
  operation: { ...givenUp.operation!, ...more },
});

const deleted = { ...saving.metadata!, deletionTimestamp: new Date(now - 1_000).toISOString() };

function ledgerAfter(seen: Case): Ledger {
  const step = plan(observe(seen));
  if (step.kind !== "effect" || !("ledger" in step.effect)) throw new Error(`${told(step)} writes no ledger`);
  return step.effect.ledger;
}

test("it is noted before the Job goes, and is what the loss of all members offers to go back to", () => {
  const noted = ledgerAfter(about(givenUp));
  expect(noted.archive).toMatchObject({ generation: 4, nonce: "n", jobs: saved.jobs });
  expect(told(plan(observe(about(noted))))).toBe("DeleteArchiveJob");
  const over = ledgerAfter(about(noted, { claim, work: undefined }));
  const lost = ledgerAfter(about(over, { claim, work: undefined }));
  const observation = observe(about(lost, { claim, work: undefined }));
  const { conditions } = buildStatus(assess(observation, plan(observation)));
  const message = conditions?.find(({ type }) => type === "StateLost")?.message;
  expect(message).toEqual(naming(/\b4\b/, "payments (r)", "/restore-archive"));
});

const noRoom = { pods: [0, 1, 2], pod: { 2: { ready: false, address: undefined, trouble: "Unschedulable" } } };
const accepting = (action: string) => ({
  ...{ ...saving.metadata!, generation: 7 },
  annotations: { [annotation.accept]: `${clusterUid}/7/${action}` },
});
/** Minutes before, and members that do not come back: nothing else of the undoing can go on. */
const endedAt = Date.parse("2026-01-01T11:30:00.000Z");
const reactivating: Case = {
  ...about(enterStep(givenUp, "Reactivating", at), { claim, work: { ...verified().work!, endedAt } }),
  member: { 2: "ECONNREFUSED" },
};

test.each<[string, Case]>([
  ["members are waited for", reactivating],
  ["a corrected spec reaches a pod that cannot run", { ...reactivating, ...noRoom, specHash: "new" }],
  [
    "somebody goes back to the one before",
    {
      ...reactivating,
      ledger: { ...reactivating.ledger!, partLost: { at, says: "2 of 3 members were missing", certain: false } },
      metadata: accepting("restore-archive"),
    },
  ],
])("it is noted, with the time when it was written, before %s", (_, seen) => {
  expect(ledgerAfter(seen).archive).toMatchObject({ generation: 4, at: "2026-01-01T11:30:00.000Z" });
});

test("what it will have of jobs is in the ledger when the copy is begun: later nobody may be left to ask", () => {
  const begun = beginArchiveStop(formed(3), { size: 3, because: "Suspend", nonce: "n" }, at);
  const quiescing = enterStep(suspendForArchive(begun, [{ id: "r", refresh: false }], at), "Quiescing", at);
  const jobs = [{ id: "r", name: "payments", status: "SUSPENDED" as const, suspension: "", quorum: 2 }];
  const next = ledgerAfter({ ...about(quiescing), member: saving.member!, jobs });
  expect(next.operation).toMatchObject({ step: "Saving", archived: saved.jobs });
});

test.each<[string, Case]>([
  ["of another cluster", about(givenUp, verified({ clusterId: "other" }))],
  ["with other jobs than there were", about(givenUp, verified({ jobs: 0 }))],
  ["with a job's last snapshot that lacks entries", about(having({ lacking: true }))],
  ["made after a part was lost", about({ ...givenUp, partLost: { at, says: "a member came back", certain: true } })],
  ["of a deletion, which asks for no loss", { ...about(givenUp), metadata: deleted }],
  [
    "that was not verified",
    about(givenUp, { claim, work: { ...verified().work!, phase: "Failed", result: undefined } }),
  ],
])("the one before stays named instead of one %s", (_, seen) => {
  expect(told(plan(observe(seen)))).toBe("DeleteArchiveJob");
});
