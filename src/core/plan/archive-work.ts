/**
 * Creates, finds and deletes the Kubernetes Job that works on the archive volume. Only one such Job may use the volume
 * at a time.
 */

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

/** One attempt to save or restore, as defined by the operation that it belongs to. */
export type Work = Omit<ArchiveTask, "members" | "clusterName" | "mapStores">;

/**
 * Returns a nonce that is unique to this attempt. The combination of UID and ledger epoch never repeats, even if the
 * cluster is deleted and recreated.
 */
export function nonceOf({ uid, epoch }: Pick<Ledger, "uid" | "epoch">): string {
  return (uid.replaceAll("-", "") + epoch.toString(16).padStart(8, "0")).slice(-16).padStart(16, "0");
}

/** Returns the Job of this attempt in any phase, or undefined if it does not exist. */
export function workOf({ archive }: Observation, { does, nonce }: Work): ArchiveWork | undefined {
  const { work } = archive ?? {};
  return work && !work.deleting && work.run === runOf(does, nonce) ? work : undefined;
}

/**
 * Creates the Job for this attempt. The Job of an earlier attempt and its pod are deleted first, because only one pod
 * may use the volume at a time.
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

/**
 * Returns the address at which the other members reach this one. The caller has checked that all members form one view.
 */
function ownHost({ uuid, view }: KnownMember): string {
  return ipOf(view.find((seen) => seen.uuid === uuid)?.address ?? "");
}

/** Deletes the archive Job. Returns undefined if there is none, or if it is already being deleted. */
export function endWork(observation: Observation, says: string): Step | undefined {
  const there = observation.archive?.work;
  if (!there || there.deleting) return undefined;
  return planEffect(observation, { kind: "DeleteArchiveJob", name: there.name, uid: there.uid }, says);
}

/**
 * Deletes a backup Job that is using the volume. The pending task matters more than what the backup has copied so far.
 */
function endBackup(observation: Observation): Step | undefined {
  const [there] = (observation.archive?.backups ?? []).filter(({ phase }) => phase === "Starting" || phase === "Ready");
  if (!there) return undefined;
  if (there.deleting) return waitFor(leaving(there));
  const { name, uid } = there;
  const says = `ending the backup ${name}: the archive's volume is needed`;
  return planEffect(observation, { kind: "DeleteArchiveJob", name, uid }, says);
}

/**
 * Deletes archive Jobs that are no longer wanted. A request to create a restore Job can be delayed until long after
 * clients were admitted, and the Job would then overwrite their data with older entries. An archive check is valid only
 * as long as the user still wants to restore that archive.
 */
export function endUnwantedWork(observation: Observation, { operation, stopped }: Ledger): Step | undefined {
  const { run, phase } = observation.archive?.work ?? {};
  // The user can start a backup at any time, even after the volume was freed for this Job.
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

/**
 * Whether the user has accepted restoring the archive, and the Job that first reads all of it is running or has
 * finished.
 */
export function isBeingChecked({ archive }: Observation): boolean {
  return archive?.work?.run?.startsWith("check/") ?? false;
}

/** Requires that no Job uses the volume, and that no pod of an earlier Job can still write to it. */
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

/**
 * Reports that the archive Job is not ready yet, and why. A restore Job reads the whole archive before it becomes
 * ready.
 */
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

/** @param warning the reason that Kubernetes reports for the pod not starting */
function lookCommand({ cluster, archive }: Observation, said: string | undefined): string | undefined {
  const { namespace, name } = cluster.metadata;
  const work = archive?.work;
  if (!work) return undefined;
  const pod = { namespace, name: work.pod?.name ?? work.name, cluster: name, claim: childNames(name).archiveClaim };
  const look = describeCommand(work.pod ? "pod" : "job", pod);
  return said === undefined ? look : commandFor(said, pod, look);
}

/**
 * The delay before a failed attempt is retried. An end time far in the future means that the clock has been reset
 * since.
 */
const retryMillis: Millis = 60_000;

export function mayRetry({ now }: Observation, { endedAt }: ArchiveWork): boolean {
  return endedAt === undefined || Math.abs(now - endedAt) > retryMillis;
}
