import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  type ExecutionRecord,
  protectionChange,
  readExecutionRecord,
  readJobConfig,
  readSuspensionCause,
  recordToRestore,
  suspendedRecord,
} from "../../../../src/engine/jobs/job-config-and-record-codec.ts";
import { formatJobId, parseJobId } from "../../../../src/engine/jobs/job-id.ts";
import { readJobMetrics } from "../../../../src/engine/metrics/parse-job-metrics.ts";
import { MalformedError } from "../../../../src/engine/protocol/errors.ts";
import type { RestoreTarget } from "../../../../src/hazelcast/majority-arithmetic.ts";

interface RecordedJob {
  readonly id: string;
  readonly config: string;
  readonly record: string;
  readonly metrics: string;
}

/** The base64-encoded responses of real members for four jobs. */
interface Recorded {
  readonly protected: RecordedJob;
  readonly plain: RecordedJob;
  readonly broken: RecordedJob;
  readonly stopped: RecordedJob;
  readonly brokenCause: string;
  readonly stoppedCause: string;
}

const recorded = (version: string): Recorded =>
  JSON.parse(readFileSync(join(import.meta.dirname, "../../../fixtures/engine", version, "jobs.json"), "utf8"));
const bytes = (base64: string) => Buffer.from(base64, "base64");
/** A job configuration from a 5.7.0 member with `serialization.enable-compression`. */
const compressedConfig =
  "AAAAAP////4B///Y7AAAAAAAAAAFY291bnT///+cH4sIAAAAAAAA/1vzloG1rohBJzk/Vy8jsSo1JzmxuEQvK7VELzk/Ly0zXS+gKD85tbg4My" +
  "/dvTSxKDGvJDWVAQqEGBgqihj4shLLEvVyEvPS9VzzSnORJQtKGHhcIxydQ3wi4/39nF0BkImhFm0AAAAAAAAAAAATiAABAQAAAAD////gAAAA" +
  "AP///+AAAAAA////4AAAAAAAAAAA/////wEA//////////8AAAAAAAAAAA==";

test("reads a compressed job configuration completely", () => {
  expect(readJobConfig(bytes(compressedConfig))).toEqual({
    name: "count",
    guarantee: "EXACTLY_ONCE",
    snapshotIntervalMillis: 5_000,
    autoScaling: false,
    suspendOnFailure: true,
    splitBrainProtection: true,
  });
  const damaged = bytes(compressedConfig);
  damaged.fill(0xff, 40, 80);
  expect(() => readJobConfig(damaged)).toThrow(MalformedError);
});

const versions = ["5.7.0", "5.5.0", "4.5.4"];

