/**
 * Offers to roll back a revision that became stable while its source was quiet, and then failed on its first input.
 * The user decides, because item counts are only sampled: the revision may have committed output between two samples.
 */

import type { Remedy } from "../../../../api/common/obstacle.ts";
import type { JetJob } from "../../../../api/jetjob/jet-job.ts";
import { isSecretName, withoutSecrets } from "../../../../lib/mask-secrets.ts";
import { applyMergePatch, mergePatch } from "../../../../lib/merge-patch.ts";
import type { JobLedger } from "../../ledger/ledger.ts";
import type { JobContext } from "../../model/job-context.ts";
import { describeSource, type Program, programHash, programOf, uploadPrefix } from "../../model/program.ts";
import { requestedRevision } from "../../model/requested-revision.ts";
import { revisionOfCopy } from "../../model/snapshot-copies.ts";
import { isOfDeletedJetJob } from "../inherited-state.ts";
import { patchSpec } from "../step/kubectl-commands.ts";

/** A longer patch would not fit into the status as a command. */
const maxPatchLength = 2_000;

/** Describes the stable revision when the ledger's job takes its place, because its program is dropped then. */
export function replacedRevision({ job, stable, programs, replaced }: JobLedger): JobLedger["replaced"] {
  if (!job || !stable || job.revision.number <= stable.number) return replaced;
  const { hash, number, jarSha256 } = job.revision;
  const [before, after] = [programs[stable.hash], programs[hash]];
  // Neither a restart nor a return to the previous program is offered to be undone.
  if (!before || !after || hash === stable.hash || hash === replaced?.hash) return undefined;
  const patch = mergePatch(specOf(after), specOf(before));
  const isOverwritten = describeSource(before) === describeSource(after) && jarSha256 !== stable.jarSha256;
  return {
    number: stable.number,
    hash: stable.hash,
    by: number,
    ...(!isOverwritten && isPrintable(patch) && { patch }),
  };
}

function specOf({ jar, sql, config, env, files }: Program) {
  return { jar, sql, config, pod: { env, files } };
}

/** The status is shown in more places than the spec, so it gets no variable's value, no mapping and nothing that resembles a login. */
function isPrintable(patch: object): boolean {
  // A checksum would be taken for a key.
  const text = JSON.stringify(patch).replace(/(?<=sha256(":"|:))[\da-f]{64}/gi, "");
  const flags = text.match(/(?<=")-[-\w.]+/g) ?? [];
  const mayHaveLogin =
    flags.some(isSecretName) || withoutSecrets(text) !== text || /"value":|"mappings":\[|"url":"[^"]*\?/i.test(text);
  return text.length <= maxPatchLength && !mayHaveLogin;
}

/** Returns the revision that the running one has replaced, with what is left for going back to it. */
export function previousRevision(jetJob: JetJob, ledger: JobLedger) {
  const { replaced, job, copies = [], history = [] } = ledger;
  if (!replaced || replaced.by !== job?.revision.number) return undefined;
  const { number, by } = replaced;
  // A revision that follows a failed one can start from the copy that was made for that one.
  const copy = copies.findLast(({ name, discarded }) => {
    const before = revisionOfCopy(jetJob.metadata.name, name) ?? 0;
    return !discarded && before > number && before <= by;
  })?.name;
  // An uploaded JAR is deleted together with the copy.
  const source = history.find(({ revision }) => revision.number === number)?.source;
  const patch = copy === undefined && source?.startsWith(uploadPrefix) ? undefined : patchOfSpec(jetJob, ledger);
  const startFrom = copy === undefined ? undefined : { snapshot: copy, token: `undo-revision-${by}` };
  const origin = isOfDeletedJetJob({ jetJob, ledger }, number) ? " (from a deleted JetJob of this name)" : "";
  return { number, title: `revision ${number}${origin}`, by, patch, copy, startFrom };
}

/** The recorded patch applies to the program that runs, but the spec may have one that was rolled back. */
function patchOfSpec({ spec }: JetJob, { replaced, job, programs }: JobLedger): Record<string, unknown> | undefined {
  const requested = programOf(spec);
  if (!replaced?.patch || programHash(requested) === job?.revision.hash) return replaced?.patch;
  const running = programs[job?.revision.hash ?? ""];
  const patch = running && mergePatch(specOf(requested), applyMergePatch(specOf(running), replaced.patch));
  return patch && isPrintable(patch) ? patch : undefined;
}

export function lateRollback({ jetJob, ledger }: JobContext): Remedy[] {
  const previous = previousRevision(jetJob, ledger);
  const lastReader = jetJob.status?.flow?.lastInputRevision;
  if (!previous || (lastReader ?? 0) >= previous.by || requestedRevision(jetJob, ledger).differs) return [];
  // If no input was ever counted, the metrics may be missing, and a start from the copy could repeat hours of output.
  const startFrom = lastReader === undefined ? undefined : previous.startFrom;
  const cause = `as revision ${previous.by} was not seen to process any input`;
  const state = startFrom
    ? ` with spec.startFrom set to the snapshot ${startFrom.snapshot} and a new token, which repeats any output since the upgrade`
    : "";
  if (!previous.patch)
    return [{ action: `${cause}, roll back and deploy the program of ${previous.title} again${state}` }];
  return [patchSpec(jetJob, `${cause}, roll back to ${previous.title}${state}`, { ...previous.patch, startFrom })];
}
