import type { Engine } from "./engine.ts";
import type { Island } from "./island.ts";

/** How often the master scans job records and cleans up data that belongs to no job. */
const scanMillis = 5_000;

/** Tries to start all waiting jobs. A restored job needs its snapshot to be present in the cluster. */
export function startWaitingJobs(engine: Engine, island: Island): void {
  const started = island.jobs.start(island.members.length, (job) => !job.restored || island.maps.hasSnapshotOf(job));
  for (const job of started) {
    engine.onJobStart(job, island);
    job.restored = false;
    island.maps.started(job);
  }
}

/**
 * Called after a direct write to Jet's internal maps. At its next scan, the master finds the records that are visible
 * to it.
 */
export function recordsChanged(engine: Engine, island: Island): void {
  if (island.scanning) return;
  island.scanning = true;
  const { timeline } = engine;
  timeline.after(scanMillis - ((timeline.now - island.since) % scanMillis), () => {
    island.scanning = false;
    if (!engine.islands.includes(island)) return;
    if (island.state === "ACTIVE") {
      scanJobRecords(engine, island);
      island.maps.cleanUp(island.jobs);
    }
    if (island.maps.untaken.length > 0) recordsChanged(engine, island);
  });
}

/**
 * Creates a job for each record, in the state given by its execution record. Without an execution record, the job is
 * new and starts without state (observed on real engines). This happens immediately for records that the master was
 * notified of.
 */
export function scanJobRecords(engine: Engine, island: Island): void {
  if (island.state !== "ACTIVE") return;
  const { maps, jobs } = island;
  for (const id of maps.untaken) {
    const record = maps.executionRecords[id];
    if (record) jobs.takeOver(record);
    else jobs.submit({ id, protected: false, autoScaling: true, chunks: 1 }, island.members.length);
    maps.taken(id);
  }
  engine.startJobs(island);
}
