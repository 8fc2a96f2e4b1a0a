import type { Seek } from "../../api/jetjob/kafka.ts";
import { fetchKafkaReport } from "../../engine/jobs/kafka-report.ts";
import { findPosition } from "../../hazelcast/kafka/kafka-records.ts";
import type { Session } from "../api-server-session.ts";
import { readCluster } from "../fetch-clusters.ts";
import { findMemberDespiteOperation, withTunnel } from "../sql/find-member.ts";
import { readJetJob } from "./fetch-jet-jobs.ts";
import type { KnownPosition } from "./seek-request.ts";

const timeoutMillis = 5_000;

/**
 * Asks a member for the job's next offset in the partition that a seek moves to an offset.
 * @returns undefined after any failure, because a seek needs neither a running cluster nor the permission to port-forward
 */
export async function fetchLastKnownPosition(
  session: Session,
  name: string,
  { topic, partition, offset }: Seek,
): Promise<KnownPosition | undefined> {
  if (topic === undefined || partition === undefined || offset === undefined) return undefined;
  try {
    const { spec, status: { jobId } = {} } = await readJetJob(session, name);
    if (jobId === undefined) return undefined;
    const member = await findMemberDespiteOperation(session, await readCluster(session, spec.cluster));
    const signal = AbortSignal.timeout(timeoutMillis);
    const report = await withTunnel(session, member, (ask) => ask((engine) => fetchKafkaReport(engine, jobId)), signal);
    return report?.positions && (findPosition(report, topic, partition) ?? "NotReported");
  } catch {
    return undefined;
  }
}
