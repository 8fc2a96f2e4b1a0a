import { expect, test } from "vitest";
import { annotation, finalizer } from "../../../../src/api/jetcluster/names.ts";
import type { Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import {
  beginArchiveStop,
  beginStopAbort,
  recordClientsBlocked,
  suspendForArchive,
} from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { finishOperation } from "../../../../src/jetcluster/core/ledger/transitions.ts";
import type { ArchiveFacts } from "../../../../src/jetcluster/core/model/archive/archive.ts";
import type { JobFacts } from "../../../../src/jetcluster/core/model/observation.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../src/jetcluster/core/status/assessment.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { naming } from "../../../naming.ts";
import { archiveMode, claim, saved, saving } from "../archive-cases.ts";
import { beginGrow, enterStep } from "../first-release.ts";
import { type Case, clusterUid, formed, now, observe } from "../observation-fixture.ts";
import { told } from "./told.ts";

/** A stop with an archive has suspended a job, whose snapshots were whole until then. */
const at = "2026-01-01T11:00:00.000Z";
type Completeness = JobFacts["completeness"];
const lacks: Completeness = { kind: "Incomplete", chunks: 1_900, emitted: 20_003, stored: 17_016 };
const whole: Completeness = { kind: "Complete", chunks: 1_900, emitted: 20_003, stored: 20_003 };
const unchecked: Completeness = { kind: "Unchecked", chunks: 1_900, why: "not compared yet", since: now };
const small: Completeness = { kind: "Small", chunks: 3 };
const word = `${clusterUid}/1/lose-data`;
const accepting = { metadata: { finalizers: [finalizer], annotations: { [annotation.accept]: word } } };
const deleted = { metadata: { finalizers: [finalizer], deletionTimestamp: new Date(now - 1_000).toISOString() } };
const volume: ArchiveFacts = { claim, work: undefined };
const result = { ...saved, nonce: "n", clusterId: "cluster-id", jobs: 1 };
const ready: ArchiveFacts = { claim, work: { ...saving.archive!.work!, run: "save/n", phase: "Ready" } };
const verified: ArchiveFacts = { claim, work: { ...saving.archive!.work!, run: "save/n", phase: "Succeeded", result } };

const begun = (because: "Suspend" | "Remove", accepted?: string): Ledger =>
  recordClientsBlocked(
    suspendForArchive(
      beginArchiveStop(formed(3), { size: 3, because, nonce: "n", accepted }, at),
      [{ id: "r", refresh: false }],
      at,
    ),
    at,
  );
const suspending = begun("Suspend");
const stopping = (ledger: Ledger, job: Partial<JobFacts>, more: Case = {}): Case => ({
  ...{ size: 3, ledger, spec: { ...archiveMode, suspend: true }, metadata: { finalizers: [finalizer] } },
  ...{ archive: volume, jobs: [{ id: "r", name: "payments", ...job }] },
  ...more,
});
const suspended = (completeness: Completeness, ledger = suspending, more: Case = {}): Case =>
  stopping(ledger, { status: "SUSPENDED", suspension: "", completeness }, { archive: ready, ...more });

const givenUp = finishOperation(
  beginStopAbort(suspending, { step: "ResumingJobs", failure: "it lacks", lacking: true }, at),
  3,
  at,
);
const again = beginArchiveStop(givenUp, { size: 3, because: "Suspend", nonce: "m", accepted: "before" }, at);
const withoutRoom = finishOperation(beginStopAbort(again, { step: "ResumingJobs", failure: "no room" }, at), 3, at);
const grown = finishOperation(beginGrow(givenUp, { from: 1, to: 3 }, at), 3, at);

test.each<[string, Case, string]>([
  ["ends the stop before the cluster is PASSIVE", suspended(lacks), "WriteLedger Stop/ResumingJobs Q3"],
  [
    "or, found out late, before anybody is let go",
    suspended(lacks, enterStep(suspending, "Saving", at), { member: saving.member!, archive: verified }),
    "WriteLedger Stop/Reactivating Q3",
  ],
  ["not where it is whole", suspended(whole), "WriteLedger Stop/Quiescing Q3"],
  ["nor where nobody can compare it any more", suspended(unchecked), "WriteLedger Stop/Quiescing Q3"],
  [
    "nor where its user had suspended it before",
    suspended(lacks, { ...suspending, operation: { ...suspending.operation!, jobs: [] } }),
    "WriteLedger Stop/Quiescing Q3",
  ],
  [
    "nor where that was accepted at its begin",
    suspended(lacks, begun("Suspend", word)),
    "WriteLedger Stop/Quiescing Q3",
  ],
  ["nor for a deletion", suspended(lacks, begun("Remove")), "WriteLedger Stop/Quiescing Q3"],
  ["nor for one that comes in the middle", suspended(lacks, suspending, deleted), "WriteLedger Stop/Quiescing Q3"],
  [
    "or accepted since, once that is written down",
    suspended(lacks, suspending, accepting),
    "WriteLedger Stop/SuspendingJobs Q3",
  ],
])("a last snapshot that lacks entries: %s", (_, about, expected) => {
  expect(told(plan(observe(about)))).toBe(expected);
});

test.each<[string, Case, string]>([
  [
    "is for a person to accept, also when snapshots are whole",
    stopping(givenUp, { completeness: whole }),
    "blocked SnapshotIncomplete",
  ],
  [
    "is so also when an accepted attempt came to nothing before",
    stopping(withoutRoom, { completeness: whole }),
    "blocked SnapshotIncomplete",
  ],
  ["begins with that word", stopping(givenUp, { completeness: whole }, accepting), "WriteLedger Stop/Preparing Q3"],
  [
    "begins where no job is so large any more",
    stopping(givenUp, { completeness: small }),
    "WriteLedger Stop/Preparing Q3",
  ],
  ["begins after a growth", stopping(grown, { completeness: whole }), "WriteLedger Stop/Preparing Q3"],
])("the next stop after such a loss: %s", (_, about, expected) => {
  expect(told(plan(observe(about)))).toBe(expected);
});

function ledgerAfter(about: Case): Ledger {
  const step = plan(observe(about));
  if (step.kind !== "effect" || !("ledger" in step.effect)) throw new Error(`${told(step)} writes no ledger`);
  return step.effect.ledger;
}

test("the acceptance is used up by the next stop, and counts to its end", () => {
  const next = ledgerAfter(stopping(givenUp, { completeness: whole }, accepting));
  expect(next).toMatchObject({ accepted: word, operation: { lossAccepted: true } });
});

test("the job goes on, and status says what is lost and how the next stop goes through", () => {
  const resuming = ledgerAfter(suspended(lacks));
  expect(told(plan(observe(suspended(lacks, resuming))))).toBe("ResumeJob r");
  const over = ledgerAfter(stopping(resuming, { completeness: whole }));
  const observation = observe(stopping(over, { completeness: whole }));
  const { lastOperation, blockedBy } = buildStatus(assess(observation, plan(observation)));
  expect(lastOperation).toEqual({
    ...{ kind: "Stop", result: "Abandoned", finishedAt: expect.any(String) },
    message: naming("payments (r)", "17,016", "20,003"),
  });
  expect(blockedBy).toMatchObject([{ check: "SnapshotIncomplete", remedy: naming(/lose-data$/) }]);
});
