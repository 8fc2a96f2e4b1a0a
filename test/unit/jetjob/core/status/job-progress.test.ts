import { describe, expect, test } from "vitest";
import type { JetJobStatus } from "../../../../../src/api/jetjob/jet-job.ts";
import { status as statusSchema } from "../../../../../src/api/jetjob/status.ts";
import { nextJobFlow } from "../../../../../src/hazelcast/job-flow.ts";
import type { JobObservation } from "../../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../../src/jetjob/core/plan/plan.ts";
import { describeMissingInput } from "../../../../../src/jetjob/core/status/flow-status.ts";
import { buildJobStatus } from "../../../../../src/jetjob/core/status/status.ts";
import { currentJobError } from "../../../../../src/views/jet-job-summaries.ts";
import { naming } from "../../../../naming.ts";
import { graphOf, sampleAt } from "../../../hazelcast/job-sample-fixture.ts";
import { blockerOf, type Change, created, edit, failed, jar, snapshot, unavailable } from "../job-fixture.ts";
import { runUntil, settle } from "../run-planner.ts";
import { stable, upgraded } from "../situations.ts";

const statusOf = (observation: JobObservation) => statusSchema.parse(buildJobStatus(observation, planJob(observation)));
const conditionOf = (status: JetJobStatus, type: string) => status.conditions?.find((each) => each.type === type);
const summarize = (status: JetJobStatus) => `${conditionOf(status, "Ready")?.reason} ${status.flow?.state}`;

/** Applies the changes in turn, and publishes the status after each. */
function publish(start: JobObservation, ...changes: Change[]): JobObservation {
  return changes.reduce((before, change) => edit(before, change, { status: statusOf(edit(before, change)) }), start);
}

const snapshotAt = (at: number): Change => ({
  details: { recordedAt: at, snapshot: { ...snapshot(2), stats: { startedAt: at, endedAt: at, bytes: 1 } } },
});
const operatorRestart: Change = { observation: { flow: "Pending" } };
const sink = "jdbcSink(db?password=hunter2)";
const graph = graphOf(["source>count", `count>${sink}`]);

/** The items that the source has emitted, that `count` has passed on, and that the sink has taken. */
type Counts = (second: number) => readonly [number, number, number];

/** Samples the job every ten seconds, and returns the last observation and each status that had to be written. */
function watch(start: JobObservation, seconds: number, counts: Counts, kafkaLag?: number | "NoAnswer") {
  const writes: JetJobStatus[] = [];
  let last = start;
  while (last.now < start.now + 1_000 * seconds) {
    const second = (last.now - stable.now) / 1_000 + 10;
    const [read, passed, written] = counts(second);
    const sample = sampleAt(second, [
      // The source has received its state from a snapshot.
      { vertex: "source", items: 7, emitted: new Map([[0, read]]), ...(kafkaLag !== undefined && { kafkaLag }) },
      { vertex: "count", items: passed, emitted: new Map([[0, passed]]) },
      { vertex: sink, items: written },
    ]);
    const flow = nextJobFlow(graph, typeof last.flow === "object" ? last.flow : undefined, sample);
    const takesSnapshot = read === written && last.engine.known && last.engine.jobs.at(-1)?.details?.takesSnapshots;
    const next = publish(last, { seconds: 10, observation: { flow }, ...(takesSnapshot && snapshotAt(last.now)) });
    if (JSON.stringify(next.jetJob.status) !== JSON.stringify(last.jetJob.status)) writes.push(next.jetJob.status!);
    last = next;
  }
  return { last, writes, states: [...new Set(writes.map(summarize))] };
}

const flowing: Counts = (second) => [second, second, second];
const silent: Counts = () => [0, 0, 0];
const stuck: Counts = () => [3_000, 2_000, 1];
const unguarded = edit(stable, { details: { takesSnapshots: false, snapshot: undefined } });

