import { describe, expect, test } from "vitest";
import { formatJobStamp, readJobStamp } from "../../../../../src/jetjob/core/ledger/job-stamp.ts";
import type { JobObservation } from "../../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../../src/jetjob/core/plan/plan.ts";
import { buildJobStatus } from "../../../../../src/jetjob/core/status/status.ts";
import { contentHash } from "../../../../../src/lib/hash.ts";
import { naming } from "../../../../naming.ts";
import { blockerOf, type Change, created, edit, failed, jar, ledgerOf, nextStep, snapshot } from "../job-fixture.ts";
import { commands, runUntil, settle } from "../run-planner.ts";
import { firstJobId, stable } from "../situations.ts";

const seekOf = (observation: JobObservation) => buildJobStatus(observation, planJob(observation)).seek;
const stampOf = (observation: JobObservation) => JSON.parse(formatJobStamp(ledgerOf(observation))).kafka;

describe("a record on which the job fails", () => {
  const failing = settle(stable, { job: failed("bad JSON for partition pay.v2-3 at offset 1207") });

  test("is offered to be skipped", () => {
    expect(blockerOf(failing).command).toBe(
      "kubectl jet seek -n shop jetjob/fraud --topic=pay.v2 --partition=3 --skip=1207 --if-unreadable",
    );
  });

  test.each(["STARTING", "RUNNING"])("is still offered while the next attempt is %s, unless it is listed", (status) => {
    const published = { status: buildJobStatus(failing, planJob(failing)) };
    const commandsAfter = (change: Change) => {
      const resumed = settle(failing, published, change, { seconds: 10 });
      const retrying = edit(resumed, { job: { status }, details: { recordedAt: resumed.now, snapshot: undefined } });
      return buildJobStatus(retrying, planJob(retrying)).blockedBy?.map(({ command }) => command);
    };
    const skip = [{ topic: "pay.v2", partition: 3, offset: 1207, ifUnreadable: true }];
    expect(commandsAfter({})).toContain(blockerOf(failing).command);
    expect(commandsAfter({ spec: { kafka: { skip } } })).not.toContain(blockerOf(failing).command);
  });

  test.each([
    ["java.net.ConnectException: Connection refused", false],
    ["java.net.UnknownHostException: registry", false],
    ["java.net.SocketTimeoutException: Read timed out", false],
    ["javax.net.ssl.SSLHandshakeException: PKIX path building failed", false],
    ["io.netty.channel.AbstractChannel$AnnotatedConnectException: Connection refused", false],
    ["io.confluent.rest.exceptions.RestClientException: Unauthorized; error code: 401", false],
    ["io.confluent.rest.exceptions.RestClientException: Schema 5 not found; error code: 40403", true],
    ["org.apache.kafka.common.errors.SerializationException: Unknown magic byte!", true],
    ["java.io.EOFException", true],
  ])("after %s is offered to be skipped: %s", (cause, isOffered) => {
    const error = `${cause}; wrapped in Error deserializing VALUE for partition pay-3 at offset 7`;
    expect(blockerOf(settle(stable, { job: failed(error) })).command?.includes("--skip")).toBe(isOffered);
  });

  test("is skipped without a new revision, and without waiting for the back-off", () => {
    const skip = [{ topic: "pay.v2", partition: 3, offset: 1207 }];
    const resuming = runUntil("Resume Restarting", failing, { spec: { kafka: { skip } } });
    expect([stampOf(resuming), ledgerOf(resuming).lastRevision]).toEqual([{ skip }, 1]);
  });

  describe("of a topic that is then recreated", () => {
    const range = { topic: "pay.v2", partition: 3, offset: 1207 };
    const reporting = (id: number) => ({
      details: { kafka: { topicIds: { occasion: "", at: 0, lines: ["pay 9", `pay.v2 ${id}`] } } },
    });
    const skipping = settle(stable, reporting(1), { spec: { kafka: { skip: [range] } } });
    const recreated = settle(skipping, reporting(2));

    test("stays bound to the earlier topic, unlike a later entry", () => {
      const later = { ...range, offset: 5 };
      expect(stampOf(settle(recreated, { spec: { kafka: { skip: [later, range] } } })).skip).toEqual([
        { ...later, topicId: "2" },
        { ...range, topicId: "1" },
      ]);
    });

    test.each([
      [range, 1207, "2"],
      [range, 1208, "1"],
      [{ ...range, lastOffset: 1300 }, 1207, "1"],
    ])("binds %j after a failure at offset %i to topic %s", (entry, offset, topicId) => {
      const bound = settle(stable, reporting(1), { spec: { kafka: { skip: [entry] } } });
      const job = failed(`bad JSON for partition pay.v2-3 at offset ${offset}`);
      expect(stampOf(settle(bound, { job }, reporting(2))).skip).toEqual([{ ...entry, topicId }]);
    });

    test("has to be removed if a later stage fails, which names no record", () => {
      const readSinceSnapshot = { occasion: "e", at: Number.MAX_SAFE_INTEGER, lines: ["offsets 1200 to 1210"] };
      const details = { kafka: { ...reporting(2).details.kafka, readSinceSnapshot } };
      expect(blockerOf(settle(recreated, { job: failed("boom") }, { details })).remedy).toContain("first remove");
    });
  });

  test.each([
    [0, true],
    [-1, false],
  ])("of a later stage has its range, if that was reported %i ms after the snapshot: %s", (millis, isNamed) => {
    const at = snapshot(1).stats.endedAt + millis;
    const readSinceSnapshot = { occasion: "e", at, lines: ["offsets 5 to 9 in partition 0 of topic pay"] };
    const later = settle(stable, { job: failed("boom") }, { details: { kafka: { readSinceSnapshot } } });
    expect(blockerOf(later).remedy.includes("offsets 5 to 9")).toBe(isNamed);
  });

  test.each([
    ['org.postgresql.util.PSQLException: ERROR: relation "totals" does not exist', false],
    ["java.sql.SQLSyntaxErrorException: ORA-00942: table or view does not exist", false],
    ["java.sql.BatchUpdateException: Table 'shop.totals' doesn't exist", false],
    ["SQLServerException: Invalid object name 'totals'.", false],
    ["org.postgresql.util.PSQLException: ERROR: permission denied for table totals", false],
    ["java.lang.IllegalStateException: the account does not exist", true],
  ])("is suspected after %s: %s", (error, isSuspected) => {
    const readSinceSnapshot = { occasion: "e", at: Number.MAX_SAFE_INTEGER, lines: ["offsets 5 to 9"] };
    const later = settle(stable, { job: failed(error) }, { details: { kafka: { readSinceSnapshot } } });
    expect(blockerOf(later).remedy.includes("--skip")).toBe(isSuspected);
  });
});

