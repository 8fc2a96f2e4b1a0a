import { mapStoresOf } from "../../api/map-stores.ts";
import { childNames } from "../../api/names.ts";
import type { ArchiveTask } from "../desired/archive-job.ts";
import { podAdmissionHash } from "../desired/pod-admission.ts";
import { userAccepted } from "../evidence/accept.ts";
import { type ArchiveWork, runOf } from "../evidence/archive.ts";
import { progressText } from "../evidence/archive-progress.ts";
import { describeCommand } from "../evidence/commands.ts";
import type { KnownMember, Millis, Observation } from "../evidence/observation.ts";
import { commandFor, remediesFor } from "../evidence/remedies.ts";
import { troubleOf } from "../evidence/troubles.ts";
import { ipOf } from "../evidence/views.ts";
import { runningName } from "../evidence/wishes.ts";
import type { Ledger } from "../ledger.ts";
import { planEffect } from "./evidence.ts";
import { type Step, type Unmet, waitFor } from "./step.ts";

/** One attempt of saving or restoring, by the operation it belongs to. */
export type Work = Omit<ArchiveTask, "members" | "clusterName" | "mapStores">;

/** Of this attempt alone: the ledger's epoch never comes again, also in a cluster that was deleted and made anew. */
export function nonceOf({ uid, epoch }: Pick<Ledger, "uid" | "epoch">): string {
  return (uid.replaceAll("-", "") + epoch.toString(16).padStart(8, "0")).slice(-16).padStart(16, "0");
}

/** The Job of this very attempt, wherever it stands; undefined while it is not there. */
export function workOf({ archive }: Observation, { does, nonce }: Work): ArchiveWork | undefined {
  const { work } = archive ?? {};
  return work && !work.deleting && work.run === runOf(does, nonce) ? work : undefined;
}

/**
 * Brings the Job of this attempt into being. The one of an earlier attempt goes first, and its pod with it: the volume has
 * one user at a time.
 */
export function startWork(observation: Observation, work: Work, says: string): Step {
  const copying = endBackup(observation);
  if (copying) return copying;
  const there = observation.archive?.work;
  if (!there) {
    const members = observation.members.flatMap((member) => (member.known ? [ownHost(member)] : [])).sort();
    const declared = observation.config?.running?.declared;
    const running = {
      clusterName: runningName(observation),
      mapStores: observation.statefulSet?.mapStores ?? mapStoresOf(observation.cluster.spec),
      ...(work.does === "save" && declared && { declared }),
    };
    return planEffect(observation, { kind: "CreateArchiveJob", task: { ...work, ...running, members } }, says);
  }
  return endWork(observation, "releasing the archive's volume") ?? waitFor(leaving(there));
}

/** Where the others reach it. The caller has seen one whole view. */
function ownHost({ uuid, view }: KnownMember): string {
  return ipOf(view.find((seen) => seen.uuid === uuid)?.address ?? "");
}

/** Takes away whoever works on the volume; undefined when nobody does, or is already going. */
export function endWork(observation: Observation, says: string): Step | undefined {
  const there = observation.archive?.work;
  if (!there || there.deleting) return undefined;
  return planEffect(observation, { kind: "DeleteArchiveJob", name: there.name, uid: there.uid }, says);
}

/** A backup of the running cluster has the volume: what it has copied is worth less than what is to be done now. */
function endBackup(observation: Observation): Step | undefined {
  const [there] = (observation.archive?.backups ?? []).filter(({ phase }) => phase === "Starting" || phase === "Ready");
  if (!there) return undefined;
  if (there.deleting) return waitFor(leaving(there));
  const { name, uid } = there;
  const says = `ending the backup ${name}: the archive's volume is needed`;
  return planEffect(observation, { kind: "DeleteArchiveJob", name, uid }, says);
}

/**
 * The request that makes a restore may be stuck on its way and come when clients have long been let in: what it writes would be
 * older than what they wrote. What was read to go back to an archive counts only as long as somebody wants to.
 */
