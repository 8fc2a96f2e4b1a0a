/** Restores one map or job into a running cluster. Everything that can refuse it comes before the first write. */

import type { PartialRestoreResult } from "../../api/archive/result.ts";
import type { Task } from "../../api/archive/task.ts";
import type { ClusterMaps, ClusterView } from "../../engine/maps/client.ts";
import { withPlatformDates } from "../../engine/maps/convert-4x-dates-to-5x.ts";
import type { HeapClient } from "../../engine/metrics/heap-client.ts";
import { isPlatform } from "../../engine/server-version.ts";
import type { OpenCluster } from "../cluster/connection.ts";
import { type OnProgress, ProgressMeter } from "../cluster/progress-meter.ts";
import { totalsOf } from "../cluster/time-left.ts";
import type { Manifest } from "../format/manifest.ts";
import { streamCounts } from "../job/concurrency-limits.ts";
import { requireHeapRoom } from "./check-heap-room.ts";
import type { LocalCopy } from "./local-copy.ts";
import type { RestorablePart } from "./restorable-part.ts";
import { jobPart } from "./restore-one-job.ts";
import { mapPart } from "./restore-one-map.ts";

export interface RestoreContext {
  connect(signal: AbortSignal): Promise<OpenCluster>;
  readonly heaps: HeapClient;
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
  beforeFirstWrite?(): void;
}

type TargetCluster = Pick<Task<"restore-one">, "clusterId">;

export async function restorePart(
  task: Task<"restore-one">,
  copy: LocalCopy,
  context: RestoreContext,
): Promise<PartialRestoreResult> {
  const part = task.part === "job" ? await jobPart(copy, task) : await checkAndFetchMap(task, copy, context);
  using cluster = await context.connect(context.signal);
  const view = await requireTargetCluster(cluster, task, copy.manifest);
  const warnings = [...(await requireHeapRoom(cluster, [part], context.heaps)), ...(await part.check(cluster.maps))];
  warnings.push(...(await writeParts({ maps: cluster.maps, view }, [part], copy, context)));
  return { entries: countEntries([part]), warnings };
}

function countEntries(parts: readonly RestorablePart[]): number {
  return parts.flatMap(({ collections }) => collections).reduce((sum, each) => sum + each.entries, 0);
}

/**
 * Writes parts that have been fetched and checked.
 * @returns warnings for the user
 * @throws if `view` is outdated afterwards, and any error of a part
 */
export async function writeParts(
  { maps, view }: { readonly maps: ClusterMaps; readonly view: ClusterView },
  parts: readonly RestorablePart[],
  copy: LocalCopy,
  context: RestoreContext,
): Promise<string[]> {
  const { manifest } = copy;
  for (const schema of manifest.schemas) await maps.addSchema(schema);
  context.beforeFirstWrite?.();
  const options = {
    generation: copy,
    streams: streamCounts.restore,
    target: { members: view.members.length },
    signal: context.signal,
    meter: new ProgressMeter(
      "restoring",
      { ...totalsOf(parts.flatMap(({ collections }) => collections)), structures: 0 },
      context.onProgress,
    ),
    renew: isPlatform(view.engineVersion) && !isPlatform(manifest.engine.version) ? withPlatformDates : undefined,
  };
  const warnings: string[] = [];
  try {
    for (const part of parts) warnings.push(...(await part.write(maps, options)));
    // Other writers can explain a wrong count, so only an unchanged cluster shows that no entry was lost.
    if (String((await maps.readView()).members) !== String(view.members))
      throw new Error("the members changed during the restore");
  } catch (error) {
    // Writes that are still queued would undo the cleanup.
    maps.close();
    for (const part of parts) await cleanUp(view, part, context).catch(() => {});
    throw error;
  }
  return warnings;
}

/** The target is checked before the download too, so that a missing flag is reported at once. */
async function checkAndFetchMap(
  task: Task<"restore-one">,
  copy: LocalCopy,
  { connect, signal }: RestoreContext,
): Promise<RestorablePart> {
  const part = mapPart(copy.manifest, task);
  {
    using cluster = await connect(signal);
    await requireTargetCluster(cluster, task, copy.manifest);
    await part.check(cluster.maps);
  }
  await copy.fetch(part.collections);
  return part;
}

export async function requireTargetCluster(
  { maps }: OpenCluster,
  { clusterId }: TargetCluster,
  { engine }: Manifest,
): Promise<ClusterView> {
  const view = await maps.readView();
  if (view.clusterId !== clusterId) throw new Error("all members were replaced after the restore was requested");
  if (view.state !== "ACTIVE") throw new Error(`the cluster is ${view.state}, not ACTIVE`);
  if (isPlatform(engine.version) && !isPlatform(view.engineVersion))
    throw new Error(`the cluster runs ${view.engineVersion}, which cannot read a backup of ${engine.version}`);
  return view;
}

/** The cleanup must end within the pod's termination grace period. */
const cleanupMillis = 3_000;

async function cleanUp({ clusterId }: TargetCluster, part: RestorablePart, { connect }: RestoreContext): Promise<void> {
  if (!part.cleanUp) return;
  using cluster = await connect(AbortSignal.timeout(cleanupMillis));
  const view = await cluster.maps.readView();
  if (view.clusterId === clusterId && view.state === "ACTIVE") await part.cleanUp(cluster.maps);
}
