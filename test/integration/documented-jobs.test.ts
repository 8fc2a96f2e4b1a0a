/** Runs the manual's recipes for job authors, as they are printed. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { run } from "../cluster/run.ts";
import { codeBlocks, repositoryRoot } from "../unit/docs/pages.ts";
import { compileSnippet, documentedEngine } from "./compile-snippet.ts";
import { cancelIntoSnapshot, frugalJavaOptions, startKafkaRig } from "./kafka/kafka-rig.ts";
import { kafkaConnector } from "./kafka/local-kafka.ts";
import { engineJobs, jar, knownValue, signal } from "./launcher/deployments.ts";

const polling = { timeout: 120_000, interval: 500 };
const work = mkdtempSync(join(tmpdir(), "documented-jobs-"));
afterAll(() => rmSync(work, { recursive: true, force: true }));

const lastBlock = (page: string, heading: string) =>
  codeBlocks(`docs/guide/${page}`).findLast((block) => block.heading === heading)!.code;

test("the first job runs in the JVM of its main method", { timeout: 300_000 }, async () => {
  // Maven has no network here, so this builds the same folders.
  const engine = await documentedEngine();
  mkdirSync(join(work, "target/dependency"), { recursive: true });
  symlinkSync(engine, join(work, "target/dependency/hazelcast.jar"));
  const source = join(repositoryRoot, "examples/first-job/src/main/java/first/FirstJob.java");
  await run(["javac", "-proc:none", "-cp", engine, "-d", join(work, "target/classes"), source]);

  const command = lastBlock("deploying-jobs.md", "Running and debugging on your machine");
  const env = { ...process.env, JAVA_TOOL_OPTIONS: frugalJavaOptions.join(" ") };
  const job = spawn("bash", ["-c", `exec ${command}`], { cwd: work, env, stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(job, "exit");
  onTestFinished(async () => {
    job.kill("SIGKILL");
    await exited;
  });
  let output = "";
  job.stdout.on("data", (chunk) => {
    output += chunk;
  });
  await expect.poll(() => output, polling).toContain("v1 counted 10 events");
  expect(output).toContain("[127.0.0.1]:");
});

test("a job that fails on a record continues with its state once it rejects such records", {
  timeout: 600_000,
}, async () => {
  const { rig, stop } = await startKafkaRig({ size: 1, javaOptions: frugalJavaOptions });
  onTestFinished(stop);
  const prepare = async (code: string) => {
    const classes = await compileSnippet(code.replace("kafka:9092", "localhost:9092"), work);
    await run(["jar", "--create", "--file", `${classes}.jar`, "--main-class", "Snippet", "-C", classes, "."]);
    return await rig.prepare({
      spec: { jar, config: { processingGuarantee: "ExactlyOnce", snapshotIntervalSeconds: 3_600 } },
      imageFiles: { [jar.path]: `${classes}.jar` },
      libraries: [await kafkaConnector()],
    });
  };
  const documented = lastBlock("sources-and-sinks.md", "Records that cannot be parsed");
  await rig.command("kafka create amounts 1");
  await rig.command("kafka write amounts 1 5");
  const strict = await rig.submit(await prepare(documented.replace("return null;", "throw e;")));
  await expect.poll(() => rig.command("show totals"), polling).toBe("[all=5]");
  knownValue(await engineJobs.suspend(rig.target, strict, signal));
  await rig.waitFor(strict, "SUSPENDED");

  for (const value of ["five", "null", "7"]) await rig.command(`kafka write amounts 1 ${value}`);
  knownValue(await engineJobs.resume(rig.target, strict, signal));
  await expect.poll(async () => JSON.stringify(await rig.find(strict)), polling).toContain("NumberFormatException");
  await cancelIntoSnapshot(rig, strict, "failed");

  // With this factor, a job that read the first record again would reach 120 instead of 75.
  await rig.submit(await prepare(documented.replace("amount -> amount", "amount -> 10 * amount")), "failed");
  await expect.poll(() => rig.command("show totals"), polling).toBe("[all=75]");
  const rejected = async () => (await rig.command("show rejected")).slice(1, -1).split(", ").sort();
  await expect.poll(rejected, polling).toEqual(["0/1=five", "0/2="]);
});
