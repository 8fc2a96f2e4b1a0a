import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { findCondition } from "../clusters.ts";
import { defineCommand } from "../command.ts";
import { editCluster, pausedNotice } from "../edit-cluster.ts";
import { printEditResult } from "../edit-result.ts";
import type { Session } from "../session.ts";

export const stop = defineCommand({
  name: "stop",
  about: "stops all members, after the state of jobs and maps was saved",
  details: `Sets spec.suspend to true. The operator saves first, and stops nothing where it cannot: kubectl jet why says so then.
kubectl jet start takes it back, also half-way.`,
  words: [{ name: "NAME", needed: true }],
  options: {},
  examples: ["kubectl jet stop orders"],
  takes: { json: true },
  async run(call) {
    const session = call.connect();
    const { cluster, changed } = await editCluster(session, call.words[0] ?? "", ({ spec }) =>
      spec.suspend ? [] : [{ op: "add", path: "/spec/suspend", value: true }],
    );
    const notes = [...pausedNotice(session, cluster), ...lossNotice(cluster), waitNote(session, cluster, "Suspended")];
    return printEditResult(call, {
      cluster,
      changed,
      says: changed ? "is asked to stop" : "was asked to stop already",
      notes,
    });
  },
});

function lossNotice(cluster: JetCluster): string[] {
  const ready = findCondition(cluster, "LosslessReady");
  return ready?.status === "False" ? [`Not all state may be kept: ${ready.message}`] : [];
}

export function waitNote(session: Session, { metadata: { namespace, name } }: JetCluster, condition: string): string {
  const command = `kubectl wait jetcluster ${name} -n ${namespace} --for=condition=${condition} --timeout=1h`;
  return `To wait for it: ${session.kubectl(command)}`;
}