export function endUnwantedWork(observation: Observation, { operation, stopped }: Ledger): Step | undefined {
  const { run, phase } = observation.archive?.work ?? {};
  // A user may start a backup at any time, also after the volume was cleared for this work.
  const late = phase === "Starting" || phase === "Ready" ? endBackup(observation) : undefined;
  if (late?.kind === "effect") return late;
  const outdated = endOutdatedWork(observation);
  if (outdated) return outdated;
  if (isBeingChecked(observation)) {
    const stillWanted = userAccepted(observation, "restore-archive");
    return stillWanted
      ? undefined
      : endWork(observation, "ending the check of the archive: the user no longer asks for it");
  }
  // After an empty start no restore follows that would delete the download Job.
  if (run?.startsWith("fetch/") && !stopped && operation?.kind !== "Start") {
    return endWork(observation, "deleting the Job that looked for a backup in the bucket");
  }
  const isWanted = operation?.kind === "Start" && operation.step !== "Releasing";
  if (isWanted || !run?.startsWith("restore/") || phase === "Succeeded" || phase === "Failed") return undefined;
  return endWork(observation, "ending a restore that the spec no longer asks for");
}

/**
 * Deletes a Job whose pod has not started after the user changed the admission or scheduling settings, for example to
 * add a missing toleration. A Job's pod template is immutable, so only a new Job can pick up the correction.
 */
export function endOutdatedWork(observation: Observation): Step | undefined {
  const { phase, address, admissionHash } = observation.archive?.work ?? {};
  if (phase !== "Starting" || address !== undefined || admissionHash === undefined) return undefined;
  if (admissionHash === podAdmissionHash(observation.cluster.spec)) return undefined;
  return endWork(observation, "recreating the archive Job, because the pod settings changed before its pod started");
}

/** Somebody has accepted to go back to the archive, and all of it is read first, or has been. */
export function isBeingChecked({ archive }: Observation): boolean {
  return archive?.work?.run?.startsWith("check/") ?? false;
}

/** Nobody works on the volume, and no pod of an earlier Job may still write to it. */
export function volumeFree({ archive }: Observation): Unmet | undefined {
  return archive?.work ? leaving(archive.work) : undefined;
}

function leaving({ name }: ArchiveWork): Unmet {
  return {
    check: "ArchiveBusy",
    observed: `${name} or its pod is still there`,
    needed: "no other pod on the archive's volume",
    remedy: "wait: it is being ended; if its node does not answer, bring the node back",
  };
}

const lookAtPod = "look at the pod's events and log: kubectl describe job, kubectl logs";

/** Not yet ready, with what keeps it. A restore reads all of its archive before it is. */
export function preparing(observation: Observation): Unmet {
  const { archive, archiveProgress } = observation;
  const { trouble, pod, name, uid } = archive?.work ?? {};
  const said = pod ? troubleOf(observation, `Pod/${pod.name}`, pod.uid) : troubleOf(observation, `Job/${name}`, uid);
  const obstacle = trouble ?? said;
  const reading = archiveProgress?.known ? progressText(archiveProgress) : undefined;
  if (!obstacle && reading) {
    const needed = "all of the archive read back, and nothing of it damaged";
    return {
      check: "Restoring",
      observed: reading,
      needed,
      remedy: "wait: how long it takes depends on the volume's speed",
    };
  }
  const remedy = said === undefined ? lookAtPod : remediesFor([said], lookAtPod);
  return {
    check: "ArchiveNotReady",
    observed: obstacle ?? "the Job that saves or restores is being started",
    needed: "its pod has mounted the volume, found room on it and reached every member",
    remedy: obstacle ? `${remedy}; nothing of the cluster has been touched` : "wait: it ends by itself",
    command: obstacle && lookCommand(observation, said),
  };
}

/** @param said by Kubernetes of what keeps the pod from starting */
function lookCommand({ cluster, archive }: Observation, said: string | undefined): string | undefined {
  const { namespace, name } = cluster.metadata;
  const work = archive?.work;
  if (!work) return undefined;
  const pod = { namespace, name: work.pod?.name ?? work.name, cluster: name, claim: childNames(name).archiveClaim };
  const look = describeCommand(work.pod ? "pod" : "job", pod);
  return said === undefined ? look : commandFor(said, pod, look);
}

/** Between two attempts that failed. One that ended far in the future did so by a clock that has been set since. */
const retryMillis: Millis = 60_000;

export function mayRetry({ now }: Observation, { endedAt }: ArchiveWork): boolean {
  return endedAt === undefined || Math.abs(now - endedAt) > retryMillis;
}
