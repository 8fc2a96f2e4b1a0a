import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { startFindingKinds } from "../../../../../src/api/jetjob/findings.ts";
import { formatJobStamp, hasKafkaRequests } from "../../../../../src/jetjob/core/ledger/job-stamp.ts";
import type { JobObservation } from "../../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../../src/jetjob/core/plan/plan.ts";
import { buildJobStatus } from "../../../../../src/jetjob/core/status/status.ts";
import { naming } from "../../../../naming.ts";
import { blockerOf, type Change, created, edit, failed, jar, ledgerOf, nextStep } from "../job-fixture.ts";
import { advance, commands, runUntil, settle } from "../run-planner.ts";
import { stable } from "../situations.ts";

const time = "2020-03-01T08:00:00Z";
const sinceMillis = Date.parse(time);
const fromTime: Change = { spec: { startFrom: { time, token: "1" } } };
const snapshot = "fraud.staging.detached";
const detached: Change = { spec: { startFrom: { snapshot, token: "1" } }, engine: { snapshots: [snapshot] } };
const replayed = settle(stable, fromTime);

const stampedReplay = (observation: JobObservation) => JSON.parse(formatJobStamp(ledgerOf(observation))).replay;
const withAgents = (...versions: (number | undefined)[]): Change => ({
  cluster: { agents: versions.map((version, index) => ({ pod: `orders-${index}`, version })) },
});

/** Returns the observation in which the preparation has found these kinds. */
function preparedWith(start: Change, kinds: readonly string[], guarantee: "NONE" | "EXACTLY_ONCE" = "EXACTLY_ONCE") {
  const startRisks = kinds.map((kind) => ({ stage: "s", kind }));
  const preparation = { jobId: "new", vertices: ["source", "count"], snapshotIntervalMillis: 1, guarantee, startRisks };
  return edit(runUntil("wait Preparing", stable, start), { engine: { preparation } });
}

describe("a start from a time", () => {
  test("submits without state, with the time in the stamp and then in the status", () => {
    expect(commands(stable, fromTime)).toEqual(["Suspend", "Cancel", "Submit 2 from nothing", "done"]);
    const submitted = runUntil("WriteLedger Submitted", stable, fromTime);
    expect([hasKafkaRequests(ledgerOf(submitted)), stampedReplay(submitted)]).toEqual([true, { sinceMillis }]);
    const { revisions } = buildJobStatus(replayed, planJob(replayed));
    expect(revisions?.map(({ replayedFrom }) => replayedFrom)).toEqual([time, undefined]);
  });

  test("applies once, even if a tool writes the time in another zone", () => {
    const startFrom = { time: "2020-03-01T09:00:00.000+01:00", token: "1" };
    expect(commands(replayed, { spec: { startFrom } })).toEqual(["done"]);
    expect(commands(replayed, { spec: { jar: jar(2) } })).toContain("Submit 3 from fraud.r3");
  });

  test("is withdrawn from the stamp before a later start without state", () => {
    const emptied = runUntil("WriteLedger Submitted", replayed, { spec: { startFrom: { empty: true, token: "2" } } });
    expect([hasKafkaRequests(ledgerOf(emptied)), stampedReplay(emptied)]).toEqual([true, {}]);
  });

  describe("of a first revision that fails before its snapshot", () => {
    const stuck = runUntil("wait JobFailed", runUntil("wait Verifying", created, fromTime), { job: failed("boom") });

    test("passes to the corrected revision", () => {
      const corrected = settle(stuck, { spec: { jar: jar(2) } });
      expect(ledgerOf(corrected).history?.[0]).toMatchObject({ revision: { number: 2 }, sinceMillis });
      expect(stampedReplay(corrected)).toEqual({ sinceMillis });
    });

    test("gets the acceptance of deleted records", () => {
      const accepted = runUntil("Resume Restarting", stuck, { spec: { acceptFindings: ["DeletedRecords"] } });
      expect(stampedReplay(accepted)).toEqual({ sinceMillis, acceptsDeletedRecords: true });
    });
  });

  test("is rolled back to the old state", () => {
    const failing = edit(runUntil("wait Verifying", stable, fromTime), { job: failed("boom") });
    expect(commands(failing)).toEqual(["Cancel", "Submit 1 from fraud.r2", "wait RolledBack"]);
  });

  test("in the future stays refused when that time has come", () => {
    const startFrom = { time: new Date(stable.now + 3_600_000).toISOString(), token: "1" };
    const refused = settle(stable, { spec: { startFrom } });
    expect(blockerOf(refused).observed).toEqual(naming("future"));
    expect(commands(refused, { seconds: 7_200 })).toEqual(["wait StartNotPossible"]);
  });

  test.each([
    ["Kafka source", preparedWith(fromTime, [])],
    ["guarantee", preparedWith(fromTime, ["KafkaSource"], "NONE")],
    ["seek", edit(preparedWith(fromTime, ["KafkaSource"]), { spec: { kafka: { seek: { time, token: "1" } } } })],
  ])("is refused because of the %s, and leaves the old job alone", (cause, observation) => {
    expect(commands(observation)).toEqual(["wait StartNotPossible"]);
    expect(blockerOf(observation).observed).toEqual(naming(cause));
  });
});

describe.each([
  { name: "a time", start: fromTime, held: ["PartialWindows", "SourceWithoutTime"] },
  { name: "a detached snapshot", start: detached, held: ["SharedConsumerGroup", "SharedInput", "SharedOutput"] },
])("a start from $name", ({ start, held }) => {
  test.each(startFindingKinds)("is held by %s only if that concerns it, and until it is accepted", (kind) => {
    const found = preparedWith(start, ["KafkaSource", kind]);
    const isHeld = held.includes(kind) || kind === "UncheckedStart";
    expect(commands(found).at(0)).toBe(isHeld ? "wait FindingNotAccepted" : "Suspend");
    expect(commands(found, { spec: { acceptFindings: [`${kind}:s`] } }).at(-1)).toBe("done");
  });

  test.each([
    { versions: [7, 6], step: "wait StartNotPossible" },
    { versions: [0, undefined], step: "wait StartNotPossible" },
    { versions: [7, undefined], step: "wait Preparing" },
    { versions: [], step: "wait Preparing" },
  ])("neither touches the old job nor submits with the agents $versions", ({ versions, step }) => {
    const agents = withAgents(...versions);
    expect(nextStep(edit(preparedWith(start, ["KafkaSource"]), agents))).toBe(step);
    const withoutHelpers = { observation: { helpers: [] } };
    const returned = advance(edit(runUntil("Submit Submitting", stable, start), agents, withoutHelpers));
    expect(returned && nextStep(returned)).toBe(step);
  });
});

test("the successor of a detached job without a snapshot needs the agent too", () => {
  const stuck = runUntil("wait JobFailed", runUntil("wait Verifying", created, detached), { job: failed("boom") });
  const corrected = { spec: { jar: jar(2) } };
  expect(commands(stuck, corrected)).toContain(`Submit 2 from ${snapshot}`);
  expect(commands(stuck, corrected, withAgents(6)).at(-1)).toBe("wait StartNotPossible");
});

test("other starts need no current agent", () => {
  expect(commands(settle(stable, detached), { spec: { jar: jar(2) } }, withAgents(6)).at(-1)).toBe("done");
});

test("the manual explains each finding of a start", () => {
  const manual = readFileSync(new URL("../../../../../docs/reference/findings.md", import.meta.url), "utf8");
  expect(startFindingKinds.filter((kind) => !manual.includes(`| \`${kind}\` |`))).toEqual([]);
});
