import { describe, expect, test } from "vitest";
import { finalizer } from "../../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { ConfigFacts } from "../../../../../../src/jetcluster/core/model/spec/config-facts.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { isRefusedEdit } from "../../../../../../src/jetcluster/core/plan/step/is-refused-spec-edit.ts";
import { archiveMode, claim, savedArchive } from "../../archive-fixture.ts";
import { ledgerAfter } from "../../backup-fixture.ts";
import { type Case, formedLedger, observe } from "../../observation-fixture.ts";
import { observeAfterRecording } from "../absent-pods-fixture.ts";
import { summarizeStep } from "../summarize-step.ts";

const next = (scenario: Case) => summarizeStep(plan(observeAfterRecording(scenario)));
const strict = { id: "r", protected: true, quorum: 3 };

describe("a scale-down that is refused because of a protected job", () => {
  const refused: Case = { size: 3, spec: { replicas: 1, jobs: { quorumRefresh: "Refuse" } }, jobs: [strict] };

  test("counts as a refused edit, so evictions stay allowed", () => {
    expect(isRefusedEdit(plan(observe(refused)))).toBe(true);
    expect(isRefusedEdit(plan(observe({ ...refused, member: { 1: "no answer" } })))).toBe(false);
  });

  test("lets a rolling update begin, and keeps the size during it", () => {
    expect(next({ ...refused, specHash: "other" })).toBe("WriteTemplate Roll/Replacing Q3");
    expect(next({ ...refused, specHash: "other", budget: { maxUnavailable: 1 } })).toBe("wait BudgetOpen");
    const ledger = ledgerAfter({ ...refused, specHash: "other" })!;
    const written = { statefulSet: { specHash: "other", templateHash: "template of other" }, specHash: "other" };
    expect(next({ ...refused, ...written, ledger })).toBe("DeletePod orders-2");
  });

  test("holds a full restart back, because the cluster would start at the refused size", () => {
    expect(next({ ...refused, specHash: "other", restartHash: "other" })).toBe("blocked JobsWouldStrand");
  });
});

describe("Hazelcast's split-brain protection of data structures", () => {
  const free: ConfigFacts = { declared: {}, loadsClientClasses: false };
  const guarded: ConfigFacts = { ...free, protection: { name: "guard", minimum: 2 } };
  const both = { running: guarded, desired: guarded };

  test("refuses a scale-down below its minimum", () => {
    expect(next({ size: 3, spec: { replicas: 1 }, config: both })).toBe("blocked BelowProtectionMinimum");
    expect(next({ size: 5, spec: { replicas: 3 }, config: both })).toMatch(/^Scale 5→4/);
  });

  test("is removed from the members first when one edit removes it and scales down", () => {
    const edit: Case = {
      size: 3,
      spec: { replicas: 1 },
      config: { running: guarded, desired: free },
      specHash: "other",
    };
    expect(next(edit)).toMatch(/^WriteTemplate/);
  });

  test("cannot be raised above the size of the cluster", () => {
    const edit: Case = { size: 1, config: { running: free, desired: guarded }, specHash: "other" };
    expect(next(edit)).toBe("blocked BelowProtectionMinimum");
  });

  test("cannot be raised above the size of the cluster during a rolling update either", () => {
    const ledger = ledgerAfter({ size: 3, specHash: "other" })!;
    const desired = { ...free, protection: { name: "guard", minimum: 5 } };
    const edit: Case = { size: 3, ledger, config: { running: free, desired }, specHash: "third" };
    expect(next(edit)).toBe("blocked BelowProtectionMinimum");
  });

  test("refuses a restore into too few members", () => {
    const ledger = formedLedger(3, {
      stopped: { lossless: true, at: savedArchive.at },
      archive: { ...savedArchive, jobs: [] },
    });
    const stopped: Case = {
      size: 0,
      ledger,
      archive: { claim, work: undefined },
      metadata: { finalizers: [finalizer] },
    };
    expect(next({ ...stopped, spec: { ...archiveMode, replicas: 1 }, config: both })).toBe(
      "blocked BelowProtectionMinimum",
    );
    const savedAlone = { ...stopped, ledger: { ...ledger, formedSize: 1 } };
    expect(next({ ...savedAlone, spec: { ...archiveMode, replicas: 1 }, config: both })).toMatch(/^Scale 0→1/);
  });
});

describe("quorumRefresh: Automatic on an idle cluster", () => {
  const idle: Case = { size: 3, jobs: [strict] };

  test("suspends the job, toggles its protection and resumes it", () => {
    const ledger = ledgerAfter(idle)!;
    const steps = [
      strict,
      { ...strict, status: "SUSPENDED" },
      { ...strict, status: "SUSPENDED", protected: false, quorum: 0 },
      { ...strict, status: "SUSPENDED", quorum: 2 },
      { ...strict, quorum: 2 },
    ] as const;
    expect(steps.map((job) => next({ ...idle, ledger, jobs: [job] }))).toEqual([
      ...["SuspendJob r", "Protection r Off", "Protection r On", "ResumeJob r"],
      "WriteLedger rest 3 Q3",
    ]);
  });

  test.each<[string, Case]>([
    ["the field is Refuse", { spec: { jobs: { quorumRefresh: "Refuse" } } }],
    [
      "the engine cannot change a job's configuration",
      { version: "5.2.5", ledger: formedLedger(3, { version: "5.2.5" }) },
    ],
    ["it has no snapshots", { jobs: [{ ...strict, keepsState: false }] }],
    [
      "it must wait for a maintenance window",
      {
        spec: { ...idle.spec, maintenanceWindows: [{ name: "night", schedule: "0 2 * * *", durationSeconds: 3_600 }] },
      },
    ],
    ["the user has suspended the job", { jobs: [{ ...strict, status: "SUSPENDED", suspension: "" }] }],
    [
      "its snapshots are incomplete",
      { jobs: [{ ...strict, completeness: { kind: "Incomplete", chunks: 900, emitted: 9, stored: 8 } }] },
    ],
  ])("leaves the job alone if %s", (_, more) => {
    expect(next({ ...idle, ...more })).toBe("done");
  });
});

test("a pod that mounts a missing ConfigMap gets a corrected template at once, also outside a maintenance window", () => {
  const message = 'FailedMount: MountVolume.SetUp failed for volume "own" : configmap "first" not found';
  const pending: Case = {
    size: 3,
    spec: { maintenanceWindows: [{ name: "night", schedule: "0 2 * * *", durationSeconds: 3_600 }] },
    specHash: "other",
    subclusters: [[0, 1]],
    pod: { 2: { address: undefined, ready: false, createdAt: observe().now - 15_000, startedAt: undefined } },
  };
  expect(next(pending)).toBe("wait PodsNotReady");
  expect(next({ ...pending, warningEvents: [{ object: "Pod/orders-2", uid: "pod-2", message }] })).toMatch(
    /^WriteTemplate/,
  );
});
