/** Creates the JetJob of a submission, or replaces its program and keeps the rest of its spec. */

import type { V1ConfigMap } from "@kubernetes/client-node";
import { annotation, programFieldManager } from "../../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob, JetJobSpec } from "../../api/jetjob/jet-job.ts";
import { jetJobResource, jobChildNames } from "../../api/jetjob/labels-annotations-and-names.ts";
import { ledgerKey, readJobLedger } from "../../jetjob/core/ledger/ledger.ts";
import type { JsonPatchOperation } from "../../kube/client/client.ts";
import { ForbiddenError } from "../../kube/errors.ts";
import { resources } from "../../kube/resource-types.ts";
import { sameJson } from "../../lib/same-json.ts";
import type { Session } from "../api-server-session.ts";
import { Refused } from "../errors.ts";
import { objectTitle } from "../fetch-clusters.ts";
import { editJetJob } from "../jetjob/edit-jet-job.ts";
import { requireReversibleEdit } from "../jetjob/require-reversible-edit.ts";
import { annotationPatch, overrideNotice } from "../patch-cluster.ts";
import { getIfExists } from "../plan/dry-run-kubectl-apply.ts";
import { scriptToken } from "./convert-sql-script.ts";
import { manifestOf, type Submission, withJobName, withOwnState } from "./read-submissions.ts";

export interface WrittenJob {
  readonly job: JetJob;
  readonly action: "created" | "configured" | "restarted" | "unchanged";
  readonly note?: string;
}

const write = { fieldManager: programFieldManager, fieldValidation: "Strict" } as const;

/** After these failures, the operator repeats the same spec late or never. Submitting it again asks for an attempt now. */
const retriedFailures: readonly (string | undefined)[] = ["PreparationFailed", "SubmissionFailed", "RolledBack"];

/**
 * Lets the API server check the permission and the spec, so that nothing is uploaded in vain.
 * @returns the JetJob that `writeJetJob` would store
 * @throws Refused, or an error of the API server
 */
export async function checkWrite(session: Session, submission: Submission): Promise<Omit<WrittenJob, "action">> {
  const { client, namespace } = session;
  const ref = { resource: jetJobResource, namespace, name: submission.name };
  const dryRun = { ...write, dryRun: "All" } as const;
  const job = await getIfExists(client.get<JetJob>(ref));
  if (job) {
    const patch = specPatch(job, submission);
    requireReversibleEdit(job, patch);
    return { job: await client.jsonPatch<JetJob>(ref, patch, dryRun) };
  }
  const { adopted, ...notes } = await adoptRetainedState(session, submission);
  return { job: await client.create<JetJob>(ref, manifestOf(adopted, namespace), dryRun), ...notes };
}

export async function writeJetJob(session: Session, submission: Submission, now: number): Promise<WrittenJob> {
  const { client, namespace } = session;
  const ref = { resource: jetJobResource, namespace, name: submission.name };
  if (!(await getIfExists(client.get<JetJob>(ref)))) {
    const { adopted, ...notes } = await adoptRetainedState(session, submission);
    return {
      job: await client.create<JetJob>(ref, manifestOf(adopted, namespace), write),
      action: "created",
      ...notes,
    };
  }
  let action: WrittenJob["action"] = "unchanged";
  const edit = await editJetJob(session, submission.name, (job) => {
    const patch = specPatch(job, submission);
    const hasFailed = retriedFailures.includes(job.status?.blockedBy?.[0]?.check);
    action = patch.length > 0 ? "configured" : hasFailed ? "restarted" : "unchanged";
    return action === "restarted"
      ? annotationPatch(job, annotation.restartAt, new Date(now).toISOString())
      : [...patch, ...mainClassPatch(job, submission)];
  });
  const [note] = overrideNotice(edit);
  return { job: edit.object, action, ...(note && { note }) };
}

