/** Compares the results of generated jobs, with and without restarts, with a plain calculation. */

import process from "node:process";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, onTestFailed, onTestFinished, test } from "vitest";
import { type Case, type Job, steps } from "../../restarts/cases.ts";
import { excludedProcessors } from "../../restarts/excluded-processors.ts";
import { cases } from "../../restarts/generate.ts";
import { eventsAt, knownDefects, orderedEvents, pause, plainJob, sliding } from "../../restarts/known-defects.ts";
import { type Rig, startRig } from "../../restarts/rig.ts";
import { runCase, wasNamed, withoutRestarts } from "../../restarts/run-case.ts";
import { enginesToTest } from "../engine/members.ts";
import { startLocalKafka } from "../kafka/local-kafka.ts";

const { JET_RESTART_CASES: total = "36", JET_TEST_SEED: seed = "1", JET_RESTART_DUTY_OFF: dutyOff } = process.env;
const kafka = await startLocalKafka();
afterAll(() => kafka[Symbol.dispose]());

describe.each(enginesToTest())("on %s", (version) => {
  let rig: Rig;
  beforeAll(async () => {
    rig = await startRig(version);
    await rig.send({ do: "resize", members: 2 });
    if (dutyOff) await rig.send({ do: "setDuty", duty: dutyOff, isOn: false });
    return () => rig[Symbol.asyncDispose]();
  });

  async function expectExactOrNamed(testCase: Case) {
    const outcome = await runCase(rig, testCase, dutyOff ? 1_000 : undefined);
    if (!wasNamed(testCase, outcome.warnings)) expect(outcome.differences.slice(0, 10)).toEqual([]);
    return outcome;
  }

  test.each(knownDefects)("$defect, but only without $duty", async ({ duty, ...testCase }) => {
    expect((await runCase(rig, testCase)).differences.slice(0, 10)).toEqual([]);
    await rig.send({ do: "setDuty", duty, isOn: false });
    onTestFinished(async () => void (await rig.send({ do: "setDuty", duty, isOn: true })));
    // Some of these defects are races.
    const firstDifference = async () => (await runCase(rig, testCase, 300)).differences[0] ?? "exact";
    await expect.poll(firstDifference, { timeout: 300_000 }).toMatch(/^(missing|unexpected)/);
  });

  test("a window still counts the events of a source that goes back in time at a restart", async () => {
    const job: Job = { ...plainJob, lag: 0, steps: ["filter"], stage: sliding };
    // The filter drops the third event, which only lowers the watermark.
    const events = eventsAt([500, 510, 19, 20, 21]).map((event) => (event.id === 2 ? { ...event, value: 3 } : event));
    await expectExactOrNamed({ job, events, restarts: [pause(2), { ...pause(1), kind: "lull" }] });
  });

  test("another reader of a journal holds up no window", async () => {
    const job: Job = { ...plainJob, source: "sharedJournal", stage: sliding };
    await expectExactOrNamed({ job, events: orderedEvents(40, 40), restarts: [{ ...pause(0), kind: "lull" }] });
  });

  test("a journal's first event after a lull does not meet expired state", async () => {
    await rig.send({ do: "resize", members: 1 });
    onTestFinished(async () => void (await rig.send({ do: "resize", members: 2 })));
    const stage = { kind: "timeout", period: 900, timeout: 10, state: "serializable" } as const;
    const job: Job = { ...plainJob, source: "quietJournal", stage, sink: "custom" };
    const testCase: Case = { job, events: eventsAt([10, 500]), restarts: [{ ...pause(1), kind: "lull" }] };
    // The calculation puts both events into one state. On a busy machine, the source gives up waiting for its probes.
    await expect
      .poll(async () => (await runCase(rig, testCase, 500)).differences, { timeout: 120_000 })
      .toEqual(["missing 0@0=2", "unexpected 0@0=1"]);
  });

  test.each(version.startsWith("4.") ? [] : (["key", "time"] as const))(
    "a join on %s is named only if it has no key",
    async (on) => {
      const job: Job = {
        ...plainJob,
        language: "sql",
        source: "kafka",
        stage: { kind: "join", type: "INNER", on, within: 3 },
      };
      const { warnings } = await expectExactOrNamed({ job, events: orderedEvents(10, 3), restarts: [] });
      expect(warnings).toEqual(on === "key" ? [] : ["UnkeyedJoin"]);
    },
  );

  test("every processor of the engine is exercised, or excluded with a reason", async () => {
    const sql = { language: "sql", source: "kafka" } as const;
    const jobs: Partial<Job>[] = [
      { steps: steps.filter((step) => step !== "burst"), source: "kafka", sink: "files", stage: sliding },
      { sink: "entryProcessor", source: "journal", stage: { ...sliding, kind: "session", gap: 2 } },
      { sink: "merging", source: "merged", lag: 1, stage: { kind: "rolling", key: "string", aggregate: "count" } },
      { sink: "list" },
      { sink: "map" },
      { sink: "kafka" },
      { ...sql, steps: ["lookup"] },
      { ...sql, stage: { kind: "join", type: "LEFT", on: "key", within: 5 } },
    ];
    for (const job of jobs.filter(({ language }) => !(language && version.startsWith("4.")))) {
      await expectExactOrNamed({
        job: { ...plainJob, ...job },
        events: orderedEvents(30, 3),
        restarts: [pause(10, 10)],
      });
    }
    const covered = [...(await rig.send({ do: "listUsedProcessors" })), ...Object.values(excludedProcessors).flat()];
    const all = await rig.send({ do: "listProcessors" });
    expect(all).toEqual(expect.arrayContaining(["SlidingWindowP", "StreamKafkaP"]));
    expect(all.filter((name) => !covered.includes(name))).toEqual([]);
  });

  test("generated jobs have exact results, or their difference was named at submission", { timeout: 0 }, async () => {
    onTestFailed(() => console.error(rig.log.slice(-40).join("\n")));
    const counts = { cases: 0, withWarning: 0, withNamedDifference: 0 };
    let shrinkUntil = Number.POSITIVE_INFINITY;
    for (const members of [3, 2, 1]) {
      const property = fc.property(cases(version), async (testCase) => {
        // A race fails only some attempts, so its shrinking could take hours.
        if (Date.now() > shrinkUntil) return;
        const earlierLimit = shrinkUntil;
        shrinkUntil = Math.min(shrinkUntil, Date.now() + 120_000);
        await rig.send({ do: "resize", members });
        await expectExactOrNamed(withoutRestarts(testCase));
        const { warnings, differences } = await expectExactOrNamed(testCase);
        // Only a failure leaves its limit in place.
        shrinkUntil = earlierLimit;
        counts.cases++;
        if (warnings.length > 0) counts.withWarning++;
        if (differences.length > 0) counts.withNamedDifference++;
      });
      const numRuns = Math.ceil(Number(total) / 3);
      await fc.assert(property, { numRuns, seed: Number(seed) * 10 + members, plugins: [fc.unbiased()] });
    }
    console.log(version, counts);
    // A launcher that warned of everything would pass the cases. The shares are about 0.2 and 0.05.
    expect(counts.withWarning / counts.cases).toBeLessThanOrEqual(0.3);
    expect(counts.withNamedDifference / counts.cases).toBeLessThanOrEqual(0.15);
  });
});
