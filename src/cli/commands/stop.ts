import { findCondition } from "../../api/common/condition-and-blocker-entries.ts";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import type { Session } from "../api-server-session.ts";
import { defineCommand } from "../command-definition.ts";
import { stopJetJob } from "../jetjob/edit-jet-job.ts";
import { readClusterOrJetJob } from "../jetjob/fetch-jet-jobs.ts";
import { editCluster, pausedNotice } from "../patch-cluster.ts";
import { printEditResult } from "../print-patch-result.ts";

export const stop = defineCommand({
  name: "stop",
  description: "saves a JetCluster's state and stops its members, or suspends a JetJob",
  details: `Sets spec.suspend to true. If the state cannot be saved, no member is stopped, and kubectl jet why shows the reason.
kubectl jet start reverses the stop, even while it is in progress.`,
  positionals: [{ name: "NAME", required: true }],
  options: {},
  examples: ["kubectl jet stop orders", "kubectl jet stop jetjob/fraud"],
  accepts: { json: true, jetJobs: true },
  async run(call) {
    const session = call.connect();
    const { job } = await readClusterOrJetJob(session, call.positionals[0] ?? "");
    if (job) return printEditResult(call, await stopJetJob(session, job));
    const { cluster, changed } = await editCluster(session, call.positionals[0] ?? "", ({ spec }) =>
      spec.suspend ? [] : [{ op: "add", path: "/spec/suspend", value: true }],
    );
    const notes = [
      ...pausedNotice(session, cluster),
      ...lossNotice(cluster),
      ...notKeptNotice(cluster),
      waitNote(session, cluster, "Suspended"),
    ];
    return printEditResult(call, {
      object: cluster,
      changed,
      message: changed ? "stop requested" : "stop already requested",
      notes,
    });
  },
});

function lossNotice(cluster: JetCluster): string[] {
  const ready = findCondition(cluster, "LosslessReady");
  return ready?.status === "False" ? [`Some state may be lost: ${ready.message}`] : [];
}

function notKeptNotice({ status }: JetCluster): string[] {
  const names = (status?.notKept ?? []).map(({ kind, name }) => `${kind} ${name}`);
  return names.length === 0 ? [] : [`The stop does not keep: ${names.join(", ")}. See the condition AllStateKept.`];
}

export function waitNote(session: Session, { metadata: { namespace, name } }: JetCluster, condition: string): string {
  const command = `kubectl wait jetcluster ${name} -n ${namespace} --for=condition=${condition} --timeout=1h`;
  return `To wait for it: ${session.kubectl(command)}`;
}
