import { expect, test } from "vitest";
import { ArchiveRefusedError } from "../../../../src/archive/cluster/refused-error.ts";
import { DamagedFileError } from "../../../../src/archive/format/errors.ts";
import { summarizeRestoredJobs } from "../../../../src/archive/job/restore-task.ts";
import { buildJobResult } from "../../../../src/archive/job/result.ts";
import { formatTerminationMessage } from "../../../../src/archive/job/termination-message.ts";
import { readRefusal } from "../../../../src/jetcluster/core/model/archive/archive.ts";
import { manifestOf } from "../manifest-fixture.ts";

test("a refusal begins with its word, and names what was seen and what helps", () => {
  const refusal = new ArchiveRefusedError("OtherJobs", "there is job x, RUNNING", "restore into an empty cluster");
  expect(formatTerminationMessage(refusal)).toBe("OtherJobs: there is job x, RUNNING; restore into an empty cluster");
  expect(readRefusal(formatTerminationMessage(refusal))).toEqual({ refusal: "OtherJobs" });
});

test("a refusal about one job names it, so that the next one can be told to be about the same", () => {
  const refusal = new ArchiveRefusedError("SnapshotIncomplete", "a part is missing", "try again", "053a-0001");
  expect(readRefusal(formatTerminationMessage(refusal))).toEqual({
    refusal: "SnapshotIncomplete",
    refusedJob: "053a-0001",
  });
});

test("damage begins with the file, and anything else is said as it is", () => {
  const damage = new DamagedFileError("/archive/generation-1/0000-0.entries", { offset: 3, found: "a", expected: "b" });
  expect(formatTerminationMessage(damage)).toBe(damage.message);
  expect(damage.message).toMatch(/^\/archive\/generation-1\/0000-0\.entries: .*\b3\b/);
  expect(formatTerminationMessage("no error at all")).toBe("no error at all");
});

test("nothing that a name may hold breaks the line", () => {
  const refusal = new ArchiveRefusedError("JobNotSuspended", "job a\nb is RUNNING, not SUSPENDED", "stop again");
  expect(formatTerminationMessage(refusal)).not.toContain("\n");
});

test("those of a restore of many jobs, half of them suspended, fit into what the kubelet takes", () => {
  const jobs = Array.from({ length: 300 }, (_, index) => ({
    ...{ id: `0000-0000-0000-${1_000 + index}`, name: `payments-of-shop-${index}`, protected: false, quorum: 0 },
    statusBefore: index % 2 === 0 ? ("RUNNING" as const) : ("SUSPENDED" as const),
  }));
  const manifest = manifestOf({ jobs });
  const result = buildJobResult({ ...manifest.generation, digest: "d".repeat(64), manifest }, 0);
  for (const restored of [{}, { exportedSnapshots: 0, withoutState: jobs.map(({ name }) => name) }]) {
    expect(JSON.stringify({ ...result, ...summarizeRestoredJobs(manifest, restored) }).length).toBeLessThan(4_000);
  }
});