describe("a healthy job", () => {
  test.each([stable, unguarded])("causes one write in five minutes (%#)", (start) => {
    const { writes, states } = watch(start, 3_600, flowing);
    expect(states).toEqual(["Running Flowing"]);
    expect(writes).toHaveLength(12);
    expect(writes.at(-1)?.flow?.items).toMatchObject({ in: 3_310, out: 3_310 });
  });

  test("stays Ready without input", () => {
    expect(watch(stable, 3_600, silent).states).toEqual(["Running undefined", "Running Idle"]);
    expect(watch(unguarded, 3_600, silent).writes).toHaveLength(2);
  });

  test("is not called Idle if its first sample comes before its first input", () => {
    const { states } = watch(stable, 90, (second) => (second <= 20 ? silent(second) : flowing(second)));
    expect(states).toEqual(["Running undefined", "Running Flowing"]);
  });

  test("becomes Idle when its input ends, and stays so after an operator restart", () => {
    const { last, states } = watch(unguarded, 400, () => [5, 5, 5]);
    expect(states).toEqual(["Running Flowing", "Running Idle"]);
    expect(watch(publish(last, operatorRestart), 60, () => [5, 5, 5]).writes).toEqual([]);
  });

  test("is not called Idle before its first count after a resume", () => {
    const status = { ...statusOf(watch(stable, 20, flowing).last), flow: { lastInputRevision: 1 } };
    const resumed = edit(stable, { status });
    expect(statusOf(watch(resumed, 20, silent).last).flow?.state).toBeUndefined();
    expect(watch(resumed, 90, silent).states.at(-1)).toBe("Running Idle");
  });

  test("shows no counts if they cannot be read", () => {
    const { last } = watch(stable, 20, flowing);
    expect(statusOf(edit(last, { observation: { flow: "Unavailable" } })).flow).toEqual({ lastInputRevision: 1 });
  });

  test("gets a warning if it reads nothing although the last revision did", () => {
    const upgradeAfter = (counts: Counts) =>
      watch(edit(upgraded, { status: statusOf(watch(stable, 20, counts).last) }), 90, silent);
    expect(upgradeAfter(silent).states).toEqual(["Running undefined", "Running Idle"]);
    const { last, states } = upgradeAfter(flowing);
    expect(states).toEqual(["Running undefined", "Running NoInput"]);
    expect(watch(publish(last, operatorRestart), 90, silent).writes).toEqual([]);
    expect(watch(last, 10, flowing).states).toEqual(["Running Flowing"]);
  });
});

describe("a job that reads Kafka", () => {
  test("shows its lag, and causes no further write while it is idle", () => {
    const { writes, last } = watch(unguarded, 90, silent, 0);
    expect(writes[0]?.flow?.items?.kafkaLag).toEqual([{ source: "source", records: 0 }]);
    expect(watch(last, 3_600, silent, 0).writes).toEqual([]);
  });

  test("publishes the beginning and the end of a backlog within half a minute, but no small change", () => {
    const lagAfter = (before: number, after: number) =>
      watch(watch(stable, 10, flowing, before).last, 30, flowing, after).last.jetJob.status?.flow?.items?.kafkaLag?.[0]
        ?.records;
    expect([lagAfter(0, 1_200), lagAfter(1_200, 0), lagAfter(0, 50)]).toEqual([1_200, 0, 0]);
  });

  test("keeps its last lag while it is suspended, and only then", () => {
    const suspended = publish(watch(stable, 10, flowing, 700).last, { job: { status: "SUSPENDED" } });
    const later = publish(suspended, { seconds: 600 });
    expect(later.jetJob.status?.flow).toMatchObject({ lastKafkaLag: [{ source: "source", records: 700 }] });
    expect(publish(later, { job: { status: "RUNNING" } }).jetJob.status?.flow?.lastKafkaLag).toBeUndefined();
  });

  test("reports a silent source at once although items still flow", () => {
    const { writes } = watch(watch(stable, 20, flowing, 5).last, 10, flowing, "NoAnswer");
    expect(writes.at(-1)?.flow?.items?.kafkaLag).toEqual([{ source: "source" }]);
  });

  test("says that its brokers do not answer, until they do", () => {
    const { last } = watch(watch(stable, 20, flowing, 5).last, 30, () => [20, 20, 20], "NoAnswer");
    expect(describeMissingInput(statusOf(last).flow)).toEqual(naming('"source" do not answer'));
    expect(watch(last, 10, flowing, 5).states).toEqual(["Running Flowing"]);
  });
});

describe.each([
  ["SnapshotsOverdue", stable, { snapshotsOverdueSince: stable.now + 2_000 }],
  ["StageBlocked", unguarded, {}],
])("a job that is blocked with %s", (reason, start, details) => {
  const blocked = publish(watch(start, 80, stuck).last, { details });

  test("is Stalled, and names the last stage at which items wait, without its password", () => {
    const status = statusOf(blocked);
    expect(conditionOf(status, "Ready")).toMatchObject({ status: "False", reason, message: naming("jdbcSink") });
    expect(conditionOf(status, "Stalled")?.status).toBe("True");
    expect(status.blockedBy?.[0]?.remedy).toEqual(naming("kubectl exec", "kill -3", "cut -d/ -f3)'"));
    expect(JSON.stringify(status)).not.toContain("hunter2");
  });

  test("keeps its status after an operator restart", () => {
    const restarted = publish(blocked, operatorRestart);
    expect(restarted.jetJob.status).toEqual(blocked.jetJob.status);
    expect(watch(restarted, 900, stuck).writes).toEqual([]);
  });

  test("stays blocked after a restart of the job, until it makes progress", () => {
    const stopped = {
      ...operatorRestart,
      job: { status: "NOT_RUNNING" },
      details: { snapshotsOverdueSince: undefined },
    };
    const restarted = publish(blocked, stopped, { job: { status: "RUNNING" } });
    expect(summarize(statusOf(restarted))).toBe(`${reason} Blocked`);
    expect(watch(restarted, 20, flowing).states.at(-1)).toBe("Running Flowing");
  });
});