describe("skips in a JetJob that has not run yet", () => {
  const entry = { topic: "pay", partition: 0, offset: 3 };
  const spec = { kafka: { skip: [entry] } };
  const asking = settle(created, { spec });

  test("are asked about, and the answer holds only for that list", () => {
    const accept = blockerOf(asking).acceptance!;
    expect(commands(asking)).toEqual(["wait SkipsUnconfirmed"]);
    expect(stampOf(settle(asking, { accept }))).toEqual(spec.kafka);
    expect(commands(asking, { accept })).toEqual(["Submit 1 from nothing", "done"]);
    const longer = { kafka: { skip: [{ ...entry, lastOffset: 9 }] } };
    expect(commands(asking, { accept, spec: longer })).toEqual(["wait SkipsUnconfirmed"]);
  });

  test.each<[string, Change]>([
    ["they drop only unreadable records", { spec: { kafka: { skip: [{ ...entry, ifUnreadable: true }] } } }],
    [
      "the job starts from a snapshot",
      { spec: { ...spec, startFrom: { snapshot: "old", token: "1" } }, engine: { snapshots: ["old"] } },
    ],
    [
      "a restore has brought the job back",
      { spec, engine: { ...stable.engine, known: true, stamp: readJobStamp(formatJobStamp(ledgerOf(stable))) } },
    ],
  ])("need no answer if %s", (_, change) => expect(nextStep(settle(created, change))).toBe("done"));
});

