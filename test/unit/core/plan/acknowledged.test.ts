import { expect, test } from "vitest";
import { annotation } from "../../../../src/api/jetcluster/names.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { clusterUid, formed, now, observe } from "../observation-fixture.ts";
import { told } from "./told.ts";

const at = new Date(now - 60_000).toISOString();
const gone = formed(3, { jobs: { waiting: [], vanished: [{ id: "j", name: "payments", at }] } });
const accepting = (action: string) => ({ annotations: { [annotation.accept]: `${clusterUid}/1/${action}` } });

test("who has seen that a job is gone accepts nothing else: a stop that would lose the others is still refused", () => {
  const stopping = { size: 3, spec: { suspend: true }, metadata: accepting("acknowledge-loss") };
  const step = plan(observe({ ...stopping, ledger: gone }));
  expect(step).toMatchObject({ effect: { kind: "WriteLedger", ledger: { jobs: { vanished: [] } } } });
  const ledger = step.kind === "effect" && step.effect.kind === "WriteLedger" ? step.effect.ledger : gone;
  expect(told(plan(observe({ ...stopping, ledger })))).toBe("blocked NotLossless");
});

test("who lets a cluster stop that has lost everything, and would lose the rest, is asked once", () => {
  const lost = formed(3, { stateLost: { at, jobs: ["payments"] } });
  const step = plan(observe({ size: 3, spec: { suspend: true }, metadata: accepting("lose-data"), ledger: lost }));
  expect(told(step)).toBe("Scale 3→0 Stop/Halting Q3");
  expect(step).not.toMatchObject({ effect: { ledger: { stateLost: expect.anything() } } });
});

test("a loss is also acknowledged by lose-data, as it always was", () => {
  const step = plan(observe({ size: 3, ledger: gone, metadata: accepting("lose-data") }));
  expect(step).toMatchObject({ effect: { kind: "WriteLedger", ledger: { jobs: { vanished: [] } } } });
});
