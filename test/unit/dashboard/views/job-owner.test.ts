import { expect, test } from "vitest";
import type { JobOwner } from "../../../../src/dashboard/job-api-types.ts";
import { findOwner, type OwnerFacts } from "../../../../src/dashboard/views/job-owner.ts";
import type { JobLedger } from "../../../../src/jetjob/core/ledger/ledger.ts";
import { cluster } from "../../cli/cluster-fixture.ts";
import { jetJob, jobId, ledgerConfigMap } from "../../cli/jetjob/job-fixture.ts";

const fraud = jetJob("fraud");
const ledger: JobLedger = JSON.parse(ledgerConfigMap(fraud).data.ledger);
const retainedIn = (name: string) => new Map([["fraud", { ...ledger, retainedIn: name }]]);
const ledgers = retainedIn("orders");
const present = { kind: "JetJob", name: "fraud", path: "/jetjobs/shop/fraud" } as const;

test.each<[string, Partial<OwnerFacts>, JobOwner]>([
  ["nothing names it", {}, { kind: "None" }],
  ["its JetJob was deleted", { ledgers }, { kind: "DeletedJetJob", name: "fraud" }],
  ["its JetJob has just returned", { ledgers, jetJobs: [{ ...fraud, status: {} }] }, present],
  ["its JetJob names it", { ledgers: undefined, jetJobs: [fraud] }, present],
  ["it is a copy of another cluster's job", { ledgers: retainedIn("production") }, { kind: "None" }],
  ["the ledgers may not be read", { ledgers: undefined }, { kind: "Unknown" }],
  ["the JetJobs may not be read", { ledgers, jetJobs: undefined }, { kind: "Unknown" }],
])("the owner of a job if %s", (_, facts, expected) => {
  const job = { id: jobId, name: "fraud", status: "SUSPENDED" };
  expect(findOwner(job, { cluster: cluster("orders"), jetJobs: [], ledgers: new Map(), ...facts })).toEqual(expected);
});
