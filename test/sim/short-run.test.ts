/** The part of the simulation that `npm test` runs. simulation.test.ts has every workload, and more seeds. */
import { expect, test } from "vitest";
import { Counters } from "./counters.ts";
import { type Faults, faultKinds, noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { stormLane } from "./lanes.ts";
import { specReplicas } from "./model/stateful-set-controller.ts";
import { expectLaneToPass } from "./report.ts";
import { runSchedule } from "./schedule.ts";
import { firstSeed, testTimeoutMillis } from "./settings.ts";
import { workloads } from "./workloads.ts";
import { World } from "./world.ts";

test("scales down from seven members to three and lowers the quorum of protected jobs to two", {
  timeout: testTimeoutMillis,
}, async () => {
  const { violation, statefulSet, engine } = await run("shrink by four with protected jobs", noFaults);
  expect(violation).toBeUndefined();
  expect(specReplicas(statefulSet)).toBe(3);
  expect(engine.largest?.jobs.all()).toMatchObject([
    { id: "protected", status: "RUNNING", protected: true, quorum: 2 },
    { id: "plain", status: "RUNNING", protected: false },
    { id: "second", status: "RUNNING", protected: true, quorum: 2 },
  ]);
});

test("is deterministic for a seed, even with all faults enabled", { timeout: testTimeoutMillis }, async () => {
  const firstRun = await run("archive: stop and start", new Set(faultKinds));
  const secondRun = await run("archive: stop and start", new Set(faultKinds));
  expect(secondRun.trace).toEqual(firstRun.trace);
  expect(runFingerprint(secondRun)).toEqual(runFingerprint(firstRun));
});

test("runs without a default feature or an invariant only for a stated reason", () => {
  const options = { seed: firstSeed, spec: {}, faults: noFaults, invariants };
  const { engine, cluster } = new World(options);
  expect(engine.options).toMatchObject({ holdsMembers: true, hasSnapshotPatch: true });
  expect(cluster?.spec.losslessRestart.mode).toBe("Archive");
  expect(() => new World({ ...options, invariants: invariants.slice(1) })).toThrow("without a reason");
  expect(() => new World({ ...options, without: { holdsMembers: " " } })).toThrow("without a reason");
  expect(() => new World({ ...options, without: { misspelled: "A reason." } })).toThrow("misspelled");
});

test("keeps all invariants in a few runs with random faults", { timeout: testTimeoutMillis }, async () => {
  await expectLaneToPass(new Counters(), "storms", () => stormLane(firstSeed, 5));
});

function run(name: string, faults: Faults): Promise<World> {
  const story = workloads.find((workload) => workload.name === name);
  if (!story) throw new RangeError(`no story is named "${name}"`);
  return runSchedule(story, { seed: firstSeed, faults, invariants });
}

/** The trace holds only the end of a long run. These values differ if anything earlier in the run differed. */
function runFingerprint({ timeline, random, counters }: World) {
  return { at: timeline.now, events: timeline.events, next: random.next(), reached: counters.entries() };
}
