import { expect, test } from "vitest";
import { annotation } from "../../../../src/api/jetcluster/names.ts";
import type { Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import { beginStop, enterHalting } from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../src/jetcluster/core/status/assessment.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { naming } from "../../../naming.ts";
import { progress, saving } from "../archive-cases.ts";
import { beginGrow } from "../first-release.ts";
import { type Case, formed, observe } from "../observation-fixture.ts";

const at = "2026-01-01T11:00:00.000Z";
const paused = { metadata: { annotations: { [annotation.paused]: "true" } } };
const stopped: Ledger = { ...formed(3), stopped: { lossless: true, at } };
const stopping = (because: "Suspend" | "Restart") =>
  enterHalting(beginStop(formed(3), 3, because, at), { size: 3, lossless: true, because }, at);

function statusAt(about: Case) {
  const observation = observe(about);
  return buildStatus(assess(observation, plan(observation)));
}

/** What is said before the annotation that holds it. */
function heldBack(about: Case): string | undefined {
  const { blockedBy, conditions } = statusAt({ ...about, ...paused });
  const [before] = blockedBy?.[0]?.observed.split(annotation.paused) ?? [];
  const stalled = conditions?.find(({ type }) => type === "Stalled")?.message.toLowerCase();
  expect(stalled?.startsWith(`${before}${annotation.paused}`.toLowerCase())).toBe(true);
  return before;
}

test("what is on hold is said with what holds it, in the same words before it begins and while it is under way", () => {
  const tasks: readonly (readonly Case[])[] = [
    [
      { size: 3, spec: { replicas: 5 } },
      { size: 5, ledger: beginGrow(formed(3), { from: 3, to: 5 }, at) },
    ],
    [{ size: 3, spec: { replicas: 1 } }],
    [
      { size: 3, spec: { suspend: true } },
      { size: 0, ledger: stopping("Suspend") },
    ],
    [{ size: 0, spec: { replicas: 3 }, ledger: stopped }],
    [
      { size: 3, specHash: "other", restartHash: "other" },
      { size: 0, ledger: stopping("Restart") },
    ],
    [{ size: 3, specHash: "other" }],
    // An edit that makes the same pods is nothing to do.
    [{ size: 3 }, { size: 3, specHash: "other", templateHash: "template" }],
  ];
  const told = tasks.map((cases) => [...new Set(cases.map(heldBack))]);
  expect(told.map(({ length }) => length)).toEqual(tasks.map(() => 1));
  expect(new Set(told.flat()).size).toBe(tasks.length);
  expect(told.slice(0, 2)).toEqual([[naming(/\b5\b/)], [naming(/\b1\b/)]]);
  // Nothing but the annotation itself.
  expect(told.at(-1)?.[0]?.split(" ").length).toBeLessThan(3);
});

test("what only waits says so, but not where the operation itself does what is waited for", () => {
  const saidOf = (about: Case) => {
    const observation = observe(about);
    const step = plan(observation);
    const { blockedBy, operation } = buildStatus(assess(observation, step));
    const cause = step.kind === "wait" ? step.for.observed : undefined;
    const [before, after] = blockedBy?.[0]?.observed.split(cause ?? "…") ?? [];
    return { before, after, waitingFor: operation?.waitingFor };
  };
  const open = { budget: { maxUnavailable: 1, inForce: true } };
  expect(saidOf({ size: 3, spec: { replicas: 1 }, ...open })).toMatchObject({ before: naming(/\b1\b/), after: "" });
  const ledger = beginGrow(formed(3), { from: 3, to: 5 }, at);
  expect(saidOf({ size: 5, pod: { 4: { ready: false } }, ledger })).toEqual({
    ...{ before: naming(/\b5\b/), after: "" },
    waitingFor: naming(/^PodsNotReady: orders-4: /),
  });
  expect(saidOf({ ...saving, archiveProgress: { known: true, progress } })).toMatchObject({ before: "", after: "" });
});
