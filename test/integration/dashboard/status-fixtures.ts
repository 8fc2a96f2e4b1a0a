/** The objects that the operator's own code reports during a stop, a normal start and a rollback. */

import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../../../src/api/jetjob/jet-job.ts";
import { beginRestore } from "../../../src/jetcluster/core/ledger/start-transitions.ts";
import { plan } from "../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../src/jetcluster/core/status/condition-inputs.ts";
import { buildStatus } from "../../../src/jetcluster/core/status/status.ts";
import type { JobObservation } from "../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../src/jetjob/core/plan/plan.ts";
import { buildJobStatus } from "../../../src/jetjob/core/status/status.ts";
import { jobId } from "../../unit/cli/jetjob/job-fixture.ts";
import { archiveMode, claim, loadingCase, progress, savedArchive } from "../../unit/jetcluster/core/archive-fixture.ts";
import { type Case, formedLedger, observe } from "../../unit/jetcluster/core/observation-fixture.ts";
import { rolledBack, rollingBack } from "../../unit/jetjob/core/situations.ts";

function reported(scenario: Case): JetCluster {
  const observation = observe(scenario);
  return { ...observation.cluster, status: buildStatus(assess(observation, plan(observation))) };
}

const { at } = savedArchive;
const jobs = [
  { id: jobId, name: "fraud", ran: true, quorum: 2 },
  { id: "0a1b-2c3d-4e5f-0002", name: "ingest_trades", ran: true, quorum: 2 },
];
const archive = { ...savedArchive, jobs };
const stopped = formedLedger(3, { members: [], archive, stopped: { at, lossless: true } });

/** Its archive has the job of the JetJob `fraud`, and one job without a JetJob. */
export const stoppedCluster = reported({
  ...loadingCase(),
  size: 0,
  ledger: stopped,
  spec: { ...archiveMode, suspend: true },
  archive: { claim, work: undefined },
});

const archiveProgress = { known: true, progress } as const;

/** The restore pod already reports progress while only these members run. */
export const joiningCluster = (pods: readonly number[]) =>
  reported({
    ...loadingCase({ phase: "Starting" }),
    ledger: beginRestore(stopped, 3, { archive }, at),
    pods,
    archiveProgress,
  });

export const loadingCluster = reported({ ...loadingCase(), archiveProgress });

function reportedJob(observation: JobObservation): JetJob {
  return { ...observation.jetJob, status: buildJobStatus(observation, planJob(observation)) };
}

/** Revision 2 of the JetJob `fraud` has failed with the error `boom`. */
export const rollingBackJob = reportedJob(rollingBack);
export const rolledBackJob = reportedJob(rolledBack);
