import { describe, expect, test } from "vitest";
import {
  type CopiedMaps,
  checkJobRecords,
  damagedSnapshots,
  type SavedJob,
} from "../../../../src/archive/save/read-jobs-and-verify-copies.ts";
import { checkEntryCounts } from "../../../../src/archive/save/verify-entry-counts.ts";

const id = "0000-0000-0000-0001";

function savedJob(chunks: number | undefined, exportedSnapshotName?: string): SavedJob {
  const stats = { snapshotId: 5, startedAt: 1, endedAt: 2, bytes: 1, keys: 1, chunks: chunks ?? 0 };
  return {
    busy: false,
    archived: { id, name: "orders", statusBefore: "RUNNING", protected: false, quorum: 0 },
    record: {
      quorumSize: 0,
      snapshot: chunks === undefined ? undefined : { id: 5, dataMapIndex: 1, stats },
      lastSnapshotFailure: undefined,
      exportedSnapshotName,
      suspension: { by: "User" },
      executed: true,
      timestamp: 1,
    },
  };
}

function copiedMaps(entries: Record<string, number>, records = [id], executionRecords = records) {
  return {
    entries: (map: string) => entries[map] ?? 0,
    jobIds: (map: string) => new Set(map === "__jet.records" ? records : executionRecords),
  };
}

describe("saved jobs", () => {
  test("are valid when each has its records and either a complete last snapshot or none", () => {
    const check = (jobs: readonly SavedJob[], copy: CopiedMaps) => {
      checkJobRecords(jobs, copy);
      expect(damagedSnapshots(jobs, copy, "Whole")).toEqual([]);
    };
    check([savedJob(14)], copiedMaps({ [`__jet.snapshot.${id}.1`]: 15 }));
    check([savedJob(undefined)], copiedMaps({}));
    check([], copiedMaps({}, []));
    check([savedJob(14, "a")], copiedMaps({ "__jet.exportedSnapshot.a": 15 }));
    check([savedJob(14, "__jet.exportedSnapshot.a")], copiedMaps({ "__jet.exportedSnapshot.a": 15 }));
  });

  test.each([
    ["its record is missing", copiedMaps({ [`__jet.snapshot.${id}.1`]: 15 }, [], [id])],
    ["its execution record is missing", copiedMaps({}, [id], [])],
    ["an unlisted job has a record", copiedMaps({ [`__jet.snapshot.${id}.1`]: 15 }, [id, "0000-0000-0000-0002"])],
  ])("are refused when %s", (_, copy) => {
    // The operator uses the job ID to recognize a repeated refusal.
    const refusal = expect.objectContaining({ reason: "JobRecordsIncomplete", job: expect.any(String) });
    expect(() => checkJobRecords([savedJob(14)], copy)).toThrow(refusal);
  });
});

test.each([
  ["a chunk is missing", copiedMaps({ [`__jet.snapshot.${id}.1`]: 14 }), /\b5\b.*\borders\b.*\b15\b.*\b14\b/],
  ["it is in the other map", copiedMaps({ [`__jet.snapshot.${id}.0`]: 15 }), /\borders\b.*\b15\b.*\b0\b/],
])("refuses the save for a damaged snapshot, or reports it if that is tolerated, when %s", (_, copy, reason) => {
  expect(() => damagedSnapshots([savedJob(14)], copy, "Whole")).toThrow(reason);
  expect(damagedSnapshots([savedJob(14)], copy, "Any")).toMatchObject([
    { name: "orders", reason: expect.stringMatching(reason) },
  ]);
});

describe("saved entry counts", () => {
  const counts = (kind: "user" | "snapshot", before: number, entries: number, after: number) => {
    const map = { name: "m", kind };
    return () => checkEntryCounts([{ ...map, entries }], [{ ...map, size: before }], [{ ...map, size: after }]);
  };

  test("are valid when nothing changed or entries of a user map expired", () => {
    counts("user", 10, 10, 10)();
    counts("snapshot", 10, 10, 10)();
    counts("user", 10, 9, 8)();
  });

  test.each([
    ["a user's map has grown", counts("user", 10, 10, 11)],
    ["more entries of a user's map were copied than it had", counts("user", 10, 11, 11)],
    ["fewer entries of a user's map were copied than it has", counts("user", 10, 9, 10)],
    ["a job's map has shrunk", counts("snapshot", 10, 10, 9)],
    ["fewer entries of a job's map were copied than it had", counts("snapshot", 10, 9, 9)],
  ])("are refused when %s", (_, check) => {
    expect(check).toThrow(
      expect.objectContaining({ reason: "ContentChanged", message: expect.stringMatching(/\bm\b/) }),
    );
  });
});
