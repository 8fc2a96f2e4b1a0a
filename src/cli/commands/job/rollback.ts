import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import { startFromPatch } from "../../../api/jetjob/start-from.ts";
import type { JobLedger } from "../../../jetjob/core/ledger/ledger.ts";
import { requestedRevision } from "../../../jetjob/core/model/requested-revision.ts";
import { previousRevision } from "../../../jetjob/core/plan/rollout/late-rollback.ts";
import type { JsonPatchOperation } from "../../../kube/client/client.ts";
import { applyMergePatch } from "../../../lib/merge-patch.ts";
import { defineCommand } from "../../command-definition.ts";
import { Refused, UsageError } from "../../errors.ts";
import { objectTitle } from "../../fetch-clusters.ts";
import { editJetJob } from "../../jetjob/edit-jet-job.ts";
import { parseJetJobName, readJetJob } from "../../jetjob/fetch-jet-jobs.ts";
import { readLedger } from "../../plan/plan-jet-job.ts";
import { printEditResult } from "../../print-patch-result.ts";

const choices =
  "--state=current keeps what the newer revision has computed; " +
  "--state=previous goes back to the state before the upgrade, and repeats the output since then";

export const rollback = defineCommand({
  name: "rollback",
  description: "returns a JetJob to the program that it ran before its last successful upgrade",
  details: `Edits the spec, and prints the same change for a manifest. Without --state, it only says what it would do.
${choices}.`,
  positionals: [{ name: "NAME", required: true }],
  options: { state: { type: "string", value: "current|previous", description: "the state to continue from" } },
  examples: ["kubectl jet rollback jetjob/fraud", "kubectl jet rollback jetjob/fraud --state=previous"],
  accepts: { json: true, jetJobs: "Only" },
  async run(call) {
    const name = parseJetJobName(call.positionals[0] ?? "");
    const { state } = call.optionValues;
    if (state !== undefined && state !== "current" && state !== "previous")
      throw new UsageError(`invalid --state "${state}": expected current or previous`);
    const session = call.connect();
    const seen = await readJetJob(session, name);
    const reading = await readLedger(session, seen);
    const { title, patch } = planRollback(seen, reading.kind === "ledger" ? reading.ledger : undefined, state);
    const edit = await editJetJob(session, name, (job) => {
      if (job.metadata.generation !== seen.metadata.generation)
        throw new Refused(`${objectTitle(job)} has just been edited; try again`);
      return specPatch(job, patch);
    });
    const notes = [
      `Make the same change in your manifest, or applying it upgrades the job again: ${JSON.stringify({ spec: patch })}`,
      `To follow the rollout: ${session.kubectl(`kubectl wait jetjob ${name} -n ${session.namespace} --for=condition=Ready --timeout=10m`)}`,
    ];
    return printEditResult(call, { ...edit, message: `return to the program of ${title} requested`, notes });
  },
});

/** @throws Refused */
export function planRollback(jetJob: JetJob, ledger: JobLedger | undefined, state: "current" | "previous" | undefined) {
  const refusal = (problem: string) => new Refused(`${objectTitle(jetJob)}: ${problem}`);
  const requested = ledger && requestedRevision(jetJob, ledger);
  if (ledger?.rollout || (requested?.differs && !requested.isRejected))
    throw refusal("its spec is not the revision that runs; wait for the rollout, or apply the previous manifest");
  const previous = ledger && previousRevision(jetJob, ledger);
  if (!previous) throw refusal("no previous program is recorded; apply the manifest that you want");
  const { number, title, patch, copy, startFrom } = previous;
  if (!patch) {
    const withState =
      copy === undefined
        ? ""
        : `; to go back to its state too, add spec.startFrom: {snapshot: ${copy}, token: back-to-${number}}`;
    throw refusal(
      `the program of ${title} is not kept, because it is large, has other mappings, may have a password, ` +
        `or its JAR is gone; apply its manifest${withState}`,
    );
  }
  if (state === undefined) throw refusal(`nothing was changed; to return to ${title}, choose: ${choices}`);
  if (state === "previous" && !startFrom)
    throw refusal(
      "the copy from before the upgrade is gone; the option --job of backup restore can bring its state back",
    );
  if (state === "current" && jetJob.spec.upgrade.mode === "FromScratch")
    throw refusal("spec.upgrade.mode is FromScratch, which would discard the current state; set it to KeepState first");
  // The `startFrom` of a revision that was rolled back is unused, so it would replace the current state.
  const start =
    state === "previous" && startFrom
      ? { startFrom: startFromPatch(startFrom) }
      : requested?.startFrom !== undefined && { startFrom: null };
  return { number, title, patch: { ...patch, ...start } };
}

/** Replaces only the fields of the spec that change, so that their managers keep the others. */
function specPatch({ spec }: JetJob, patch: Record<string, unknown>): JsonPatchOperation[] {
  const fields = applyMergePatch(spec, patch);
  return Object.keys(patch).map((field) =>
    field in fields
      ? { op: "add", path: `/spec/${field}`, value: fields[field] }
      : { op: "remove", path: `/spec/${field}` },
  );
}
