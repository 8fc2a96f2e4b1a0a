/** Interprets the Job with which `kubectl jet` restores one map or job. */

import type { V1Job, V1Pod } from "@kubernetes/client-node";
import { annotation, archiveContainerName } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { repairRun, unchangedExitCode } from "../../../../api/jetcluster/partial-restore-reports.ts";
import type { Observation } from "../observation.ts";
import type { PartialRestoreFacts } from "./archive-pvc-and-job-types.ts";
import { archiveJobFacts } from "./read-archive-pvc-and-jobs.ts";

export function partialRestoreFacts(job: V1Job, pods: readonly V1Pod[]): PartialRestoreFacts {
  const facts = archiveJobFacts(job, pods);
  const { args = [] } = job.spec?.template.spec?.containers.find(({ name }) => name === archiveContainerName) ?? {};
  const flag = (prefix: string) => args.find((each) => each.startsWith(prefix))?.slice(prefix.length);
  const nameIn = (prefix: string) => flag(prefix)?.replaceAll("$$", "$") ?? "";
  const id = job.metadata?.annotations?.[annotation.restore] ?? "";
  const container = pods[0]?.status?.containerStatuses?.find(({ name }) => name === archiveContainerName);
  const { exitCode } = container?.state?.terminated ?? {};
  const isMapIntact = (exitCode === unchangedExitCode || exitCode === 2) && facts.run !== repairRun;
  // A pod that is gone may have run.
  const hasFailed = facts.phase === "Failed" || (facts.phase === "Starting" && hasLostPod(job));
  const part = flag("--part=") === "map" ? "map" : "job";
  return {
    ...facts,
    createdAt: new Date(job.metadata?.creationTimestamp ?? 0).getTime(),
    part,
    target: nameIn("--target="),
    replaces: args.includes("--replace"),
    source: { id, nonce: flag("--nonce="), name: nameIn("--name=") },
    leftMapIncomplete: part === "map" && hasFailed && !isMapIntact,
  };
}

export const hasLostPod = ({ status }: V1Job) => Boolean(status?.failed || status?.terminating);

/** A pod that cannot start keeps backups paused only for this long. */
const startMillis = 300_000;

/** Whether the restore may write now or soon. A short one can begin and end between two observations. */
export function isRestoringPart({ archive, now }: Pick<Observation, "archive" | "now">): boolean {
  const restore = archive?.partialRestore;
  return restore?.phase === "Ready" || (restore?.phase === "Starting" && now - restore.createdAt < startMillis);
}

/** Returns the nonce of the copy that the restore reads. */
export function partialRestoreSource({ archive }: Pick<Observation, "archive">): string | undefined {
  const { phase, source } = archive?.partialRestore ?? {};
  return phase === "Starting" || phase === "Ready" ? source?.nonce : undefined;
}