describe.each(versions)("data recorded from %s", (version) => {
  const jobs = recorded(version);
  const readRecord = (job: RecordedJob): ExecutionRecord => readExecutionRecord(bytes(job.record));

  test("recordToRestore clears the executed flag, adapts the quorum of a protected job, and changes nothing else", () => {
    for (const job of [jobs.protected, jobs.plain, jobs.broken, jobs.stopped]) {
      const before = readRecord(job);
      expect(before.executed).toBe(true);
      const restored = (target: RestoreTarget) => readExecutionRecord(recordToRestore(bytes(job.record), target));
      const withQuorum = (quorum: number) => ({ ...before, executed: false, quorumSize: before.quorumSize && quorum });
      expect(restored({ members: 1 })).toEqual({ ...before, executed: false });
      expect(restored({ members: 1, mostQuorum: 1 })).toEqual(withQuorum(1));
      expect(restored({ members: 9 })).toEqual(withQuorum(5));
      expect(restored({ members: 9, mostQuorum: 1 })).toEqual(withQuorum(5));
    }
    expect(readRecord(jobs.protected).quorumSize).toBeGreaterThan(0);
  });

  test("reads the configuration of a protected job", () => {
    expect(readJobConfig(bytes(jobs.protected.config))).toEqual({
      name: "counter",
      guarantee: "EXACTLY_ONCE",
      snapshotIntervalMillis: 1_000,
      autoScaling: true,
      suspendOnFailure: true,
      splitBrainProtection: true,
    });
  });

  test("reads the configuration of an unnamed job", () => {
    expect(readJobConfig(bytes(jobs.plain.config))).toEqual({
      name: undefined,
      guarantee: "NONE",
      snapshotIntervalMillis: 10_000,
      autoScaling: false,
      suspendOnFailure: true,
      splitBrainProtection: false,
    });
    expect(readJobConfig(bytes(jobs.stopped.config)).guarantee).toBe("AT_LEAST_ONCE");
  });

  test("reads the quorum and the last snapshot from the record of a running job", () => {
    const record = readRecord(jobs.protected);
    expect(record).toMatchObject({
      quorumSize: 1,
      suspension: undefined,
      executed: true,
      exportedSnapshotName: undefined,
    });
    expect(record.snapshot).toMatchObject({ stats: { snapshotId: record.snapshot!.id, keys: 13 } });
    expect(record.snapshot!.stats!.endedAt).toBeGreaterThan(record.snapshot!.stats!.startedAt);
  });

  test("reads no quorum for an unprotected job and no snapshot for a job without a guarantee", () => {
    expect(readRecord(jobs.plain)).toMatchObject({ quorumSize: 0, snapshot: undefined, suspension: undefined });
  });

  test("reads who suspended a job from both the record and the suspension cause", () => {
    expect(readRecord(jobs.stopped).suspension).toEqual({ by: "User" });
    expect(readSuspensionCause(bytes(jobs.stoppedCause))).toEqual({ by: "User" });
    const byEngine = {
      by: "Engine",
      cause: expect.stringMatching(/^java.lang.\w+: broken on purpose, password=\[red/),
    };
    expect(readRecord(jobs.broken).suspension).toEqual(byEngine);
    expect(readSuspensionCause(bytes(jobs.brokenCause))).toEqual(byEngine);
  });

  test("suspendedRecord produces the same bytes as the engine does for a suspension by the user", () => {
    const running = bytes(jobs.protected.record);
    const suspended = suspendedRecord(running);
    const flagAndTime = 1 + 8;
    const causeHex = (record: Buffer, length: number) =>
      record.subarray(-flagAndTime - length, -flagAndTime).toString("hex");
    const length = suspended.length - running.length + 4;
    expect(causeHex(suspended, length)).toBe(causeHex(bytes(jobs.stopped.record), length));
    expect(readExecutionRecord(suspended)).toEqual({ ...readExecutionRecord(running), suspension: { by: "User" } });
    expect(suspendedRecord(suspended)).toEqual(suspended);
  });

  test("reads from the metrics how many items each processor emitted to snapshots", () => {
    const members = readJobMetrics(bytes(jobs.protected.metrics));
    const emitted = members
      .flatMap((member) => member.measurements)
      .filter(({ metric, tags }) => metric === "emittedCount" && tags.get("ordinal") === "snapshot");
    expect(new Set(emitted.map(({ tags }) => tags.get("vertex")))).toEqual(
      new Set(["numbers", "map-stateful-keyed", "mapSink(out)"]),
    );
    const total = emitted.reduce((sum, { value }) => sum + value, 0);
    expect(total).toBeGreaterThan(0);
    expect(total % 13).toBe(0);
    expect(emitted[0]!.tags.get("job")).toBe(jobs.protected.id);
  });

  test("reads no measurements for a suspended job", () => {
    const measured = readJobMetrics(bytes(jobs.stopped.metrics)).flatMap((member) => member.measurements);
    expect(measured).toEqual([]);
  });
});

describe("damaged data", () => {
  const readers = { config: readJobConfig, record: readExecutionRecord, metrics: readJobMetrics } as const;
  const cases = versions.flatMap((version) =>
    Object.keys(readers).map((kind) => [version, kind as keyof typeof readers] as const),
  );

  test.each(cases)(
    "from %s: a truncated or modified %s is either parsed or reported as malformed",
    async (version, kind) => {
      const whole = bytes(recorded(version).protected[kind]);
      const change = fc.record({ at: fc.nat(whole.length - 1), to: fc.integer({ min: 0, max: 255 }) });
      const broken = fc.tuple(fc.integer({ min: 0, max: whole.length }), fc.array(change, { maxLength: 4 }));
      await fc.assert(
        fc.property(broken, ([length, changes]) => {
          const data = Buffer.from(whole);
          for (const { at, to } of changes) data[at] = to;
          try {
            readers[kind](data.subarray(0, length));
          } catch (error) {
            expect(error).toBeInstanceOf(MalformedError);
          }
        }),
        { numRuns: 500 },
      );
    },
  );

  test("metrics that would unpack to a gigabyte are malformed", () => {
    const whole = bytes(recorded("5.7.0").protected.metrics);
    // The list claims to have two billion members.
    const many = Buffer.from(whole);
    many.writeInt32BE(0x7fff_ffff, 8);
    expect(() => readJobMetrics(many)).toThrow(MalformedError);
  });
});

test("protectionChange changes only the protection flag", () => {
  const head = "00000000fffffffe01ffffd8ec00000003";
  expect(protectionChange(true).toString("hex")).toBe(`${head}000000007f7f017f7f0000000000000000`);
  expect(protectionChange(false).toString("hex")).toBe(`${head}000000007f7f007f7f0000000000000000`);
});

test("job IDs round-trip between numbers and the engine's text format", async () => {
  await fc.assert(
    fc.property(fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }), (id) => {
      expect(parseJobId(formatJobId(id))).toBe(id);
    }),
  );
  expect(formatJobId(0x0a1b_2c3d_0000_0001n)).toBe("0a1b-2c3d-0000-0001");
});
