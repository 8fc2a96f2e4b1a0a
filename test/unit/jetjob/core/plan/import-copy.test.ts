import { describe, expect, test } from "vitest";
import type { ImportedCopy } from "../../../../../src/hazelcast/imported-copy.ts";
import type { JobObservation } from "../../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../../src/jetjob/core/plan/plan.ts";
import { buildJobStatus } from "../../../../../src/jetjob/core/status/status.ts";
import { blockerOf, type Change, created, deleted, edit, foundCopy, jar, ledgerOf, nextStep } from "../job-fixture.ts";
import { commands, run, settle } from "../run-planner.ts";
import { stable } from "../situations.ts";

const copy = { cluster: "staging", original: "Gone" as const, maps: [{ name: "totals" }] };
const request = (change: object = {}, token = "1"): Change => ({
  spec: { startFrom: { token, copy: { ...copy, ...change } } },
});
const statusOf = (observation: JobObservation) => buildJobStatus(observation, planJob(observation));
const fromCopy = (revision: number) => expect.stringMatching(`^Submit ${revision} from fraud.copy.[0-9a-f]{8}$`);
const deletion = expect.stringMatching("^Delete fraud.copy.");

/** Returns the first observation in which that helper works, and the preparation has ended. */
function during(task: "import" | "load", observation: JobObservation, ...changes: Change[]): JobObservation {
  const found = run(edit(observation, ...changes)).find((one) => {
    const helper = one.ledger.kind === "ledger" ? ledgerOf(one).rollout?.import : undefined;
    return (
      helper?.task === task &&
      !helper.members &&
      one.engine.known &&
      one.engine.preparation &&
      nextStep(one).startsWith("wait")
    );
  });
  if (!found) throw new Error(`no helper has the task ${task}`);
  return found;
}

const failure = (observation: JobObservation, message: string, isTransient?: true): Change => ({
  observation: {
    helpers: observation.helpers.map((helper) =>
      helper.task === "prepare" ? helper : { ...helper, failure: message, ...(isTransient && { isTransient }) },
    ),
  },
});

const withMembers = edit(stable, { cluster: { members: ["a", "b", "c"] } });
const importing = during("import", withMembers, request());
const loading = during("load", withMembers, request());
const promoted = settle(created, request());

describe("a start from a copy", () => {
  test("submits the first revision from the imported snapshot, and then frees that", () => {
    expect(commands(created, request())).toEqual([fromCopy(1), deletion, "done"]);
    expect(statusOf(promoted).startFrom).toEqual({
      ...{ token: "1", result: "Applied", copy: foundCopy.id, maps: [{ name: "totals", entries: 5 }] },
      ...{ copiedAt: "2026-01-01T11:50:05Z", snapshotAt: "2026-01-01T11:50:00Z" },
      message: expect.stringMatching(
        /which was 10 min old; its maps were loaded; the output since that time is produced again/,
      ),
    });
  });

  test("loads the maps only when the old job has ended, and keeps that job's copy", () => {
    expect(commands(stable, request())).toEqual(["Suspend", "Cancel", fromCopy(2), deletion, "done"]);
    expect(ledgerOf(loading)).toMatchObject({ saved: { snapshot: "fraud.r2" }, rollout: { lock: {} } });
    expect(statusOf(settle(loading)).snapshotCopies).toEqual(["fraud.r2"]);
  });

  test("detaches the snapshot if the original still runs", () => {
    expect(ledgerOf(during("import", created, request({ original: "Running" }))).imported?.snapshot).toMatch(
      /\.detached$/,
    );
  });

  test.each([{ original: "Running" }, { name: "backup-9" }, { maps: [] }, { keySecretRef: { name: "keys" } }])(
    "is not applied again after the edit %j",
    (change) => expect(commands(promoted, request(change))).toEqual(["done"]),
  );

  test("is applied again for a new token", () => {
    expect(commands(promoted, request({}, "2"))).toContainEqual(fromCopy(2));
  });

  test("leaves the old job alone while the copy cannot be read, and tries again after the delay or an edit", () => {
    const refused = failure(importing, 'the map "totals" has other entries');
    expect(commands(importing, refused)).toEqual(["wait CopyUnavailable"]);
    const blocked = settle(importing, refused);
    expect(blockerOf(blocked).observed).toContain("has other entries");
    expect(statusOf(blocked).snapshotCopies).toBeUndefined();
    expect(nextStep(edit(blocked, { seconds: 30 }))).toBe("CreateHelper");
    expect(commands(blocked, request({ maps: [] }))).toContainEqual(fromCopy(3));
  });

  test("does not resume an old job that was suspended so that its map could be cleared", () => {
    const blocked = settle(importing, failure(importing, 'the map "totals" has other entries'));
    const suspended = settle(blocked, { spec: { suspend: true } });
    expect(commands(suspended, { spec: { suspend: false } })).toEqual(["Cancel", fromCopy(3), deletion, "done"]);
  });

  test("deletes the imported snapshot with a JetJob that has submitted nothing", () => {
    const loadingFirst = during("load", created, request());
    expect(commands(loadingFirst, { metadata: deleted })).toEqual([deletion, "done"]);
  });
});

