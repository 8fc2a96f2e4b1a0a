import { describe, expect, test } from "vitest";
import { finalizer } from "../../../../src/api/jetcluster/names.ts";
import type { Ledger, OperationRecord } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import { beginArchiveStop } from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import type { PodFacts } from "../../../../src/jetcluster/core/model/observation.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { archiveMode, claim } from "../archive-cases.ts";
import { recorded } from "../first-release.ts";
import { type Case, formed, now, observe, uuidOf } from "../observation-fixture.ts";

const at = new Date(now - 300_000).toISOString();
const noRoom: Partial<PodFacts> = {
  ...{
    address: undefined,
    startedAt: undefined,
    ready: false,
    trouble: "Unschedulable: 0/3 nodes are available",
    createdAt: now - 600_000,
  },
};
const archived = { spec: archiveMode, archive: { claim, work: undefined }, metadata: { finalizers: [finalizer] } };
const deleted = { metadata: { finalizers: [finalizer], deletionTimestamp: new Date(now - 10_000).toISOString() } };

function inOperation(operation: Omit<OperationRecord, "startedAt">, more: Partial<Ledger> = {}): Ledger {
  const { from, replicas } = operation;
  const members = Array.from({ length: replicas }, (_, ordinal) => uuidOf(ordinal));
  return recorded(formed(Math.max(from, replicas), { members, ...more }), { ...operation, startedAt: at });
}

/** What is done from here on in a world that obeys at once, but where these ordinals have no room. */
function follow(about: Case, without: readonly number[] = []): string[] {
  const said: string[] = [];
  let [size, ledger, jobs] = [about.size!, about.ledger as Ledger, about.jobs as Exclude<Case["jobs"], string>];
  for (let i = 0; i < 30; i += 1) {
    const there = Array.from({ length: size }, (_, ordinal) => ordinal).filter((o) => !without.includes(o));
    const pod = Object.fromEntries(without.filter((o) => o < size).map((o) => [o, noRoom]));
    const step = plan(observe({ ...about, size, ledger, ...(jobs && { jobs }), islands: [there], pod }));
    if (step.kind !== "effect") {
      const why = step.kind === "wait" ? step.for.check : step.kind === "blocked" ? step.by[0]?.check : "";
      return [...said, `${step.kind} ${why}`.trim()];
    }
    const { effect } = step;
    said.push(effect.kind === "Scale" ? `Scale ${effect.from}→${effect.to}` : effect.kind);
    if ("ledger" in effect) ({ ledger } = effect);
    if (effect.kind === "Scale") size = effect.to;
    else if (effect.kind === "SuspendJob") jobs = jobs?.map((job) => ({ ...job, status: "SUSPENDED" as const }));
    else if (effect.kind === "ResumeJob") jobs = jobs?.map((job) => ({ ...job, status: "RUNNING" as const }));
    else if (effect.kind === "SetJobProtection") {
      const on = effect.protection === "On";
      jobs = jobs?.map((job) => ({ ...job, protected: on, quorum: on ? Math.floor(there.length / 2) + 1 : 0 }));
    } else if (effect.kind !== "WriteLedger") return said;
  }
  return [...said, "without an end"];
}

describe("a pod that no node has room for keeps a cluster from being saved", () => {
  const shrinking = inOperation({ kind: "Shrink", from: 7, to: 3, replicas: 5, step: "Leaving" });
  const growing = inOperation({ kind: "Grow", from: 3, to: 5, replicas: 5, step: "Joining" }, { formedSize: 3 });

  test("deleted in a shrink", () => {
    const spec = { ...archiveMode, replicas: 3 };
    expect(follow({ size: 5, ledger: shrinking, ...archived, spec, ...deleted }, [4]).at(-1)).toBe("CreateArchiveJob");
  });

  test.each([
    ["deleted", deleted, {}],
    ["suspended", {}, { suspend: true }],
  ])("%s in a growth of which one has joined", (_, more, wish) => {
    const spec = { ...archiveMode, replicas: 5, ...wish };
    expect(follow({ size: 5, ledger: growing, ...archived, spec, ...more }, [3]).at(-1)).toBe("CreateArchiveJob");
  });
});

