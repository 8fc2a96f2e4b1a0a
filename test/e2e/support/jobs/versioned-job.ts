/** Runs test/sample-job/versioned as a JetJob, and checks the results that it writes to a map. */

import { expect } from "vitest";
import type { JetClusterSpecInput } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { until } from "../../../cluster/run.ts";
import { versionedJobJar } from "../../../images/sample-job.ts";
import type { EngineClient } from "../clients/clients.ts";
import type { EngineVersion } from "../members/engines.ts";
import type { TestedCluster } from "../members/jet-clusters.ts";
import { rolloutMillis } from "./jet-jobs.ts";
import { connectionTarget, smallSpec } from "./job-cluster.ts";
import { engineFamily, sampleJobArguments } from "./sample-job.ts";

export interface Switches {
  /** The label in each result. `main` appends the variable VERSION_SUFFIX to it. */
  readonly version: string;
  /** The name of the stateful stage. Defaults to `count`. */
  readonly stage?: string;
  /**
   * `FailAtStart` fails before its first snapshot. `FailOnRequest` fails while the map `failures` has the value `fail`
   * under the job's name. `Batch` writes three results and completes. `UnreliableSink` writes through the class of that
   * name. `ListSink` also appends the numbers to a list. The others describe what `main` does.
   */
  readonly behavior?:
    | "FailAtStart"
    | "FailOnRequest"
    | "UnreliableSink"
    | "ListSink"
    | "Batch"
    | "MainThrows"
    | "MainHangs"
    | "NoJob"
    | "TwoJobs";
  /** Numbers per second. Defaults to 10. */
  readonly rate?: number;
  /**
   * Gives the job event time, and adds the stage `lookup`, which takes this long for each number. The job is overloaded
   * if `rate * lookupMillis` exceeds 1,000. With 0, it has a watermark lag but keeps up.
   */
  readonly lookupMillis?: number;
  /** Makes the program call `newJob(pipeline)` without a `JobConfig`. */
  readonly plain?: boolean;
  /** The split-brain protection that the program sets. Defaults to true. */
  readonly protected?: boolean;
  readonly keys?: number;
  /** Adds this many small keys to the state at once. They cause no results. */
  readonly idleKeys?: number;
  /** The padding in each key's state. The size of a snapshot is `keys * stateBytes`. */
  readonly stateBytes?: number;
}

const jarConfigMap = { name: "versioned-job", key: "job.jar" };

/** A small cluster that accepts JetJobs, and does not wait a minute before it resumes one. */
export const jetJobClusterSpec = (version: EngineVersion, replicas: number) =>
  ({
    ...smallSpec(version),
    replicas,
    jobs: { allowJetJobs: true },
    splitBrain: { settleSeconds: 2 },
  }) satisfies JetClusterSpecInput;

/**
 * Stores the jar in the ConfigMap that `versionedSpec` refers to.
 * @returns the jar's path on this machine.
 */
export async function uploadVersionedJar(cluster: TestedCluster, version: EngineVersion): Promise<string> {
  const jar = await versionedJobJar(engineFamily(connectionTarget(cluster, version)), console.log);
  await cluster.kubectl("delete", "configmap", jarConfigMap.name, "--ignore-not-found");
  await cluster.kubectl("create", "configmap", jarConfigMap.name, `--from-file=${jarConfigMap.key}=${jar}`);
  return jar;
}

/** Returns the spec of a job that writes its results to the map with the job's name. */
export function versionedSpec(name: string, switches: Switches) {
  const jar = { configMap: jarConfigMap, arguments: sampleJobArguments({ name, map: name, rate: 10, ...switches }) };
  return { jar, config: { snapshotIntervalSeconds: 1 } };
}

/** Returns the smallest spec of that job: neither the manifest nor the program configures anything. */
export function plainSpec(name: string, switches: Switches) {
  return { jar: versionedSpec(name, { ...switches, plain: true }).jar };
}

export type ResultReader = Pick<EngineClient, "entries">;

interface Result {
  readonly number: number;
  /** False if the state of the number's key has missed a number or counted one twice. */
  readonly intact: boolean;
  /** When the source started at 0. It changes when the job starts without state. */
  readonly origin: number;
  readonly version: string;
  readonly writtenAt: number;
}

/** Returns all results in the order in which they were computed. */
export async function readResults(client: ResultReader, name: string): Promise<Result[]> {
  const results = (await client.entries(name)).map(([, value]) => {
    const [number, , verdict, origin, version = "", writtenAt] = String(value).split(":");
    return {
      number: Number(number),
      intact: verdict === "ok",
      origin: Number(origin),
      version,
      writtenAt: Number(writtenAt),
    };
  });
  return results.sort((a, b) => a.writtenAt - b.writtenAt);
}

interface History {
  /** The versions in the order in which they wrote. Two versions that ran together alternate in this list. */
  readonly versions: readonly string[];
  /** How often the job started without state, including the first time. */
  readonly emptyStarts: number;
  /** The numbers of results that were computed from damaged state, that are missing, and that were written again. */
  readonly wrong: number;
  readonly missing: number;
  readonly repeated: number;
}

function summarize(results: readonly Result[]): History {
  const origins = [...new Set(results.map(({ origin }) => origin))];
  const runs = origins.map(
    (origin) => new Set(results.filter((each) => each.origin === origin).map(({ number }) => number)),
  );
  const distinct = runs.reduce((sum, numbers) => sum + numbers.size, 0);
  const expected = runs.reduce((sum, numbers) => sum + [...numbers].reduce((a, b) => Math.max(a, b)) + 1, 0);
  return {
    versions: results.map(({ version }) => version).filter((version, index, all) => version !== all[index - 1]),
    emptyStarts: origins.length,
    wrong: results.filter(({ intact }) => !intact).length,
    missing: expected - distinct,
    repeated: results.length - distinct,
  };
}

/** Waits until this version has written ten more results, and summarizes everything that the job has written. */
export async function historyAfterProgress(client: ResultReader, name: string, version: string): Promise<History> {
  const since = Date.now();
  const isNew = (result: Result) => result.version === version && result.writtenAt >= since;
  const progressed = async () => {
    const results = await readResults(client, name);
    return results.filter(isNew).length >= 10 ? results : undefined;
  };
  const first = await until(`${version} of ${name} to write`, progressed, {
    timeoutMillis: rolloutMillis,
    everyMillis: 500,
  });
  // A map is not read atomically, so a result that is being written looks like a gap until a later read finds it.
  if (summarize(first).missing === 0) return summarize(first);
  const withoutGaps = async () => {
    const history = summarize(await readResults(client, name));
    return history.missing === 0 ? history : undefined;
  };
  return until("the gaps to close", withoutGaps, { timeoutMillis: 15_000 }).catch(() => summarize(first));
}

/**
 * Checks that the last of these versions is running, that they ran one after the other, and that no state was lost and
 * no result is missing or repeated.
 */
export async function expectExactlyOnce(
  client: EngineClient,
  name: string,
  versions: readonly string[],
): Promise<void> {
  const history = await historyAfterProgress(client, name, versions.at(-1) ?? "");
  expect(history).toEqual({ versions, emptyStarts: 1, wrong: 0, missing: 0, repeated: 0 });
}
