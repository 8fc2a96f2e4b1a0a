import { expect, test } from "vitest";
import { readLedger } from "../../../../../../src/jetcluster/core/ledger/ledger-annotation.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { formedLedger, observe } from "../../observation-fixture.ts";

const at = (hour: number) => `2026-01-01T0${hour}:00:00.000Z`;
const splits = { notice: { since: at(4), until: at(5) }, lastMerge: at(5) };

test("reads the stored record", () => {
  const stored =
    `{"v":1,"epoch":9,"uid":"u","version":"5.7.0","quorumBase":3,` +
    `"splits":{"notice":{"since":"${at(4)}","until":"${at(5)}"},"lastMerge":"${at(5)}"}}`;
  expect(readLedger(stored)).toMatchObject({ ledger: { splits } });
});

test.each([
  ["ends with the restore of a copy from before it", 3, 7, { lastMerge: at(5) }],
  ["outlasts the restore of a later copy", 6, 7, splits],
  ["does not end because of an earlier restore", 1, 2, splits],
])("the notice of a split %s", (_, copied, restoredAt, expected) => {
  const restored = { nonce: "n", source: "backup", generation: 1, stateAt: at(copied), at: at(restoredAt) } as const;
  const step = plan(observe({ size: 3, ledger: formedLedger(3, { splits, restored }) }));
  expect(step.kind === "effect" && "ledger" in step.effect ? step.effect.ledger?.splits : splits).toEqual(expected);
});
