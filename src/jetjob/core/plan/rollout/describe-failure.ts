/** Explains the last failed attempt of a rollout. */

import { isStillTransient, type RolloutFailure } from "../../ledger/rollout-record.ts";
import type { RolloutContext } from "../../model/job-context.ts";
import { uploadFits } from "../checks/upload-fits.ts";
import { libraryRemedy } from "../step/class-remedies.ts";
import { readJobLog } from "../step/kubectl-commands.ts";
import type { JobBlocker } from "../step/step.ts";
import { pinnedJarRemedy } from "./pinned-jar.ts";

/** @returns undefined unless an upload was refused, and would be refused again. */
export function uploadRefusal(context: RolloutContext, { cause }: RolloutFailure): JobBlocker | undefined {
  return cause?.code === "UploadTooLarge" ? uploadFits(context, cause.bytes) : undefined;
}

export function unmanagedJobs({ jetJob }: RolloutContext, { message }: RolloutFailure): JobBlocker {
  return {
    check: "PreparationFailed",
    observed: message,
    needed: "a program that leaves starting its job to the operator",
    remedies: [
      {
        action: "cancel those jobs with hz-cli, and submit through bootstrappedInstance() or move the SQL to spec.sql",
      },
      readJobLog(jetJob),
    ],
    note: "the operator does not try again until the spec changes, because each attempt would start more jobs",
  };
}

/** @param retry Says when the operator tries again. */
export function describeFailure(context: RolloutContext, failure: RolloutFailure, retry: string): JobBlocker {
  const facts = { check: failure.reason, observed: failure.message, note: retry };
  if (failure.transientUntil) return { ...facts, ...transientAdvice(context, failure) };
  return (
    uploadRefusal(context, failure) ?? { ...facts, ...(causeAdvice(context, failure) ?? stepAdvice(context, failure)) }
  );
}

type Advice = Pick<JobBlocker, "needed" | "remedies">;

function transientAdvice({ now }: RolloutContext, failure: RolloutFailure): Advice & Pick<JobBlocker, "check"> {
  const [step, pod] =
    failure.reason === "CopyFailed" ? (["Copying", "snapshot copy"] as const) : (["Preparing", "preparation"] as const);
  const needed = `a ${pod} pod that can start and finish`;
  const removal = { action: "remove the cause" };
  return isStillTransient(failure, now)
    ? { check: step, needed, remedies: [{ action: "wait" }, removal] }
    : { check: failure.reason, needed, remedies: [removal] };
}

function causeAdvice({ jetJob: { metadata, spec } }: RolloutContext, { cause }: RolloutFailure): Advice | undefined {
  if (cause?.code === "JarNotStored" && spec.jar?.upload !== undefined)
    return {
      needed: "the JAR in the members' memory",
      remedies: [{ action: "upload the JAR again with kubectl jet submit" }],
    };
  if (cause?.code !== "NameHeld") return undefined;
  // A master that outlives the loss of a job's record keeps the job's name in memory. The next one knows only the records.
  const restart = {
    action: "if the old job was lost with a member or in a split, restart the members, which replaces the master",
    command: `kubectl jet restart ${spec.cluster} -n ${metadata.namespace}`,
  };
  return { needed: "the release of the job's name", remedies: [restart] };
}

const stepTexts: Record<RolloutFailure["reason"], { readonly needed: string; readonly action: string }> = {
  PreparationFailed: {
    needed: "a program that can be loaded and defines exactly one job",
    action: "correct the spec or the program",
  },
  CopyFailed: { needed: "a complete copy of the job's last snapshot", action: "remove the cause" },
  SubmissionFailed: { needed: "a job that the members accept", action: "correct the program" },
};

function stepAdvice(context: RolloutContext, { reason, message }: RolloutFailure): Advice {
  const { jetJob } = context;
  const action =
    (reason === "PreparationFailed" && pinnedJarRemedy(context)) ||
    (jetJob.spec.jar && libraryRemedy(message)) ||
    stepTexts[reason].action;
  // The pod of a failed copy is deleted at once, so it has no log. The message has its error.
  const log = reason === "CopyFailed" ? [] : [readJobLog(jetJob)];
  return { needed: stepTexts[reason].needed, remedies: [{ action }, ...log] };
}
