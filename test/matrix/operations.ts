/** The columns of the matrix. Each operation does what a user would, and resolves when the cluster is Ready again. */

import { setTimeout as sleep } from "node:timers/promises";
import { backupContents } from "../../src/api/archive/listings.ts";
import type { JetCluster } from "../../src/api/jetcluster/jet-cluster.ts";
import { startFromPatch } from "../../src/api/jetjob/start-from.ts";
import { engineCapabilities } from "../../src/jetcluster/core/model/spec/engine-capabilities.ts";
import { until } from "../cluster/run.ts";
import { runSuggestedCommand } from "../e2e/support/jobs/job-cluster.ts";
import { deleteMemberPods } from "../e2e/support/members/delete-member-pods.ts";
import { importEngineImage, newestEngine } from "../e2e/support/members/engines.ts";
import { condition, startMillis, type TestedCluster } from "../e2e/support/members/jet-clusters.ts";
import { runPlugin } from "../e2e/support/operator/plugin-from-source.ts";
import type { Passage } from "./cells.ts";
import { migrate } from "./migration.ts";
import type { SmallRows } from "./small-rows.ts";

/** The operator has refused an operation for lack of memory, and the request has been withdrawn. */
export class Refusal extends Error {}

/** What an operation needs from the jobs that go through it. */
export type RestartedJobs = Pick<SmallRows, "suspendAndResume" | "upgradeJetJobs" | "replaceJetJobState"> &
  Partial<Pick<SmallRows, "checkCopy">>;

export interface Operation {
  readonly name: string;
  readonly passage: Passage;
  /** @throws Refusal */
  run(cluster: TestedCluster, rows?: RestartedJobs): Promise<unknown>;
}

/** In the order in which they run. The upgrade is last, because it applies only to older engines and replaces them. */
export const operations: readonly Operation[] = [
  { name: "job-suspension", passage: "Live", run: async (_, rows) => await rows?.suspendAndResume() },
  { name: "job-upgrade", passage: "Live", run: async (_, rows) => await rows?.upgradeJetJobs() },
  { name: "settings", passage: "Live", run: changeSettings },
  { name: "eviction", passage: "Live", run: evict },
  { name: "rolling-update", passage: "Live", run: roll },
  { name: "scale-up", passage: "Live", run: (cluster) => scale(cluster, 5) },
  { name: "scale-down", passage: "Live", run: (cluster) => scale(cluster, 5).then(() => scale(cluster, 3)) },
  { name: "backup", passage: "Live", run: backUp },
  { name: "map-restore", passage: "Live", run: restoreMaps },
  { name: "job-restore", passage: "Live", run: restoreJobs },
  { name: "job-from-copy", passage: "Live", run: startJobsFromCopy },
  { name: "restore", passage: "Backup", run: restore },
  { name: "suspended-restore", passage: "Backup", run: restoreSuspended },
  { name: "migration", passage: "Live", run: migrate },
  { name: "stop-and-start", passage: "Archive", run: stopAndStart },
  { name: "delete-pods", passage: "Archive", run: deletePods },
  { name: "engine-upgrade", passage: "Archive", run: upgrade },
];

export function patchSpec({ api, path }: TestedCluster, spec: object): Promise<unknown> {
  return api.request("PATCH", path, { spec }, "application/merge-patch+json");
}

function blocker({ metadata, status }: JetCluster, check: string) {
  if (status?.observedGeneration !== metadata.generation) return undefined;
  return status?.blockedBy?.find((each) => each.check === check);
}

function isSettled(now: JetCluster): boolean {
  const { metadata, spec, status } = now;
  const hasAllMembers = [status?.readyMembers, status?.updatedMembers, status?.members?.length].every(
    (count) => count === spec.replicas,
  );
  const isIdle = status?.observedGeneration === metadata.generation && !status?.operation;
  return isIdle && hasAllMembers && condition(now, "Ready")?.status === "True";
}

const settle = (cluster: TestedCluster) => cluster.waitFor("Ready without an operation", isSettled);

