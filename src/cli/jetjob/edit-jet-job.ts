/** What `stop`, `start` and `restart` do to a JetJob. */

import { annotation } from "../../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { jetJobResource } from "../../api/jetjob/labels-annotations-and-names.ts";
import type { JsonPatchOperation } from "../../kube/client/client.ts";
import type { Session } from "../api-server-session.ts";
import { Refused } from "../errors.ts";
import { objectTitle, readCluster } from "../fetch-clusters.ts";
import { annotationPatch, editObject } from "../patch-cluster.ts";
import type { EditResult } from "../print-patch-result.ts";
import { readJetJob } from "./fetch-jet-jobs.ts";
import { requireReversibleEdit } from "./require-reversible-edit.ts";

export function editJetJob(session: Session, name: string, change: (job: JetJob) => readonly JsonPatchOperation[]) {
  return editObject(
    session,
    jetJobResource,
    () => readJetJob(session, name),
    (job) => {
      const patch = change(job);
      requireReversibleEdit(job, patch);
      return patch;
    },
  );
}

export async function stopJetJob(session: Session, job: JetJob): Promise<EditResult> {
  const edit = await editJetJob(session, job.metadata.name, ({ spec }) =>
    spec.suspend ? [] : [{ op: "add", path: "/spec/suspend", value: true }],
  );
  const notes = job.status?.lastSnapshot
    ? []
    : ["The job has reported no snapshot. Without a processing guarantee, it loses its state."];
  notes.push(...(await silentMemberNotice(session, job)));
  return { ...edit, message: edit.changed ? "stop requested" : "stop already requested", notes };
}

/** A majority can suspend a job, but it is resumed only when no other member can still be running it. */
async function silentMemberNotice(session: Session, { metadata, spec }: JetJob): Promise<string[]> {
  // The user may have access only to JetJobs.
  const cluster = await readCluster(session, spec.cluster).catch(() => undefined);
  const silent = ["NodeUnreachable", "MembersUnknown", "ViewsDiffer"];
  if (!cluster?.status?.blockedBy?.some(({ check }) => silent.includes(check))) return [];
  const why = session.plugin(`why jetcluster/${spec.cluster} -n ${metadata.namespace}`);
  return [`The job cannot start again while a member is silent or separated from the others: ${why}`];
}

export async function startJetJob(session: Session, job: JetJob): Promise<EditResult> {
  const edit = await editJetJob(session, job.metadata.name, ({ spec }) =>
    spec.suspend ? [{ op: "add", path: "/spec/suspend", value: false }] : [],
  );
  const message = edit.changed ? "start requested" : "unchanged, because no stop is requested";
  const why = session.plugin(`why jetjob/${job.metadata.name} -n ${job.metadata.namespace}`);
  const isHeld = job.status?.blockedBy?.some(({ check }) => check === "HeldByCluster");
  return { ...edit, message, notes: isHeld ? [`The cluster keeps this job suspended: ${why}`] : [] };
}

export async function restartJetJob(session: Session, { metadata }: JetJob, at: string): Promise<EditResult> {
  const target = `jetjob/${metadata.name} -n ${metadata.namespace}`;
  const edit = await editJetJob(session, metadata.name, (job) => {
    if (job.spec.suspend) throw new Refused(`${objectTitle(job)} is stopped: ${session.plugin(`start ${target}`)}`);
    return annotationPatch(job, annotation.restartAt, at);
  });
  return { ...edit, message: "restart requested", notes: [] };
}
