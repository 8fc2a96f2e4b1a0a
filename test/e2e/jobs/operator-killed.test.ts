/**
 * Kills the operator at each step of a deployment, an upgrade and a rollback. The first round kills it as soon as a step
 * is recorded, which is usually before the step's effect. The second kills it after a seeded delay, which is often after it.
 */
import process from "node:process";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { ensureImage } from "../../images/images.ts";
import { createRandom } from "../../sim/model/random.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { killAtEachStep } from "../support/jobs/jet-job-killing.ts";
import { rolloutMillis, testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import { sampleActiveJobs } from "../support/jobs/job-list-sampler.ts";
import {
  expectExactlyOnce,
  jetJobClusterSpec,
  type Switches,
  uploadVersionedJar,
  versionedSpec,
} from "../support/jobs/versioned-job.ts";
import { importEngineImage, testedEngines } from "../support/members/engines.ts";
import { testedCluster } from "../support/members/jet-clusters.ts";
import {
  launchOperatorProcess,
  type OperatorProcess,
  startOperatorProcess,
} from "../support/operator/operator-process.ts";
import { applyDefinitions, removeWithClusters, restrictedNamespace } from "../support/operator/operator-release.ts";

const namespace = "jet-e2e-job-killed";
const user = "killed-job-operator";
const version = testedEngines[0]!;
const { JET_TEST_SEED: chosenSeed = "1" } = process.env;
const random = createRandom(Number(chosenSeed));
const cluster = testedCluster(namespace, "orders");
/** Each kill costs an operator start and possibly the expiry of its lease. */
const killedRolloutMillis = 3 * rolloutMillis;

let flags: Readonly<Record<string, string>>;
let operator: OperatorProcess | undefined;
let reader: EngineClient;

beforeAll(async () => {
  await up({}, console.log);
  await importEngineImage(version);
  const image = await ensureImage("operator", console.log);
  await clusterHost.importImage(image.tar);
  flags = { "archive-image": image.reference };
  await applyDefinitions();
  await removeWithClusters(namespace);
  await restrictedNamespace(namespace);
  operator = await startOperatorProcess(user, namespace, flags);
  // The operator does not run in a pod here, so a NetworkPolicy could not admit it.
  await cluster.apply({ ...jetJobClusterSpec(version, 3), network: { policy: "None" } });
  await uploadVersionedJar(cluster, version);
  await cluster.ready(3);
  reader = await nextReader(undefined, connectionTarget(cluster, version));
});
afterAll(async () => {
  await operator?.kill();
  await removeWithClusters(namespace);
});

async function restartOperator(whileDown: () => Promise<void>): Promise<void> {
  await operator?.kill();
  await whileDown();
  operator = await launchOperatorProcess(user, namespace, flags);
}

const steps = (kind: string, names: readonly string[]) => names.map((name) => `${kind}/${name}`);
const submissionSteps = ["Preparing", "Submitting", "Verifying"];
const upgradeSteps = steps("Upgrade", [...submissionSteps, "Copying", "Canceling"]);

describe.each([
  { name: "at-once", longestDelayMillis: 0 },
  { name: "delayed", longestDelayMillis: 600 },
])("the JetJob $name", { timeout: killedRolloutMillis + rolloutMillis }, ({ name, longestDelayMillis }) => {
  const job = testedJob(cluster, name, () => operator);
  const plan = { job: name, restartOperator, delayMillis: () => random.between(0, longestDelayMillis) };
  afterAll(() => job.remove());

  /** Rolls out a version under kills, and checks that the engine never had two jobs. */
  async function rollOut(switches: Switches, finished: () => Promise<unknown>, expectedSteps: readonly string[]) {
    const sampler = await sampleActiveJobs(cluster);
    const spec = versionedSpec(name, { ...switches, stateBytes: 100_000 });
    const interrupted = await killAtEachStep(cluster, plan, () => job.apply(spec).then(finished)).finally(sampler.stop);
    const samples = await sampler.stop();
    expect(samples.filter((ids) => ids.length > 1)).toEqual([]);
    expect(samples.filter((ids) => ids.length === 1)).not.toEqual([]);
    // A short step may end before a delayed kill.
    const certainSteps = longestDelayMillis === 0 ? expectedSteps : expectedSteps.slice(0, 1);
    expect(interrupted).toEqual(expect.arrayContaining([...certainSteps]));
  }

  test("is deployed once", async () => {
    await rollOut({ version: "v1" }, () => job.ready(killedRolloutMillis), steps("Deploy", submissionSteps));
    await expectExactlyOnce(reader, name, ["v1"]);
  });

  test("is upgraded with no state lost and no result repeated", async () => {
    await rollOut({ version: "v2" }, () => job.ready(killedRolloutMillis), upgradeSteps);
    await expectExactlyOnce(reader, name, ["v1", "v2"]);
  });

  test("is rolled back with no state lost and no result repeated", async () => {
    const rolledBack = () => job.waitForPhase("RolledBack", killedRolloutMillis);
    const expectedSteps = [...upgradeSteps, ...steps("Rollback", submissionSteps)];
    await rollOut({ version: "broken", behavior: "FailAtStart" }, rolledBack, expectedSteps);
    await expectExactlyOnce(reader, name, ["v1", "v2"]);
  });
});
