/** Explains why the copy of `spec.startFrom.copy` cannot be read, or was not applied completely. */

import { inspect } from "../../../../api/common/obstacle.ts";
import type { Imported } from "../../ledger/rollout-record.ts";
import type { RolloutContext } from "../../model/job-context.ts";
import { acceptanceValue, isAccepted } from "../../model/requested-revision.ts";
import { acceptRisk } from "../step/kubectl-commands.ts";
import type { JobBlocker } from "../step/step.ts";

/** @param note Says when the operator tries again. */
export function describeImportFailure(
  { maps }: Imported,
  { message, isTransient }: NonNullable<Imported["failure"]>,
  note: string,
): JobBlocker {
  const needed = "a copy that can be read, and maps that hold nothing but its entries";
  const remedies = [{ action: isTransient ? "wait" : "correct spec.startFrom.copy" }, { action: "remove the cause" }];
  // The operator does not roll back by itself, because the old job would run on the maps of an unfinished load.
  const giveUp = "to give the copy up, revert the spec, clear or check the partly loaded maps, and accept keep-state";
  if (maps === "Begun" && !isTransient) remedies.push({ action: giveUp });
  return { check: isTransient ? "Copying" : "CopyUnavailable", observed: message, needed, remedies, note };
}

export function describeSourceVolume({ jetJob, ledger, sourceVolume }: RolloutContext): JobBlocker | undefined {
  const name = ledger.imported?.source.cluster;
  const refusal = (problem: string, action: string): JobBlocker => ({
    check: "CopyUnavailable",
    observed: `spec.startFrom.copy.cluster is "${name}", but that JetCluster ${problem}`,
    needed: "a JetCluster in this namespace that allows JetJobs and has an archive volume",
    remedies: [{ action }, { action: "name a bucket instead" }],
  });
  switch (sourceVolume) {
    case undefined:
      return undefined;
    case "NoCluster":
      return refusal("does not exist or is being deleted", "correct the name");
    case "NotAllowed":
      return refusal("does not allow JetJobs", "if JetJobs may read its data, set its spec.jobs.allowJetJobs");
    case "NoVolume":
      return refusal("has no archive volume", "make a backup of it");
    case "InUse":
    case "Wanted":
      return {
        check: "Copying",
        observed: `an archive pod of the JetCluster ${name} needs the volume that has the copy`,
        needed: "the end of that pod",
        remedies: [inspect(`kubectl jet why -n ${jetJob.metadata.namespace} jetcluster/${name}`)],
      };
  }
}

function unfinishedLoad(names: readonly string[], acceptance: JobBlocker["remedies"][number]): JobBlocker {
  return {
    check: "CopyUnavailable",
    observed: `a load for spec.startFrom.copy has not ended, so these maps may hold a part of its entries: ${names.join(", ")}`,
    needed: "the end of that load, or your decision to start a job with the maps as they are",
    remedies: [{ action: "to finish the load, list them in spec.startFrom.copy again" }, acceptance],
  };
}

export function describeInheritedLoad({ cluster }: RolloutContext, names: readonly string[]): JobBlocker {
  const action = "clear or check them, and then accept them on the cluster";
  const command = cluster.acceptMapsCommand;
  return unfinishedLoad(names, { action, ...(command !== undefined && { command }) });
}

/** @returns undefined if the user has accepted the maps. */
export function mapsMayBeIncomplete(
  { jetJob, rollout }: RolloutContext,
  names: readonly string[],
): JobBlocker | undefined {
  const acceptance = acceptanceValue("keep-state", rollout.revision.number);
  if (isAccepted(jetJob, acceptance)) return undefined;
  return unfinishedLoad(names, acceptRisk(jetJob, "clear or check them, and then continue", acceptance));
}
