import { expect, test } from "vitest";
import { status as statusSchema } from "../../../../../src/api/jetjob/status.ts";
import { nextJobFlow } from "../../../../../src/hazelcast/job-flow.ts";
import type { JobObservation } from "../../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../../src/jetjob/core/plan/plan.ts";
import { buildJobStatus } from "../../../../../src/jetjob/core/status/status.ts";
import { naming } from "../../../../naming.ts";
import { graphOf, sampleAt } from "../../../hazelcast/job-sample-fixture.ts";
import { type Change, edit } from "../job-fixture.ts";
import { stable, upgraded } from "../situations.ts";

type Sample = readonly [execution: string, read: number, dropped: number | undefined, secondsLater?: number];

function publish(before: JobObservation, change: Change): JobObservation {
  const next = edit(before, change);
  return edit(next, { status: statusSchema.parse(buildJobStatus(next, planJob(next))) });
}

/** No sample knows the one before it, as if the operator restarted in between. */
function observe(start: JobObservation, ...samples: readonly Sample[]): JobObservation {
  return samples.reduce((before, [executionId, read, lateEvents, seconds = 10]) => {
    const processors = [
      { vertex: "source", emitted: new Map([[0, read]]) },
      { vertex: "window", items: read, ...(lateEvents !== undefined && { lateEvents }) },
    ];
    const flow = nextJobFlow(graphOf(["source>window"]), undefined, sampleAt(0, processors, { executionId }));
    return publish(publish(before, { observation: { flow: "Pending" } }), { seconds, observation: { flow } });
  }, start);
}

const reported = ({ jetJob }: JobObservation) => jetJob.status?.flow?.lateEvents?.warning?.events;
const punctual = observe(stable, ["first", 10_000, 0]);
const sloppy = observe(stable, ["first", 10_000, 100]);
const affected = observe(punctual, ["second", 2_000, 1_196]);

test.each<[string, JobObservation, Sample, number | undefined]>([
  ["in the first execution", punctual, ["first", 20_000, 500], undefined],
  ["after a restart", punctual, ["second", 2_000, 1], 1],
  ["after an upgrade", edit(upgraded, { status: punctual.jetJob.status! }), ["second", 2_000, 5], 5],
  ["after a stop of a week", punctual, ["second", 2_000, 5, 604_800], 5],
  ["during the catch-up", observe(punctual, ["second", 10, 0]), ["second", 2_000, 5, 600], 5],
  ["long after a restart", observe(punctual, ["second", 10, 0]), ["second", 2_000, 5, 1_000], undefined],
  ["at about their usual share", sloppy, ["second", 2_000, 50], undefined],
  ["far above their usual share", sloppy, ["second", 2_000, 1_020], 1_000],
  ["after a short execution without any", observe(sloppy, ["second", 10, 0]), ["third", 2_000, 20], undefined],
  ["of a job that had no input before", observe(stable, ["first", 0, 0]), ["second", 2_000, 5], undefined],
  ["after each restart", affected, ["third", 2_000, 900, 7_200], 900],
])("late events %s", (_, start, sample, events) => {
  expect(reported(observe(start, sample))).toBe(events);
});

test("the job stays Ready, and the warning lasts for an hour through further restarts", () => {
  expect(affected.jetJob.status?.conditions?.[0]).toMatchObject({ status: "True", message: naming("196 late events") });
  expect(reported(observe(affected, ["third", 10, 0, 3_000]))).toBe(1_196);
  expect(reported(observe(affected, ["second", 9_000, 1_196, 3_600]))).toBeUndefined();
});

test("a growing count causes a write only when it has doubled", () => {
  expect(observe(affected, ["second", 3_000, 2_000]).jetJob.status).toEqual(affected.jetJob.status);
  expect(reported(observe(affected, ["second", 4_000, 3_000]))).toBe(3_000);
});

test("a job whose stages count no late events has no entry", () => {
  expect(observe(punctual, ["second", 10, undefined]).jetJob.status?.flow).not.toHaveProperty("lateEvents");
});
