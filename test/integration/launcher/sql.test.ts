import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { enginesToTest } from "../engine/members.ts";
import { sqlEngines } from "../sql-engines.ts";
import { Deployments, deployer, engineJobs, hasSqlJobs, knownValue, signal } from "./deployments.ts";

const mapping = (name: string, more = "") =>
  `CREATE OR REPLACE MAPPING ${name} ${more} TYPE IMap OPTIONS ('keyFormat'='bigint', 'valueFormat'='bigint')`;
const ticks = (name: string) => `/* a view */ create or replace view ${name} AS SELECT * FROM TABLE(IMPOSE_ORDER(
  (SELECT v, TO_TIMESTAMP_TZ(v) AS ts FROM TABLE(generate_stream(50))), DESCRIPTOR(ts), INTERVAL '1' SECOND))`;
const numbers =
  "CREATE OR REPLACE VIEW numbers AS SELECT * FROM TABLE(IMPOSE_ORDER((SELECT v FROM TABLE(generate_stream(50))), DESCRIPTOR(v), 1))";
const mappings = [mapping("sums"), ticks("ticks"), ticks("tocks"), numbers];
const windows = "TABLE(TUMBLE(TABLE numbers, DESCRIPTOR(v), 100000))";
const keyedWindow = `SINK INTO sums SELECT window_end + k, COUNT(*) FROM (SELECT window_end, MOD(v, 3) AS k FROM ${windows}) GROUP BY window_end, k`;
const plain = "SINK INTO sums SELECT v, v FROM ticks";
const secret = { name: "LOGIN", valueFrom: { secretKeyRef: { name: "database", key: "login" } } };

/** A version without SQL jobs is replaced with the oldest one that has them. */
const versions = new Set(enginesToTest().map((version) => (hasSqlJobs(version) ? version : sqlEngines["5.4"]!)));

