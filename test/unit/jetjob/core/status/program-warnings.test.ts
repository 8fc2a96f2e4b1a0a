import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { findingKinds } from "../../../../../src/api/jetjob/findings.ts";
import type { JobObservation, Preparation } from "../../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../../src/jetjob/core/plan/plan.ts";
import { findingTexts } from "../../../../../src/jetjob/core/plan/step/finding-kinds.ts";
import { programWarnings } from "../../../../../src/jetjob/core/status/program-warnings.ts";
import { buildJobStatus } from "../../../../../src/jetjob/core/status/status.ts";
import { created, edit, jar } from "../job-fixture.ts";
import { commands, run, runUntil, settle } from "../run-planner.ts";

function warnings(prepared: JobObservation) {
  return run(prepared).flatMap((observation) => {
    const step = planJob(observation);
    return step.kind === "effect" ? programWarnings(observation, step.effect) : [];
  });
}

test.each([
  [["shop.Key"], true, [{ reason: "MembersUnpatched", message: expect.stringMatching(/JobsProtected.*shop\.Key/) }]],
  [["shop.Key"], false, []],
  [[], true, []],
])(
  "the warnings for the classes %j, if members lack the patch: %s",
  (compactClasses, lacksJobClassesPatch, expected) => {
    const prepared = run(created).find(({ engine }) => engine.known && engine.preparation !== undefined)!;
    const edits = { preparation: { compactClasses }, cluster: { lacksJobClassesPatch } };
    expect(warnings(edit(prepared, edits))).toMatchObject(expected);
  },
);

describe("stateful stages without names", () => {
  const unnamed = ["map-stateful-keyed", "map-stateful-keyed-2"];

  function prepare(first: JobObservation, stages: readonly string[], rest: Partial<Preparation> = {}) {
    const prepared = run(first).find(({ engine }) => engine.known && engine.preparation !== undefined)!;
    const usual = (prepared.engine.known && prepared.engine.preparation?.vertices) || [];
    const shape = Object.fromEntries(stages.map((name) => [name, {}]));
    return edit(prepared, { preparation: { vertices: [...usual, ...stages], shape, ...rest } });
  }
  const upgrade = (before: readonly string[]) =>
    runUntil("wait Preparing", settle(prepare(created, before)), { spec: { jar: jar(2) } });

  test("are reported once when they first appear", () => {
    const message = expect.stringContaining('"map-stateful-keyed", "map-stateful-keyed-2"');
    const expected = [{ type: "Warning", reason: "StagesAmbiguous", message }];
    expect(warnings(prepare(created, unnamed))).toEqual(expected);
    expect(warnings(prepare(upgrade([]), unnamed))).toEqual(expected);
    expect(warnings(prepare(upgrade(unnamed), unnamed))).toEqual([]);
  });

  test("are not reported if they cannot exchange their state", () => {
    expect(warnings(prepare(created, ["map-stateful-keyed", "sliding-window"]))).toEqual([]);
    expect(warnings(prepare(created, ["step-1", "step-2", "top", "top-10"]))).toEqual([]);
    expect(warnings(prepare(created, unnamed, { guarantee: "NONE" }))).toEqual([]);
  });
});

describe("restart risks", () => {
  const statusOf = (observation: JobObservation) => buildJobStatus(observation, planJob(observation));
  const deploying = (preparation: Partial<Preparation>) =>
    edit(runUntil("wait WaitingForLock", created), { preparation });
  const risks = [{ stage: "count", kind: "TransientField", subject: "shop.Key.tags" }];

  test("are events, and stay in the status of a stable job until a revision has none", () => {
    const expected = [{ reason: "ResultsMayChange", message: expect.stringMatching(/"count".*shop\.Key\.tags/) }];
    expect(warnings(deploying({ risks }))).toMatchObject(expected);
    const running = settle(deploying({ risks }));
    expect(statusOf(running)).toMatchObject({ phase: "Stable", warnings: expected });
    expect(statusOf(settle(running, { spec: { jar: jar(2) } })).warnings).toBeUndefined();
  });

  const unpatched = { cluster: { lacksKafkaPatch: true } };

  test("include the Kafka sources that skip records on members without the patch", () => {
    const sql = {
      statement: "SINK INTO a SELECT * FROM sales",
      mappings: ["CREATE OR REPLACE MAPPING sales TYPE Kafka"],
    };
    for (const first of [deploying({ skippingSources: ["sales"] }), edit(created, { spec: { jar: undefined, sql } })]) {
      expect(statusOf(settle(first)).warnings).toBeUndefined();
      expect(statusOf(edit(settle(first), unpatched)).warnings).toEqual([
        { reason: "InputMayBeSkipped", message: expect.stringContaining("sales") },
      ]);
    }
  });

  test("hold back a sink with Kafka's default timeout only if members lack the patch", () => {
    const first = deploying({ risks: [{ stage: "write", kind: "KafkaDefaultTimeout" }] });
    expect(statusOf(settle(first))).toMatchObject({ phase: "Stable" });
    expect(statusOf(settle(first, unpatched)).blockedBy).toMatchObject([{ check: "FindingNotAccepted" }]);
  });

  test.each([
    [["TransientField:count", "KafkaStartsAtLatest:sales"], 0],
    [["TransientField", "KafkaStartsAtLatest"], 0],
    [["TransientField:other", "KafkaStartsAtLatest:other", "RepeatedItems"], 2],
  ])("that %j accepts leave the events and the status, without a restart", (acceptFindings, left) => {
    const first = edit(deploying({ risks, skippingSources: ["sales"] }), unpatched);
    const accepting = { spec: { acceptFindings } };
    expect(warnings(edit(first, accepting))).toHaveLength(left / 2);
    expect(commands(settle(first), accepting)).toEqual(["done"]);
    expect(statusOf(edit(settle(first), accepting)).warnings ?? []).toHaveLength(left);
  });

  test("of an unknown kind are left out", () => {
    expect(warnings(deploying({ risks: [{ stage: "count", kind: "toString" }] }))).toEqual([]);
  });

  test("are each explained in the manual", () => {
    const manual = readFileSync(new URL("../../../../../docs/reference/findings.md", import.meta.url), "utf8");
    for (const kind of findingKinds.filter((each) => each !== "PlainPassword")) {
      const harm = kind === "KafkaStartsAtLatest" ? "Possible" : findingTexts[kind]("subject").harm;
      expect(manual).toContain(`| \`${kind}\` | ${harm === "Possible" ? "Warning" : "Held"}`);
    }
  });

  test("have a text for exactly the kinds that the launcher reports", () => {
    const kinds = ["StoredPlan", "program/RestartRisks", "program/JobInput"]
      .map((name) =>
        readFileSync(new URL(`../../../../../src/launcher/jetlauncher/${name}.java`, import.meta.url), "utf8"),
      )
      .flatMap((source) => source.match(/(?<=(?:\(\s*(?:stage|vertex)|\.name),\s*")\w+/g));
    expect(new Set(kinds)).toEqual(new Set(Object.keys(findingTexts)));
  });
});
