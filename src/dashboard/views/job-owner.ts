/** Explains a job that is opened by its ID. It can belong to a JetJob, to a deleted one, or to none. */

import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import type { JobLedger } from "../../jetjob/core/ledger/ledger.ts";
import type { JobOwner } from "../job-api-types.ts";
import { belongsTo, type EngineJob } from "./overview-rows.ts";
import { jetJobPath } from "./page-paths.ts";

export interface OwnerFacts {
  readonly cluster: JetCluster;
  /** The cluster's JetJobs. Undefined if the user may not list them. */
  readonly jetJobs: readonly JetJob[] | undefined;
  /** The ledgers of the namespace, by the name of their JetJob. Undefined if the user may not list them. */
  readonly ledgers: ReadonlyMap<string, JobLedger> | undefined;
}

export function findOwner(job: EngineJob, { cluster, jetJobs, ledgers }: OwnerFacts): JobOwner {
  // A restored copy of a cluster has the same job IDs, so the ledger must also name this cluster.
  const retains = ({ retainedIn, job: last, history = [] }: JobLedger) =>
    retainedIn === cluster.metadata.name && [last, ...history].some((each) => each?.id === job.id);
  const [name] = [...(ledgers ?? [])].find(([, ledger]) => retains(ledger)) ?? [];
  // A JetJob that has just been applied again does not name its job yet.
  const { metadata } = jetJobs?.find((each) => belongsTo(job, each) || each.metadata.name === name) ?? {};
  if (metadata) return { kind: "JetJob", name: metadata.name, path: jetJobPath(metadata) };
  if (!jetJobs || !ledgers) return { kind: "Unknown" };
  return name === undefined ? { kind: "None" } : { kind: "DeletedJetJob", name };
}
