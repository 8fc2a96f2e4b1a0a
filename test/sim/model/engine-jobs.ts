import type { EngineJobs, JobDetails, MemberTarget } from "../../../src/engine/jobs/client.ts";
import type { SnapshotCheck } from "../../../src/engine/jobs/detect-lost-snapshot-entries.ts";
import { type Answer, unknown } from "../../../src/engine/known-or-unknown.ts";
import type { JobGraph } from "../../../src/hazelcast/job-graph.ts";
import type { JobResult } from "./deployment.ts";
import type { Engine } from "./engine.ts";
import type { RestFaults } from "./engine-rest.ts";
import { type Job, losesEntries, quorumForMembers, snapshotInterval } from "./jobs.ts";
import { isInCluster, isLite } from "./member.ts";
import { countDataMembers, currentMaster, isClosedToNewMembers, type Subcluster } from "./subcluster.ts";

/** Called for each resume, before it changes anything. */
export type OnResume = (job: Job, subcluster: Subcluster) => void;

/** Models the job operations of the client protocol for one operator process. */
export function createSimJobs(
  engine: Engine,
  faults: RestFaults,
  snapshotTime: () => number,
  onResume: OnResume,
): EngineJobs {
  const request = async <T>(
    target: MemberTarget,
    respond: (subcluster: Subcluster) => Answer<T>,
  ): Promise<Answer<T>> => {
    await engine.timeline.sleep(faults.latency());
    if (faults.unanswered() || !engine.network.reachedByOperator(target.address.host)) return noResponse("no answer");
    const member = engine.members.find((m) => m.address === target.address.host && isInCluster(m));
    return member?.subcluster ? respond(member.subcluster) : noResponse("ECONNREFUSED");
  };
  const command = (
    target: MemberTarget,
    id: string,
    execute: (job: Job, subcluster: Subcluster) => string | undefined,
  ) =>
    request(target, (subcluster) => {
      const job = subcluster.jobs.get(id);
      if (!job) return noResponse<"Asked">("Refused: JobNotFoundException");
      if (isClosedToNewMembers(subcluster))
        return noResponse<"Asked">("Refused: IllegalStateException: Cluster is in PASSIVE state!");
      if (currentMaster(subcluster)?.barred === "KnowsNone")
        return noResponse<"Asked">(`Refused: Exception: Job ${id} not yet discovered`);
      const refusal = execute(job, subcluster);
      // A stop learns from this rejection why a stuck job is terminating.
      if (refusal !== undefined && storesNothing(job)) return unknown("Refused", refusal);
      return refusal === undefined
        ? { known: true, value: "Asked" as const }
        : noResponse<"Asked">(`Refused: ${refusal}`);
    });
  return {
    list: (target) =>
      request(target, (subcluster) =>
        isLite(currentMaster(subcluster))
          ? unknown("Refused", "the master is a lite member")
          : {
              known: true,
              value: {
                clusterId: subcluster.clusterId,
                master: currentMaster(subcluster)?.uuid,
                jobs: listJobs(subcluster, engine),
              },
            },
      ),
    details: (target, ids) =>
      request(target, (subcluster) => ({
        known: true,
        value: new Map(ids.flatMap((id) => readJobDetails(subcluster, subcluster.jobs.get(id)))),
      })),
    graph: (target, id) => request(target, ({ jobs }) => ({ known: true, value: toJobGraph(jobs.get(id)) })),
    storedEntries: (target, ids) =>
      request(target, (subcluster) => ({
        known: true,
        value: new Map(ids.map((id) => [id, storesNothing(subcluster.jobs.get(id)) ? 1 : engine.timeline.now])),
      })),
    exportedSnapshots: (target) => request(target, ({ maps }) => ({ known: true, value: maps.exportedSnapshots })),
    suspend: (target, id, _, mode) =>
      command(target, id, (job, subcluster) => {
        if (job.status === "COMPLETING")
          return `IllegalStateException: Cannot SUSPEND_GRACEFUL: Job is already terminating in mode: ${job.endsAtStart ? "RESTART" : "SUSPEND"}_GRACEFUL`;
        if (job.status !== "RUNNING") return `Cannot SUSPEND_GRACEFUL, job status is ${job.status}, should be RUNNING`;
        if (mode) beginForcedSuspension(engine, subcluster, job);
        else beginSuspension(engine, subcluster, job, "operator", snapshotTime());
        return undefined;
      }),
    resume: (target, id) =>
      command(target, id, (job, subcluster) => {
        // In any other status, the engine reports success and ignores the request.
        if (job.status !== "SUSPENDED") return undefined;
        onResume(job, subcluster);
        job.status = "NOT_RUNNING";
        job.suspendedBy = undefined;
        job.recordedAt = engine.timeline.now;
        engine.startJobs(subcluster);
        return undefined;
      }),
    async setProtection(target, id, to) {
      const done = await command(target, id, (job, subcluster) => {
        if (job.status !== "SUSPENDED") return `Job not suspended, but ${job.status}`;
        job.protected = to === "On";
        job.quorum = job.protected ? quorumForMembers(countDataMembers(subcluster)) : 0;
        job.recordedAt = engine.timeline.now;
        return undefined;
      });
      return done.known
        ? { known: true, value: toJobConfig({ protected: to === "On", autoScaling: true, guaranteed: true }) }
        : done;
    },
    metadata: (target) =>
      request(target, (subcluster) => ({
        known: true,
        value: { clusterId: subcluster.clusterId, state: subcluster.state, memberVersion: "5.7.0" },
      })),
    checkSnapshot(target, id, { snapshots }) {
      const watch = async (): Promise<Answer<SnapshotCheck>> => {
        const before = await request(target, (subcluster) => readSnapshotCounters(subcluster, id));
        if (!before.known) return before;
        await engine.timeline.sleep(snapshotCheckMillis);
        const after = await request(target, (subcluster) => readSnapshotCounters(subcluster, id));
        // The counters restart with each execution and whenever the members change.
        if (!after.known || after.value.members !== before.value.members)
          return noResponse("no snapshot between two counts");
        const { lost } = after.value;
        const lastSnapshotId = lost > 0 ? 1 : snapshots;
        const emitted = lastSnapshotId * entriesPerSnapshot;
        const value = { firstSnapshotId: 1, lastSnapshotId, emitted, stored: emitted - lost };
        return { known: true, value };
      };
      const watching = watch();
      engine.timeline.beside(watching.then(() => {}));
      return watching;
    },
  };
}