/** A user who may not read ConfigMaps can still submit, and the operator finds the retained state by itself. */
async function adoptRetainedState(
  session: Session,
  submission: Submission,
): Promise<{ readonly adopted: Submission; readonly note?: string }> {
  const { client, namespace } = session;
  const { name } = submission;
  const ref = { resource: resources.configMaps, namespace, name: jobChildNames(name).ledger };
  try {
    const reading = readJobLedger((await getIfExists(client.get<V1ConfigMap>(ref)))?.data?.[ledgerKey]);
    if (reading.kind !== "ledger" || reading.ledger.retainedIn !== submission.spec.cluster)
      return { adopted: submission };
    const note =
      `The JetJob ${name} continues with the state that a deleted JetJob of this name has kept, if that still exists. ` +
      "It asks first if it has another main class or SQL sink.";
    return { adopted: withJobName(withOwnState(submission), reading.ledger.jobName), note };
  } catch (error) {
    if (!(error instanceof ForbiddenError)) throw error;
    return { adopted: submission };
  }
}

function mainClassPatch(job: JetJob, { mainClass }: Submission): JsonPatchOperation[] {
  const isRecorded = mainClass === undefined || mainClass === job.metadata.annotations?.[annotation.mainClass];
  return isRecorded ? [] : annotationPatch(job, annotation.mainClass, mainClass);
}

/** Two files, such as `store-1.0-orders.jar` and `store-1.0-refunds.jar`, can suggest the same name. */
function requireSameProgram(job: JetJob, { name, mainClass, isNameDerived }: Submission): void {
  const current = job.spec.jar?.mainClass ?? job.metadata.annotations?.[annotation.mainClass];
  if (!isNameDerived || !current || !mainClass || current === mainClass) return;
  throw new Refused(
    `${objectTitle(job)} runs ${current}, and this JAR's main class is ${mainClass}. ` +
      `Pass --name=${name} to replace that program, or another name to run this one beside it`,
  );
}

/** Whether a corrected script no longer names the missing snapshot that an earlier one has put into `startFrom`. */
function withdrawsSnapshot({ spec, status }: JetJob, submission: Submission): boolean {
  const isMissing = status?.blockedBy?.[0]?.check === "SnapshotNotFound";
  return isMissing && spec.startFrom?.token === scriptToken && !submission.spec.startFrom;
}

/** A variable keeps its position, so that repeating the command changes nothing. */
function withVariables(pod: JetJobSpec["pod"], env: NonNullable<JetJobSpec["pod"]>["env"]): JetJobSpec["pod"] {
  if (!env) return pod;
  return { ...pod, env: [...new Map([...(pod?.env ?? []), ...env].map((each) => [each.name, each])).values()] };
}

function specPatch(job: JetJob, submission: Submission): JsonPatchOperation[] {
  const { spec } = submission;
  requireSameProgram(job, submission);
  if (job.metadata.deletionTimestamp !== undefined) throw new Refused(`${objectTitle(job)} is being deleted`);
  if (job.spec.cluster !== spec.cluster) {
    throw new Refused(
      `${objectTitle(job)} runs in the cluster ${job.spec.cluster}, and not in ${spec.cluster}; choose another --name`,
    );
  }
  const wanted = {
    jar: spec.jar,
    sql: spec.sql && sameJson(job.spec.sql, submission.equivalentSql ?? spec.sql) ? job.spec.sql : spec.sql,
    pod: withVariables(job.spec.pod, spec.pod?.env),
    deletionPolicy: spec.deletionPolicy ?? job.spec.deletionPolicy,
    config: spec.config ? { ...job.spec.config, ...spec.config } : job.spec.config,
    acceptFindings: spec.acceptFindings
      ? [...new Set([...(job.spec.acceptFindings ?? []), ...spec.acceptFindings])]
      : job.spec.acceptFindings,
    startFrom:
      (submission.isUpgrade && job.spec.upgrade.mode === "KeepState" ? undefined : spec.startFrom) ??
      (withdrawsSnapshot(job, submission) ? undefined : job.spec.startFrom),
  };
  return (["jar", "sql", "pod", "config", "acceptFindings", "startFrom", "deletionPolicy"] as const)
    .filter((field) => !sameJson(job.spec[field], wanted[field]))
    .map((field) =>
      wanted[field]
        ? { op: "add", path: `/spec/${field}`, value: wanted[field] }
        : { op: "remove", path: `/spec/${field}` },
    );
}
