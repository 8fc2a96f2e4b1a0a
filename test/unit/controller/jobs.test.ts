import { describe, expect, test } from "vitest";
import { type Answer, unknown } from "../../../src/engine/answer.ts";
import type { EngineJobs, Job, JobDetails, JobList, JobStatus } from "../../../src/engine/jobs/client.ts";
import {
  createJobSource,
  type JobListRequest,
  splitSideKeys,
} from "../../../src/jetcluster/controller/observe/jobs.ts";
import { createSnapshotSource, type SnapshotSource } from "../../../src/jetcluster/controller/observe/snapshots.ts";
import type { KnownMember } from "../../../src/jetcluster/core/model/observation.ts";
import { observe } from "../core/observation-fixture.ts";

const { signal } = new AbortController();
const members = (size: number) => observe({ size }).members.filter((m): m is KnownMember => m.known);
const question = (more: Partial<JobListRequest> = {}): JobListRequest => ({
  members: members(3),
  clusterName: "orders",
  quiet: false,
  ...more,
});

/** An engine with one job, whose status and snapshot a test changes. */
function engine() {
  const state = {
    status: "RUNNING" as JobStatus,
    snapshot: 1,
    known: true,
    suspended: false,
    lists: 0,
    quorum: 0,
    readable: true,
  };
  const list = async (): Promise<Answer<JobList>> => {
    state.lists += 1;
    if (!state.known) return unknown("NoAnswer", "closed");
    const suspension = state.status === "SUSPENDED" ? ({ by: "User" } as const) : undefined;
    const light = false;
    const job = { id: "j", name: "j", status: state.status, light, submittedAt: 0, userCancelled: false, suspension };
    return { known: true, value: { clusterId: "c", master: "m", jobs: [{ ...job, failure: undefined }] } };
  };
  const details = async (): Promise<Answer<ReadonlyMap<string, JobDetails>>> => {
    const stats = { snapshotId: state.snapshot, startedAt: 10, endedAt: 20, bytes: 0, keys: 0, chunks: 0 };
    const record = {
      quorumSize: state.quorum,
      snapshot: state.snapshot < 0 ? undefined : { id: state.snapshot, dataMapIndex: 0, stats },
      lastSnapshotFailure: undefined,
      exportedSnapshotName: undefined,
      suspension: state.suspended ? ({ by: "User" } as const) : undefined,
      executed: true,
      timestamp: 30,
    };
    const config = {
      name: "j",
      guarantee: "EXACTLY_ONCE" as const,
      snapshotIntervalMillis: 5_000,
      autoScaling: false,
      suspendOnFailure: true,
      splitBrainProtection: false,
    };
    const found: JobDetails = {
      config: state.readable ? { known: true, value: config } : unknown("Malformed", "a Java enum"),
      record: { known: true, value: record },
    };
    return { known: true, value: new Map([["j", found]]) };
  };
  return { state, jobs: { list, details } as unknown as EngineJobs };
}

/** Its clock goes on by more than a second from one answer to the next. */
function sourceOf(jobs: EngineJobs) {
  const snapshots = createSnapshotSource(
    jobs,
    () => 0,
    () => undefined,
  );
  let clock = 0;
  const now = () => {
    clock += 500;
    return clock;
  };
  return createJobSource(jobs, snapshots, now);
}

async function jobAt(source: ReturnType<typeof createJobSource>, key = "a/b", asked = question()) {
  const facts = await source.observe(key, asked, signal);
  return facts.known ? facts.jobs[0] : undefined;
}

test.each([
  { quorum: 2, snapshot: 3, told: { protected: true, keepsState: true } },
  { quorum: 0, snapshot: -1, told: { protected: false, keepsState: undefined } },
])("the record tells of a job whose configuration only members can read: %o", async ({ told, ...record }) => {
  const { state, jobs } = engine();
  Object.assign(state, record, { readable: false });
  const source = sourceOf(jobs);
  await jobAt(source);
  expect(await jobAt(source)).toMatchObject(told);
});

test("members that hold what another serialization wrote are told from those that do not answer", async () => {
  const { jobs } = engine();
  const list = async () => ({
    ...unknown("Refused", "Not in GZIP format"),
    exception: "HazelcastSerializationException",
  });
  const unread = await sourceOf({ ...jobs, list } as EngineJobs).observe("a/b", question(), signal);
  expect(unread).toMatchObject({ known: false, otherSerialization: true });
  const { state, jobs: silent } = engine();
  state.known = false;
  expect(await sourceOf(silent).observe("a/b", question(), signal)).not.toHaveProperty("otherSerialization");
});

