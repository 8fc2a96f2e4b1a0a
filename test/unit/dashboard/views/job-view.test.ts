import { expect, test } from "vitest";
import type { JetClusterStatus } from "../../../../src/api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../../../../src/api/jetjob/jet-job.ts";
import { jetJobView } from "../../../../src/dashboard/views/job-view.ts";
import { patchJobCommand } from "../../../../src/jetjob/core/plan/step/kubectl-commands.ts";
import { cluster, condition } from "../../cli/cluster-fixture.ts";
import { jetJob, jobId, stalledStatus } from "../../cli/jetjob/job-fixture.ts";
import { presenter } from "./presenter-fixture.ts";

const view = (job: JetJob) => jetJobView({ job, cluster: undefined, ledger: undefined }, presenter);

test.each([
  ["count", '--patch=\'{"spec":{"upgrade":{"dropStateOf":["count"]}}}\''],
  ["read(https://shop:hunter2@db/orders)", "kubectl jet why jetjob/fraud -n shop"],
])("the command that drops the state of %s is shown only if it has no secret", (stage, expected) => {
  const command = patchJobCommand(jetJob("fraud"), { upgrade: { dropStateOf: [stage] } });
  const { blockers } = view(jetJob("fraud", stalledStatus("StateDropped", command)));
  expect(blockers[0]?.remedies.map((remedy) => remedy.command)).toEqual([expect.stringContaining(expected)]);
});

test("marks the conditions that have their bad value", () => {
  const conditions = [
    condition("Reconciling", "False", "Stalled"),
    condition("Stalled", "True", "RolledBack"),
    condition("MemorySafe", "False", "Low"),
    condition("StateLost", "False", "StateKept"),
  ];
  const marked = view(jetJob("fraud", { conditions })).conditions.filter(({ needsAttention }) => needsAttention);
  expect(marked.map(({ type }) => type)).toEqual(["Stalled", "MemorySafe"]);
});

test("has the job's warnings, without secrets", () => {
  const warning = (message: string) => ({ reason: "ResultsMayChange", message });
  const { warnings } = view(jetJob("fraud", { warnings: [warning("a restart repeats the items of token=hunter2")] }));
  expect(warnings).toEqual([warning("a restart repeats the items of token=[redacted]")]);
});

const stopped = [condition("Suspended", "True", "Suspended")];

test.each<[string, JetClusterStatus, string | undefined]>([
  ["has saved the job", { savedJobs: [{ id: jobId }] }, "SAVED"],
  ["was stopped without an archive", { conditions: stopped }, undefined],
  ["should be running", {}, "UNKNOWN"],
])("the engine's status if no member answers and the cluster %s", (_, status, expected) => {
  const facts = { job: jetJob("fraud", { jobStatus: "UNKNOWN" }), cluster: cluster("orders", status) };
  expect(jetJobView({ ...facts, ledger: undefined }, presenter).engineStatus).toBe(expected);
});
