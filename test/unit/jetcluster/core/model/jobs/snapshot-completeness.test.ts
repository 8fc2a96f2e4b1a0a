import { describe, expect, test } from "vitest";
import {
  addComparison,
  addFinalSnapshot,
  completenessFromTally,
  isSmallSnapshot,
  newTally,
  type SnapshotComparison,
  tallyApplies,
} from "../../../../../../src/jetcluster/core/model/jobs/snapshot-completeness.ts";

const size = { chunks: 1_900, members: 1 };
const completeComparison: SnapshotComparison = { emitted: 20_003, stored: 20_003, snapshots: 1 };
const lossyComparison: SnapshotComparison = { emitted: 20_003, stored: 17_016, snapshots: 1 };
const worse: SnapshotComparison = { emitted: 20_003, stored: 16_000, snapshots: 1 };

const buildTally = (...comparisons: readonly SnapshotComparison[]) =>
  comparisons.reduce((tally, comparison) => addComparison(tally, comparison, 1_000), newTally(size, 0));

describe("a job's snapshots", () => {
  test.each<[string, number, number, boolean]>([
    ["are small up to 400 chunks on one member", 400, 1, true],
    ["are large beyond", 401, 1, false],
    ["are small when they are spread over enough members", 1_200, 3, true],
    ["are large on fewer", 1_201, 3, false],
  ])("%s", (_, chunks, members, small) => {
    expect(isSmallSnapshot({ chunks, members })).toBe(small);
  });

  test.each<[string, readonly SnapshotComparison[], string]>([
    ["are unchecked before the first comparison", [], "Unchecked"],
    [
      "are unchecked after two complete ones, which can be chance with large states",
      [completeComparison, completeComparison],
      "Unchecked",
    ],
    [
      "are complete after three complete comparisons in a row",
      [completeComparison, completeComparison, completeComparison],
      "Complete",
    ],
    ["are complete after one comparison that spans three", [{ emitted: 60, stored: 60, snapshots: 3 }], "Complete"],
    [
      "are incomplete after one loss",
      [completeComparison, completeComparison, completeComparison, lossyComparison],
      "Incomplete",
    ],
    ["stay incomplete after two good ones", [lossyComparison, completeComparison, completeComparison], "Incomplete"],
    [
      "are complete again after three complete comparisons",
      [lossyComparison, completeComparison, completeComparison, completeComparison],
      "Complete",
    ],
  ])("%s", (_, comparisons, kind) => {
    expect(completenessFromTally(buildTally(...comparisons), 2_000).kind).toBe(kind);
  });

  test("report the largest loss, so that the status does not change with each comparison", () => {
    const expected = { kind: "Incomplete", chunks: 1_900, emitted: 20_003, stored: 16_000 };
    expect(completenessFromTally(buildTally(lossyComparison, worse, lossyComparison), 2_000)).toEqual(expected);
  });

  test("become unchecked again after an hour without a comparison", () => {
    expect(
      completenessFromTally(buildTally(completeComparison, completeComparison, completeComparison), 3_700_000),
    ).toMatchObject({
      kind: "Unchecked",
      since: 1_000,
    });
  });

  test("report why no comparison was possible", () => {
    const tally = { ...newTally(size, 5), problem: "no metrics" };
    expect(completenessFromTally(tally, 2_000)).toEqual({
      kind: "Unchecked",
      chunks: 1_900,
      why: "no metrics",
      since: 5,
    });
  });

  test.each<[string, number, number, boolean]>([
    ["still", 2_300, 1, true],
    ["not any more once the state has grown by a quarter", 2_400, 1, false],
    ["not any more on other members", 1_900, 3, false],
  ])("an earlier result applies: %s", (_, chunks, members, counts) => {
    expect(tallyApplies(buildTally(completeComparison), { chunks, members })).toBe(counts);
  });
});

describe("the last snapshot of an execution", () => {
  test("is incomplete if it has clearly fewer entries than were emitted for earlier snapshots", () => {
    const tally = addFinalSnapshot(buildTally(completeComparison, completeComparison, completeComparison), 18_000);
    expect(completenessFromTally(tally, 2_000)).toMatchObject({ kind: "Incomplete", emitted: 20_003, stored: 18_000 });
  });

  test("is complete if it has about as many entries", () => {
    expect(
      completenessFromTally(
        addFinalSnapshot(buildTally(completeComparison, completeComparison, completeComparison), 19_990),
        2_000,
      ).kind,
    ).toBe("Complete");
  });

  test("is compared with the size of a single snapshot if a comparison spanned several", () => {
    const tally = addFinalSnapshot(buildTally({ emitted: 60_000, stored: 60_000, snapshots: 3 }), 20_000);
    expect(completenessFromTally(tally, 2_000).kind).toBe("Complete");
  });

  test("is ignored if there was no earlier comparison", () => {
    expect(addFinalSnapshot(newTally(size, 0), 5)).toEqual(newTally(size, 0));
  });
});
