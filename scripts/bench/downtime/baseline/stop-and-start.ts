/** Stops the cluster with an archive, and starts it from that archive. */

import { randomBytes } from "node:crypto";
import type { ArchiveResult } from "../../../../src/api/archive/result.ts";
import { childNames, port } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { mapStoresFromSpec } from "../../../../src/api/jetcluster/maps/detect-map-stores.ts";
import { createEngineJobs } from "../../../../src/engine/jobs/client.ts";
import { createEngineRest } from "../../../../src/engine/rest/client.ts";
import { archiveJob } from "../../../../src/jetcluster/core/desired/archive/archive-job.ts";
import type { PlannedTask } from "../../../../src/jetcluster/core/desired/archive/fields-from-spec.ts";
import type { DesiredContext } from "../../../../src/jetcluster/core/desired/desired-state-inputs.ts";
import { parseEngineFiles } from "../../../../src/jetcluster/core/desired/engine-config/detect-full-restart-changes.ts";
import { configFacts } from "../../../../src/jetcluster/core/desired/engine-config/extract-safety-settings.ts";
import { engineFiles } from "../../../../src/jetcluster/core/desired/engine-config/render-config-files.ts";
import { clientService } from "../../../../src/jetcluster/core/desired/services.ts";
import { copyIn } from "../../../../test/archive-tasks.ts";
import { poll, unwrap } from "../../job-upgrade/engine-control.ts";
import { type Member, pollMillis } from "../engine-watcher.ts";
import { type Baseline, desiredContext } from "./baseline-context.ts";
import { setReplicas, withEvictionsBlocked, writeTemplate } from "./change-members.ts";
import { type HelperJob, startHelper } from "./helper-job.ts";

const commands = createEngineJobs();
const rest = createEngineRest();

export function stopAndStart(baseline: Baseline, members: readonly Member[]): Promise<void> {
  const { engine, signal } = baseline;
  return withEvictionsBlocked(baseline, async () => {
    await start(baseline, await stop(baseline, members), {});
    const ids = await engine.waitForJobs("SUSPENDED");
    await Promise.all(ids.map(async (id) => unwrap(await commands.resume(engine.target(), id, signal))));
    baseline.begin("resume jobs");
    await setClientAccess(baseline, "open");
  });
}

/** Afterward, the state of each job is in an exported snapshot with the job's name. */
export function restartWithNewVersion(baseline: Baseline, members: readonly Member[]): Promise<void> {
  return withEvictionsBlocked(baseline, async () => {
    const archive = await stop(baseline, members);
    await writeTemplate(baseline);
    await start(baseline, archive, { asSnapshots: true });
    await setClientAccess(baseline, "open");
  });
}

/**
 * Suspends all jobs at once. That is safe, because their snapshots together stay far below the size at which the
 * engine loses entries (docs/design/results.md#snapshot-check).
 */
async function stop(baseline: Baseline, members: readonly Member[]): Promise<ArchiveResult> {
  const { engine, signal } = baseline;
  const save = await startSave(baseline, members);
  const ids = await engine.waitForJobs("RUNNING");
  await Promise.all(ids.map(async (id) => unwrap(await commands.suspend(engine.target(), id, signal))));
  baseline.begin("suspend jobs");
  await engine.waitForSuspension();
  baseline.begin("quiesce");
  await setClientAccess(baseline, "closed");
  await makePassive(baseline);
  baseline.begin("save");
  const archive = await waitForResult(save);
  const states = (await engine.readHealth(members)).map(({ clusterState }) => clusterState);
  if (states.some((state) => state !== "PASSIVE")) throw new Error(`after the save, the members report ${states}`);
  await setReplicas(baseline, 0);
  baseline.begin("stop members");
  const areGone = async () => engine.memberPods().length === 0 || undefined;
  await poll("the members' pods to be gone", { everyMillis: pollMillis.short, signal }, areGone);
  baseline.begin("prepare start");
  return archive;
}

/** Resolves when the pod is ready. It asks the pod itself, because the kubelet's probe reports that later. */
async function startSave(baseline: Baseline, members: readonly Member[]): Promise<HelperJob> {
  const declared = configFacts(parseEngineFiles(engineFiles(desiredContext(baseline))))?.declared;
  const nonce = randomBytes(8).toString("hex");
  const save = await startArchiveJob(baseline, members, { kind: "save", nonce, ...(declared && { declared }) });
  baseline.begin("start save pod");
  await save.waitFor("its readiness", pollMillis.long, async ({ address }) => {
    if (address === undefined) return undefined;
    const response = await fetch(`http://${address}:${port.archiveHealth}/readyz`, {
      signal: AbortSignal.timeout(2_000),
    });
    await response.text();
    return response.ok || undefined;
  });
  return save;
}

async function makePassive({ engine, signal }: Baseline): Promise<void> {
  const { address, clusterName } = engine.target();
  const change = { clusterName, to: "PASSIVE", deadlineMillis: 10_000 } as const;
  await poll("the cluster to be PASSIVE", { everyMillis: pollMillis.long, signal }, async () => {
    const { state } = unwrap(await rest.changeState(address, change, signal));
    return state === "PASSIVE" || undefined;
  });
}

async function start(
  baseline: Baseline,
  archive: ArchiveResult,
  how: Pick<PlannedTask<"restore">, "asSnapshots">,
): Promise<void> {
  const { cluster, engine } = baseline;
  const { replicas } = cluster.requested().spec;
  const { generation, nonce, digest } = archive;
  await setReplicas(baseline, replicas);
  baseline.begin("start members");
  const members = await engine.waitForMembers(replicas);
  const restore = await startArchiveJob(baseline, members, { kind: "restore", generation, nonce, digest, ...how });
  baseline.begin("restore");
  await waitForResult(restore);
  baseline.begin("finish restore");
  await engine.waitForMembers(replicas);
}

/** Each Job has its own name, so that it need not wait for the deletion of one whose pod has already ended. */
function startArchiveJob(
  baseline: Baseline,
  members: readonly Member[],
  task:
    | Pick<PlannedTask<"save">, "kind" | "nonce" | "declared">
    | Omit<PlannedTask<"restore">, "clusterName" | "members">,
): Promise<HelperJob> {
  const context = desiredContext(baseline);
  const running = {
    clusterName: baseline.cluster.handle.name,
    mapStores: mapStoresFromSpec(context.cluster.spec),
    size: members.length,
    members: members.map(({ address }) => address),
  };
  const job = archiveJob(context, { run: task, task: { ...task, ...running } });
  const name = `${job.metadata?.name}-${baseline.nextAttempt()}`;
  return startHelper(baseline, { ...job, metadata: { ...job.metadata, name } });
}

async function waitForResult(job: HelperJob): Promise<ArchiveResult> {
  const message = await job.waitFor("its result", pollMillis.short, async ({ result }) => result);
  const result = copyIn(message);
  if (!result) throw new Error(`the archive Job succeeded, but its result "${message}" cannot be read`);
  return result;
}

async function setClientAccess(baseline: Baseline, clientAccess: DesiredContext["clientAccess"]): Promise<void> {
  const { api, at, name } = baseline.cluster.handle;
  const selector = clientService({ ...desiredContext(baseline), clientAccess }).spec?.selector;
  const patch = [{ op: "replace", path: "/spec/selector", value: selector }];
  await api.request("PATCH", at("services", childNames(name).clientService), patch, "application/json-patch+json");
}
