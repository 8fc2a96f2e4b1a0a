import { describe, expect, test } from "vitest";
import { enterHalting } from "../../../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { detectLostPartitions } from "../../../../../../src/jetcluster/core/plan/loss/detect-lost-partitions.ts";
import { detectPartialLoss } from "../../../../../../src/jetcluster/core/plan/loss/detect-partial-loss.ts";
import { claim, loadingCase, savedArchive, savingCase } from "../../archive-fixture.ts";
import { at } from "../../backup-fixture.ts";
import { formedLedger, uuidAt } from "../../observation-fixture.ts";
import { withPendingPods, withSilentNode } from "../absent-pods-fixture.ts";
import { accepting, contextOf, counted, type LossCase, partial, refutable, writtenLedger } from "./loss-fixture.ts";

describe("partition markers", () => {
  const markers = { clusterId: "cluster-id", withMultiMap: true };
  const stepFor = (scenario: LossCase) => detectLostPartitions(contextOf(scenario));

  test("are recorded once they are written", () => {
    expect(writtenLedger(stepFor({ markers: { kind: "Written", markers } }))?.markers).toEqual(markers);
  });

  test("hold up all other work until a second count confirms that some are missing", () => {
    expect(stepFor({ markers: { kind: "Unconfirmed" } })).toMatchObject({ for: { check: "PartitionsNotSafe" } });
  });

  test.each<[string, LossCase]>([
    ["cannot be counted", { markers: { kind: "Failed", reason: "no answer" } }],
    ["are complete", { markers: counted(0) }],
  ])("let other work continue if they %s", (_, scenario) => {
    expect(stepFor(scenario)).toBeUndefined();
  });

  test.each<[string, LossCase]>([
    ["the user has chosen to restore", accepting("restore-archive")],
    ["a silent member may still run", withSilentNode],
    ["the lost members are still recorded", withPendingPods(3, 5)],
  ])("do not clear a possible loss if %s", (_, scenario) => {
    const ledger = formedLedger(scenario.size ?? 3, { markers, loss: refutable });
    expect(stepFor({ ...scenario, ledger, markers: counted(0) })).toBeUndefined();
  });

  describe("that are missing while a member may come back with them", () => {
    const missing = { ...withSilentNode, ledger: formedLedger(3, { markers }), markers: counted(9) };

    test("show only a possible loss, which is recorded once, and are not written again", () => {
      const ledger = writtenLedger(stepFor(missing));
      expect(ledger).toMatchObject({ markers, loss: { kind: "Partial", certain: false } });
      expect(stepFor({ ...missing, ledger: ledger! })).toBeUndefined();
    });

    test("can no longer clear an earlier possible loss", () => {
      const ledger = formedLedger(3, { markers, loss: refutable });
      expect(writtenLedger(stepFor({ ...missing, ledger }))?.loss).toEqual({
        ...refutable,
        refutable: undefined,
        extent: "Uncounted",
      });
    });

    test("show no loss if they stand for job state and there are no jobs", () => {
      expect(stepFor({ ...missing, markers: { ...counted(9), missingInMultiMap: 0 } })).toBeUndefined();
    });
  });
});

describe("two of three members that are gone", () => {
  const stepFor = (scenario: LossCase) => detectPartialLoss(contextOf({ pods: [0], ...scenario }));

  const checking = { claim, work: loadingCase({ run: "check/0123456789abcdef" }).archive?.work };

  test.each<[string, LossCase, boolean]>([
    ["use up a restore-archive that was left over", {}, true],
    [
      "keep the restore-archive for an earlier loss",
      { ledger: formedLedger(3, { loss: { ...partial, kind: "BeforeStop" } }) },
      false,
    ],
    ["keep a restore-archive whose copy is being checked", { archive: checking }, false],
  ])("%s", (_, scenario, isUsed) => {
    const ledger = writtenLedger(stepFor({ ...accepting("restore-archive"), ...scenario }));
    expect([ledger?.loss?.kind, ledger?.accepted !== undefined]).toEqual(["Partial", isUsed]);
  });
});

test("a member that restarts in a PASSIVE cluster is no loss once the save is complete", () => {
  const running = formedLedger(3, { members: ["gone", uuidAt(1), uuidAt(2)] });
  const ledger = enterHalting(running, { size: 3, lossless: true, because: "Suspend", archive: savedArchive }, at);
  expect(detectPartialLoss(contextOf({ ...savingCase, size: 0, pods: [0, 1, 2], ledger }))).toBeUndefined();
});
