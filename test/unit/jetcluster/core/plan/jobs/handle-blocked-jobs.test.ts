import { expect, test } from "vitest";
import type { JobFacts } from "../../../../../../src/jetcluster/core/model/jobs/engine-job-facts.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { type Case, formedLedger, now, observe } from "../../observation-fixture.ts";
import { summarizeStep } from "../summarize-step.ts";

const snapshot = { id: 7, startedAt: 1_000, endedAt: 2_000 };
const blocked = { snapshotDelay: "Blocked" } as const;
const hanging = { status: "COMPLETING", ...blocked } as const;

/** Plans a scale-down that has listed the running job for suspension, after the job has changed as given. */
function planAfter(change: Partial<JobFacts>, version = "5.7.0", replicas = 1) {
  const job = { id: "a", status: "RUNNING", protected: true, quorum: 2, snapshot } as const;
  const spec = { version, replicas: 1, jobs: { duringDisruption: "Suspend", quorumRefresh: "Automatic" } } as const;
  const begun: Case = { size: 3, spec, ledger: formedLedger(3, { version }) };
  const first = plan(observe({ ...begun, jobs: [{ ...job, ...change, status: "RUNNING" }] }));
  if (first.kind !== "effect" || first.effect.kind !== "WriteLedger") throw new Error(summarizeStep(first));
  const { ledger } = first.effect;
  return plan(observe({ ...begun, spec: { ...spec, replicas }, ledger, jobs: [{ ...job, ...change }] }));
}

test("suspends a blocked job forcefully, with a warning", () => {
  expect(planAfter(blocked)).toMatchObject({ effect: { mode: "SuspendForcefully" }, warning: "JobLeftBehind" });
});

test("does not force a suspension that could damage the snapshot", () => {
  const step = planAfter({ ...blocked, protected: false, quorum: 0 }, "5.2.5");
  expect(step).toHaveProperty("effect", { kind: "SuspendJob", job: "a" });
});

test.each<[string, Partial<JobFacts>, RegExp]>([
  ["waits for a late snapshot", { snapshotDelay: "Late" }, /^wait JobMoving/],
  ["waits for a slow final snapshot", { status: "COMPLETING", snapshotDelay: "Late" }, /^wait JobMoving/],
  ["removes a member although the job hangs", hanging, /^Scale 3→2/],
  ["keeps the members that a hanging job needs to restart", { ...hanging, quorum: 3 }, /^wait JobMoving/],
])("%s", (_, change, expected) => {
  expect(summarizeStep(planAfter(change))).toMatch(expected);
});

test.each([
  [[0, 1, 2, 3, 4], "effect"],
  [[0, 1, 2, 4], "wait"],
])("with the members %j and a hanging job that needs four, a scale-down plans: %s", (members, kind) => {
  const spec = { replicas: 3, jobs: { quorumRefresh: "Automatic" } } as const;
  const job = { id: "a", protected: true, quorum: 4, snapshot, ...hanging } as JobFacts;
  const at = new Date(now).toISOString();
  const unschedulable = {
    ready: false,
    address: undefined,
    startedAt: undefined,
    waitingReason: "Unschedulable",
    createdAt: 0,
  };
  const ledger = formedLedger(5, {
    changing: { since: at, at, replicas: 5, to: 3, suspended: [{ id: "a", refresh: true }] },
  });
  const pod = members.includes(3) ? {} : { 3: unschedulable };
  expect(plan(observe({ size: 5, spec, ledger, jobs: [job], pod, subclusters: [members] })).kind).toBe(kind);
});

test("ends a withdrawn scale-down, and remembers to resume the hanging job", () => {
  const step = planAfter(hanging, "5.7.0", 3);
  expect(summarizeStep(step)).toMatch(/^WriteLedger rest 3/);
  expect(step).toMatchObject({ effect: { ledger: { jobs: { waiting: [{ id: "a" }] } } } });
});