describe("what is remembered of a job", () => {
  test("is its snapshot when it was last seen active, over lists that nobody gave and while it is suspended", async () => {
    const { state, jobs } = engine();
    const source = sourceOf(jobs);
    await jobAt(source);
    expect((await jobAt(source))?.lastActive).toBeUndefined();
    state.known = false;
    await jobAt(source);
    Object.assign(state, { known: true, status: "SUSPENDED", snapshot: 2, suspended: true });
    await jobAt(source);
    for (let look = 0; look < 2; look += 1) {
      const job = await jobAt(source);
      expect(job).toMatchObject({ status: "SUSPENDED", lastActive: { snapshot: { id: 1 } }, recordedAt: 30 });
    }
  });

  test("does not take a record that says suspended already for that of an active job", async () => {
    const { state, jobs } = engine();
    const source = sourceOf(jobs);
    await jobAt(source);
    await jobAt(source);
    Object.assign(state, { snapshot: 2, suspended: true });
    expect((await jobAt(source))?.suspension).toBe("");
    state.status = "SUSPENDED";
    expect((await jobAt(source))?.lastActive).toEqual({ snapshot: { id: 1, startedAt: 10, endedAt: 20 } });
  });

  test("is forgotten with the cluster, and so is what its sides said", async () => {
    const { jobs } = engine();
    const source = sourceOf(jobs);
    const side = splitSideKeys("a/b")[1] ?? "";
    for (const key of ["a/b", side, "a/b", side, "a/b", side]) await jobAt(source, key);
    expect((await jobAt(source, side))?.lastActive).toBeDefined();
    source.forget("a/b");
    for (const key of ["a/b", side]) {
      expect(await jobAt(source, key)).toBeUndefined();
      expect((await jobAt(source, key))?.lastActive).toBeUndefined();
    }
  });
});

test("an answer of some seconds ago does at rest, but not of other members", async () => {
  const { state, jobs } = engine();
  const source = sourceOf(jobs);
  const quiet = question({ quiet: true });
  await jobAt(source, "a/b", quiet);
  await jobAt(source, "a/b", quiet);
  await jobAt(source, "a/b", quiet);
  expect(state.lists).toBe(2);
  await jobAt(source, "a/b", { ...quiet, members: members(2) });
  expect(state.lists).toBe(3);
});

describe("a list counts", () => {
  const listed = (id: string, more: Partial<Job> = {}): Job => ({
    ...{ id, name: id, status: "RUNNING", light: false, submittedAt: 0, userCancelled: false },
    ...{ suspension: undefined, failure: undefined },
    ...more,
  });
  const ended = { status: "COMPLETED" } as const;
  const query = { light: true };
  const young = 1_500;
  const old = 10_000;

  /** @returns whether the last of these lists is known. @param times when each is asked for. */
  async function counts(lists: readonly (readonly Job[])[], times: readonly number[], masters: readonly string[] = []) {
    let look = 0;
    const list = async (): Promise<Answer<JobList>> => {
      const value = { clusterId: "c", master: masters[look] ?? "m", jobs: [...(lists[look] ?? [])] };
      return { known: true, value };
    };
    const details = async () => ({ known: true, value: new Map() });
    const jobs = { list, details } as unknown as EngineJobs;
    const snapshots = createSnapshotSource(
      jobs,
      () => 0,
      () => undefined,
    );
    const source = createJobSource(jobs, snapshots, () => times[look] ?? 0);
    let known = false;
    for (look = 0; look < lists.length; look += 1) {
      known = (await source.observe("a/b", question(), signal)).known;
    }
    return known;
  }

  test.each<[string, Job[][], number, boolean]>([
    ["when the one before had the same jobs", [[listed("a")], [listed("a")]], young, true],
    ["not right after its master was first heard: the one before may be as empty", [[], []], 300, false],
    ["though it is empty, a second later", [[], []], young, true],
    ["never alone", [[listed("a")]], old, false],
    [
      "whatever queries come and go",
      [
        [listed("a"), listed("q1", query)],
        [listed("a"), listed("q2", query)],
      ],
      young,
      true,
    ],
    ["though a job that had ended is forgotten", [[listed("a"), listed("b", ended)], [listed("a")]], young, true],
    ["though a job has come", [[listed("a")], [listed("a"), listed("b")]], old, true],
    ["not so while the master may still be finding them", [[listed("a")], [listed("a"), listed("b")]], young, false],
    ["not so after an empty one of a young master", [[], [listed("a")]], young, false],
    ["not where a job at work is missing", [[listed("a"), listed("b")], [listed("a")]], old, false],
    ["not where all are missing", [[listed("a")], []], old, false],
  ])("%s", async (_, lists, heardFor, expected) => {
    expect(await counts(lists, [0, heardFor])).toBe(expected);
  });

  test("without a job that was at work only a second after the first such list: members would tell of a split by then", async () => {
    const lists = [[listed("a")], [], []];
    expect([await counts(lists, [0, old, old + 300]), await counts(lists, [0, old, old + young])]).toEqual([
      false,
      true,
    ]);
  });

  test("not after one of another master", async () => {
    expect(await counts([[listed("a")], [listed("a")]], [0, old], ["m", "other"])).toBe(false);
  });

  test("not for the time in which an earlier master was heard", async () => {
    const lists = [[listed("a")], [listed("a")], [listed("a"), listed("b")]];
    expect(await counts(lists, [0, old, old + young], ["m", "other", "other"])).toBe(false);
  });
});

