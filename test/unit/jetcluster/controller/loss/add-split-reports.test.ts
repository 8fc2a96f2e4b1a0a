import { expect, onTestFinished, test, vi } from "vitest";
import { known, unknown } from "../../../../../src/engine/known-or-unknown.ts";
import type { SplitReportReader } from "../../../../../src/engine/read-split-report.ts";
import { createSplitReportSource } from "../../../../../src/jetcluster/controller/loss/add-split-reports.ts";
import type { KnownMember } from "../../../../../src/jetcluster/core/model/membership/member-facts.ts";

const member: KnownMember = {
  pod: "orders-0",
  podUid: "pod",
  known: true,
  uuid: "a",
  view: [{ uuid: "a", address: "[10.244.0.5]:5701" }],
  reportsJoined: true,
  nodeState: "ACTIVE",
  clusterState: "ACTIVE",
  safe: true,
  migrations: 0,
};

/** Each observation comes ten seconds after the one before. */
function sourceWith(answer: Awaited<ReturnType<SplitReportReader>>) {
  const read = vi.fn<SplitReportReader>().mockResolvedValue(answer);
  const hasDeadline = vi.fn(() => false);
  const state = {};
  let now = 0;
  const source = createSplitReportSource(read, () => now);
  const observe = async (occasion: "Idle" | "Leave" | "Save" = "Idle", change: Partial<KnownMember> = {}) => {
    now += 10_000;
    const request = { members: [{ ...member, ...change }], clusterName: "orders", occasion, hasDeadline };
    return (await source.observe(state, request, new AbortController().signal))[0];
  };
  return { read, observe, hasDeadline };
}

test("asks a settled member again only before a leave or after its health has changed", async () => {
  const { read, observe } = sourceWith(known({ isMerging: false, suspects: [] }));
  for (const occasion of ["Idle", "Idle", "Save"] as const) await observe(occasion);
  expect(read).toHaveBeenCalledTimes(1);
  await observe("Leave");
  await observe("Idle", { safe: false });
  expect(read).toHaveBeenCalledTimes(3);
});

test("a missing answer does not end a merge", async () => {
  const { read, observe } = sourceWith(known({ isMerging: true, suspects: [] }));
  await observe();
  read.mockResolvedValue(unknown("NoAnswer", "timeout"));
  expect(await observe()).toMatchObject({ splitReport: { isMerging: true } });
});

test("a member that never answers holds the operator up for two further attempts only", async () => {
  const { observe } = sourceWith(unknown("NoAnswer", "timeout"));
  expect([await observe(), await observe(), await observe()]).toMatchObject([{ safe: false }, { safe: false }, member]);
});

test.each([known(undefined), unknown("Refused", "not trusted")])(
  "a member without a report holds up nothing: %j",
  async (answer) => {
    expect(await sourceWith(answer).observe()).toEqual(member);
  },
);

test("a suspicion that can no longer be confirmed expires", async () => {
  const { read, observe } = sourceWith(known({ isMerging: false, suspects: ["b"] }));
  await observe();
  read.mockResolvedValue(unknown("NoAnswer", "timeout"));
  expect([await observe(), await observe(), await observe()].map((each) => "splitReport" in each!)).toEqual([
    true,
    true,
    false,
  ]);
});

test("a missing report does not hold up a save that has a deadline", async () => {
  const { observe, hasDeadline } = sourceWith(unknown("NoAnswer", "timeout"));
  await observe();
  hasDeadline.mockReturnValue(true);
  expect(await observe()).toEqual(member);
});

test("a deletion ends the wait for a slow report, and never uses up the attempts", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { read, observe, hasDeadline } = sourceWith(unknown("NoAnswer", "timeout"));
  for (let deletions = 0; deletions < 3; deletions++) {
    read.mockReturnValueOnce(new Promise(() => {}));
    const observed = vi.fn();
    void observe().then(observed);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(observed).not.toHaveBeenCalled();
    hasDeadline.mockReturnValue(true);
    await vi.advanceTimersByTimeAsync(250);
    expect(observed).toHaveBeenCalledWith(member);
    expect(read.mock.lastCall?.[1].aborted).toBe(true);
    hasDeadline.mockReturnValue(false);
  }
  expect(await observe()).toMatchObject({ safe: false });
  expect(vi.getTimerCount()).toBe(0);
});
