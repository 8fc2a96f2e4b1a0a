import { expect, test } from "vitest";
import { clusterContext } from "../../../../../../src/jetcluster/core/model/cluster-context.ts";
import { jobsAlongside } from "../../../../../../src/jetcluster/core/model/jobs/batch-small-jobs.ts";
import type { JobFacts } from "../../../../../../src/jetcluster/core/model/jobs/engine-job-facts.ts";
import { unfinishedJobs } from "../../../../../../src/jetcluster/core/model/jobs/job-status-queries.ts";
import { now, observe } from "../../observation-fixture.ts";

const snapshot = { id: 1, startedAt: now, endedAt: now };
const small = (chunks: number): Partial<JobFacts> => ({ snapshot, completeness: { kind: "Small", chunks } });
const large: Partial<JobFacts> = { snapshot, completeness: { kind: "Complete", chunks: 1_300, emitted: 1, stored: 1 } };
const unread: Partial<JobFacts> = { snapshot, completeness: { kind: "Unchecked", chunks: 0, why: "", since: now } };

/** Returns the positions of the jobs that go together with the first. */
function batch(size: number, jobs: readonly Partial<JobFacts>[]): number[] {
  const context = clusterContext(observe({ size, jobs: jobs.map((job, index) => ({ ...job, id: `${index}` })) }));
  const all = unfinishedJobs(context);
  return all.slice(0, 1).flatMap((first) => jobsAlongside(context, first, all).map(({ id }) => Number(id)));
}

test.each<[string, number, Partial<JobFacts>[], number[]]>([
  ["small jobs go together up to 400 chunks per member", 3, [small(600), small(600), small(1)], [1]],
  ["fewer members allow fewer chunks", 1, [small(300), small(300), small(100)], [2]],
  ["a large job goes alone", 3, [large, small(1), { keepsState: false }], []],
  ["a large job is left for later", 3, [small(1), large, small(1)], [2]],
  ["a job without a snapshot goes alone", 3, [{}, small(1)], []],
  ["a job of unknown size is left for later", 3, [small(1), {}, unread], []],
  ["jobs without state count as empty", 1, [small(400), { keepsState: false }], [1]],
])("%s", (_, size, jobs, expected) => {
  expect(batch(size, jobs)).toEqual(expected);
});

test("a batch has at most 32 jobs", () => {
  const jobs = Array.from({ length: 50 }, () => small(1));
  expect(batch(3, jobs)).toHaveLength(31);
});