function listJobs(subcluster: Subcluster, { timeline }: Engine) {
  return timeline.now < subcluster.emptyUntil
    ? []
    : [...subcluster.jobs.all().map(toJobSummary), ...subcluster.jobs.results.map(toEndedJobSummary)];
}

function toEndedJobSummary({ id, deployment: { name, submittedAt, marker }, endedAt, failure }: JobResult) {
  return {
    id,
    name,
    status: "FAILED" as const,
    light: false,
    submittedAt,
    endedAt,
    userCancelled: failure === undefined,
    suspension: undefined,
    failure,
    ...(marker !== undefined && { marker }),
  };
}

/** Long enough to cover several snapshots, which are a few seconds apart. */
const snapshotCheckMillis = 40_000;
const entriesPerSnapshot = 10_000;
const lostEntries = 500;

function readSnapshotCounters(subcluster: Subcluster, id: string): Answer<{ members: string; lost: number }> {
  const job = subcluster.jobs.get(id);
  if (job?.status !== "RUNNING") return noResponse("the job does not run");
  const members = subcluster.members.map((member) => member.uuid).join(" ");
  return { known: true, value: { members, lost: losesEntries(job, subcluster.members.length) ? lostEntries : 0 } };
}

/** Begins a graceful suspension, in which the job first takes a final snapshot. */
export function beginSuspension(
  engine: Engine,
  subcluster: Subcluster,
  job: Job,
  by: "person" | "operator",
  snapshotMillis: number,
): void {
  subcluster.jobs.takeDueSnapshots(job);
  job.status = "COMPLETING";
  if (by === "person") job.suspensionAskedAt = engine.timeline.now;
  engine.timeline.after(snapshotMillis, () => {
    if (job.status !== "COMPLETING" || storesNothing(job)) return;
    subcluster.jobs.takeLastSnapshot(job, snapshotMillis);
    subcluster.jobs.suspend(job, by, subcluster.members.length);
  });
}

