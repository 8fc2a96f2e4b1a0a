/** Lists and deletes the state that deleted JetJobs have kept. */

import type { V1ConfigMap } from "@kubernetes/client-node";
import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import {
  jetJobKind,
  jetJobResource,
  jobFinalizer,
  jobLabel,
} from "../../../api/jetjob/labels-annotations-and-names.ts";
import { ledgerKey, readJobLedger } from "../../../jetjob/core/ledger/ledger.ts";
import { keyOf, objectKey, resources } from "../../../kube/resource-types.ts";
import { printableText } from "../../../terminal/escape-control-characters.ts";
import type { Session } from "../../api-server-session.ts";
import { defineCommand } from "../../command-definition.ts";
import { Refused } from "../../errors.ts";
import { parseJetJobName } from "../../jetjob/fetch-jet-jobs.ts";
import { locateRetainedState } from "../../jetjob/locate-retained-state.ts";
import { printEditResult } from "../../print-patch-result.ts";
import { formatJson, formatTable } from "../../terminal-output-formatting.ts";

export const retainedList = defineCommand({
  name: "retained list",
  description: "lists the state that deleted JetJobs have kept",
  details: "A deleted JetJob leaves its job suspended. Apply the JetJob again to continue it.",
  positionals: [],
  options: {},
  examples: ["kubectl jet retained list", "kubectl jet retained list -A -o json"],
  accepts: { allNamespaces: true, json: true },
  async run({ terminal, json, allNamespaces, connect }) {
    const session = connect();
    const retained = [];
    for (const found of await listRetained(session, allNamespaces ? {} : { namespace: session.namespace })) {
      const { suspendedJobId: _, snapshots, ...fields } = found;
      const state = await locateRetainedState(session, found);
      retained.push({ ...fields, snapshots, state });
    }
    const rows = retained.map(({ namespace, name, cluster, revision = "", jobId = "", snapshots, state }) =>
      [namespace, name, cluster, String(revision), jobId, snapshots.join(", "), state].map((text) =>
        printableText(text),
      ),
    );
    const header = ["NAMESPACE", "JETJOB", "CLUSTER", "REVISION", "JOB ID", "COPIES", "STATE"];
    if (json) await terminal.print(formatJson({ retained }));
    else if (rows.length === 0) terminal.printError("No deleted JetJob has kept its state.\n");
    else await terminal.print(formatTable(terminal, [header, ...rows]));
    if (!json && retained.some(({ state }) => state === "Gone")) terminal.printError(goneNotice);
    return 0;
  },
});

const goneNotice =
  "Gone: the cluster no longer has the job, so only a backup can bring it back. kubectl jet retained delete removes the entry.\n";

export const retainedDelete = defineCommand({
  name: "retained delete",
  description: "cancels the job of a deleted JetJob, and deletes its kept state",
  details: "Creates a suspended JetJob of that name with deletionPolicy Cancel, and deletes it. This cannot be undone.",
  positionals: [{ name: "JETJOB", required: true }],
  options: {},
  examples: ["kubectl jet retained delete fraud"],
  accepts: { json: true },
  async run(call) {
    const name = parseJetJobName(call.positionals[0] ?? "");
    const session = call.connect();
    const { client, namespace } = session;
    const retained = await listRetained(session, { namespace });
    const found = retained.find((each) => each.name === name);
    if (!found) {
      const names = retained.map((each) => each.name).join(", ") || "none";
      throw new Refused(`no deleted JetJob "${name}" has kept its state in namespace ${namespace}; retained: ${names}`);
    }
    const ref = { resource: jetJobResource, namespace, name };
    const object = await client.create<JetJob>(ref, cancelingJetJob(found), { fieldManager: "kubectl-jet" });
    await client.delete(ref, { uid: object.metadata.uid, propagationPolicy: "Background" });
    const wait = session.kubectl(`kubectl wait jetjob ${name} -n ${namespace} --for=delete --timeout=1h`);
    return printEditResult(call, {
      object,
      changed: true,
      message: "deletion of the kept state requested",
      notes: [`To wait for it: ${wait}`],
    });
  },
});

interface RetainedState {
  readonly namespace: string;
  readonly name: string;
  readonly cluster: string;
  readonly jobName: string | undefined;
  readonly revision: number | undefined;
  readonly jobId: string | undefined;
  readonly suspendedJobId: string | undefined;
  readonly snapshots: readonly string[];
}

async function listRetained({ client }: Session, where: { readonly namespace?: string }): Promise<RetainedState[]> {
  const configMaps = await client.list<V1ConfigMap>(resources.configMaps, { ...where, labelSelector: jobLabel.job });
  const existing = new Set((await client.list<JetJob>(jetJobResource, where)).items.map(keyOf));
  return configMaps.items
    .flatMap(readRetained)
    .filter(({ namespace, name }) => !existing.has(objectKey(namespace, name)));
}

function readRetained({ metadata = {}, data }: V1ConfigMap): RetainedState[] {
  const reading = readJobLedger(data?.[ledgerKey]);
  if (reading.kind !== "ledger") return [];
  const { retainedIn: cluster, jobName, job, saved, namedSnapshots = [], copies = [] } = reading.ledger;
  const namespace = metadata.namespace ?? "";
  const name = metadata.labels?.[jobLabel.job] ?? "";
  const snapshots = [...namedSnapshots, ...copies.flatMap((copy) => (copy.discarded ? [] : copy.name))];
  const revision = (job ?? saved)?.revision?.number;
  const ids = { jobId: job?.id, suspendedJobId: job?.completed ? undefined : job?.id };
  return cluster === undefined ? [] : [{ namespace, name, cluster, jobName, revision, ...ids, snapshots }];
}

/** The JetJob has its finalizer from the start, so that it can be deleted at once. Its statement is never prepared. */
function cancelingJetJob({ namespace, name, cluster, jobName }: RetainedState) {
  return {
    apiVersion: jetJobKind.apiVersion,
    kind: jetJobKind.kind,
    metadata: { namespace, name, finalizers: [jobFinalizer] },
    spec: {
      cluster,
      jobName,
      suspend: true,
      deletionPolicy: "Cancel",
      sql: { statement: "SINK INTO unused VALUES (0, 0)" },
    },
  };
}
