import { obstacleEntry } from "../../../../src/api/common/condition-and-blocker-entries.ts";
import type { JetJob, JetJobStatus } from "../../../../src/api/jetjob/jet-job.ts";
import { spec as jetJobSpec } from "../../../../src/api/jetjob/spec.ts";
import type { JobLedger } from "../../../../src/jetjob/core/ledger/ledger.ts";
import { programHash, programOf } from "../../../../src/jetjob/core/model/program.ts";
import { condition } from "../cluster-fixture.ts";
import { type ApiServer, sendError } from "../fake-api-server.ts";

export const since = "2026-01-01T11:57:00Z";
export const jobId = "0a1b-2c3d-4e5f-0001";
export const jar = { image: "example.com/fraud:1", path: "/fraud.jar" };

/** Creates a JetJob of the cluster `orders` whose revision 4 is stable. */
export function jetJob(name: string, status: JetJobStatus = {}, spec: object = {}): JetJob {
  return {
    apiVersion: "jet-operator.io/v1beta1",
    kind: "JetJob",
    metadata: {
      name,
      namespace: "shop",
      uid: `uid-${name}`,
      resourceVersion: "7",
      generation: 3,
      creationTimestamp: since,
    },
    spec: jetJobSpec.parse({ cluster: "orders", ...("sql" in spec ? {} : { jar }), ...spec }),
    status: {
      ...{ observedGeneration: 3, phase: "Stable", jobStatus: "RUNNING", jobId, revision: 4, restarts: 0 },
      revisions: [{ revision: 4, jobId, source: jar.image, startedFrom: `${name}.r4`, submittedAt: since }],
      conditions: [condition("Ready", "True", "Running")],
      ...status,
    },
  };
}

export function stalledStatus(check: string, command?: string, manifest?: string): JetJobStatus {
  const remedies = [{ action: "the remedy", command, manifest }];
  const blocker = { check, observed: "what was seen", needed: "what is needed", remedies };
  return {
    phase: "Upgrading",
    blockedBy: [{ ...obstacleEntry({ metadata: {} }, blocker, 0), since }],
    conditions: [condition("Ready", "False", check), condition("Stalled", "True", check)],
  };
}

/** Creates the ledger ConfigMap that matches `jetJob`. */
export function ledgerConfigMap({ metadata, spec }: JetJob, fields: Partial<JobLedger> = {}) {
  const program = programOf(spec);
  const revision = {
    number: 4,
    hash: programHash(program),
    takesSnapshots: spec.config?.processingGuarantee !== "None",
  };
  const ledger: JobLedger = {
    ...{ v: 8, restart: { kind: "Settled" }, epoch: 20, lastRevision: 4, programs: { [revision.hash]: program } },
    ...{ job: { id: jobId, revision, verified: true }, stable: revision, ...fields },
  };
  const ownerReferences = [{ kind: "JetJob", name: metadata.name, uid: metadata.uid, controller: true }];
  return {
    metadata: { name: `${metadata.name}-job-ledger`, namespace: "shop", resourceVersion: "1", ownerReferences },
    data: { ledger: JSON.stringify(ledger) },
  };
}

/** The ways in which JetJobs can be unavailable, each with the error that a command about a JetJob then prints. */
export const unavailable = [
  { situation: "not installed", code: 404, reason: "", error: "CustomResourceDefinition is not installed" },
  { situation: "forbidden", code: 403, reason: "Forbidden", error: "jetjobs is forbidden" },
] as const;

export function rejectJetJobs(api: ApiServer, { code, reason }: (typeof unavailable)[number]): void {
  api.instead = (request, response) => {
    const isAboutJobs = request.url?.includes("/jetjobs") ?? false;
    if (isAboutJobs) sendError(response, code, reason, reason && "jetjobs is forbidden");
    return isAboutJobs;
  };
}
