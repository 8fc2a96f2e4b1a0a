import { describe, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { finalizer } from "../../../../src/api/jetcluster/names.ts";
import type { ForecastStep } from "../../../../src/jetcluster/core/forecast/describe-step.ts";
import { forecast } from "../../../../src/jetcluster/core/forecast/forecast.ts";
import { naming } from "../../../naming.ts";
import { beginGrow } from "../first-release.ts";
import { type Case, formed, now, observe } from "../observation-fixture.ts";

const jobs = [
  { id: "a", name: "count", protected: true, quorum: 2 },
  { id: "b", name: "fixed", autoScaling: false },
];
const claim = {
  ...{ name: "orders-archive", uid: "claim", bound: true, deleting: false },
  ...{ requested: "1Gi", stamp: undefined, tied: false },
};
const archived = { losslessRestart: { mode: "Archive", archive: { storage: { size: "1Gi" } } } } as const;
const noted = { waiting: [], vanished: [], unscaled: { members: ["uuid-0"], jobs: ["b"] } };

/** A cluster at rest with two jobs, one of which does not scale by itself, and what is edited. */
function ahead({ size = 3, ...about }: Case) {
  const archive = about.spec?.losslessRestart?.mode === "Archive" ? { archive: { claim, work: undefined } } : {};
  const ledger = formed(size, { jobs: noted });
  return forecast(observe({ size, metadata: { finalizers: [finalizer] }, ledger, jobs, ...archive, ...about }));
}

/** `Reason: who`. */
const short = ({ reason, members, jobs: named }: ForecastStep) => [reason, ...members, ...named].join(" ");

const rolled = (...pods: string[]) => [
  "WriteTemplate",
  "SuspendJob fixed",
  ...pods.map((pod) => `MemberReplaced ${pod}`),
  "ResumeJob fixed",
  "RolledOut",
];
const saved = [
  "BackupStarted",
  "SuspendJob count",
  "SuspendJob fixed",
  "ChangeClusterState",
  "BackupCompleted orders-2 orders-1 orders-0 count fixed",
];
const restored = [
  "Starting orders-0 orders-1 orders-2",
  "RestoreStarted",
  "RestoreCompleted",
  "ResumeJob count",
  "ResumeJob fixed",
];

describe("an edit that is carried out", () => {
  const edits: [string, Case, string[]][] = [
    ["nothing", {}, []],
    ["more members", { spec: { replicas: 5 } }, ["ScalingUp orders-3 orders-4", "ScaledUp"]],
    [
      "fewer members",
      { size: 5, spec: { replicas: 3 } },
      ["SuspendJob fixed", "ScalingDown orders-4", "ScalingDown orders-3", "ResumeJob fixed", "ScaledDown"],
    ],
    ["a setting that members may differ in", { specHash: "other" }, rolled("orders-2", "orders-1", "orders-0")],
    [
      "a setting that all members share",
      { specHash: "other", restartHash: "other", spec: archived },
      [...saved, "WriteTemplate", ...restored],
    ],
    [
      "the same of a single member that gets others with it: nothing has to be saved for that",
      { size: 1, specHash: "other", spec: { ...archived, replicas: 3 } },
      ["ScalingUp orders-1 orders-2", "ScaledUp", ...rolled("orders-2", "orders-1", "orders-0")],
    ],
    ["a stop", { spec: { ...archived, suspend: true } }, saved],
    ["another mode", { spec: archived }, []],
  ];

  test.each(edits)("%s", (_, about, steps) => {
    const found = ahead(about);
    expect({ ends: found.ends, obstacles: found.obstacles, steps: found.steps.map(short) }).toEqual({
      ...{ ends: "Done", obstacles: [], steps },
    });
  });

  test("makes a new cluster", () => {
    const { ends, steps, clientsOut } = forecast(observe({ spec: archived, archive: { claim, work: undefined } }));
    expect([ends, clientsOut, ...steps.map(short)]).toEqual([
      ...["Done", false, "CreateStatefulSet orders-0 orders-1 orders-2"],
    ]);
  });

  test("starts a cluster that was stopped with an archive", () => {
    const stop = ahead({ spec: { ...archived, suspend: true } });
    expect(stop.clientsOut).toBe(true);
    const archive = {
      ...{ generation: 1, nonce: "n", digest: "d", at: new Date(now).toISOString(), version: "5.7.0" },
      ...{ entries: 9, bytes: 9, jobs: [{ id: "a", name: "count", ran: true, quorum: 2 }] },
    };
    const stopped = { lossless: true, at: archive.at };
    const start = ahead({ size: 0, spec: { ...archived, replicas: 3 }, ledger: formed(3, { stopped, archive }) });
    expect(start.steps.map(short)).toEqual(restored.slice(0, -1));
    expect(start.clientsOut).toBe(false);
  });

  test("tells which jobs restart, and when clients are kept out", () => {
    const roll = ahead({ specHash: "other" });
    expect(new Set(roll.steps.flatMap(({ restarts }) => restarts))).toEqual(new Set(["count"]));
    expect(roll.steps.some(({ clientsOut }) => clientsOut)).toBe(false);
    const restart = ahead({ specHash: "other", restartHash: "other", spec: archived });
    expect(restart.steps.find(({ clientsOut }) => clientsOut)?.reason).toBe("ChangeClusterState");
  });
});

describe("what only the attempt can tell", () => {
  const large = { completeness: { kind: "Complete", chunks: 900, emitted: 9, stored: 9 } } as const;

  test("is whether new pods start, and whether fewer members have room for large snapshots", () => {
    const [count, fixed] = jobs;
    const found = ahead({ size: 5, spec: { replicas: 3 }, jobs: [{ ...count, ...large }, { ...fixed }] });
    expect(found.notKnown).toEqual([naming("count (a)")]);
    expect(ahead({ spec: { replicas: 5 } }).notKnown).toHaveLength(1);
    expect(ahead({}).notKnown).toEqual([]);
  });

  test("is what becomes of jobs that status has no room for", () => {
    const told = Array.from({ length: 100 }, (_, id) => ({ id: `${id}`, status: "RUNNING" }));
    const { notKnown } = ahead({ size: 5, spec: { replicas: 3 }, status: { jobs: told } });
    expect(notKnown).toEqual([naming(/\b100\b/)]);
  });
});

describe("maintenance windows", () => {
  const window = { name: "night", durationSeconds: 3_600, timeZone: "UTC" };
  const spec = (schedule: string): JetClusterSpecInput => ({ maintenanceWindows: [{ ...window, schedule }] });

  test("put the first step off until one opens", () => {
    const { ends, steps } = ahead({ specHash: "other", spec: spec("0 2 * * *") });
    expect(ends).toBe("Done");
    expect(steps.map((step) => step.window?.opensAt)).toEqual([
      ...[Date.parse("2026-01-02T02:00:00Z"), ...Array.from({ length: steps.length - 1 }, () => undefined)],
    ]);
  });

  test("that never open keep it from beginning", () => {
    expect(ahead({ specHash: "other", spec: spec("0 2 30 2 *") })).toMatchObject({ ends: "NeverBegins", steps: [] });
  });
});

describe("an edit that is refused", () => {
  const refusals: [string, Case, string][] = [
    ["a restart of all in mode Disabled", { specHash: "other", restartHash: "other" }, "NotLossless"],
    ["a stop in mode Disabled", { spec: { suspend: true } }, "NotLossless"],
    [
      "another minor version",
      { specHash: "other", restartHash: "other", version: "5.5.0", spec: archived },
      "MinorVersionChanged",
    ],
    [
      "fewer members than a job needs",
      { size: 5, spec: { replicas: 1 }, jobs: [{ name: "count", protected: true, quorum: 3 }] },
      "JobsWouldStrand",
    ],
  ];

  test.each(refusals)("%s", (_, about, check) => {
    const { ends, steps, obstacles } = ahead(about);
    expect({ ends, steps, checks: obstacles.map((each) => each.check) }).toEqual({
      ...{ ends: "Blocked", steps: [], checks: [check] },
    });
    expect(obstacles[0]?.command).toMatch(/^kubectl /);
  });
});

describe("a cluster that is not in order", () => {
  test("whose StatefulSet was deleted alone gets it back with the members that run", () => {
    const status = { quorum: { base: 3, needed: 2, live: 3 }, clusterId: "cluster-id" };
    const about = { metadata: { finalizers: [] }, pods: [0, 1, 2], status };
    const { ends, steps } = forecast(observe(about));
    expect([ends, ...steps.map(short)]).toEqual(["Done", "CreateStatefulSet"]);
  });

  test("takes back pods that have no room, which were never members", () => {
    const ledger = beginGrow(formed(3), { from: 3, to: 5 }, new Date(now - 600_000).toISOString());
    const pod = { 3: stuck, 4: stuck };
    const { ends, steps } = ahead({ size: 5, spec: { replicas: 3 }, ledger, pod, islands: [[0, 1, 2]] });
    expect([ends, ...steps.map(short)]).toEqual(["Done", "ScalingDown orders-4", "ScalingDown orders-3"]);
  });

  const stuck = { ready: false, address: undefined, trouble: "ErrImagePull: no such image", down: true };
  const withStuckPod = { pod: { 2: stuck }, islands: [[0, 1]] };

  test("is waited for, with what helps, and then comes the change", () => {
    const { ends, steps, waits } = ahead({ spec: { replicas: 5 }, ...withStuckPod });
    expect(waits.map(({ check }) => check)).toEqual(["PodsNotReady"]);
    expect([ends, ...steps.map(({ reason }) => reason)]).toEqual(["Done", "ScalingUp", "ScaledUp"]);
  });

  test("is stopped without the pod that cannot start", () => {
    const { ends, steps } = ahead({ spec: { ...archived, suspend: true }, ...withStuckPod });
    expect([ends, ...steps.map(short)]).toEqual(["Done", ...saved]);
  });

  test("is mended by the edit itself", () => {
    const { waits, steps } = ahead({ specHash: "other", ...withStuckPod });
    expect(waits).toEqual([]);
    expect(steps.map(short).slice(0, 2)).toEqual(["WriteTemplate", "MemberReplaced orders-2"]);
  });

  test("tries a stop again that has just failed", () => {
    const finishedAt = new Date(now - 10_000).toISOString();
    const lastOperation = { kind: "Stop", result: "Abandoned", finishedAt, message: "no room" } as const;
    const ledger = formed(3, { jobs: noted, lastOperation });
    const { ends, waits, steps } = ahead({ spec: { ...archived, suspend: true }, ledger });
    expect([ends, waits, ...steps.map(short)]).toEqual(["Done", [], ...saved]);
  });

  test("gets its StatefulSet back once the one that is being deleted is gone", () => {
    const status = { quorum: { base: 3, needed: 2, live: 3 }, clusterId: "cluster-id" };
    const { ends, steps } = ahead({ statefulSet: { deleting: true }, status, spec: { replicas: 5 } });
    expect([ends, ...steps.map(short)]).toEqual([
      ...["Done", "CreateStatefulSet", "ScalingUp orders-3 orders-4", "ScaledUp"],
    ]);
  });

  test("and never answers about its jobs: that is waited for", () => {
    expect(ahead({ specHash: "other", jobs: "no answer" })).toMatchObject({
      ...{ ends: "Waits", steps: [], obstacles: [{ check: "JobsUnknown" }] },
    });
  });
});