describe("between passes", () => {
  async function atRest(first = question()) {
    const { state, jobs } = engine();
    const world = Object.assign(state, { now: 0, kept: 0, hungUp: 0, uuids: members(3).map(({ uuid }) => uuid) });
    const now = () => world.now;
    const source = createJobSource(
      jobs,
      createSnapshotSource(jobs, now, () => {}),
      now,
      {
        async list(...asked) {
          world.kept += 1;
          const list = await jobs.list(...asked);
          return list.known ? { ...list, value: { ...list.value, members: world.uuids } } : list;
        },
        details: jobs.details,
        hangUp: () => void world.hungUp++,
      },
    );
    await jobAt(source, "a/b", first);
    world.now += 2_000;
    await jobAt(source, "a/b", first);
    world.lists = 0;
    const look = () => {
      world.now += 10_000;
      return source.saySame("a/b", signal);
    };
    return { world, source, threeLooks: async () => [await look(), await look(), await look()] };
  }

  test("jobs are asked for at every third look; a newer snapshot is no news, and is remembered", async () => {
    const { world, source, threeLooks } = await atRest();
    world.snapshot = 7;
    expect([await threeLooks(), world.lists]).toEqual([[true, true, true], 1]);
    Object.assign(world, { status: "SUSPENDED", suspended: true });
    expect((await jobAt(source))?.lastActive?.snapshot?.id).toBe(7);
  });

  test.each([
    { status: "FAILED" },
    { suspended: true },
    { quorum: 3 },
    { snapshot: -1 },
    { known: false },
    { uuids: ["uuid-0", "uuid-1", "another"] },
  ])("%o is news, and the pass for it asks again", async (change) => {
    const { world, source, threeLooks } = await atRest();
    Object.assign(world, change);
    expect(await threeLooks()).toEqual([true, true, false]);
    await jobAt(source, "a/b", question({ quiet: true }));
    expect([world.lists, world.kept]).toEqual([2, 1]);
  });

  test.each([
    { when: "a whole cluster at rest", asked: question({ quiet: true }), kept: 2 },
    { when: "a cluster with something under way", asked: question(), kept: 0 },
    {
      when: "a cluster that lacks a member",
      asked: question({ quiet: true, members: members(3).slice(0, 2) }),
      kept: 0,
    },
  ])("passes over $when ask $kept times on the kept connection", async ({ asked, kept }) => {
    expect((await atRest(asked)).world.kept).toBe(kept);
  });

  test("after a list that was not had the kept connection is not tried first", async () => {
    const { world, source } = await atRest(question({ quiet: true }));
    Object.assign(world, { now: 60_000, known: false, kept: 0 });
    for (const _ of [1, 2, 3]) await jobAt(source, "a/b", question({ quiet: true }));
    expect(world).toMatchObject({ kept: 1, lists: 4 });
  });

  test("a pass asks on a new connection where the kept one tells of other members: its cluster's id may be old", async () => {
    const { world, source } = await atRest(question({ quiet: true }));
    Object.assign(world, { now: 60_000, uuids: ["others"], kept: 0, hungUp: 0 });
    await jobAt(source, "a/b", question({ quiet: true }));
    expect(world).toMatchObject({ kept: 1, hungUp: 1, lists: 2 });
  });
});

test("snapshots are judged by the share of the member that holds most, where zones make it larger", async () => {
  const judgedBy: number[] = [];
  const look: SnapshotSource["look"] = (_, { members: shares }) => {
    judgedBy.push(shares);
    return new Map();
  };
  let clock = 0;
  const source = createJobSource(engine().jobs, { look } as SnapshotSource, () => ++clock * 1_000);
  for (const more of [{}, {}, { shares: 3 }])
    await source.observe("a/b", question({ members: members(5), ...more }), signal);
  expect(judgedBy.slice(-2)).toEqual([5, 3]);
});