test("a job that the engine keeps restarting before its next snapshot is not Ready", () => {
  const looping = publish(stable, {}, { seconds: 80, details: { recordedAt: stable.now + 79_000 } });
  expect(summarize(statusOf(looping))).toBe("SnapshotsOverdue Blocked");
});

test("a job that keeps failing is Stalled ten minutes after its first failure, until it takes a snapshot", () => {
  const stalled: (string | undefined)[] = [];
  let job = stable;
  for (let failures = 0; failures < 4; failures++) {
    job = publish(settle(job, { job: failed("boom"), details: { recordedAt: job.now + 100 } }), {});
    job = settle(job, { seconds: 180 });
    job = publish(job, { details: { recordedAt: job.now } });
    stalled.push(conditionOf(statusOf(job), "Stalled")?.status);
  }
  expect(stalled).toEqual(["False", "False", "False", "True"]);
  expect(conditionOf(statusOf(job), "Stalled")?.message).toEqual(naming("4 times", "boom"));
  const recovered = statusOf(edit(job, snapshotAt(job.now)));
  expect(recovered.conditions?.filter(({ status }) => status === "True")).toMatchObject([{ type: "Ready" }]);
});

test("the promised time of a resume includes the wait for the members to settle", () => {
  const waiting = settle(stable, { job: failed("boom"), engine: { stableSince: stable.now } });
  expect(blockerOf(waiting).remedy).toContain("12:00:30");
  expect(planJob(edit(waiting, { seconds: 30 }))).toMatchObject({ effect: { kind: "Resume" } });
});

test("passes on why the cluster's requested start is refused", () => {
  const blockedBy = { check: "TooFewForJobs", observed: "1 member", needed: "", remedy: "raise replicas", since: "" };
  const cluster = { ...unavailable("Stopped"), requestedStart: { blockedBy } };
  const status = statusOf(edit(stable, { cluster, engine: { jobs: [] } }));
  expect(status.blockedBy).toMatchObject([{ observed: naming("TooFewForJobs"), remedy: naming("raise replicas") }]);
  expect(conditionOf(status, "Ready")?.message).toContain("TooFewForJobs");
});

test("the error of a failed job stays current while its upgrade is being prepared", () => {
  const fixing = runUntil("wait Preparing", settle(stable, { job: failed("boom") }), { spec: { jar: jar(2) } });
  expect(currentJobError({ ...fixing.jetJob, status: statusOf(fixing) })?.message).toBe("boom");
});

test.each([
  ["stays Blocked until its next snapshot if it was suspended forcefully", true, "SnapshotsOverdue Blocked"],
  ["is not Blocked if it took a final snapshot", false, "Running undefined"],
])("after a stop and start of the cluster, a job %s", (_, hasUnfinishedSnapshot, expected) => {
  const started = publish(
    stable,
    snapshotAt(stable.now),
    {
      seconds: 80,
      cluster: unavailable("Busy"),
      job: { status: "SUSPENDED" },
      details: { recordedAt: stable.now + 80_000, hasUnfinishedSnapshot },
    },
    {
      seconds: 60,
      cluster: { unavailable: undefined },
      job: { status: "RUNNING" },
      details: { recordedAt: stable.now + 140_000 },
    },
  );
  expect(summarize(statusOf(started))).toBe(expected);
  expect(statusOf(edit(started, snapshotAt(started.now))).flow?.blocked).toBeUndefined();
});

test("an INSERT that fails on a duplicate key is pointed to SINK INTO", () => {
  const running = runUntil(
    "wait Verifying",
    edit(created, { spec: { jar: undefined, sql: { statement: "insert into totals values (1, 1)" } } }),
  );
  const remedyFor = (error: string) => statusOf(settle(running, { job: failed(error) })).blockedBy?.[0]?.remedy;
  expect(remedyFor("QueryException: Duplicate key")).toContain("SINK INTO");
  expect(remedyFor("Division by zero")).not.toContain("SINK INTO");
});
