import { describe, expect, test } from "vitest";
import { annotation } from "../../../../src/api/jetcluster/names.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../src/jetcluster/core/status/assessment.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { naming } from "../../../naming.ts";
import { beginRoll } from "../first-release.ts";
import { type Case, clusterUid, formed, now, observe } from "../observation-fixture.ts";
import { told } from "./told.ts";

const nightly = { name: "nightly", schedule: "0 2 * * *", durationSeconds: 3_600, timeZone: "Europe/Berlin" };
/** It is noon in UTC. */
const closed = { maintenanceWindows: [nightly] };
const open = { maintenanceWindows: [nightly, { ...nightly, name: "noon", schedule: "30 12 * * *" }] };
const accepted = { annotations: { [annotation.accept]: `${clusterUid}/1/lose-data` } };
const rollout = { size: 3, specHash: "other" };
const together = { ...rollout, restartHash: "other" };
const noRoom = { ready: false, address: undefined, createdAt: now - 600_000, trouble: "0/3 nodes are available" };

describe("outside of all maintenance windows", () => {
  test.each<[string, Case, string]>([
    ["a rollout waits", { ...rollout, spec: closed }, "done"],
    ["a restart of all waits", { ...together, metadata: accepted, spec: closed }, "done"],
    ["a restart that is refused is refused at once", { ...together, spec: closed }, "blocked NotLossless"],
    ["a growth begins", { ...rollout, spec: { ...closed, replicas: 5 } }, "Scale 3→5 Grow/Joining Q5"],
    ["a shrink begins", { ...rollout, size: 5, spec: { ...closed, replicas: 3 } }, "Scale 5→4 Shrink/Leaving Q5"],
    [
      "a stop begins",
      { ...rollout, metadata: accepted, spec: { ...closed, suspend: true } },
      "Scale 3→0 Stop/Halting Q3",
    ],
    [
      "a template that changes no pod is written",
      { ...rollout, templateHash: "template", spec: closed },
      "WriteTemplate Roll/Replacing Q3",
    ],
    [
      "a pod that cannot run gets its template",
      { ...rollout, spec: closed, pod: { 2: noRoom }, islands: [[0, 1]] },
      "WriteTemplate Roll/Replacing Q3",
    ],
    [
      "a pod that only starts again begins no rollout",
      {
        ...rollout,
        spec: closed,
        pod: { 2: { ready: false, createdAt: now - 5_000, startedAt: now - 4_000 } },
        member: { 2: "timeout" },
        islands: [[0, 1]],
      },
      "wait PodsNotReady",
    ],
  ])("%s", (_, about, expected) => {
    expect(told(plan(observe({ ledger: formed(about.size ?? 0), ...about })))).toBe(expected);
  });
});

test("another template that is written after the window of a rollout has closed waits for the next one", () => {
  const maintenanceWindows = [{ name: "morning", schedule: "0 10 * * *", durationSeconds: 5_400 }];
  const ledger = beginRoll(formed(3), { size: 3, version: "5.7.0", jobs: [] }, "2026-01-01T11:00:00.000Z");
  const about = { size: 3, spec: { maintenanceWindows } };
  const rolling = { ...about, ledger, pod: { 0: { templateHash: "before" } } };
  expect(told(plan(observe(rolling)))).toBe("DeletePod orders-0");
  const step = plan(observe({ ...rolling, specHash: "other" }));
  const next = step.kind === "effect" && step.effect.kind === "WriteTemplate" ? step.effect.ledger : undefined;
  const written = { specHash: "other", templateHash: "template of other" };
  expect(told(plan(observe({ ...about, ledger: next!, ...written, statefulSet: written })))).toBe(
    "WriteLedger rest 3 Q3",
  );
});

/** Ordinal 2 could not run, and has got the template that it needed. */
const mended: Case = { size: 3, pod: { 0: { templateHash: "before" }, 1: { templateHash: "before" } } };
const mending = beginRoll(formed(3), { size: 3, version: "5.7.0", jobs: [] }, new Date(now - 60_000).toISOString());

describe("after a repair", () => {
  test.each<[string, Case, string]>([
    ["the other members are left alone", { ...mended, ledger: mending, spec: closed }, "WriteLedger rest 3 Q3"],
    ["they wait for a window", { ...mended, spec: closed }, "done"],
    ["they get the template in it", { ...mended, spec: open }, "WriteLedger Roll/Replacing Q3"],
    ["the next is replaced then", { ...mended, ledger: mending, spec: open }, "DeletePod orders-1"],
    ["they get it at once without windows", { ...mended, ledger: mending }, "DeletePod orders-1"],
  ])("%s", (_, about, expected) => {
    expect(told(plan(observe(about)))).toBe(expected);
  });
});

describe("in a maintenance window", () => {
  test.each<[string, Case, string]>([
    ["a rollout begins", { ...rollout, spec: open }, "WriteTemplate Roll/Replacing Q3"],
    ["a restart of all begins", { ...together, metadata: accepted, spec: open }, "Scale 3→0 Stop/Halting Q3"],
  ])("%s", (_, about, expected) => {
    expect(told(plan(observe(about)))).toBe(expected);
  });
});

test.each([
  ["a rollout", rollout],
  ["a restart", { ...together, metadata: accepted }],
])("status says that the cluster is ready, and which window %s waits for", (_, about) => {
  const observation = observe({ ...about, spec: closed });
  const status = buildStatus(assess(observation, plan(observation)));
  const reasons = status.conditions?.map(({ type, status: is, reason }) => `${type} ${is} ${reason}`);
  expect(reasons).toEqual(
    expect.arrayContaining(["Ready True Ready", "Reconciling False WaitingForWindow", "Stalled False Progressing"]),
  );
  expect(status.blockedBy).toBeUndefined();
  expect(status.pendingTemplate?.reason).toEqual(naming("nightly", "2026-01-02 02:00", "Europe/Berlin"));
});
