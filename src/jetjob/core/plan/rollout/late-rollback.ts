/**
 * Offers to roll back a revision that became stable while its source was quiet, and then failed on its first input.
 * The user decides, because item counts are only sampled: the revision may have committed output between two samples.
 */

import type { JetJob } from "../../../../api/jetjob/jet-job.ts";
import { snapshotCopyName } from "../../../../api/jetjob/labels-annotations-and-names.ts";
import { isPlainObject } from "../../../../lib/hash.ts";
import { isSecretName, withoutSecrets } from "../../../../lib/mask-secrets.ts";
import { sameJson } from "../../../../lib/same-json.ts";
import type { JobLedger } from "../../ledger/ledger.ts";
import type { JobContext } from "../../model/job-context.ts";
import { describeSource, type Program, uploadPrefix } from "../../model/program.ts";
import { requestedRevision } from "../../model/requested-revision.ts";
import { patchJobCommand } from "../step/kubectl-commands.ts";
import type { JobBlocker } from "../step/step.ts";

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

function mergePatch(from: Record<string, unknown>, to: Record<string, unknown>): Record<string, unknown> {
  const changed = Object.keys({ ...from, ...to }).filter((key) => !sameJson(from[key], to[key]));
  return Object.fromEntries(
    changed.map((key) => {
      const [old, next] = [from[key], to[key]];
      return [key, isPlainObject(old) && isPlainObject(next) ? mergePatch(old, next) : (next ?? null)];
    }),
  );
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
export function previousRevision({ metadata }: JetJob, { replaced, job, copies = [], history = [] }: JobLedger) {
  if (!replaced || replaced.by !== job?.revision.number) return undefined;
  const { number, by } = replaced;
  const copy = copies.find(({ name, discarded }) => !discarded && name === snapshotCopyName(metadata.name, by))?.name;
  // An uploaded JAR is deleted together with the copy.
  const source = history.find(({ revision }) => revision.number === number)?.source;
  const patch = copy === undefined && source?.startsWith(uploadPrefix) ? undefined : replaced.patch;
  const startFrom = copy && { snapshot: copy, empty: null, token: `undo-revision-${by}` };
  return { number, by, patch, copy, startFrom };
}

export function lateRollback({ jetJob, ledger }: JobContext): Pick<JobBlocker, "remedy" | "command"> | undefined {
  const previous = previousRevision(jetJob, ledger);
  const lastReader = jetJob.status?.flow?.lastInputRevision;
  if (!previous || (lastReader ?? 0) >= previous.by || requestedRevision(jetJob, ledger).differs) return undefined;
  // If no input was ever counted, the metrics may be missing, and a start from the copy could repeat hours of output.
  const startFrom = lastReader === undefined ? undefined : previous.startFrom;
  const cause = `revision ${previous.by} was not seen to process any input`;
  const state = startFrom
    ? ` with spec.startFrom set to the snapshot ${startFrom.snapshot}, which repeats any output since the upgrade`
    : "";
  if (!previous.patch)
    return { remedy: `${cause}; to roll back, deploy the program of revision ${previous.number} again${state}` };
  return {
    remedy: `${cause}; the command rolls back to revision ${previous.number}${state}`,
    command: patchJobCommand(jetJob, { ...previous.patch, startFrom }),
  };
}
