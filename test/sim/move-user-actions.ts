import { jetClusterResource } from "../../src/api/jetcluster/group-version-resource.ts";
import { annotation } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import { exportedSnapshotMapName } from "./model/maps.ts";
import { clusterName } from "./stored-cluster.ts";
import type { World } from "./world.ts";

export const upgradeAcceptedCounter = "person: accepts to submit jobs again";
export const jobResubmittedCounter = "person: submits a job again";

/**
 * Simulates a user who, every few seconds from now on, follows the status instructions for a minor version upgrade and
 * does nothing else.
 */
export function followUpgrade(world: World): void {
  acceptUpgrade(world);
  resubmitJobs(world);
  world.timeline.after(5_000, () => followUpgrade(world));
}

function acceptUpgrade(world: World): void {
  const { cluster, counters } = world;
  const commands = (cluster?.status?.blockedBy ?? []).map(({ command }) => command).join(" ");
  const acceptValue = /accept=(\S+\/submit-again\S*)/.exec(commands)?.[1];
  if (acceptValue === undefined) return;
  counters.add(upgradeAcceptedCounter);
  accept(world, acceptValue);
}

export function accept({ api }: World, acceptValue: string): void {
  api.change("person", jetClusterResource, clusterName, ({ metadata, ...object }) => ({
    ...object,
    metadata: { ...metadata, annotations: { ...metadata.annotations, [annotation.accept]: acceptValue } },
  }));
}

/** Simulates a user who accepts `resume-jobs` whenever the status offers it. */
export function acceptResume(world: World): void {
  const offer = world.cluster?.status?.acceptances?.find(({ action }) => action === "resume-jobs");
  if (offer) accept(world, offer.value);
  world.timeline.after(5_000, () => acceptResume(world));
}

function resubmitJobs({ cluster, engine, counters, timeline, archiveTruth }: World): void {
  const subcluster = engine.largest;
  if (subcluster?.state !== "ACTIVE") return;
  for (const { name: id, snapshot } of cluster?.status?.jobsToSubmit ?? []) {
    const before = archiveTruth.stopped?.jobs.find((job) => job.id === id);
    const state =
      snapshot === undefined ? undefined : subcluster.maps.read(exportedSnapshotMapName(snapshot), subcluster.jobs);
    // The engine rejects a job name that is in use, and a snapshot that is missing or incomplete.
    if (!before || subcluster.jobs.get(id) || (state && state.size !== before.chunks + 1)) continue;
    subcluster.jobs.submit(before, subcluster.members.length);
    const at = { startedAt: timeline.now, endedAt: timeline.now };
    subcluster.jobs.get(id)!.snapshot = state && { id: (state.value as { snapshot: number }).snapshot, ...at };
    counters.add(jobResubmittedCounter);
    engine.startJobs(subcluster);
  }
}
