/** Finds out which jobs without a processing guarantee hold state. They have no snapshot that could show it. */

import type { EngineJobs, MemberTarget } from "../../../engine/jobs/client.ts";
import { mayHoldState } from "../../../hazelcast/job-graph.ts";
import { knownJobs } from "../../../hazelcast/job-status.ts";
import type { JobFacts, JobsFacts } from "../../core/model/jobs/engine-job-facts.ts";

/** Whether each job's graph may hold state, by job ID. A graph never changes, and its record can be large. */
export type StatefulGraphs = ReadonlyMap<string, boolean>;

const runsWithoutSnapshots = ({ status, keepsState }: JobFacts) => status === "RUNNING" && keepsState === false;

/** Reads the graphs that are not known yet, and forgets those of other jobs. A failed read is repeated with the next list. */
export async function readStatefulGraphs(
  jobs: Pick<EngineJobs, "graph">,
  target: MemberTarget,
  facts: JobsFacts,
  before: StatefulGraphs | undefined,
  signal: AbortSignal,
): Promise<StatefulGraphs | undefined> {
  if (!facts.known) return before;
  const found = new Map<string, boolean>();
  let isAnswering = true;
  for (const { id } of knownJobs(facts).filter(runsWithoutSnapshots)) {
    const known = before?.get(id);
    if (known !== undefined) found.set(id, known);
    if (known !== undefined || !isAnswering) continue;
    const graph = await jobs.graph(target, id, signal);
    if (graph.known) found.set(id, graph.value !== undefined && mayHoldState(graph.value));
    else if (graph.why === "Malformed") found.set(id, true);
    else isAnswering = false;
  }
  return found.size > 0 ? found : undefined;
}

/** A job whose graph could not be read counts as having state. */
export function withUnsavedState(facts: JobsFacts, graphs: StatefulGraphs | undefined): JobsFacts {
  if (!facts.known) return facts;
  const hasState = (job: JobFacts) => runsWithoutSnapshots(job) && graphs?.get(job.id) !== false;
  return { ...facts, jobs: facts.jobs.map((job) => (hasState(job) ? { ...job, hasUnsavedState: true } : job)) };
}
