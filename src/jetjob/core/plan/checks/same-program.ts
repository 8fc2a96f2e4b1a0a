/** Two unrelated programs can have the same stage names, and the new one would then skip the input that the old one has read. */

import type { Remedy } from "../../../../api/common/obstacle.ts";
import { withoutSecrets } from "../../../../lib/mask-secrets.ts";
import { sameJson } from "../../../../lib/same-json.ts";
import type { Revision } from "../../ledger/revision-record.ts";
import { type RolloutContext, snapshotToCheck } from "../../model/job-context.ts";
import type { Preparation } from "../../model/observation.ts";
import type { Program } from "../../model/program.ts";
import { acceptanceValue, isAccepted, withAcceptance } from "../../model/requested-revision.ts";
import { isDeletedProgram } from "../inherited-state.ts";
import { acceptRisk, startWithoutState } from "../step/kubectl-commands.ts";
import type { JobBlocker } from "../step/step.ts";

/** Asks before a program takes over the state of a deleted one that had another main class or SQL sink. */
export function succeedsSameProgram(context: RolloutContext, preparation: Preparation): JobBlocker | undefined {
  const { ledger, rollout } = context;
  const writer = deletedWriter(context);
  if (!writer) return undefined;
  const before = identify(ledger.programs[writer.hash], writer.mainClass);
  const after = identify(ledger.programs[rollout.revision.hash], preparation.mainClass);
  // Not every stored revision has its main class, but its first package is that of the main class.
  const [oldPackage] = writer.packages ?? [];
  const isSame = before
    ? sameJson(before, after)
    : oldPackage === undefined || oldPackage === preparation.packages?.[0];
  if (isSame) return undefined;
  const { namespace, name } = context.jetJob.metadata;
  const old = before ? describeIdentity(before) : `a main class in ${oldPackage}`;
  return askAboutState(`${old}, but this one has ${after && describeIdentity(after)}`, [
    startAnew(context),
    {
      action: "if it is a new version of the same job, keep the state",
      command: `kubectl jet accept -n ${namespace} jetjob/${name} keep-state`,
      accepts: withAcceptance(context.jetJob, keepState(context)),
    },
  ]);
}

/**
 * Arguments and variables can select another input or output, but more often they only tune the job. The command
 * therefore keeps the state. The values stay out of the status, because they may contain passwords.
 */
export function succeedsSameSettings(context: RolloutContext): JobBlocker | undefined {
  const { jetJob, ledger, rollout } = context;
  const writer = deletedWriter(context);
  // A restore brings back a job without its program.
  const before = writer && ledger.programs[writer.hash];
  const after = ledger.programs[rollout.revision.hash];
  if (!before?.jar || !after?.jar) return undefined;
  const fields = [
    ...(sameJson(before.jar.arguments, after.jar.arguments) ? [] : ["spec.jar.arguments"]),
    ...(sameJson(before.env, after.env) ? [] : ["spec.pod.env"]),
  ];
  if (fields.length === 0) return undefined;
  return askAboutState(`the same main class, but with other values in ${fields.join(" and ")}`, [
    acceptRisk(jetJob, "if it still has the same input and output, keep the state", keepState(context)),
    startAnew(context),
  ]);
}

const keepState = ({ rollout }: RolloutContext) => acceptanceValue("keep-state", rollout.revision.number);

/** Returns the deleted JetJob's revision, if the rollout would take over its state and the user has not accepted that. */
function deletedWriter(context: RolloutContext): Revision | undefined {
  const { jetJob, ledger, rollout, active } = context;
  const writer = (ledger.job ?? ledger.saved)?.revision;
  if (!isDeletedProgram(context, writer) || isAccepted(jetJob, keepState(context))) return undefined;
  return rollout.start.kind === "Current" && snapshotToCheck(ledger, active) ? writer : undefined;
}

function askAboutState(difference: string, remedies: readonly Remedy[]): JobBlocker {
  return {
    check: "StateWouldBeDropped",
    observed: `a deleted JetJob of this name has left the state of ${difference}`,
    needed: "your decision whether the new program continues from that state",
    remedies,
  };
}

function startAnew({ jetJob, rollout }: RolloutContext): Remedy {
  const action =
    "if it is another job, give a Kafka source its own group.id, and start without the state, which deletes it after 24 hours";
  return startWithoutState(jetJob, action, rollout.revision.number);
}

type Identity = { readonly sink: string } | { readonly mainClass: string };

/** @foreign user */
function identify({ sql, jar }: Program = {}, reportedMainClass: string | undefined): Identity | undefined {
  if (sql) {
    const sink = /\b(?:SINK|INSERT)\s+INTO\s+([^\s(]+)/i.exec(sql.statement)?.[1] ?? "a sink";
    return { sink: sink.replaceAll('"', "") };
  }
  const mainClass = jar?.mainClass ?? reportedMainClass;
  return mainClass ? { mainClass } : undefined;
}

function describeIdentity(identity: Identity): string {
  return "sink" in identity
    ? `an SQL statement that writes to ${withoutSecrets(identity.sink)}`
    : `the main class ${identity.mainClass}`;
}
