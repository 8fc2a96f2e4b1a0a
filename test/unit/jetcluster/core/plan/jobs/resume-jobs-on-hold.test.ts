import { expect, test } from "vitest";
import { annotation } from "../../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { ledgerAfter } from "../../backup-fixture.ts";
import { managedJob, statusOf, withJetJob } from "../../jet-job-fixture.ts";
import { type Case, clusterUid, formedLedger, observe } from "../../observation-fixture.ts";

const ledger = formedLedger(3, { jobsOnHold: ["held"] });
const jobs = ["held", "suspended-by-user"].map((id) => ({ id, status: "SUSPENDED" as const }));
const value = `${clusterUid}/1/resume-jobs`;
const accepted: Case = {
  ledger,
  jobs,
  metadata: { annotations: { [annotation.accept]: value } },
};

test("offers the acceptance, and resumes nothing without it", () => {
  expect(plan(observe(withJetJob({ ledger, jobs }))).kind).toBe("done");
  expect(statusOf(withJetJob({ ledger, jobs })).acceptances).toMatchObject([{ value }]);
});

test("resumes the listed jobs, and then ends the hold", () => {
  expect(plan(observe(withJetJob(accepted)))).toMatchObject({ effect: { kind: "ResumeJob", job: "held" } });
  const next = ledgerAfter(withJetJob({ ...accepted, jobs: [{ id: "held" }, ...jobs.slice(1)] }));
  expect([next?.accepted, next?.jobsOnHold]).toEqual([value, undefined]);
});

test("forgets a managed job, so that it stays suspended if its JetJob is deleted", () => {
  expect(ledgerAfter(withJetJob({ ledger: { ...ledger, jobsOnHold: [managedJob.id] } }))?.jobsOnHold).toEqual([]);
});