describe("a seek", () => {
  const seek = { topic: "pay", time: "2026-01-01T00:00:00+01:00", token: "a" };
  const spec = { kafka: { seek } };
  const resumed = settle(stable, { spec });
  const report = { seek: { occasion: contentHash(seek), at: 0, lines: ["moved partition 0 to offset 4"] } };
  const moved = settle(resumed, { details: { snapshot: snapshot(3), kafka: report } });

  test("is bound to the final snapshot of the suspended job", () => {
    const target = { topic: "pay", timeMillis: Date.parse(seek.time) };
    expect(stampOf(resumed)).toMatchObject({
      moving: { id: contentHash(seek), jobId: firstJobId, snapshotId: 2, ...target },
    });
    expect(seekOf(resumed)?.result).toBe("InProgress");
  });

  test("ends with the next snapshot, and is not repeated", () => {
    expect(seekOf(moved)).toEqual({ token: "a", result: "Succeeded", message: naming("to offset 4") });
    expect([stampOf(moved), nextStep(moved)]).toEqual([{}, "done"]);
  });

  test.each([
    ["its report is unreadable", {}, undefined, "InProgress"],
    ["a stop has discarded its report", { clusterId: "another" }, {}, "Succeeded"],
  ])("is not taken for a failure if %s", (_, engine, kafka, result) => {
    expect(seekOf(settle(resumed, { engine, details: { snapshot: snapshot(3), kafka } }))?.result).toBe(result);
  });

  test("follows the revision that comes with it", () => {
    const both = settle(stable, { spec: { ...spec, jar: jar(2) } });
    expect(stampOf(both).moving.jobId).toBe(ledgerOf(both).job?.id);
    expect(ledgerOf(both).job?.revision.number).toBe(2);
  });

  test("says that it waits for a revision that was rolled back, and applies when the program is set back", () => {
    const rolledBack = settle(runUntil("wait Verifying", stable, { spec: { ...spec, jar: jar(2) } }), {
      job: failed("boom"),
    });
    expect(seekOf(rolledBack)?.result).toBe("Pending");
    expect(blockerOf(rolledBack)).toMatchObject({ check: "RolledBack", remedy: naming("spec.kafka.seek waits") });
    expect(seekOf(settle(rolledBack, { spec: { jar: jar(1) } }))?.result).toBe("InProgress");
  });

  const restoredFrom = (stateAt: string): Change => ({
    cluster: { lastRestore: { source: "backup", copy: "backup 1", stateAt, at: "2026-01-02T00:00:00Z" } },
    engine: { clusterId: "restored" },
  });
  const goBack = {
    spec: { startFrom: { snapshot: "fraud.early", token: "1" } },
    engine: { snapshots: ["fraud.early"] },
  };

  test.each<[string, Change, string]>([
    ["a start from a snapshot", goBack, "Superseded"],
    ["an upgrade from scratch", { spec: { jar: jar(2), upgrade: { mode: "FromScratch" } } }, "Superseded"],
    ["a restore of an earlier backup", restoredFrom("2026-01-01T11:00:00Z"), "Superseded"],
    ["a restore of a later backup", restoredFrom("2026-01-01T13:00:00Z"), "Succeeded"],
    ["an upgrade with the state", { spec: { jar: jar(2) } }, "Succeeded"],
  ])("has the right result after %s", (_, change, result) => {
    expect(seekOf(settle(moved, change))?.result).toBe(result);
  });

  test("stays successful if a start from a snapshot is rolled back", () => {
    expect(seekOf(settle(runUntil("wait Verifying", moved, goBack), { job: failed("boom") }))?.result).toBe(
      "Succeeded",
    );
  });

  test("waits while the job is to stay suspended", () => {
    expect(seekOf(settle(stable, { spec: { ...spec, suspend: true } }))?.result).toBe("Pending");
  });

  test.each([
    [
      "no source reports a move",
      settle(resumed, { details: { snapshot: snapshot(3), kafka: {} } }),
      "topic and partition",
    ],
    ["a restore sets the job back", settle(resumed, { details: { snapshot: snapshot(1) } }), "restore"],
    ["it is withdrawn", settle(resumed, { job: failed("boom"), spec: { kafka: undefined } }), "withdrawn"],
    ["the job has no guarantee", settle(stable, { spec, details: { takesSnapshots: false } }), "guarantee"],
    [
      "members have an old agent",
      settle(stable, { spec, cluster: { lacksKafkaPatch: true } }),
      "restart the JetCluster",
    ],
    ["the JetJob is created with it", settle(created, { spec }), "change the token"],
  ])("fails if %s", (_, observation, cause) => {
    expect(seekOf(observation)).toEqual({ token: "a", result: "Failed", message: naming(cause) });
    expect(stampOf(observation)?.moving).toBeUndefined();
  });
});