/** Edits the spec and waits for the result. If the operator refuses, it applies `undo`. */
async function change(
  cluster: TestedCluster,
  spec: object,
  undo: object,
  isDone: (now: JetCluster) => boolean,
): Promise<void> {
  await patchSpec(cluster, spec);
  const hasEnded = (now: JetCluster) =>
    (isSettled(now) && isDone(now)) || blocker(now, "NotEnoughMemory") !== undefined;
  const refusal = blocker(await cluster.waitFor(JSON.stringify(spec), hasEnded, 2 * startMillis), "NotEnoughMemory");
  if (!refusal) return;
  await patchSpec(cluster, undo);
  await settle(cluster);
  throw new Refusal(refusal.observed);
}

async function scale(cluster: TestedCluster, replicas: number): Promise<void> {
  await change(cluster, { replicas }, { replicas: (await cluster.read()).spec.replicas }, () => true);
}

async function roll(cluster: TestedCluster): Promise<void> {
  const { spec, status, metadata } = await settle(cluster);
  const labeled = (roll: string | null) => ({ podMetadata: { labels: { roll } } });
  const old = new Set(status?.members?.map(({ uuid }) => uuid));
  const areAllNew = (now: JetCluster) => now.status?.members?.every(({ uuid }) => !old.has(uuid)) === true;
  await change(
    cluster,
    labeled(String(metadata.generation)),
    labeled(spec.podMetadata?.labels?.["roll"] ?? null),
    areAllNew,
  );
}

/** Gives a map of the data rows a limit that it never reaches, which renews its records, and then reverts that. */
async function changeSettings(cluster: TestedCluster): Promise<void> {
  const uuids = ({ status }: JetCluster) => String(status?.members?.map(({ uuid }) => uuid));
  const before = await settle(cluster);
  const withEviction = (eviction: object | null) => ({
    config: { hazelcast: { map: { "getMap-OBJECT": { eviction } } } },
  });
  const limited = withEviction({ "eviction-policy": "LRU", size: 100_000_000 });
  await change(cluster, { ...limited, logLevel: "WARN" }, { ...withEviction(null), logLevel: null }, () => true);
  await change(cluster, { ...withEviction(null), logLevel: null }, {}, () => true);
  const { settingsInPlace } = engineCapabilities(before.status?.version ?? "", "OpenSource");
  if (settingsInPlace && uuids(await cluster.read()) !== uuids(before)) throw new Error("members have restarted");
}

/** Evicts a member other than the master, which leaves in the rolling update. Like a drain, it retries. */
async function evict(cluster: TestedCluster): Promise<void> {
  const { pod = "", uuid } = (await settle(cluster)).status?.members?.find(({ master }) => !master) ?? {};
  const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name: pod } };
  const attempt = () =>
    cluster.api.request("POST", `${cluster.at("pods", pod)}/eviction`, eviction).catch(async (error: unknown) => {
      const memory = condition(await cluster.read(), "MemorySafe");
      if (memory?.reason === "NotEnoughMemory") return new Refusal(memory.message);
      throw error;
    });
  const response = await until(`the eviction of ${pod}`, attempt, { timeoutMillis: startMillis, everyMillis: 2_000 });
  if (response instanceof Refusal) throw response;
  const isReplaced = ({ status }: JetCluster) =>
    status?.members?.some((member) => member.pod === pod && member.uuid && member.uuid !== uuid) === true;
  await cluster.waitFor(`a new ${pod}`, (now) => isSettled(now) && isReplaced(now));
}

function plugin({ name, namespace }: TestedCluster, command: string, ...args: readonly string[]): Promise<string> {
  return runPlugin(namespace, ...command.split(" "), name, ...args);
}

/** @returns the backup's ID */
async function backUp(cluster: TestedCluster): Promise<string> {
  const output = await plugin(cluster, "backup create");
  return output.match(/(?<![\w-])backup-\d+\b/)?.[0] ?? output;
}

async function restore(cluster: TestedCluster): Promise<void> {
  await plugin(cluster, "backup restore", await backUp(cluster));
  await settle(cluster);
}

/** Replaces the maps of the data rows, which no job writes to. */
async function restoreMaps(cluster: TestedCluster): Promise<void> {
  const id = await backUp(cluster);
  const { maps } = backupContents.parse(JSON.parse(await plugin(cluster, "backup list", id, "-o", "json")));
  for (const { name } of maps.filter(({ name }) => name.startsWith("getMap"))) {
    await plugin(cluster, "backup restore", id, `--map=${name}`, "--replace").catch((error: unknown) => {
      throw String(error).includes("NotEnoughMemory") ? new Refusal(String(error)) : error;
    });
  }
}