describe("an interrupted load", () => {
  const interrupted = settle(loading, failure(loading, "the member has left", true));

  test("releases the lock, says so, and is repeated with the same copy", () => {
    expect(statusOf(interrupted).lockRequest).toBeUndefined();
    expect(statusOf(interrupted).startFrom?.message).toContain("the maps may hold a part of its entries");
    expect(planJob(edit(interrupted, { seconds: 30 }))).toMatchObject({
      effect: { task: { task: "import", imported: { copy: { id: foundCopy.id } } } },
    });
    expect(commands(interrupted, { seconds: 30 })).toEqual([fromCopy(2), deletion, "done"]);
  });

  test("is never followed by a rollback, or by another start unasked", () => {
    expect(commands(loading, failure(loading, "a class is missing"))).toEqual(["wait CopyUnavailable"]);
    for (const change of [{ spec: { startFrom: undefined, jar: jar(3) } }, request({ maps: [] })]) {
      const asking = settle(interrupted, change);
      expect(blockerOf(asking)).toMatchObject({
        observed: expect.stringMatching(/entries: totals$/),
        acceptance: "keep-state:3",
      });
      expect(commands(asking, { accept: "keep-state:3" }).join()).toContain("Submit 3");
    }
  });

  test("says how to give the copy up if it keeps failing", () => {
    const remedyAfter = (change: Change) => statusOf(settle(loading, change)).blockedBy?.[0]?.remedy;
    expect(remedyAfter(failure(loading, "killed"))).toMatch(/revert the spec.*keep-state/);
    expect(remedyAfter(failure(loading, "the member has left", true))).not.toContain("keep-state");
  });

  test("a finished one is repeated if a member leaves before the submission", () => {
    const loaded = run(loading).find((one) => nextStep(one) === "Submit Submitting") ?? loading;
    expect(planJob(edit(loaded, { cluster: { members: ["a", "b", "d"] } }))).toMatchObject({
      effect: { ledger: { rollout: { step: "Preparing", import: undefined } } },
    });
  });
});

describe("a load that fails before its first write", () => {
  const refuse = (observation: JobObservation, isTransient?: true): Change => ({
    observation: {
      helpers: edit(observation, failure(observation, "no room", isTransient)).helpers.map((helper) =>
        helper.task === "load" ? { ...helper, wroteNothing: true } : helper,
      ),
    },
  });

  test("is rolled back, and leaves no map unfinished", () => {
    expect(commands(loading, refuse(loading))).toContain("Submit 1 from fraud.r2");
    const status = statusOf(settle(loading, refuse(loading)));
    expect(status.blockedBy?.[0]?.check).toBe("RolledBack");
    expect(status.unfinishedMaps).toBeUndefined();
  });

  test("is rolled back after five outages, although each import succeeds", () => {
    let current = loading;
    for (let count = 1; count <= 4; count++)
      current = during("load", settle(current, refuse(current, true)), { seconds: 240 });
    expect(commands(current, refuse(current, true))).toContain("Submit 1 from fraud.r2");
  });

  test("is not rolled back if an earlier pod may have written", () => {
    const second = during("load", settle(loading, failure(loading, "the member has left", true)), { seconds: 30 });
    expect(commands(second, refuse(second))).toEqual(["wait CopyUnavailable"]);
    const helpers = loading.helpers.filter(({ task }) => task !== "load");
    const replaced = during("load", loading, { seconds: 10 }, { observation: { helpers } });
    expect(commands(replaced, refuse(replaced))).toEqual(["wait CopyUnavailable"]);
  });
});