describe("a shrink goes on to a smaller size than it began for", () => {
  const job = { protected: true, quorum: 3 };

  test("quorums are refreshed (a pod without room went first)", () => {
    const spec = { replicas: 3, jobs: { quorumRefresh: "Automatic" as const } };
    expect(follow({ size: 5, ledger: formed(5), spec, jobs: [job] }, [4])).toContain("SetJobProtection");
  });

  test.each<[string, Case, readonly number[]]>([
    ["a pod without room went first", { size: 5, ledger: formed(5) }, [4]],
    [
      "edited on the way",
      { size: 5, ledger: inOperation({ kind: "Shrink", from: 7, to: 5, replicas: 5, step: "Leaving" }) },
      [],
    ],
  ])("jobs are suspended before members leave: %s", (_, about, without) => {
    const spec = { replicas: 3, jobs: { duringDisruption: "Suspend" as const } };
    const said = follow({ ...about, spec, jobs: [{ ...job, quorum: 2 }] }, without);
    expect(said).toContain("SuspendJob");
    expect(said.indexOf("SuspendJob")).toBeLessThan(said.indexOf("Scale 4→3"));
  });

  test("a loss that was accepted for the shrink to 5 is not accepted for 3", () => {
    const accepted = inOperation({ kind: "Shrink", from: 7, to: 5, replicas: 5, step: "Leaving", lossAccepted: true });
    const lacking = { completeness: { kind: "Incomplete" as const, chunks: 40_000, emitted: 100, stored: 50 } };
    const said = follow({ size: 5, ledger: accepted, spec: { replicas: 3 }, jobs: [lacking] });
    expect(said.at(-1)).toBe("blocked SnapshotIncomplete");
    expect(said).not.toContain("Scale 5→4");
  });

  test("jobs that it has suspended go on where the smaller size is refused", () => {
    const jobs = [{ id: "job-0", refresh: false }];
    const ledger = inOperation({ kind: "Shrink", from: 5, to: 3, replicas: 5, step: "Leaving", jobs });
    const suspended = { status: "SUSPENDED" as const, ...job };
    expect(follow({ size: 5, ledger, spec: { replicas: 1 }, jobs: [suspended] }, [4])).toContain("ResumeJob");
  });

  test("all pods without room go, also where the size asked for is refused", () => {
    const said = follow({ size: 7, ledger: formed(7), spec: { replicas: 3 }, jobs: [{ ...job, quorum: 4 }] }, [5, 6]);
    expect(said).toContain("Scale 6→5");
  });

  test("no even size is left where the smaller one is refused", () => {
    const ledger = inOperation({ kind: "Shrink", from: 7, to: 5, replicas: 6, step: "Leaving" });
    expect(follow({ size: 6, ledger, spec: { replicas: 3 }, jobs: [{ ...job, quorum: 4 }] })).toContain("Scale 6→5");
  });
});

test("a pod that loses its room in the middle of a shrink goes, and the jobs stay suspended for the others", () => {
  const jobs = [{ id: "job-0", refresh: false }];
  const ledger = inOperation({ kind: "Shrink", from: 7, to: 3, replicas: 6, step: "Leaving", jobs });
  const said = follow({ size: 6, ledger, spec: { replicas: 3 }, jobs: [{ status: "SUSPENDED" }] }, [5]);
  expect(said.filter((step) => step !== "WriteLedger")).toEqual([
    ...["Scale 6→5", "Scale 5→4", "Scale 4→3", "ResumeJob"],
    "done",
  ]);
});

test("a member that hangs with the template before is replaced", () => {
  const ledger = inOperation({ kind: "Roll", from: 3, to: 3, replicas: 3, step: "Replacing" });
  const hangs = { 2: { ready: false, templateHash: "before", createdAt: now - 400_000 } };
  const about = { size: 3, ledger, pod: hangs, member: { 2: "no answer" }, islands: [[0, 1]] };
  expect(plan(observe(about))).toMatchObject({ effect: { kind: "DeletePod", name: "orders-2" } });
});

test("a pod without room that is not wanted any more goes, whatever else the spec asks for", () => {
  const ledger = inOperation({ kind: "Roll", from: 5, to: 5, replicas: 5, step: "Replacing" });
  const about = { size: 5, ledger, spec: { replicas: 3 }, specHash: "other", restartHash: "other" };
  expect(follow(about, [4])[0]).toBe("Scale 5→4");
});

test("a job whose protection is off goes on only when it is on again", () => {
  const jobs = [{ id: "job-0", refresh: true }];
  const ledger = inOperation({ kind: "Shrink", from: 7, to: 5, replicas: 5, step: "RefreshingQuorum", jobs });
  const off = { jobs: [{ status: "SUSPENDED" as const, protected: false, quorum: 0 }] };
  const fewer = plan(
    observe({ size: 5, ledger, spec: { replicas: 3 }, ...off, pod: { 4: noRoom }, islands: [[0, 1, 2, 3]] }),
  );
  const next = fewer.kind === "effect" && fewer.effect.kind === "Scale" ? fewer.effect.ledger : undefined;
  expect(next?.changing).toMatchObject({ replicas: 4, suspended: jobs });
  const said = follow({ size: 4, ledger: next!, spec: { replicas: 5 }, ...off });
  expect(said).toContain("SetJobProtection");
});

test("outside of all windows a pod that waits a moment for room gets no other template", () => {
  const maintenanceWindows = [{ name: "sunday", schedule: "0 3 * * 0", durationSeconds: 3_600 }];
  const young = { 2: { ...noRoom, createdAt: now - 5_000 } };
  const about = { size: 3, spec: { maintenanceWindows }, specHash: "other", pod: young, islands: [[0, 1]] };
  expect(plan(observe(about)).kind).toBe("wait");
});

test("a refusal that the release before wrote down is understood", () => {
  const lastOperation = { kind: "Stop" as const, result: "Abandoned" as const, finishedAt: at };
  const message = "SnapshotIncomplete: snapshot 7 of job payments has 5 entries by its record, and 4 in the copy";
  const before = formed(3, { lastOperation: { ...lastOperation, message } });
  const ledger = beginArchiveStop(before, { size: 3, because: "Remove", nonce: "n" }, at);
  const step = plan(observe({ size: 3, ledger, ...archived, ...deleted }));
  expect(step).toMatchObject({ effect: { kind: "CreateArchiveJob", task: { snapshots: "Any" } } });
});
