/**
 * `npm test` and the other test commands. The stages run in order, the cheap ones first, until one fails. Every run
 * writes a report, prints its slowest files, and ends with a line that counts the tests.
 */
import { tmpdir } from "node:os";
import process from "node:process";
import { canInstallPackages } from "../test/cluster/packages.ts";
import { newestKubernetes, oldestKubernetes } from "../test/cluster/paths.ts";
import { missingPrerequisites } from "../test/cluster/prerequisites.ts";
import { abortOnTerminationSignal, command, runStages, type Stage, StageFailed, together } from "./stages.ts";
import { testJava } from "./test/java.ts";
import { withLanes } from "./test/lanes.ts";
import { currentCommit, slowestFiles, writeReport } from "./test/report.ts";
import { countLine, type FileResult } from "./test/results.ts";
import { type SelectedPart, select, type Task, tasks } from "./test/selection.ts";
import { runSuite, type SuiteOptions } from "./test/suites.ts";
import { dependsOnEngine, needsBrowser, type Suite, tierOf } from "./test/tiers.ts";

const [task = "test", ...argv] = process.argv.slice(2) as [Task?, ...string[]];
const selected = selectOrExit();
const full = task === "test:full";
const { JET_TEST_ENGINES: engines = full ? "5.7.0,5.5.0,4.5.4" : "5.7.0", CI } = process.env;
const minute = 60_000;
/** On two cores, the end-to-end files need more than five hours for the newest engine alone. */
const fullSuiteMillis = 720 * minute;
const run = { task, commit: currentCommit(), startedAt: new Date(), files: [] as FileResult[] };
const { signal } = abortOnTerminationSignal();

// Members start faster with a class archive. The other tasks keep the class path of the public image.
if (task === "test:cluster") process.env["JET_TEST_CLASS_ARCHIVE"] ??= "1";
// The other tasks upgrade only from the newest release.
if (full) process.env["JET_TEST_RELEASES"] ??= "c5db8ac5,835acd9c,8b0364fd,71a99866,2ca03fd4";
if (full) process.env["JET_RESTART_CASES"] ??= "2000";

function selectOrExit(): SelectedPart[] {
  try {
    if (!Object.hasOwn(tasks, task)) throw new Error(`unknown task "${task}"; valid: ${Object.keys(tasks).join(", ")}`);
    return select(task, argv);
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    process.exit(2);
  }
}

async function suite(name: Suite, options: Omit<SuiteOptions, "signal">): Promise<void> {
  const { files, failure } = await runSuite(name, { ...options, signal });
  const used = options.env?.["JET_TEST_ENGINES"];
  run.files.push(...files.map((file) => ({ ...file, ...(used !== undefined && { engines: used }) })));
  if (failure) throw failure;
}

function stageFor({ part, files }: SelectedPart): Stage {
  switch (part) {
    case "check":
      return {
        name: "static checks",
        run: () => command(["node", "scripts/check.ts"], { signal, timeoutMillis: 15 * minute }),
      };
    case "java":
      return { name: "formatting and unit tests of the Java code", run: testJava };
    case "unit":
      return { name: "unit tests", run: () => suite("unit", { files, timeoutMillis: 20 * minute }) };
    case "sim": {
      const options = full
        ? { env: { JET_SIM_FULL: "1" }, timeoutMillis: fullSuiteMillis }
        : { timeoutMillis: 40 * minute };
      return { name: "simulation", run: () => suite("sim", { files, ...options }) };
    }
    case "integration":
      return { name: "integration tests with a real API server and real engines", run: () => integration(files) };
    case "e2e":
      return { name: `end-to-end tests on a real Kubernetes with engine ${engines}`, run: () => endToEnd(files) };
  }
}

/**
 * The integration tests use the oldest supported Kubernetes if it can be installed. The end-to-end tests use a recent
 * one.
 */
async function integration(files: readonly string[]): Promise<void> {
  const env = {
    ...((await canInstallPackages()) && { JET_KUBERNETES: oldestKubernetes }),
    // Without this variable each test picks the engines that it needs and leaves out its slowest variants.
    ...(full && { JET_TEST_ENGINES: engines }),
  };
  // Two processes, because these tests wait more than they compute.
  await suite("integration", {
    files,
    env,
    isolated: true,
    processes: 2,
    timeoutMillis: full ? fullSuiteMillis : 40 * minute,
  });
}

/**
 * Runs all files with the first engine. For each further engine, runs only the files that depend on the engine version.
 */