describe.each([...versions])("SQL on %s", (version) => {
  let rig: Deployments;

  beforeAll(async () => {
    rig = await Deployments.start({ version, size: 1 });
  });
  afterAll(() => rig?.[Symbol.asyncDispose]());

  const activeJobs = async () => (await rig.list()).filter(({ endedAt }) => endedAt === undefined);

  test.each([
    [["KeyedWindow"], keyedWindow],
    [["UnkeyedWindow"], `SINK INTO sums SELECT window_end, COUNT(*) FROM ${windows} GROUP BY window_end`],
    [["Join"], "SINK INTO sums SELECT a.v, b.v FROM ticks a JOIN tocks b ON a.ts = b.ts"],
    [[], "insert into sums values (1, 2)"],
  ])("the dry run finds the state %j and processes nothing", async (sqlState, statement) => {
    const { report } = await rig.prepare({ spec: { sql: { mappings, statement } } });
    expect(report.sqlState).toEqual(sqlState);
    expect(await activeJobs()).toEqual([]);
    expect(await rig.command("size sums")).toBe("0");
  });

  test("a job continues from an exported snapshot, whose vertices the dry run has reported", async () => {
    const config = { processingGuarantee: "AtLeastOnce", snapshotIntervalSeconds: 1 } as const;
    const { report } = await rig.prepare({ spec: { sql: { mappings, statement: keyedWindow }, config } });
    expect(report).toMatchObject({
      guarantee: "AT_LEAST_ONCE",
      snapshotIntervalMillis: 1_000,
      risks: [{ kind: "GeneratedStream" }],
    });
    const submit = async (marker: string, snapshot?: string) => {
      const submission = { ...report, name: "fraud", statement: keyedWindow, splitBrainProtection: false };
      knownValue(await deployer.submitSql(rig.target, { ...submission, marker, snapshot }, signal));
    };
    await submit("uid/1");
    const { id } = await rig.waitFor("uid/1", "RUNNING");
    await rig.lastSnapshot(id);
    knownValue(await engineJobs.suspend(rig.target, id, signal));
    await rig.waitFor(id, "SUSPENDED");
    const snapshot = await rig.lastSnapshot(id);
    const stateful = knownValue(await deployer.statefulVertices(rig.target, snapshot, signal));
    expect(stateful).toContainEqual(expect.stringContaining("Sliding-Window"));
    expect(report.vertices).toEqual(expect.arrayContaining([...stateful]));
    await rig.command(`export __jet.snapshot.${id}.${snapshot.dataMapIndex} it's.r2`);
    await rig.cancel(id);

    await submit("uid/2", "absent");
    await rig.cancel((await rig.waitFor("uid/2", "SUSPENDED")).id);
    await submit("uid/3", "it's.r2");
    const resumed = await rig.waitFor("uid/3", "RUNNING");
    await rig.lastSnapshot(resumed.id);
    await rig.cancel(resumed.id);
  });

  test("a batch statement completes with the default settings, and is refused with a guarantee", async () => {
    const sql = { mappings: [mapping("once")], statement: "INSERT INTO once VALUES (1,1),(2,2)" };
    const { report } = await rig.prepare({ spec: { sql } });
    const submission = { ...report, name: "fraud", statement: sql.statement, splitBrainProtection: true };
    knownValue(await deployer.submitSql(rig.target, { ...submission, marker: "uid/9", snapshot: undefined }, signal));
    await rig.waitFor("uid/9", "COMPLETED");
    expect(await rig.command("size once")).toBe("2");
    const { message } = await rig.reject({ spec: { sql, config: { processingGuarantee: "ExactlyOnce" } } });
    expect(message).toMatch(/EXACTLY_ONCE.*spec\.config\.processingGuarantee/);
  });

  test("variables are expanded only in literals, and their values stay text", async () => {
    const value = `ü'; DROP VIEW ticks; -- $1 \\ \${PLAIN}`;
    const view = `CREATE OR REPLACE VIEW texts AS /* it's \${ABSENT} */ SELECT 'a''\${LOGIN}|\${PLAIN}' AS "\${ABSENT}"`;
    await rig.prepare({
      spec: {
        sql: { mappings: [...mappings, view], statement: plain },
        pod: { env: [secret, { name: "PLAIN", value: "$(LOGIN)" }] },
      },
      secrets: { login: value },
    });
    const expected = `a'${value}|$(LOGIN)`;
    // The member's console may not be able to print non-ASCII characters.
    const query = `SELECT REPLACE("\${ABSENT}", U&'\\00fc', 'ue') FROM texts`;
    expect(await rig.command(`sql ${query}`)).toBe(`[${expected.replace("ü", "ue")}]`);
  });

  test("a dry run that an earlier attempt left is removed, but a user's job of that name is not", async () => {
    const attempt = { spec: { sql: { mappings, statement: plain } } };
    const leave = (snapshot: string) =>
      rig.command(
        `sql CREATE JOB "fraud.check" OPTIONS ('initialSnapshotName'='${snapshot}', 'suspendOnFailure'='true') AS ${plain}`,
      );
    await rig.prepare(attempt);
    await leave("jet-operator-dry-run-1");
    await rig.prepare(attempt);
    expect(await activeJobs()).toEqual([]);
    await leave("mine");
    expect((await rig.reject(attempt)).message).toContain("another job is named fraud.check");
    const [job] = await activeJobs();
    await rig.cancel(job!.id);
  });

  test.each([
    [
      "a mapping without OR REPLACE",
      [mapping("a"), "CREATE MAPPING b TYPE IMap"],
      plain,
      /mappings\[1\] begins with CREATE MAPPING, but/,
    ],
    ["two mappings in one", [`${mapping("a")}; DROP VIEW ticks`], plain, /mappings\[0\] must be a single statement/],
    [
      "an undefined variable",
      [mapping("a", `EXTERNAL NAME '\${PATH}'`)],
      plain,
      /mappings\[0\] uses \$\{PATH\}, which spec.pod.env/,
    ],
    [
      "a rejected mapping",
      [mapping("a").replace("'bigint'", `'\${LOGIN}'`)],
      plain,
      /mappings\[0\] was rejected: .*\[redacted\]/,
    ],
    ["a query", [], "SELECT * FROM ticks", /statement begins with SELECT \*, but must begin with SINK INTO/],
    ["two statements", [], `${plain}; ${plain}`, /statement must be a single statement/],
    [
      "an unknown column",
      mappings,
      "SINK INTO sums\nSELECT v, absent FROM ticks",
      /statement was rejected: From line 2, column 11 .*'absent' not found/,
    ],
    ["a syntax error", mappings, "SINK INTO sums SELECT 1 FROM )", /statement was rejected: .*line 1, column \d+/],
  ])("%s is reported", async (_, mappings, statement, expected) => {
    const { exitCode, message, log } = await rig.reject({
      spec: { sql: { mappings, statement }, pod: { env: [secret] } },
      secrets: { login: "open'sesame" },
    });
    expect(message).toMatch(expected);
    expect(exitCode).toBe(1);
    expect(log).not.toContain("sesame");
    expect(await activeJobs()).toEqual([]);
  });
});
