import { describe, expect, test } from "vitest";
import { annotation } from "../../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { forecast } from "../../../../../../src/jetcluster/core/forecast/predict-operator-steps.ts";
import type { Ledger } from "../../../../../../src/jetcluster/core/ledger/ledger.ts";
import { enterHalting, finishStop } from "../../../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { archiveMode, claim, savedArchive } from "../../archive-fixture.ts";
import { at, ledgerAfter } from "../../backup-fixture.ts";
import { jetJobs, loading, managedJob, statusOf, unreadable, withJetJob } from "../../jet-job-fixture.ts";
import { type Case, clusterUid, formedLedger, observe } from "../../observation-fixture.ts";
import { summarizeStep } from "../summarize-step.ts";

const archived = (more: Case) =>
  withJetJob({
    spec: { ...archiveMode, replicas: 3, allowUntestedVersion: "5.8" },
    archive: { claim, work: undefined },
    ...more,
  });
const upgrading = (more: Case = {}) => archived({ version: "5.8.0", specHash: "new", restartHash: "new", ...more });
const nextStep = (scenario: Case) => summarizeStep(plan(observe(scenario)));
const other = { id: "o1", name: "other" };
const resubmittedBy = [{ name: "fraud", uid: "uid-fraud" }];

function stoppedWith(ledger: Ledger, jobs: readonly (typeof other)[]): Case {
  const archive = { ...savedArchive, jobs: jobs.map((job) => ({ ...job, ran: true, quorum: 0 })) };
  const halting = enterHalting(ledger, { size: 3, lossless: true, because: "Restart", archive }, at);
  return { size: 0, version: "5.8.0", ledger: finishStop(halting, at) };
}

describe("an upgrade to another minor version", () => {
  test("needs no acceptance if JetJobs manage all jobs", () => {
    expect(forecast(observe(upgrading())).ends).toBe("Done");
    const dryRun = { id: "c1", name: "fraud.check", status: "SUSPENDED" as const };
    expect(nextStep(upgrading({ jobs: [managedJob, dryRun] }))).toContain("Stop/Preparing");
  });

  test("from Jet 4 names the stages that lose their state, although JetJobs manage all jobs", () => {
    const ledger = { ...formedLedger(3), version: "4.5.4" };
    const archive = {
      ...savedArchive,
      version: "4.5.4",
      jobs: savedArchive.jobs.map((job) => ({ ...job, id: managedJob.id })),
    };
    const stopped = finishStop(enterHalting(ledger, { size: 3, lossless: true, because: "Restart", archive }, at), at);
    for (const scenario of [upgrading({ ledger }), archived({ size: 0, ledger: stopped })]) {
      expect(statusOf(scenario).blockedBy?.[0]).toMatchObject({
        observed: expect.stringContaining("pickAny"),
        command: expect.stringContaining("submit-again"),
      });
    }
    expect(nextStep(upgrading({ ledger, jobs: [] }))).toContain("Stop/Preparing");
  });

  test("asks only about the other jobs", () => {
    const [blocker] = statusOf(upgrading({ jobs: [managedJob, other] })).blockedBy ?? [];
    expect(blocker).toMatchObject({ check: "MinorVersionChanged", remedy: expect.stringContaining("other (o1)") });
    expect(blocker?.remedy).not.toContain("fraud");
  });

  test.each([
    [
      "a JetJob only has the job's name",
      jetJobs({ jobId: undefined }),
      "blocked MinorVersionChanged",
      "blocked ArchiveOfOtherVersion",
    ],
    ["the JetJobs cannot be listed", unreadable, "blocked MinorVersionChanged", "blocked ArchiveOfOtherVersion"],
    ["the JetJobs are being listed", loading, "wait JetJobsUnknown", "wait JetJobsUnknown"],
  ])("neither stops nor starts the cluster while %s", (_, facts, beforeStop, beforeStart) => {
    expect(nextStep(upgrading({ jetJobs: facts }))).toBe(beforeStop);
    expect(nextStep(archived({ ...stoppedWith(formedLedger(3), [managedJob]), jetJobs: facts }))).toBe(beforeStart);
  });

  test("lists a managed job in the ledger", () => {
    expect(ledgerAfter(archived(stoppedWith(formedLedger(3), [managedJob])))?.toSubmit).toEqual(["fraud"]);
  });
});

describe("a JetJob's job that awaits resubmission", () => {
  const recorded = formedLedger(3, { toSubmit: ["fraud"], resubmittedBy });
  const awaiting = (more: Case = {}) => archived({ ledger: recorded, jobs: [], ...more });
  const metadata = { annotations: { [annotation.accept]: `${clusterUid}/1/acknowledge-loss` } };
  const lists = (scenario: Case) => {
    const ledger = ledgerAfter(scenario);
    return ledger && [ledger.toSubmit, ledger.resubmittedBy];
  };

  test("is recorded with its JetJob, and a dry run is dropped", () => {
    const ledger = formedLedger(3, { toSubmit: ["fraud", "fraud.check", "other"] });
    expect(lists(awaiting({ ledger }))).toEqual([["fraud", "other"], resubmittedBy]);
  });

  test.each([
    ["suspended", jetJobs({ suspend: true })],
    ["without a job ID", jetJobs({ jobId: undefined })],
    ["being listed", loading],
  ])("is not the user's to submit while the JetJob is %s", (_, facts) => {
    const status = statusOf(awaiting({ jetJobs: facts }));
    expect([status.jobsToSubmit, status.acceptances]).toEqual([undefined, undefined]);
    expect(["Ready", "JobsHealthy"].map((type) => status.condition(type)?.status)).toEqual(["True", "True"]);
    expect(nextStep(awaiting({ jetJobs: facts, metadata }))).toBe("done");
  });

  test("stays listed when the user gives up the other jobs", () => {
    const ledger = { ...recorded, toSubmit: ["fraud", "other"] };
    expect(statusOf(awaiting({ ledger })).jobsToSubmit?.map(({ name }) => name)).toEqual(["other"]);
    expect(lists(awaiting({ ledger, metadata }))).toEqual([["fraud"], resubmittedBy]);
  });

  test("is removed when its JetJob is deleted", () => {
    expect(lists(awaiting({ jetJobs: jetJobs() }))).toEqual([undefined, undefined]);
  });

  test("becomes the user's to submit when JetJobs are no longer allowed", () => {
    const scenario = awaiting({ spec: { ...archiveMode, jobs: { allowJetJobs: false } } });
    expect(lists(scenario)).toEqual([["fraud"], undefined]);
    expect(statusOf(scenario).jobsToSubmit).toMatchObject([{ name: "fraud" }]);
  });

  test("is removed when a job of its name runs, but not when that job was suspended by a failure", () => {
    expect(lists(awaiting({ jobs: [managedJob] }))).toEqual([undefined, resubmittedBy]);
    expect(nextStep(awaiting({ jobs: [{ ...managedJob, status: "SUSPENDED", suspension: "failed" }] }))).toBe("done");
  });

  test("stays listed through the next upgrade, which needs no acceptance", () => {
    const suspended = jetJobs({ suspend: true });
    expect(forecast(observe(upgrading({ ledger: recorded, jobs: [], jetJobs: suspended }))).ends).toBe("Done");
    const stopped = archived({ ...stoppedWith(recorded, []), jetJobs: suspended });
    const ledger = ledgerAfter(stopped) ?? recorded;
    expect(ledgerAfter({ ...stopped, ledger })).toMatchObject({ operation: { kind: "Start" }, toSubmit: ["fraud"] });
  });
});