async function endToEnd(all: readonly string[]): Promise<void> {
  if (full) process.env["JET_KUBERNETES"] ??= newestKubernetes;
  await withLanes(all.length, signal, async () => {
    const failures: unknown[] = [];
    for (const [index, engine] of engines.split(",").entries()) {
      const files = index === 0 ? all : all.filter(dependsOnEngine);
      if (files.length === 0) break;
      const env = { JET_TEST_ENGINES: engine, JET_TEST_REST_SECONDS: full ? "300" : "60" };
      // Continue with the next engine after a failure, because its result may differ.
      await suite("e2e", { files, env, timeoutMillis: full ? fullSuiteMillis : 75 * minute }).catch(
        (error: unknown) => {
          failures.push(error);
        },
      );
      signal.throwIfAborted();
    }
    if (failures.length > 0) throw failures[0];
  });
}

function needsOlderSqlEngines({ part, files }: SelectedPart): boolean {
  return part === "integration" && (engines !== "5.7.0" || files.some((file) => tierOf(file) === "full"));
}

function downloadStage(parts: readonly SelectedPart[]): Stage {
  return {
    name: "download and build Kubernetes, the engine images and the operator image",
    async run() {
      // Imported lazily, so that a run without cluster tests does not load the whole test rig.
      const { prepareAllTests, prepareGeneratedJobs, prepareMainStory, prepareSqlEngines } = await import(
        "./test/downloads.ts"
      );
      const onlyStory = parts.every(({ files }) => files.every((file) => tierOf(file) === "quick"));
      await (onlyStory ? prepareMainStory : prepareAllTests)((line) => console.log(line));
      if (parts.some(({ files }) => files.some((file) => file.includes("/restarts/")))) {
        await prepareGeneratedJobs(engines.split(","));
      }
      if (full && parts.some(({ part }) => part === "e2e")) {
        const { ensureBinaries } = await import("../test/cluster/binaries.ts");
        await ensureBinaries(["kubernetes"], console.log, process.env["JET_KUBERNETES"] ?? newestKubernetes);
      }
      if (parts.some(needsOlderSqlEngines)) await prepareSqlEngines(console.log);
      if (parts.some(({ files }) => files.some((file) => file.endsWith("/flux.test.ts")))) {
        const { builtFlux } = await import("../test/cluster/binaries.ts");
        await builtFlux(console.log);
      }
      if (parts.some(({ files }) => files.includes("test/integration/archive/migration.test.ts"))) {
        const { plainEngineJar, sourceVersions } = await import("../test/migration/shop.ts");
        await Promise.all(sourceVersions.map(plainEngineJar));
      }
      if (parts.some(({ files }) => files.includes("test/integration/launcher/class-mistakes.test.ts"))) {
        const { relocate } = await import("../test/integration/launcher/relocate.ts");
        await relocate(tmpdir(), "Library");
      }
      if (parts.some(({ files }) => files.includes("test/integration/engine/tls-other-clients.test.ts"))) {
        const { installPythonClient } = await import("../test/integration/engine/python-client.ts");
        await installPythonClient();
      }
      if (parts.some(({ files }) => files.some(needsBrowser))) {
        const { installChromium } = await import("../test/browser/chromium.ts");
        await installChromium(console.log);
      }
    },
  };
}

/** @returns a notice if the cluster tests were left out. Only a plain `npm test` outside CI may leave them out. */
async function runSelected(): Promise<string | undefined> {
  const needsCluster = ({ part }: SelectedPart) => part === "integration" || part === "e2e";
  const nodeStages = selected.filter((part) => !needsCluster(part)).map(stageFor);
  const clusterParts = selected.filter(needsCluster);
  if (clusterParts.length === 0) return void (await runStages(nodeStages));
  const missing = await missingPrerequisites();
  if (missing.length === 0) {
    const first = [...nodeStages, downloadStage(clusterParts)];
    // After the static checks, no stage of `npm test` keeps two cores busy alone.
    const ordered = task === "test" && argv.length === 0 ? [...first.slice(0, 1), together(first.slice(1))] : first;
    return void (await runStages([...ordered, ...clusterParts.map(stageFor)]));
  }
  const why = `this machine lacks:\n${missing.map((one) => `  - ${one}`).join("\n")}`;
  if (task !== "test" || argv.length > 0) throw new StageFailed(`The cluster tests cannot run, because ${why}`);
  if (CI === "true") throw new StageFailed(`CI=true requires the test on a real Kubernetes, but ${why}`);
  await runStages(nodeStages);
  return `The test on a real Kubernetes did NOT run, because ${why}`;
}

let outcome: string | undefined;
try {
  outcome = await runSelected();
} catch (error) {
  if (!(error instanceof StageFailed)) throw error;
  outcome = error.message;
  process.exitCode = 1;
} finally {
  if (run.files.length > 0) {
    console.log(`\nSlowest files:\n${slowestFiles(run.files, 10).join("\n")}`);
    console.log(`Report: ${writeReport(run, "test-reports")}`);
  }
  if (outcome !== undefined) console.error(`\n${outcome}`);
  console.log(`\n${countLine(run.files)}`);
}