describe("the cluster's record of a load", () => {
  const leftBy = (name: string, uid = "earlier"): Change => ({
    cluster: { unfinishedLoads: [{ name, uid, map: "totals" }] },
  });

  test("is asked for with every request for the lock, until the maps are loaded", () => {
    const statuses = run(edit(withMembers, request())).map(statusOf);
    expect(statuses.find(({ lockRequest }) => lockRequest)?.unfinishedMaps).toEqual(["totals"]);
    expect(statuses.at(-1)?.unfinishedMaps).toBeUndefined();
    expect(statusOf(settle(loading, failure(loading, "killed"))).unfinishedMaps).toEqual(["totals"]);
  });

  test("holds a new JetJob of that name, unless it finishes the load", () => {
    expect(commands(created, leftBy("fraud"))).toEqual(["wait CopyUnavailable"]);
    expect(commands(created, leftBy("other"))).not.toContain("wait CopyUnavailable");
    expect(ledgerOf(during("import", created, leftBy("fraud"), request())).imported?.maps).toBe("Begun");
    expect(commands(created, leftBy("fraud"), request())).toContainEqual(fromCopy(1));
  });

  test("outlives the JetJob's ledger", () => {
    const lost = { ...created, jetJob: { ...created.jetJob, status: { unfinishedMaps: ["totals"] } } };
    const asking = settle(lost, leftBy("fraud", created.jetJob.metadata.uid));
    expect(statusOf(asking)).toMatchObject({ unfinishedMaps: ["totals"], blockedBy: [{ check: "CopyUnavailable" }] });
    expect(statusOf(edit(asking, { cluster: { unfinishedLoads: [] } })).unfinishedMaps).toBeUndefined();
  });
});

describe("the source's volume", () => {
  test("is not mounted while the source uses it", () => {
    const waiting = settle(stable, request(), { observation: { sourceVolume: "InUse" } });
    expect(blockerOf(waiting).observed).toContain("an archive pod of the JetCluster staging");
    expect(waiting.helpers.filter(({ task }) => task === "import")).toEqual([]);
  });

  test.each(["Wanted", "NotAllowed", "NoCluster"] as const)("is given up when it is %s", (sourceVolume) => {
    expect(
      settle(importing, { observation: { sourceVolume } }).helpers.filter(({ task }) => task === "import"),
    ).toEqual([]);
  });
});

describe("the check against the program", () => {
  const found = (change: Partial<ImportedCopy>): Change => ({
    engine: {
      snapshots: [ledgerOf(importing).imported?.snapshot ?? ""],
      imported: { members: [], copy: { ...foundCopy, maps: [{ name: "totals", entries: 5 }], ...change } },
    },
  });
  const writer = { number: 4, hash: "other", shape: { count: { window: "1 minute" } } };
  const merging = {
    preparation: { risks: [{ stage: "sink", kind: "RepeatedUpdates" }] },
    spec: { acceptFindings: ["RepeatedUpdates"] },
  };

  test.each<[string, Change[]]>([
    ["the window", [found({ writer }), { preparation: { shape: { count: { window: "5 minutes" } } } }]],
    ["twice", [found({}), merging]],
    ["event journal", [found({ hasJournals: true })]],
  ])("asks about %s before it touches the old job", (words, changes) => {
    expect(commands(importing, ...changes)).toEqual(["wait StateWouldBeDropped"]);
    const asking = settle(importing, ...changes);
    expect(blockerOf(asking).observed).toContain(words);
    expect(commands(asking, { accept: "keep-state:2" })).toContainEqual(fromCopy(2));
  });

  test("reads the copy again before it touches the old job, if the answer comes late", () => {
    const asking = settle(importing, found({ hasJournals: true }));
    const tasks = (seconds: number) =>
      run(edit(asking, { seconds }, { accept: "keep-state:2" }))
        .map(planJob)
        .flatMap((step) =>
          step.kind === "effect" && step.effect.kind === "CreateHelper" ? step.effect.task.task : [],
        );
    expect(tasks(60)).toEqual(["copy", "load"]);
    expect(tasks(1_800)).toEqual(["import", "copy", "load"]);
  });

  test("passes a merging sink if the original was suspended, and a Kafka job beside another job's journal", () => {
    expect(commands(importing, found({ wasRunning: false }), merging)).toContainEqual(fromCopy(2));
    const kafka = { preparation: { shape: { source: { topics: ["payments"] } } } };
    expect(commands(importing, found({ hasJournals: true }), kafka)).toContainEqual(fromCopy(2));
  });

  test("lets a Kafka sink have another topic only if its pending output is left to the original", () => {
    const sink = { engine: { statefulVertices: ["kafkaSink(staged)"] } };
    expect(commands(created, request({ original: "Running" }), sink).at(-1)).toBe("done");
    expect(commands(created, request({ original: "Gone" }), sink)).toEqual(["wait StateWouldBeDropped"]);
  });

  test("refuses to drop the state of a stage", () => {
    expect(commands(importing, found({}), { engine: { statefulVertices: ["total"] } })).toEqual([
      "wait StateWouldBeDropped",
    ]);
  });
});
