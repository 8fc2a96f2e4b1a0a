import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { parseJobId } from "../../../engine/jobs/job-id.ts";
import { type Job, listJobs } from "../../../engine/jobs/list-jobs.ts";
import type { ProtocolSession } from "../../../engine/protocol/authenticated-session.ts";
import { terminateJob } from "../../../engine/protocol/messages/cluster-and-jobs.ts";
import { isPlatform } from "../../../engine/server-version.ts";
import { hasEnded } from "../../../hazelcast/job-status.ts";
import { nameAndId } from "../../../jetcluster/core/model/jobs/job-status-queries.ts";
import { printableText } from "../../../terminal/escape-control-characters.ts";
import type { Session } from "../../api-server-session.ts";
import { defineCommand } from "../../command-definition.ts";
import { Refused } from "../../errors.ts";
import { namespacedName, readCluster } from "../../fetch-clusters.ts";
import { listJetJobsOf } from "../../jetjob/fetch-jet-jobs.ts";
import { findMemberDespiteOperation, withTunnel } from "../../sql/find-member.ts";
import { formatJson } from "../../terminal-output-formatting.ts";

export const cancel = defineCommand({
  name: "cancel",
  description: "cancels a job in Hazelcast, which deletes its state",
  details: `JOB is the job's name or ID. The command first says what it would cancel, and does it only with --yes.
It also works while clients are blocked. To pause a JetJob instead, use stop.`,
  positionals: [
    { name: "CLUSTER", required: true },
    { name: "JOB", required: true },
  ],
  options: { yes: { type: "boolean", description: "cancel the job" } },
  examples: ["kubectl jet cancel orders ingest_trades", "kubectl jet cancel orders 0a1b-2c3d-4e5f-0001 --yes"],
  accepts: { json: true },
  async run({ positionals: [word = "", wanted = ""], optionValues, terminal, json, connect }) {
    const session = connect();
    const cluster = await readCluster(session, word);
    const member = await findMemberDespiteOperation(session, cluster);
    const job = await withTunnel(session, member, async (ask) => {
      const found = await ask((engine) => findJob(engine, cluster, wanted));
      if (!optionValues.yes) throw new Refused(await describeCancellation(session, cluster, found));
      await ask((engine) =>
        engine.request(terminateJob(parseJobId(found.id), "Cancel", isPlatform(engine.peer.serverVersion))),
      );
      return found;
    });
    const { namespace, name } = cluster.metadata;
    const text = `${namespacedName(cluster)}: cancellation of ${printableText(nameAndId(job))} requested\n`;
    await terminal.print(json ? formatJson({ namespace, name, job: job.name, jobId: job.id }) : text);
    return 0;
  },
});

async function findJob(engine: ProtocolSession, cluster: JetCluster, wanted: string): Promise<Job> {
  const active = (await listJobs(engine)).jobs.filter((job) => !hasEnded(job));
  const job = active.find(({ id }) => id === wanted) ?? active.find(({ name }) => name === wanted);
  if (job) return job;
  const names = active.slice(0, 20).map(nameAndId).join(", ") || "none";
  throw new Refused(`${namespacedName(cluster)} has no active job "${wanted}"; active jobs: ${names}`);
}

async function describeCancellation(session: Session, cluster: JetCluster, job: Job): Promise<string> {
  const owner = (await listJetJobsOf(session, cluster)).find(({ status }) => status?.jobId === job.id);
  const consequence = owner
    ? ` The JetJob ${owner.metadata.name} then waits with StateLost until you restore its state or set spec.startFrom.`
    : "";
  return `nothing was changed; add --yes to cancel ${nameAndId(job)}, which is ${job.status}, and delete its state.${consequence}`;
}
