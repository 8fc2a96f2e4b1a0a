import { finalizer } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { JetJobFacts, JetJobsFacts } from "../../../../src/jetcluster/core/model/jobs/jet-job-facts.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../src/jetcluster/core/status/condition-inputs.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { type Case, observe } from "./observation-fixture.ts";

export const lock = { name: "fraud", uid: "uid-fraud", token: "t1" };
export const lockRequest = { token: lock.token, since: "2026-01-01T11:50:00Z" };
export const managedJob = { id: "f1", name: "fraud" };

export const loading: JetJobsFacts = { known: false, loading: true };
export const unreadable: JetJobsFacts = { known: false, loading: false };

/** Builds known JetJobs. By default, each is `fraud` and manages `managedJob`. */
export function jetJobs(...given: readonly Partial<JetJobFacts>[]): JetJobsFacts {
  const jobs = given.map(({ name = lock.name, ...more }) => ({
    name,
    uid: `uid-${name}`,
    suspend: false,
    deleting: false,
    jobId: managedJob.id,
    revisionJobIds: [],
    lockRequest: undefined,
    ...more,
  }));
  return { known: true, jobs };
}

/** A cluster of three members that allows JetJobs and runs the job of one. */
export function withJetJob({ spec, metadata, ...more }: Case = {}): Case {
  return {
    size: 3,
    jobs: [managedJob],
    jetJobs: jetJobs({}),
    metadata: { ...(spec?.losslessRestart && { finalizers: [finalizer] }), ...metadata },
    spec: { ...spec, jobs: { allowJetJobs: true, ...spec?.jobs } },
    ...more,
  };
}

export function statusOf(scenario: Case) {
  const observation = observe(scenario);
  const status = buildStatus(assess(observation, plan(observation)));
  return { ...status, condition: (type: string) => status.conditions?.find((each) => each.type === type) };
}
