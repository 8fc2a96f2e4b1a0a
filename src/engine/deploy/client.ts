/** Implements `JobDeployer` over the engine's client protocol. Each command opens one connection and retries nothing. */

import { podAddressPolicy } from "../allowed-address-policy.ts";
import {
  defaultLimits,
  type EngineJobsOptions,
  exportedSnapshotsList,
  type MemberTarget,
  requester,
} from "../jobs/client.ts";
import { type JobId, parseJobId } from "../jobs/job-id.ts";
import type { ProtocolSession } from "../protocol/authenticated-session.ts";
import { EngineError } from "../protocol/errors.ts";
import { type Termination, terminateJob } from "../protocol/messages/cluster-and-jobs.ts";
import { mapRemove, mapService } from "../protocol/messages/maps.ts";
import { destroyProxy } from "../protocol/messages/non-map-structures.ts";
import { executeSql, submitJob } from "../protocol/messages/submit-jobs.ts";
import { withSharedSession } from "../protocol/session-pool.ts";
import { isPlatform, isVersionAtLeast } from "../server-version.ts";
import { createJobStatement } from "./create-job-statement.ts";
import type { JobDeployer, SqlSubmission } from "./job-deployer.ts";
import { readStamp, writeStamp } from "./job-stamps.ts";
import {
  beginPreparation,
  discardEntries,
  type JarSubmission,
  readReport,
  requestEntry,
  takePreparedJob,
} from "./staged-entries.ts";
import { copyReport, importReport, preparationReport } from "./staging-reports.ts";
import { exportedSnapshotMapName, readStatefulVertices } from "./stateful-vertices.ts";
import { removeJars } from "./stored-jars.ts";

/** Before it responds to a submission, a member loads the job's classes, or the SQL optimizer on its first use. */
const submissionMillis = 60_000;

export function createJobDeployer(options: EngineJobsOptions = {}): JobDeployer {
  const addresses = options.addresses ?? podAddressPolicy();
  const limits = { ...defaultLimits, ...options.limits };
  const ask = requester(addresses, limits);
  const read = requester(addresses, limits, withSharedSession);
  const submissionLimits = { totalMillis: submissionMillis, ...options.limits };
  const terminate = (mode: Termination) => (target: MemberTarget, id: JobId, signal: AbortSignal) =>
    ask(target, signal, async (session) => {
      await session.request(terminateJob(parseJobId(id), mode, isPlatform(session.peer.serverVersion)));
      return "Asked" as const;
    });
  return {
    begin: (target, key, args, signal) => ask(target, signal, (session) => beginPreparation(session, key, args)),
    preparation: (target, key, signal) =>
      read(target, signal, (session) => readReport(session, key, preparationReport)),
    copy: (target, key, signal) => read(target, signal, (session) => readReport(session, key, copyReport)),
    imported: (target, key, signal) => read(target, signal, (session) => readReport(session, key, importReport)),
    discard: (target, key, signal) =>
      ask(target, signal, async (session) => {
        await discardEntries(session, key);
        return "Done" as const;
      }),
    stamp: (target, name, signal) => read(target, signal, (session) => readStamp(session, name)),
    writeStamp: (target, name, stamp, signal) => ask(target, signal, (session) => writeStamp(session, name, stamp)),
    statefulVertices: (target, of, signal) => read(target, signal, (session) => readStatefulVertices(session, of)),
    removeJars: (target, removal, signal) => ask(target, signal, (session) => removeJars(session, removal)),
    submitJar: (target, job, signal) => ask(target, signal, (session) => submitJar(session, job), submissionLimits),
    submitSql: (target, job, signal) => ask(target, signal, (session) => submitSql(session, job), submissionLimits),
    suspendForcefully: terminate("SuspendForcefully"),
    cancel: terminate("Cancel"),
    holdsName: (target, id, signal) => ask(target, signal, (session) => holdsName(session, id)),
    deleteSnapshot: (target, name, signal) => ask(target, signal, (session) => deleteSnapshot(session, name)),
  };
}

async function submitJar(session: ProtocolSession, submission: JarSubmission): Promise<"Done"> {
  await session.request(submitJob(await takePreparedJob(session, submission)));
  return "Done";
}

async function submitSql(session: ProtocolSession, submission: SqlSubmission): Promise<"Done"> {
  // Before 5.4, the job list has no statements, so the operator could not recognize its own job.
  if (!isVersionAtLeast(session.peer.serverVersion, 5, 4)) {
    throw new EngineError("UnsupportedOperationException", "SQL jobs need Hazelcast 5.4 or later");
  }
  await session.request(executeSql(createJobStatement(submission)));
  return "Done";
}

/**
 * The engine always rejects the suspension of an ended job. It names the job's status while the master still has the
 * job's context, which holds the name, and the job's result afterward. The texts are the same in 4.5.4 and 5.7.
 */
async function holdsName(session: ProtocolSession, id: JobId): Promise<boolean> {
  try {
    await session.request(terminateJob(parseJobId(id), "Suspend", isPlatform(session.peer.serverVersion)));
    return true;
  } catch (error) {
    if (!(error instanceof EngineError)) throw error;
    // @foreign engine
    return /^Cannot \w+, job status is /.test(error.message);
  }
}

/** Removes the list's entry last, so that an interrupted deletion leaves a name by which it can be repeated. */
async function deleteSnapshot(session: ProtocolSession, name: string): Promise<"Done"> {
  await session.request(destroyProxy({ service: mapService, name: exportedSnapshotMapName(name) }));
  await requestEntry(session, mapRemove, exportedSnapshotsList, name);
  return "Done";
}