function storesNothing(job: Job | undefined): boolean {
  return job !== undefined && (job.blocked || job.sinkOutage !== undefined || job.endsAtStart);
}

/** A snapshot that is in progress can still complete. A stage that never returns keeps the execution from ending. */
export function beginForcedSuspension({ timeline, random }: Engine, subcluster: Subcluster, job: Job): void {
  job.status = "COMPLETING";
  timeline.after(random.between(20, 1_500), () => {
    if (job.status !== "COMPLETING" || job.blocked || job.sinkOutage === "Unstoppable") return;
    if (random.chance(0.25) && !job.isBetweenSnapshots) subcluster.jobs.takeLastSnapshot(job);
    subcluster.jobs.suspend(job, "operator", subcluster.members.length);
  });
}

function noResponse<T = never>(detail: string): Answer<T> {
  return unknown("NoAnswer", detail);
}

function toJobSummary(job: Job) {
  return {
    id: job.id,
    name: job.deployment?.name ?? job.id,
    status: job.status,
    light: false,
    submittedAt: job.deployment?.submittedAt ?? 0,
    ...(job.deployment?.marker !== undefined && { marker: job.deployment.marker }),
    userCancelled: undefined,
    suspension: reportedSuspension(job),
    failure: undefined,
  };
}

/**
 * The engine reports a suspension by the user and one caused by a lost member in the same way (observed on real
 * engines).
 */
function reportedSuspension(job: Job) {
  if (job.status !== "SUSPENDED") return undefined;
  return job.cause === undefined ? { by: "User" as const } : { by: "Engine" as const, cause: job.cause };
}

function readJobDetails(subcluster: Subcluster, job: Job | undefined): [string, JobDetails][] {
  if (!job) return [];
  subcluster.jobs.takeDueSnapshots(job);
  const { snapshot } = job;
  const keys = entriesPerSnapshot - (losesEntries(job, subcluster.members.length) ? lostEntries : 0);
  const stats = snapshot && { ...snapshot, snapshotId: snapshot.id, bytes: 1, keys, chunks: job.chunks };
  const record = {
    quorumSize: job.quorum,
    snapshot: snapshot && { id: snapshot.id, dataMapIndex: snapshot.id % 2, stats },
    lastSnapshotFailure: undefined,
    exportedSnapshotName: undefined,
    suspension: reportedSuspension(job),
    executed: true,
    timestamp: job.recordedAt,
  };
  const kafka = job.lastSeek ? { seek: { occasion: job.lastSeek, at: 0, lines: ["moved"] } } : {};
  return [
    [job.id, { config: { known: true, value: toJobConfig(job) }, record: { known: true, value: record }, kafka }],
  ];
}

function toJobGraph(job: Job | undefined): JobGraph | undefined {
  if (!job) return undefined;
  const edge = { fromOrdinal: 0, toOrdinal: 0, distributed: true };
  return {
    vertices: ["source", "stage", "sink"].map((name) => ({ name, localParallelism: 1 })),
    edges: [
      { ...edge, from: "source", to: "stage", routing: job.isStateful ? "partitioned" : "unicast" },
      { ...edge, from: "stage", to: "sink", routing: "partitioned" },
    ],
  };
}

function toJobConfig(job: Pick<Job, "protected" | "autoScaling" | "guaranteed">) {
  return {
    name: undefined,
    guarantee: job.guaranteed ? ("EXACTLY_ONCE" as const) : ("NONE" as const),
    snapshotIntervalMillis: snapshotInterval,
    autoScaling: job.autoScaling,
    suspendOnFailure: true,
    splitBrainProtection: job.protected,
  };
}
