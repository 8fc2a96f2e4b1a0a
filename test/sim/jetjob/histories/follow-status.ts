/**
 * Runs the commands that the status prints. The user decides nothing else, except to correct a broken program, to
 * clear a map or to give up a copy or a volume.
 */

import { clearLookup } from "../imports.ts";
import { behaviorOf, canBePrepared, mainClassOf, mayFailToStart, programSpec, requestedProgram } from "../programs.ts";
import type { User } from "./user.ts";

const kinds = { jetjob: "JetJob", jetcluster: "JetCluster" } as const;
const programFailures = ["RolledBack", "PreparationFailed", "SubmissionFailed", "JobFailed"];

/** @returns whether the user has done anything. */
export function followStatus(user: User): boolean {
  const { cluster } = user.world.base;
  const loss = cluster?.status?.conditions?.find(({ type, status }) => type === "StateLost" && status !== "False");
  const clusterAdvice = (cluster?.status?.blockedBy ?? []).flatMap(({ command, remedy }) => [command, remedy]);
  if ([...clusterAdvice, loss?.message].some((text) => runPrinted(user, text))) return true;
  // No command is printed for this, because only the user knows whether the volume can be brought back.
  if (clusterAdvice.some((text) => text?.includes("if the volume is lost for good, delete this JetCluster"))) {
    user.world.base.note("person gives the volume up");
    user.world.base.lossAccepted = true;
    user.delete("JetCluster");
    return true;
  }
  const { jetJob } = user;
  const [blocker] = jetJob?.status?.blockedBy ?? [];
  if (!jetJob || !blocker || jetJob.status?.observedGeneration !== jetJob.metadata.generation) return false;
  if (blocker.check === "CopyUnavailable" && blocker.observed.includes("has other entries")) {
    user.world.base.note("person clears the map, and ends the back-off with an edit");
    clearLookup(user.world.base);
    user.patchObject("JetJob", {
      upgrade: { progressDeadlineSeconds: jetJob.spec.upgrade.progressDeadlineSeconds + 1 },
    });
    return true;
  }
  if (blocker.check === "RolledBack" && blocker.observed.includes("spec.startFrom.copy could not be applied")) {
    user.world.base.note("person gives the copy up");
    user.editManifest("JetJob", { startFrom: null });
    user.apply();
    return true;
  }
  const program = requestedProgram(jetJob.spec);
  // A refusal ends in a rollback if no job is running, and the advice is then to correct the program.
  const wasRefused = blocker.check === "RolledBack" && behaviorOf(program) === "renamed";
  const isBroken = !canBePrepared(program) || mayFailToStart(program) || wasRefused;
  if (!isBroken || !programFailures.includes(blocker.check)) return runPrinted(user, blocker.command);
  const corrected = `healthy_${program.split("_")[1]}00_${mainClassOf(program)}`;
  user.world.base.note(`person corrects the program to ${corrected}`);
  user.editManifest("JetJob", programSpec(corrected, user.language));
  user.apply();
  return true;
}

function runPrinted(user: User, text = ""): boolean {
  const patch = /kubectl patch (jetjob|jetcluster) [^']*--patch='([^']*)'/.exec(text);
  const annotation = /kubectl annotate [^;]*?\b(jetjob|jetcluster) [^;]*?(jet-operator\.io\/[\w-]+)=([\w/:,-]+)/.exec(
    text,
  );
  const found = patch && (!annotation || patch.index < annotation.index) ? patch : annotation;
  const [command, kind = "", first = "", value = ""] = found ?? [];
  if (command === undefined) return false;
  user.world.base.note(`person runs ${command}`);
  user.world.base.counters.add("person: runs a printed command");
  const target = kinds[kind as keyof typeof kinds];
  if (found === annotation) user.annotate(target, first, value);
  else user.runPatch(target, JSON.parse(first).spec);
  if (/acknowledge-loss|lose-data/.test(value)) user.world.base.lossAccepted = true;
  return true;
}
