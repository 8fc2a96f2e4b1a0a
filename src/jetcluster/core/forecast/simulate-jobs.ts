/** Simulates the state changes of Jet jobs for the forecast. */

import { majorityOf } from "../../../hazelcast/majority-arithmetic.ts";
import type { Ledger } from "../ledger/ledger.ts";
import type { JobFacts } from "../model/jobs/engine-job-facts.ts";
import type { Observation } from "../model/observation.ts";

/**
 * Fills in defaults for the facts that the forecast does not know. By default a job keeps state and its snapshots are
 * complete.
 */
export function jobFacts(job: Pick<JobFacts, "id" | "name" | "status"> & Partial<JobFacts>): JobFacts {
  return {
    protected: false,
    quorum: 0,
    keepsState: true,
    suspension: undefined,
    failure: undefined,
    autoScaling: true,

    snapshotInterval: undefined,
    snapshot: undefined,
    submittedAt: 0,
    recordedAt: undefined,
    lastActive: undefined,
    completeness: { kind: "Small", chunks: 0 } as const,
    ...job,
  };
}

export function mapJobs(seen: Observation, change: (job: JobFacts) => JobFacts): Observation {
  const { jobs } = seen;
  return jobs?.known ? { ...seen, jobs: { ...jobs, jobs: jobs.jobs.map(change) } } : seen;
}

/** Returns the job as suspended, with the snapshot that it takes for the suspension. */
export function asSuspended(job: JobFacts, now: number): JobFacts {
  const snapshot = { id: (job.snapshot?.id ?? 0) + 1, startedAt: now, endedAt: now };
  return { ...job, status: "SUSPENDED", suspension: "", snapshot, recordedAt: now };
}

export function asRunning(job: JobFacts): JobFacts {
  return { ...job, status: "RUNNING", suspension: undefined };
}

export function withProtection(job: JobFacts, protection: "On" | "Off", size: number): JobFacts {
  const isOn = protection === "On";
  return { ...job, protected: isOn, quorum: isOn ? majorityOf(size) : 0 };
}

/** The engine raises the quorum of a protected job whenever a member joins, and never lowers it. */
export function withRaisedQuorum(job: JobFacts, size: number): JobFacts {
  return job.protected ? { ...job, quorum: Math.max(job.quorum ?? 0, majorityOf(size)) } : job;
}

/**
 * Returns the jobs in the archive of a stopped cluster. For a backup, only the number of jobs is known until it has
 * been restored.
 */
export function jobsFromArchive({ archive, operation }: Ledger, now: number): JobFacts[] {
  if (operation?.asSnapshots) return [];
  const { jobs = [], live } = archive ?? {};
  const unnamed = Array.from({ length: live && jobs.length === 0 ? live.jobs : 0 }, (_, index) => ({
    id: `backup-${index}`,
    name: `job ${index + 1} of the backup`,
    quorum: live?.quorum ?? 0,
  }));
  return [...jobs, ...unnamed].map(({ id, name, quorum }) => {
    const isProtected = quorum > 0;
    return asSuspended(jobFacts({ id, name, status: "SUSPENDED", protected: isProtected, quorum }), now);
  });
}

/**
 * Returns the jobs of a stopped cluster whose members keep their state on volumes. The engine does not start all of
 * them automatically.
 */
export function jobsOnVolumes({ jobs }: Ledger): JobFacts[] {
  return (jobs?.stopped ?? []).map(({ id, name }) => {
    const waiting = jobs?.waiting.find((job) => job.id === id);
    const [snapshotId, startedAt] = (waiting?.snapshots[0] ?? "").split("@").map(Number);
    const snapshot = snapshotId && startedAt ? { id: snapshotId, startedAt, endedAt: startedAt } : undefined;
    return jobFacts({ id, name, status: "NOT_RUNNING", autoScaling: waiting === undefined, snapshot });
  });
}

/** Returns the job as it will be once the cluster is ACTIVE. */
export function afterActivation(job: JobFacts): JobFacts {
  if (job.status === "SUSPENDED_EXPORTING_SNAPSHOT") return { ...job, status: "SUSPENDED", suspension: "" };
  if (job.status === "COMPLETING") return { ...job, status: "COMPLETED" };
  if (!["NOT_RUNNING", "STARTING"].includes(job.status)) return job;
  return job.autoScaling === false ? { ...job, status: "SUSPENDED", suspension: "" } : asRunning(job);
}
