import { expect, test } from "vitest";
import type { JetClusterStatus } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import type { Ledger } from "../../../../../../src/jetcluster/core/ledger/ledger.ts";
import { backupFacts } from "../../../../../../src/jetcluster/core/model/archive/read-archive-pvc-and-jobs.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../../../src/jetcluster/core/status/condition-inputs.ts";
import { buildStatus } from "../../../../../../src/jetcluster/core/status/status.ts";
import { archiveMode } from "../../archive-fixture.ts";
import { backedUpCase, runningLedger, succeededBackups } from "../../backup-fixture.ts";
import { type Case, observe } from "../../observation-fixture.ts";

const iso = (time: string) => `2026-01-01T${time}:00.000Z`;
const archive = { ...succeededBackups(), scheduledSince: Date.parse(iso("08:30")) };
const copying = { archive: { ...archive, backups: [backupFacts({}, [])] } };
const copiedAt = (since: string) => ({ archive: { ...archive, ...succeededBackups({ since }) } });
const newCronJob = { archive: { ...archive, scheduledSince: Date.parse(iso("10:10")) } };
const withLedger = (more: Partial<Ledger>) => ({ ledger: { ...runningLedger, ...more } });
const changing = withLedger({ changing: { since: iso("09:59"), at: iso("09:59"), replicas: 3, to: 3 } });
const released = withLedger({ jobLockReleasedAt: iso("10:12") });
const started = withLedger({ lastOperation: { kind: "Start", result: "Succeeded", finishedAt: iso("11:10") } });
const restored = withLedger({
  restored: { nonce: "n", source: "backup", generation: 1, stateAt: iso("09:00"), at: iso("11:10") },
});
const withoutCopy = withLedger({ archive: undefined });
const scheduled = (schedule: string, timeZone = "UTC") => ({
  spec: { ...archiveMode, replicas: 3, backup: { schedule, timeZone } },
});

/** Unless a case says otherwise, backups are hourly and the newest copy is from 09:00. */
test.each<[string, Record<string, Case>]>([
  ["no Job appears", { "10:01 True": {}, "10:03 Unknown": {}, "10:04 Unknown": {}, "10:06 False": {} }],
  [
    "only a new copy ends the report",
    {
      "10:03 Unknown": {},
      "10:06 False": {},
      "10:11 False": newCronJob,
      "10:12 False": copying,
      "10:13 True": copiedAt(iso("10:12")),
    },
  ],
  ["a long backup finishes", { "10:40 True": copying, "10:41 True": copiedAt(iso("10:00")) }],
  ["a backup never finishes", { "11:03 Unknown": copying, "12:03 False": copying }],
  ["the node's clock is behind", { "10:30 True": copiedAt("2026-01-01T09:59:50.000Z") }],
  ["the schedule is shortened", { "15:10 True": scheduled("@daily"), "15:11 Unknown": {}, "15:30 Unknown": copying }],
  [
    "the schedule is shortened before the first backup",
    {
      "09:10 Unknown": { ...withoutCopy, ...scheduled("@daily") },
      "15:11 Unknown": withoutCopy,
      "15:12 Unknown": withoutCopy,
      "15:14 False": withoutCopy,
    },
  ],
  ["the schedule is lengthened", { "10:03 Unknown": {}, "10:06 False": {}, "10:07 True": scheduled("@every 2h") }],
  [
    "the schedule has a time zone",
    {
      "10:59 True": scheduled("0 12 * * ?", "Europe/Berlin"),
      "11:03 Unknown": scheduled("0 12 * * ?", "Europe/Berlin"),
    },
  ],
  ["another operation has followed a restore", { "11:30 True": restored, "12:03 Unknown": restored }],
  ["backups were just turned on", { "10:59 True": newCronJob, "11:03 Unknown": newCronJob }],
  [
    "the cluster was stopped",
    {
      "11:05 True": { size: 0, ...withLedger({ stopped: { lossless: true, at: iso("09:00") } }) },
      "11:30 True": started,
      "12:03 Unknown": started,
    },
  ],
  [
    "the operator pauses backups briefly",
    { "10:03 Unknown": changing, "10:11 Unknown": changing, "10:13 Unknown": released, "10:15 False": released },
  ],
  ["the operator pauses backups for long", { "10:03 Unknown": changing, "10:21 False": changing }],
])("BackedUp over time if %s", (_, timeline) => {
  let status: JetClusterStatus = {};
  const seen = Object.entries(timeline).map(([expected, more]) => {
    const time = expected.slice(0, 5);
    const observation = { ...observe(backedUpCase({ archive, status, ...more })), now: Date.parse(iso(time)) };
    status = buildStatus(assess(observation, plan(observation)));
    return `${time} ${status.conditions?.find(({ type }) => type === "BackedUp")?.status}`;
  });
  expect(seen).toEqual(Object.keys(timeline));
});
