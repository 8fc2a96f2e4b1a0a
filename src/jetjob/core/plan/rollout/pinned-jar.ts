/** A rollback needs the jar that the stable revision ran, but a tag or a ConfigMap can get other content at any time. */

import type { Revision } from "../../ledger/revision-record.ts";
import type { RolloutContext } from "../../model/job-context.ts";
import { describeSource, type Program } from "../../model/program.ts";
import { requestedRevision } from "../../model/requested-revision.ts";
import { type EffectStep, record, warning } from "../step/step.ts";
import { nextAttempt } from "./transitions.ts";

/** A revision that has run before is prepared from the same jar, even if its tag or ConfigMap has changed since. */
export function pinnedProgram({ ledger, rollout: { revision, kind } }: RolloutContext): Program {
  const program = ledger.programs[revision.hash] ?? {};
  return kind === "Rollback" || kind === "Resubmit" ? asItRan(revision, program) : program;
}

/** A revision that ran without a guarantee does not get the default one, with which it might fail. */
export function asItRan(revision: Revision, program: Program): Program {
  if (!program.jar) return program;
  const { jarSha256: sha256, pinnedImage: image, takesSnapshots } = revision;
  return {
    ...program,
    ...(takesSnapshots === false && { config: { ...program.config, processingGuarantee: "None" } }),
    jar: { ...program.jar, ...(sha256 && { sha256 }), ...(image && program.jar.image && { image }) },
  };
}

/** Adds a warning to the step that ends a preparation if the prepared jar has replaced that of the stable revision. */
export function warnOfOverwrittenJar({ ledger }: RolloutContext, prepared: Revision, step: EffectStep): EffectStep {
  const { stable, programs } = ledger;
  if (!stable?.jarSha256 || stable.pinnedImage || stable.jarSha256 === prepared.jarSha256) return step;
  const before = programs[stable.hash] ?? {};
  const after = programs[prepared.hash] ?? {};
  const location = (program: Program) => `${program.jar?.url ?? describeSource(program)} ${program.jar?.path}`;
  if (location(before) !== location(after)) return step;
  const message =
    `revision ${prepared.number} cannot be rolled back if it fails, ` +
    `because ${describeSource(before)} no longer has the jar of revision ${stable.number}`;
  return { ...step, message, event: warning("RollbackUnavailable") };
}

/**
 * Continues a rollback that cannot be prepared once the user has set the spec back. The spec names a location and not
 * its content, so the jar that is there now becomes a new revision, which is checked like any other.
 */
export function unpinRevertedRollback(context: RolloutContext): EffectStep | undefined {
  const { jetJob, ledger, rollout } = context;
  const { kind, failure, revision } = rollout;
  if (kind !== "Rollback" || failure?.reason !== "PreparationFailed" || failure.transientUntil) return undefined;
  const { hash, isRejected, program } = requestedRevision(jetJob, ledger);
  const mayBeOverwritten = revision.jarSha256 && !revision.pinnedImage && !program.jar?.sha256;
  if (!mayBeOverwritten || isRejected || hash !== revision.hash) return undefined;
  const number = ledger.lastRevision + 1;
  const unpinned = { ...rollout, revision: { number, hash }, preparation: nextAttempt(context) };
  const message = `revision ${revision.number} cannot be prepared again, so revision ${number} uses the jar that ${describeSource(program)} has now`;
  return record(context, { rollout: unpinned, lastRevision: number }, message, warning("RollbackUnavailable"));
}

/** Returns the remedy for a revision that has run before, but whose preparation fails now. */
export function pinnedJarRemedy({ ledger, rollout: { revision, kind } }: RolloutContext): string | undefined {
  if (!revision.jarSha256 || (kind !== "Rollback" && kind !== "Resubmit")) return undefined;
  const source = revision.pinnedImage ?? describeSource(ledger.programs[revision.hash] ?? {});
  return `remove the cause; if ${source} no longer has the jar of revision ${revision.number}, put it back or set spec.jar to another one`;
}
