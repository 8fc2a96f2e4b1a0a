import {
  isLabelFor,
  labelOfSnapshot,
  namedSnapshot,
  snapshotAnnotation,
  snapshotLabelRule,
} from "../../../api/jetjob/snapshot-request.ts";
import type { Session } from "../../api-server-session.ts";
import { createProgressPrinter, poll, type ShowProgress } from "../../backup/poll-and-print-progress.ts";
import { defineCommand } from "../../command-definition.ts";
import { Refused, UsageError } from "../../errors.ts";
import { editJetJob } from "../../jetjob/edit-jet-job.ts";
import { parseJetJobName, readJetJob } from "../../jetjob/fetch-jet-jobs.ts";
import { annotationPatch } from "../../patch-cluster.ts";
import { formatJson } from "../../terminal-output-formatting.ts";

export const snapshot = defineCommand({
  name: "snapshot",
  description: "makes a named copy of a JetJob's state, for spec.startFrom",
  details: `Copies the job's last snapshot to NAME.LABEL while the job keeps running, and prints that name.
The default label is the time in UTC. The copy uses the members' memory until you delete it.`,
  positionals: [
    { name: "NAME", required: true },
    { name: "LABEL", required: false },
  ],
  options: { delete: { type: "boolean", description: "delete the copy with this label" } },
  examples: [
    "kubectl jet snapshot jetjob/fraud",
    "kubectl jet snapshot jetjob/fraud before-v2",
    "kubectl jet snapshot jetjob/fraud before-v2 --delete",
  ],
  accepts: { json: true, jetJobs: "Only" },
  async run({ positionals: [word = "", given], optionValues, terminal, json, now, connect }) {
    const name = parseJetJobName(word);
    const action = optionValues.delete ? "delete" : "create";
    if (action === "delete" && given === undefined) throw new UsageError("--delete needs the LABEL of a snapshot");
    const label = given === undefined ? timeLabel(now) : (labelOfSnapshot(name, given) ?? given);
    if (!isLabelFor(action, label)) throw new UsageError(`invalid LABEL "${label}": ${snapshotLabelRule}`);
    const session = connect();
    const request = `${action}:${label}:${now}`;
    await editJetJob(session, name, (job) => annotationPatch(job, snapshotAnnotation, request));
    await waitForResult(session, name, request, createProgressPrinter(terminal));
    const result = { namespace: session.namespace, name, action, snapshot: namedSnapshot(name, label) };
    await terminal.print(json ? formatJson(result) : `${result.snapshot}\n`);
    return 0;
  },
});

function timeLabel(now: number): string {
  return new Date(now).toISOString().slice(0, 19).replace(/[-:]/g, "").replace("T", "-");
}

/** Once the operator has begun, its own deadline applies. */
const beginMillis = 120_000;

function waitForResult(session: Session, name: string, request: string, show: ShowProgress): Promise<true> {
  return poll(session, async (waitedMillis) => {
    const { metadata, status } = await readJetJob(session, name);
    const obstacle = status?.blockedBy?.[0]?.observed;
    if (status?.snapshotRequest?.request === request) {
      const { result, message } = status.snapshotRequest;
      if (result === "Failed") throw new Refused(message);
      show(result === "InProgress" && obstacle ? `${message}; ${obstacle}` : message);
      return result === "Succeeded" || undefined;
    }
    if (metadata.annotations?.[snapshotAnnotation] !== request)
      throw new Refused(`the annotation ${snapshotAnnotation} was changed before the request had a result`);
    show(obstacle);
    if (waitedMillis < beginMillis) return undefined;
    const withdraw = session.kubectl(`kubectl annotate jetjob ${name} -n ${metadata.namespace} ${snapshotAnnotation}-`);
    throw new Refused(
      `the request has not begun: ${obstacle ?? "check that the operator runs"}. It stays pending; to withdraw it: ${withdraw}`,
    );
  });
}
