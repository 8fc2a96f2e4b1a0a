import { createHash } from "node:crypto";
import { truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { zipSync } from "fflate";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { parse } from "yaml";
import type { JetJob, JetJobStatus } from "../../../../src/api/jetjob/jet-job.ts";
import { UsageError } from "../../../../src/cli/errors.ts";
import { splitSqlStatements } from "../../../../src/cli/sql/split-sql-statements.ts";
import { convertSqlScript } from "../../../../src/cli/submit/convert-sql-script.ts";
import { createProgressBar } from "../../../../src/cli/submit/progress-bar.ts";
import type { Terminal } from "../../../../src/cli/terminal-output-formatting.ts";
import { patchJobCommand } from "../../../../src/jetjob/core/plan/step/kubectl-commands.ts";
import { cluster, condition } from "../cluster-fixture.ts";
import { type ApiServer, apiServer, sendError } from "../fake-api-server.ts";
import { stalledStatus } from "../jetjob/job-fixture.ts";

const jar = Buffer.from(zipSync({ "shop/Main.class": Buffer.from("code") }));
const sink = "SINK INTO b SELECT * FROM a";
const allowed = { jobs: { allowJetJobs: true } };
const seed = 78;

let api: ApiServer;
beforeEach(async () => {
  api = await apiServer();
  api.objects["jetclusters"] = [cluster("orders", {}, allowed)];
  api.instead = ({ url }, response) => Boolean(url?.includes("dryRun") && response.end("{}"));
});
afterEach(() => api.stop());

function submit(file: string, content: string | Uint8Array, ...more: string[]) {
  writeFileSync(join(api.directory, file), content);
  return api.plugin("submit", "orders", join(api.directory, file), ...more);
}

test("names every statement that it refuses", async () => {
  const script = `INSERT INTO a VALUES (1, 2);\nCREATE JOB fill AS ${sink};\nALTER JOB fill SUSPEND;\nDROP JOB fill;`;
  expect((await submit("a.sql", script)).errors).toMatch(
    /line 1: "INSERT INTO", line 3: "ALTER JOB", line 4: "DROP JOB"/,
  );
});

describe("a JAR", () => {
  test("with a password among its arguments is refused, unless the user allows it for the operator too", async () => {
    const args = ["--", "orders", "--db-password=hunter2"];
    const refused = await submit("a.jar", jar, ...args);
    expect(refused).toMatchObject({
      code: 2,
      errors: expect.stringMatching(/argument 2: .*--secret.*--allow-passwords/),
    });
    expect([refused.errors.includes("hunter2"), api.requests]).toEqual([false, []]);
    const allowed = async (...more: string[]) =>
      parse((await submit("a.jar", jar, "--dry-run", "--allow-passwords", ...more)).printed).spec.acceptFindings;
    expect([await allowed(...args), await allowed()]).toEqual([["PlainPassword"], undefined]);
  });

  test("has a manifest in which arguments stay text, and which needs no cluster", async () => {
    const args = ["-n", "on", "0.9", "a: b\n$(HOME)"];
    const { printed } = await submit(
      "Fraud app-1.4.jar",
      jar,
      "--dry-run",
      "-o",
      "yaml",
      "-n",
      "shop",
      "--class=shop.Main",
      "--",
      ...args,
    );
    const sha256 = createHash("sha256").update(jar).digest("hex");
    expect(parse(printed, { version: "1.1" })).toMatchObject({
      metadata: { name: "fraud-app", namespace: "shop" },
      spec: {
        cluster: "orders",
        jar: { upload: "Fraud_app-1.4.jar", sha256, mainClass: "shop.Main", arguments: args },
      },
    });
    expect(api.requests).toEqual([]);
  });

  test.each([
    ["fraud-1.0-SNAPSHOT-jar-with-dependencies.jar", "fraud"],
    ["fraud-all.jar", "fraud"],
    ["top-10-items-2.1.jar", "top-10-items"],
    ["stage-2.jar", "stage-2"],
  ])("%s belongs to the JetJob %s", async (file, name) => {
    expect(parse((await submit(file, jar, "--dry-run")).printed).metadata).toEqual({ name });
  });

  test.each([
    ["is empty", "", "no ZIP archive"],
    ["is a web page", "<html><body>404 Not Found</body></html>", "no ZIP archive"],
    ["is cut off", jar.subarray(0, -5), "build it again"],
    ["has only sources", zipSync({ "Main.java": Buffer.from("text") }), "no compiled class"],
  ])("that %s is refused", async (_, content, message) => {
    expect(await submit("app.jar", content)).toMatchObject({ code: 2, errors: expect.stringContaining(message) });
    expect(api.requests).toEqual([]);
  });

  test("above the limit is refused without being read", async () => {
    const path = join(api.directory, "huge.jar");
    writeFileSync(path, "");
    truncateSync(path, 5e9);
    expect((await api.plugin("submit", "orders", path)).errors).toContain("5 GB, and the limit is 500 MB");
  });

  test.each([
    [{}, "does not allow JetJobs"],
    [{ ...allowed, resourceUpload: false }, "spec.resourceUpload"],
    [{ ...allowed, suspend: true }, "kubectl jet start orders"],
    [allowed, "a measurement of the members' heaps"],
  ])("is not uploaded to a cluster with %j", async (spec, message) => {
    api.objects["jetclusters"] = [cluster("orders", {}, spec)];
    expect(await submit("app.jar", jar)).toMatchObject({ code: 1, errors: expect.stringContaining(message) });
    expect(api.objects["jetjobs"]).toBeUndefined();
  });

  test.each([
    [403, 'cannot create resource "jetjobs"', "cannot create"],
    [400, 'strict decoding error: unknown field "spec.jar.upload"', "spec.jar.upload"],
  ])("is not uploaded if its JetJob would get the response %i", async (status, text, message) => {
    api.instead = ({ method }, response) => {
      if (method === "POST") sendError(response, status, "Rejected", text);
      return method === "POST";
    };
    expect(await submit("app.jar", jar)).toMatchObject({ code: 1, errors: expect.stringContaining(message) });
  });

  test("has a progress bar that fits into the terminal", () => {
    const written: string[] = [];
    const bar = createProgressBar({ columns: 35, printError: (text) => void written.push(text) } as Terminal, 60e6);
    bar.show(30e6);
    bar.end();
    expect(written).toEqual(["\rUploading 60 MB:  50% [=====     ]", "\n"]);
  });
});

describe("an SQL script", () => {
  const convert = (text: string) => convertSqlScript("a.sql", splitSqlStatements({ source: "a.sql", text }));

  test("becomes a JetJob for each job, with repeatable definitions", async () => {
    const script = `\ufeffDROP JOB IF EXISTS "First_Job"; drop mapping a;\r
create external mapping if not exists a TYPE IMap; -- a comment; with a semicolon
CREATE JOB IF NOT EXISTS "First_Job" OPTIONS ('processingGuarantee' = 'atLeastOnce', 'snapshotIntervalMillis' = '5000') AS ${sink};
CREATE VIEW v AS SELECT 1; CREATE JOB second OPTIONS ('initialSnapshotName' = 'it''s') ${sink}, v;
SHOW JOBS`;
    const { printed, errors } = await submit("a.SQL", script, "--dry-run", "-o=json");
    const mappings = ["CREATE OR REPLACE MAPPING a TYPE IMap", "CREATE OR REPLACE VIEW v AS SELECT 1"];
    const config = { processingGuarantee: "AtLeastOnce", snapshotIntervalSeconds: 5 };
    expect(JSON.parse(printed).items).toMatchObject([
      { metadata: { name: "first-job" }, spec: { sql: { mappings: mappings.slice(0, 1), statement: sink }, config } },
      {
        metadata: { name: "second" },
        spec: { sql: { mappings, statement: `${sink}, v` }, startFrom: { snapshot: "it's" } },
      },
    ]);
    expect(errors).toContain("line 5: the query is skipped");
  });

  test.each([
    [`CREATE JOB a AS ${sink}\nCREATE JOB b AS ${sink}`, "a semicolon is missing before CREATE in line 2"],
    ["SELECT 1", "has no CREATE JOB"],
    [`${sink};\nDELETE FROM a`, 'line 2: "DELETE FROM"'],
    [`DROP MAPPING other; ${sink}`, '"DROP MAPPING"'],
    [`INSERT INTO a VALUES (1, 2); CREATE JOB j AS ${sink}`, '"INSERT INTO"'],
    ["CREATE JOB j AS SELECT 1", "expected CREATE JOB name"],
    [`CREATE JOB j OPTIONS ('constructor' = '1') AS ${sink}`, "no option 'constructor'"],
    [`CREATE JOB j OPTIONS ('snapshotIntervalMillis' = '500') AS ${sink}`, "a multiple of 1000"],
    [`CREATE JOB a_b AS ${sink}; CREATE JOB "a-b" AS ${sink}`, "two jobs would have the name a-b"],
    [`CREATE JOB "größe" AS ${sink}`, "pass --name"],
    [`${"CREATE VIEW a AS SELECT 1;".repeat(33)}${sink}`, "spec.sql.mappings"],
    ["SHOW JOBS;".repeat(501), "the limit is 500"],
  ])("is refused with the reason: case %#", async (script, message) => {
    expect(await submit("a.sql", script)).toMatchObject({ code: 2, errors: expect.stringContaining(message) });
    expect(api.requests).toEqual([]);
  });

  test.each([
    ["'password' = 'hunter2'", 1],
    ["'basic.auth.user.info' = 'me:hunter2'", 1],
    [`'basic.auth.user.info' = '\${USER}:hunter2'`, 1],
    [`'basic.auth.user.info' = 'me:\${PASSWORD}'`, 0],
    ["'basic.auth.credentials.source' = 'USER_INFO'", 0],
    ["'connectionString' = 'mongodb://me:hunter2@db/shop'", 1],
    [`'connectionString' = 'mongodb://me:\${PASSWORD}@db/shop'`, 0],
    [`'jdbcUrl' = 'jdbc:mysql://\${HOST}/shop?password=hunter2'`, 1],
    ["'jdbcUrl' = 'jdbc:oracle:thin:me/hunter2@db'", 1],
    ["'jdbcUrl' = 'jdbc:sqlserver://db:1433;user=me@example.com'", 0],
    [`'sasl.jaas.config' = 'Login required password="hunter2";'`, 1],
    [`'sasl.jaas.config' = 'Login required password="&hunter2";'`, 1],
    [`'sasl.jaas.config' = 'Login required password="\${PASSWORD}";'`, 0],
    [`'password' = '\${PASSWORD}'`, 0],
    ["'fs.azure.account.key.shop.blob.core.windows.net' = 'hunter2'", 1],
  ])("with the option %s has %i passwords", (option, count) => {
    expect(convert(`CREATE MAPPING a TYPE Kafka OPTIONS (${option}); ${sink}`).passwordLines).toHaveLength(count);
  });

  test.each([
    [`${sink} WHERE note = 'password=x' OR secret = 'no' OR kind IN ('password', 'pin')`, 0],
    ["SINK INTO b SELECT * FROM TABLE(csv_file('s3a://me:hunter2@files'))", 1],
    ["SINK INTO b SELECT * FROM TABLE(csv_file('s3a://files', options => MAP['fs.s3a.secret.key', 'hunter2']))", 1],
  ])("with the job %s has %i passwords", (script, count) => {
    expect(convert(script).passwordLines).toHaveLength(count);
  });

  test("with a password is refused, unless the user allows it", async () => {
    const script = `CREATE DATA CONNECTION db TYPE JDBC OPTIONS ('password' = 'hunter2');
CREATE MAPPING a DATA CONNECTION db; ${sink}`;
    for (const flags of [[], ["--dry-run"]]) {
      const result = await submit("a.sql", script, ...flags);
      expect(result).toMatchObject({ code: 2, errors: expect.stringMatching(/line 1: .*--secret.*--allow-passwords/) });
      expect(JSON.stringify(result)).not.toContain("hunter2");
    }
    expect(api.requests).toEqual([]);
    expect((await submit("a.sql", script, "--dry-run", "--allow-passwords")).printed).toContain("hunter2");
  });

  test("gives each job only the definitions that it uses, directly or through others", () => {
    const { jobs, skipped, passwordLines } =
      convert(`CREATE TYPE early (next late); CREATE TYPE late; CREATE TYPE named;
CREATE DATA CONNECTION used TYPE JDBC; CREATE MAPPING public."m" (first early) DATA CONNECTION used OPTIONS ('t' = 'named');
CREATE DATA CONNECTION other TYPE JDBC OPTIONS ('password' = 'hunter2');
CREATE VIEW a AS SELECT * FROM m; CREATE MAPPING c TYPE IMap;
CREATE JOB first AS ${sink} WHERE x = 'other'; CREATE JOB second AS SINK INTO c VALUES (1, 1)`);
    const names = jobs.map(({ spec }) => spec.sql?.mappings?.map((text) => /[a-z]\S*/.exec(text)?.[0]).join(" "));
    expect(names).toEqual(['early late named used public."m" a', "c"]);
    expect([skipped.map(({ statement }) => statement.line), passwordLines]).toEqual([[3], []]);
  });

  test("keeps any literal, whatever separates the words", async () => {
    const gaps = fc.constantFrom(" ", "\n\t", "/* SINK ; */", " -- AS '\n");
    const property = fc.property(fc.string({ unit: "grapheme" }), gaps, (text, gap) => {
      const statement = `SINK INTO b VALUES ('${text.replaceAll("'", "''")}')`;
      expect(convert(["create", "job", "j", "as", statement].join(gap)).jobs).toMatchObject([
        { name: "j", spec: { sql: { statement } } },
      ]);
    });
    await fc.assert(property, { seed });
  });

  test("of arbitrary words has a job or gets a usage error", async () => {
    const word = fc.constantFrom(
      "CREATE JOB",
      "CREATE MAPPING",
      "DROP JOB",
      "SINK INTO",
      "AS",
      "OPTIONS (",
      "'a'='b'",
      ")",
      "j",
      ";",
    );
    const property = fc.property(fc.array(word), (words) => {
      try {
        return convert(words.join(" ")).jobs.length > 0;
      } catch (error) {
        return error instanceof UsageError;
      }
    });
    await fc.assert(property, { seed, numRuns: 500 });
  });
});

describe("the rollout", () => {
  const since = "2026-01-01T11:00:00Z";
  const ready = {
    conditions: [condition("Reconciling", "False", "UpToDate"), condition("Ready", "True", "Running", "It runs.")],
  };
  const rolledBack = {
    conditions: [condition("Stalled", "True", "RolledBack")],
    blockedBy: [
      { check: "RolledBack", observed: "the sink failed", needed: "a snapshot", remedy: "correct it", since },
    ],
  };

  /** Stores a JetJob, and gives it the next of these statuses whenever the plugin waits. */
  function existing(spec: object, ...statuses: JetJobStatus[]): JetJob {
    const metadata = { name: "totals", namespace: "shop", uid: "1", resourceVersion: "1", generation: 1 };
    const job = { metadata, spec: { cluster: "orders", ...spec } } as JetJob;
    api.objects["jetjobs"] = [job];
    api.whileWaiting = () => {
      if (statuses.length > 0) job.status = { observedGeneration: job.metadata.generation ?? 0, ...statuses.shift() };
    };
    api.whileWaiting();
    return job;
  }

  test("replaces only the program, and does not take the previous status for the result", async () => {
    const kept = { config: { snapshotIntervalSeconds: 3 }, deletionPolicy: "Retain" };
    const job = existing({ jar: { image: "a" }, ...kept }, ready, rolledBack);
    expect(await submit("totals.sql", sink)).toMatchObject({
      code: 1,
      errors: expect.stringContaining("the sink failed"),
    });
    expect(job.spec).toEqual({ cluster: "orders", sql: { statement: sink }, ...kept });
  });

  test("tries a program that was rolled back again", async () => {
    existing({ sql: { statement: sink } }, rolledBack, rolledBack, {
      ...ready,
      revisions: [{ revision: 3, jobId: "3", submittedAt: since }],
    });
    expect(await submit("totals.sql", sink)).toMatchObject({
      code: 0,
      printed: "JetJob shop/totals restarted\nIt runs.\nState: started empty.\n",
    });
  });

  test.each([
    [ready, {}, "State: kept, from the snapshot totals.r2."],
    [ready, { droppedState: "count" }, "State: partly dropped. That of count is gone"],
    [rolledBack, {}, "State: rolled back to revision 2, from the snapshot totals.r2."],
  ])("ends with what became of the state: case %#", async (status, more, text) => {
    const revisions = [{ revision: 2, jobId: "2", submittedAt: since, startedFrom: "totals.r2", ...more }];
    existing({ jar: { image: "a" } }, ready, { ...status, revisions });
    const { printed, errors } = await submit("totals.sql", sink);
    expect(printed + errors).toContain(text);
  });

  test.each([
    [{ ...ready, phase: "Stable" }, ["State: kept, from the deleted JetJob of this name."]],
    [rolledBack, null],
  ] as const)("does not take a deleted JetJob's first start for its own: case %#", async (status, lines) => {
    const revisions = [{ revision: 1, jobId: "1", submittedAt: since }];
    const job = existing({ jar: { image: "a" } }, ready, { ...status, revisions });
    Object.assign(job.metadata, { creationTimestamp: new Date(Date.parse(since) + 60_000).toISOString() });
    const { printed, errors } = await submit("totals.sql", sink);
    expect((printed + errors).match(/State: .*/g)).toEqual(lines);
  });

  test.each([
    [1, true],
    [2, false],
  ])("says whether an upgrade is untested if revision %i had the last input", async (lastInputRevision, isUntested) => {
    existing(
      { jar: { image: "a" } },
      { ...ready, revision: 1 },
      { ...ready, phase: "Stable", revision: 2, flow: { lastInputRevision } },
    );
    const { code, printed } = await submit("totals.sql", sink);
    expect([code, printed.includes("Input: revision 2")]).toEqual([0, isUntested]);
  });

  test("takes a script that recreates the job from its own snapshot for an ordinary upgrade", async () => {
    const job = existing({ jar: { image: "a" }, upgrade: { mode: "KeepState" } });
    const script = `DROP JOB totals WITH SNAPSHOT s; CREATE JOB totals OPTIONS ('initialSnapshotName' = 's') AS ${sink}`;
    await submit("a.sql", script, "--no-wait");
    expect(job.spec).toEqual({ cluster: "orders", sql: { statement: sink }, upgrade: { mode: "KeepState" } });
  });

  test("prints only its own warnings", async () => {
    existing({ jar: { image: "a" } }, ready, ready);
    const event = (reason: string, count: number) => ({
      metadata: { name: reason, namespace: "shop", resourceVersion: "1" },
      reason,
      message: "text",
      count,
    });
    const nextStatus = api.whileWaiting;
    api.objects["events"] = [event("CopyFailed", 1), event("InputMayBeSkipped", 1)];
    api.whileWaiting = () => {
      api.objects["events"] = [event("CopyFailed", 1), event("InputMayBeSkipped", 2)];
      nextStatus?.();
    };
    expect((await submit("totals.sql", sink)).errors).toBe("Warning: InputMayBeSkipped: text\n");
  });

  test("prints the error of a failed rollout once, although several events repeat it", async () => {
    const lastError = { at: since, revision: 2, message: "no such table" };
    const blockedBy = [{ ...rolledBack.blockedBy![0]!, observed: "revision 2 was rolled back: no such table" }];
    existing({ jar: { image: "a" } }, ready, { ...rolledBack, blockedBy, lastError });
    const next = api.whileWaiting;
    const messages = {
      JobFailed: "job 1 failed: no such table",
      NotStable: "no such table",
      InputMayBeSkipped: "other",
    };
    api.whileWaiting = () => {
      next();
      api.objects["events"] = Object.entries(messages).map(([reason, message]) => ({
        metadata: { name: reason, namespace: "shop", resourceVersion: "1" },
        involvedObject: { kind: "JetJob", name: "totals" },
        ...{ type: "Warning", reason, message },
      }));
    };
    const { code, errors } = await submit("totals.sql", sink);
    expect([code, errors.match(/no such table|InputMayBeSkipped/g)]).toEqual([
      1,
      ["no such table", "InputMayBeSkipped"],
    ]);
  });

  test("prints a warning whose event has expired, as do the other commands", async () => {
    const warned = { ...ready, warnings: [{ reason: "ResultsMayChange", message: "stage-at-risk" }] };
    existing({ jar: { image: "a" }, deletionPolicy: "Retain" }, warned, warned);
    expect((await submit("totals.sql", sink)).errors).toBe("Warning: ResultsMayChange: stage-at-risk\n");
    for (const command of [["status"], ["why"], ["why", "-o=json"]])
      expect(await api.plugin(...command, "jetjob/totals")).toMatchObject({
        code: 0,
        printed: expect.stringContaining("stage-at-risk"),
      });
    const { printed } = await api.plugin("check", "orders", "--skip=network,pings,image,operator");
    expect(printed).toMatch(/jetjobs\tPassed\t.*stage-at-risk/);
  });

  test("asks for a name before it replaces another main class", async () => {
    const manifest = Buffer.from("Manifest-Version: 1.0\r\nMain-Class: shop.Ref\r\n unds\r\n");
    const refunds = zipSync({ "META-INF/MANIFEST.MF": manifest, "shop/Refunds.class": Buffer.from("code") });
    const job = existing({ jar: { upload: "totals-1.0-orders.jar" } });
    const reachesUpload = expect.stringContaining("the upload needs");
    expect((await submit("totals-1.0-refunds.jar", refunds)).errors).toEqual(reachesUpload);
    job.metadata.annotations = { "jet-operator.io/main-class": "shop.Orders" };
    expect((await submit("totals-1.0-refunds.jar", refunds)).errors).toMatch(
      /shop.Orders.*shop.Refunds.*--name=totals/s,
    );
    expect((await submit("totals-1.0-refunds.jar", refunds, "--name=totals")).errors).toEqual(reachesUpload);
  });

  test("says that a running job does not depend on the remaining wait", async () => {
    const blockedBy = [{ check: "Verifying", observed: "job 1 is running", needed: "", remedy: "", since }];
    existing({ jar: { image: "a" } }, ready, { jobStatus: "RUNNING", blockedBy }, ready);
    expect((await submit("totals.sql", sink)).errors).toMatch(/job 1 is running.*Ctrl-C/);
  });

  test("prints the edit of the manifest beside a patch of startFrom", async () => {
    const startFrom = { snapshot: "it's {1}", token: "2" };
    const command = patchJobCommand(existing({}), { startFrom, suspend: false });
    existing(
      { jar: { image: "a" } },
      ready,
      stalledStatus("StateLost", command, `startFrom: {snapshot: "it's {1}", token: "2"}`),
    );
    const edit = /manifest.*(startFrom: .*)/.exec((await submit("totals.sql", sink)).errors)?.[1];
    expect(parse(`${edit}`)).toEqual({ startFrom: { snapshot: "it's {1}", token: "2" } });
  });

  test("reports that no operator reacts", async () => {
    expect(await submit("totals.sql", sink, "--timeout=2s")).toMatchObject({
      code: 1,
      errors: expect.stringContaining("NotSeenByOperator"),
    });
  });

  test("leaves a JetJob of another cluster alone", async () => {
    existing({ cluster: "payments" });
    expect((await submit("totals.sql", sink)).errors).toContain("runs in the cluster payments");
  });

  test.each([
    [
      "names the job that the SQL shell has started",
      [],
      { code: 0, printed: expect.stringContaining("jobName: Sum_1") },
    ],
    [
      "does not duplicate that job",
      ["--name=sum-1"],
      { code: 1, errors: expect.stringContaining("would run beside it") },
    ],
  ])("%s", async (_, earlierFlags, expected) => {
    api.instead = () => false;
    const script = `CREATE JOB Sum_1 AS ${sink}`;
    expect((await submit("a.sql", script, "--no-wait", ...earlierFlags)).code).toBe(0);
    api.objects["jetclusters"] = [
      cluster("orders", { jobs: [{ id: "1", name: "Sum_1", status: "RUNNING", protected: true }] }, allowed),
    ];
    expect(await submit("a.sql", script, "--no-wait", "-o", "yaml")).toMatchObject(expected);
  });
});
