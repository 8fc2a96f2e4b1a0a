import { describe, expect, test } from "vitest";
import { annotation, finalizer } from "../../../../src/api/jetcluster/names.ts";
import type { Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import type { JobFacts, SnapshotCompleteness } from "../../../../src/jetcluster/core/model/observation.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import type { Blocker, Step } from "../../../../src/jetcluster/core/plan/step/step.ts";
import { naming } from "../../../naming.ts";
import { beginRoll, beginShrink } from "../first-release.ts";
import { type Case, clusterUid, formed, now, observe } from "../observation-fixture.ts";

const at = "2026-01-01T11:00:00.000Z";
const incomplete: SnapshotCompleteness = { kind: "Incomplete", chunks: 1_900, emitted: 20_003, stored: 17_016 };
const complete: SnapshotCompleteness = { kind: "Complete", chunks: 1_900, emitted: 20_003, stored: 20_003 };
const unchecked: SnapshotCompleteness = { kind: "Unchecked", chunks: 1_900, why: "not compared yet", since: now };
const job = (completeness: SnapshotCompleteness, more: Partial<JobFacts> = {}) => ({
  jobs: [{ id: "j", name: "big", completeness, ...more }],
});
const accepted = { annotations: { [annotation.accept]: `${clusterUid}/1/lose-data` } };
const hotRestart = {
  licenseKeySecretRef: { name: "licence", key: "key" },
  losslessRestart: { mode: "HotRestart" as const, hotRestart: { storage: { size: "1Gi" } } },
};

/** Without the memory of who the members are. */
function unaware(size: number): Ledger {
  const { members: _, ...ledger } = formed(size);
  return ledger;
}

const shrink: Case = { size: 5, spec: { replicas: 3 } };
const roll: Case = { size: 3, specHash: "new", templateHash: "new" };
const stop: Case = {
  size: 3,
  spec: { suspend: true, ...hotRestart },
  metadata: { finalizers: [finalizer] },
  claims: [{}, {}, {}],
};
const restart: Case = { ...stop, spec: hotRestart, specHash: "new", restartHash: "new" };
const shrinking: Case = {
  size: 4,
  spec: { replicas: 3 },
  ledger: beginShrink(unaware(5), { from: 5, to: 3 }, [], at),
};
const rolling: Case = {
  size: 3,
  ledger: beginRoll(formed(3), { size: 3, version: "5.7.0", jobs: [] }, at),
  pod: { 2: { templateHash: "old" } },
};
const suspending: Case = {
  size: 3,
  spec: { jobs: { duringDisruption: "Suspend" } },
  ledger: beginRoll(formed(3), { size: 3, version: "5.7.0", jobs: [{ id: "j", refresh: false }] }, at),
  pod: { 2: { templateHash: "old" } },
};
const steps: [string, Case, string][] = [
  ["a shrink", shrink, "Scale"],
  ["a roll", roll, "WriteTemplate"],
  ["a lossless stop", stop, "WriteLedger"],
  ["a restart", restart, "WriteLedger"],
  ["the next member of a shrink", shrinking, "Scale"],
  ["the next pod of a roll", rolling, "DeletePod"],
  ["the suspension of a job before a roll", suspending, "SuspendJob"],
];

function told(step: Step): string {
  if (step.kind === "wait") return `wait ${step.for.check}`;
  if (step.kind === "blocked") return `blocked ${step.by.map((unmet) => unmet.check).join(" ")}`;
  return step.kind === "effect" ? step.effect.kind : step.kind;
}

function refusal(about: Case): Blocker | undefined {
  const step = plan(observe(about));
  return step.kind === "blocked" ? step.by[0] : undefined;
}

describe.each(steps)("%s", (_, about, effect) => {
  test.each<[string, Partial<Case>, string]>([
    ["is refused while the engine loses entries of a job's snapshots", job(incomplete), "blocked SnapshotIncomplete"],
    ["waits for a large snapshot to be compared", job(unchecked), "wait SnapshotUnchecked"],
    ["goes on with large snapshots that are whole", job(complete), effect],
    ["goes on with small snapshots", job({ kind: "Small", chunks: 3 }), effect],
    ["waits while the jobs are not known", { jobs: "asked once" }, "wait JobsUnknown"],
  ])("%s", (__, more, expected) => {
    expect(told(plan(observe({ ...about, ...more })))).toBe(expected);
  });
});

describe.each(steps.slice(0, 6))("%s", (_, about, effect) => {
  test("is not held up by a job that a person has suspended", () => {
    const suspended = { status: "SUSPENDED", suspension: "" } as const;
    expect(told(plan(observe({ ...about, ...job(incomplete, suspended) })))).toBe(effect);
  });
});

const held = steps.slice(0, 6).filter(([, , effect]) => ["Scale", "DeletePod"].includes(effect));

test.each(held)(
  "%s waits until a job has started again, but not for one of which nothing comes",
  (_, about, effect) => {
    const just = { pod: { ...about.pod, 0: { ...about.pod?.[0], createdAt: now - 60_000 } } };
    const seen = (more: Partial<JobFacts>, pods: Case = just) =>
      told(plan(observe({ ...about, ...pods, jobs: [{ id: "j", status: "NOT_RUNNING", ...more }] })));
    expect(seen({})).toBe("wait JobsStarting");
    expect(seen({}, {})).toBe(effect);
    expect(seen({ status: "STARTING" })).toBe(effect);
    expect(seen({ keepsState: false })).toBe(effect);
    if (effect === "DeletePod") expect(seen({ quorum: 9 })).toBe(effect);
  },
);

test.each<[string, Case]>([
  ["a roll", { size: 3, specHash: "new" }],
  ["a shrink", { size: 5, spec: { replicas: 3 } }],
])(
  "%s right after another operation waits for the jobs that this has let go on, to suspend those that need it",
  (_, about) => {
    const next = (status: JobFacts["status"], finished: number, more: Case = {}) => {
      const finishedAt = new Date(now - finished).toISOString();
      const before = formed(about.size ?? 0, { lastOperation: { kind: "Shrink", result: "Succeeded", finishedAt } });
      const unscaled = { members: before.members ?? [], jobs: ["j"] };
      const ledger = { ...before, jobs: { waiting: [], vanished: [], unscaled } };
      return plan(observe({ ...about, ledger, jobs: [{ id: "j", status, autoScaling: false }], ...more }));
    };
    expect(next("NOT_RUNNING", 1_000)).toMatchObject({ for: { check: "JobsStarting" } });
    const begun = next("RUNNING", 1_000);
    const ledger = begun.kind === "effect" && begun.effect.kind === "WriteTemplate" ? begun.effect.ledger : undefined;
    // Where the template is written first, the job is suspended before the first pod gets it.
    const old = { specHash: "spec", templateHash: "template", pod: { 0: { templateHash: "old" } } };
    const listing = ledger ? next("RUNNING", 1_000, { ledger, ...old }) : begun;
    expect(listing).toMatchObject({ effect: { ledger: { changing: { suspended: [{ id: "j" }] } } } });
    expect(next("NOT_RUNNING", 3_600_000).kind).toBe("effect");
    // It ended by a clock that has been set back since: that is waited for no longer than any other.
    expect(next("NOT_RUNNING", -3_600_000).kind).toBe("effect");
  },
);

describe("a refusal", () => {
  test("names the job, both numbers and what helps", () => {
    const unmet = refusal({ ...shrink, ...job(incomplete) });
    expect(unmet?.observed).toEqual(naming("big (j)", "17,016", "20,003"));
    expect(unmet?.remedy).toMatch(/jetcluster orders .*lose-data/);
  });

  test("of a stop without losslessness names them too: a lossless mode alone would not help", () => {
    const step = plan(observe({ size: 1, spec: { suspend: true }, ...job(incomplete) }));
    expect(told(step)).toBe("blocked NotLossless SnapshotIncomplete");
  });

  test("of a shrink that would leave too few members for a large snapshot says how many it needs", () => {
    const unmet = refusal({ size: 3, spec: { replicas: 1 }, ...job(complete) });
    expect(unmet?.check).toBe("SnapshotsTooLarge");
    expect(unmet?.remedy).toMatch(/\b3\b/);
  });
});

describe("jobs that take their last snapshots in the same moment", () => {
  const half: SnapshotCompleteness = { kind: "Complete", chunks: 1_600, emitted: 16_000, stored: 16_000 };
  const two = (second: SnapshotCompleteness) => ({
    jobs: [
      { id: "a", completeness: half },
      { id: "b", completeness: second },
    ],
  });
  const one = { jobs: { duringDisruption: "Suspend" as const } };

  test.each<[string, Case, string]>([
    ["hold up a roll when together they are too large", { ...roll, ...two(half) }, "blocked SnapshotsTogether"],
    ["hold up a lossless stop", { ...stop, ...two(half) }, "blocked SnapshotsTogether"],
    ["do not when they are suspended one after the other", { ...roll, spec: one, ...two(half) }, "WriteTemplate"],
    ["do not when they are small together", { ...roll, ...two({ kind: "Small", chunks: 900 }) }, "WriteTemplate"],
    [
      "do not for one of them alone",
      { ...roll, jobs: [{ completeness: { ...half, chunks: 3_500 } }] },
      "WriteTemplate",
    ],
  ])("%s", (_, about, expected) => {
    expect(told(plan(observe(about)))).toBe(expected);
  });

  test("do not when all but one add next to nothing", () => {
    const jobs = [
      { id: "a", completeness: { ...half, chunks: 2_900 } },
      { id: "b", completeness: { kind: "Small" as const, chunks: 200 } },
    ];
    expect(told(plan(observe({ ...roll, jobs })))).toBe("WriteTemplate");
  });
});

describe("more members", () => {
  test("may come although snapshots are incomplete: they are what ends the loss", () => {
    expect(told(plan(observe({ size: 3, spec: { replicas: 5 }, ...job(incomplete) })))).toBe("Scale");
  });
});

test("more members, which end the loss, come also in the middle of a roll, which goes on after that", () => {
  const step = plan(observe({ ...rolling, spec: { replicas: 5 }, ...job(incomplete) }));
  expect(step).toMatchObject({ effect: { kind: "Scale", to: 5, ledger: { changing: { rollout: true } } } });
  const ledger = step.kind === "effect" && step.effect.kind === "Scale" ? step.effect.ledger : undefined;
  const grown = plan(observe({ ...rolling, size: 5, ledger: ledger! }));
  expect(grown).toMatchObject({ effect: { ledger: { formedSize: 5, changing: { rollout: true } } } });
});

test("they do not come in the middle of a roll that goes on: without room for them it would not end", () => {
  expect(told(plan(observe({ ...rolling, spec: { replicas: 5 }, jobs: [] })))).toBe("DeletePod");
});

test("they come after the jobs that were suspended for the roll have gone on", () => {
  const rests = { id: "j", status: "SUSPENDED" as const };
  const about = { ...suspending, spec: { ...suspending.spec, replicas: 5 } };
  const large = { id: "large", completeness: incomplete };
  expect(told(plan(observe({ ...suspending, jobs: [rests, large] })))).toBe("blocked SnapshotIncomplete");
  expect(told(plan(observe({ ...about, jobs: [rests, large] })))).toBe("ResumeJob");
  const step = plan(observe({ ...about, jobs: [{ id: "j" }, large] }));
  const ledger = step.kind === "effect" && step.effect.kind === "WriteLedger" ? step.effect.ledger : undefined;
  expect(ledger?.changing).toMatchObject({ rollout: true });
  expect(told(plan(observe({ ...about, ledger: ledger!, jobs: [{ id: "j" }, large] })))).toBe("Scale");
});

test("the template can be taken back in the middle of a roll, and no loss is accepted for it", () => {
  const back = { ...rolling, pod: {}, specHash: "other", templateHash: "template" };
  for (const metadata of [{}, accepted]) {
    const step = plan(observe({ ...back, metadata, ...job(incomplete) }));
    expect(told(step)).toBe("WriteTemplate");
    expect(step).not.toHaveProperty("effect.ledger.accepted");
  }
});

describe("a deletion", () => {
  test("stops gracefully although snapshots are incomplete: its time is bounded", () => {
    const metadata = { finalizers: [finalizer], deletionTimestamp: new Date(now - 1_000).toISOString() };
    expect(told(plan(observe({ ...restart, specHash: "spec", metadata, ...job(incomplete) })))).toBe("WriteLedger");
  });
});

describe("an accepted loss", () => {
  test.each(steps.slice(0, 5))("lets %s begin, and is used up by it", (_, about, effect) => {
    const metadata = { ...about.metadata, ...accepted };
    const step = plan(observe({ ...about, metadata, ...job(incomplete) }));
    expect(told(step)).toBe(effect);
    expect(step).toMatchObject({ effect: { ledger: { accepted: `${clusterUid}/1/lose-data` } } });
  });

  test.each(steps.slice(5))("is written down before %s", (_, about, effect) => {
    const observation = observe({ ...about, metadata: accepted, ...job(incomplete) });
    const step = plan(observation);
    const ledger = step.kind === "effect" && step.effect.kind === "WriteLedger" ? step.effect.ledger : undefined;
    expect(ledger).toMatchObject({ accepted: `${clusterUid}/1/lose-data`, changing: { lossAccepted: 3 } });
    // The annotation is still there, and means nothing any more: what counts is the ledger.
    expect(told(plan(observe({ ...about, ledger: ledger!, ...job(incomplete) })))).toBe(effect);
  });

  test("is not used up where nothing is lost", () => {
    const step = plan(observe({ ...shrink, metadata: accepted, ...job(complete) }));
    expect(step).toMatchObject({ effect: { kind: "Scale" } });
    expect(step).not.toHaveProperty("effect.ledger.accepted");
  });

  test("counts for a template that changes again during the roll", () => {
    const ledger = beginRoll(formed(3), { size: 3, version: "5.7.0", jobs: [], acceptedLoss: "word" }, at);
    const step = plan(observe({ ...roll, ledger, pod: { 2: { templateHash: "old" } }, ...job(incomplete) }));
    expect(step).toMatchObject({ effect: { ledger: { accepted: "word", changing: { lossAccepted: 3 } } } });
  });
});