async function restoreJobs(cluster: TestedCluster, rows?: RestartedJobs): Promise<void> {
  let id: string | undefined;
  await rows?.replaceJetJobState(async (job) => {
    id ??= await backUp(cluster);
    return startFromPatch(
      JSON.parse(await plugin(cluster, "backup restore", id, `--job=${job}`, "-o", "json")).startFrom,
    );
  });
}

async function startJobsFromCopy(cluster: TestedCluster, rows?: RestartedJobs): Promise<void> {
  let name: string | undefined;
  await rows?.replaceJetJobState(async () => {
    name ??= await backUp(cluster);
    return startFromPatch({ token: name, copy: { cluster: cluster.name, name, original: "Gone" } });
  });
}

async function restoreSuspended(cluster: TestedCluster): Promise<void> {
  await plugin(cluster, "backup restore", await backUp(cluster), "--suspend-jobs");
  const running = (await settle(cluster)).status?.jobs?.find(({ status }) => status === "RUNNING");
  if (running) throw new Error(`the job ${running.name} runs before it was resumed`);
  await plugin(cluster, "accept", "resume-jobs");
  await cluster.waitFor(
    "all jobs to run",
    ({ status }) => status?.jobs?.some((job) => job.status === "SUSPENDED") !== true,
  );
}

/**
 * Waits for a stop, and accepts the data about which it asks. The acceptance is withdrawn afterwards, because it removes
 * that data from `status.notKept`, by which the next column is judged.
 */
async function acceptingNamedLosses(cluster: TestedCluster, what: string, isDone: (now: JetCluster) => boolean) {
  const isAsking = (now: JetCluster) => blocker(now, "DataWouldBeLost") !== undefined;
  const seen = await cluster.waitFor(`${what} or its question`, (now) => isDone(now) || isAsking(now));
  if (!isAsking(seen)) return;
  // `lossesNamedBefore` reads the status once a second.
  await sleep(3_000);
  const { mayLose = [] } = seen.spec.losslessRestart;
  const named = (seen.status?.notKept ?? []).map(({ kind, name }) => `${kind}/${name}`);
  await patchSpec(cluster, { losslessRestart: { mayLose: [...mayLose, ...named] } });
  await cluster.waitFor(what, isDone);
  await patchSpec(cluster, { losslessRestart: { mayLose } });
}

async function stopAndStart(cluster: TestedCluster): Promise<void> {
  await patchSpec(cluster, { suspend: true });
  const isStopped = (now: JetCluster) => condition(now, "Suspended")?.status === "True";
  try {
    await acceptingNamedLosses(cluster, "the stop", isStopped);
  } finally {
    await patchSpec(cluster, { suspend: false });
  }
  await settle(cluster);
}

/** The rows are only seconds old, and `status.notKept` is refreshed every ten minutes, or in the background after any edit. */
async function deletePods(cluster: TestedCluster): Promise<void> {
  const { spec } = await cluster.read();
  await patchSpec(cluster, { deletion: { timeoutSeconds: (spec.deletion.timeoutSeconds ?? 600) + 1 } });
  await settle(cluster);
  await sleep(15_000);
  await deleteMemberPods(cluster);
  await settle(cluster);
}

/** @returns what the operator warned about beforehand */
async function upgrade(cluster: TestedCluster): Promise<string> {
  await importEngineImage(newestEngine);
  await patchSpec(cluster, { version: newestEngine });
  const isUpgraded = (now: JetCluster) => isSettled(now) && now.status?.version === newestEngine;
  const question = (now: JetCluster) => blocker(now, "MinorVersionChanged");
  const asked = question(
    await cluster.waitFor(
      "the upgrade or its question",
      (now) => isUpgraded(now) || (question(now) ?? blocker(now, "DataWouldBeLost")) !== undefined,
    ),
  );
  if (asked) await runSuggestedCommand(asked.command);
  await acceptingNamedLosses(cluster, "the upgrade", isUpgraded);
  return asked?.observed ?? "";
}
