import type { Answer } from "../../src/engine/known-or-unknown.ts";
import { withSession } from "../../src/engine/protocol/authenticated-session.ts";
import type { Message } from "../../src/engine/protocol/message.ts";
import {
  type Behavior,
  findJob,
  jobs,
  masked,
  memberAt,
  memberTarget,
  rest,
  signal,
  type Target,
  unwrap,
  view,
  waitForJobStatus,
} from "./target.ts";

/**
 * Sends every client protocol request that the operator uses to an active cluster. This suspends and resumes the job.
 */
export async function queryProtocol(target: Target): Promise<Behavior> {
  const running = await waitForJobStatus(target, "RUNNING");
  const { id } = await findJob(target);
  const unknownJob = "0000-0000-0000-0001";
  const member = memberTarget(target, -1);
  const describeResponse = (answer: Answer<unknown>) => masked(responseText(answer), target);
  const another = { ...memberTarget(target), clusterName: "another" };
  return {
    "the job": running,
    "a client of another cluster name": describeResponse(await jobs.list(another, signal)),
    "a message that nobody knows": await sendUnknownMessage(target),
    "the job in every member's list": await describeJobOnEveryMember(target),
    "cluster id and master": await describeClusterIdentity(target),
    "its configuration": describeResponse((await fetchJobDetails(target, id)).config),
    "its record": await describeExecutionRecord(target, id),
    "configuration of a job that nobody has": describeResponse((await fetchJobDetails(target, unknownJob)).config),
    "record of a job that nobody has": describeResponse((await fetchJobDetails(target, unknownJob)).record),
    "suspending a job that nobody has": describeResponse(await jobs.suspend(member, unknownJob, signal)),
    "resuming a job that nobody has": describeResponse(await jobs.resume(member, unknownJob, signal)),
    "resuming a job that runs": describeResponse(await jobs.resume(member, id, signal)),
    "protection of a job that runs": describeResponse(await jobs.setProtection(member, id, "Off", signal)),
    "a snapshot's entries": await describeSnapshotCompleteness(target, id),
    "suspending it": describeResponse(await jobs.suspend(member, id, signal)),
    "it becomes": await waitForJobStatus(target, "SUSPENDED"),
    "who suspended it": describeResponse({ known: true, value: (await findJob(target)).suspension }),
    "suspending it again": describeResponse(await jobs.suspend(member, id, signal)),
    "protection off": describeResponse(await jobs.setProtection(member, id, "Off", signal)),
    "quorum then": await describeQuorum(target, id),
    "protection on": describeResponse(await jobs.setProtection(member, id, "On", signal)),
    "quorum after that": await describeQuorum(target, id),
    "resuming it": describeResponse(await jobs.resume(member, id, signal)),
    "and it becomes": await waitForJobStatus(target, "RUNNING"),
  };
}

function responseText(answer: Answer<unknown>): string {
  return answer.known ? JSON.stringify(answer.value ?? null) : answer.reason;
}

async function fetchJobDetails(target: Target, id: string) {
  const details = unwrap(await jobs.details(memberTarget(target, -1), [id], signal)).get(id);
  if (!details) throw new Error("no details");
  return details;
}

async function describeJobOnEveryMember(target: Target): Promise<string> {
  const seen = await Promise.all(
    target.members.map(async (_, index) => {
      const { status, light, userCancelled, failure } = await findJob(target, index);
      return JSON.stringify({ status, light, userCancelled, failure });
    }),
  );
  return [...new Set(seen)].join(" and ");
}

async function describeClusterIdentity(target: Target): Promise<string> {
  const lists = await Promise.all(
    target.members.map(async (_, index) => unwrap(await jobs.list(memberTarget(target, index), signal))),
  );
  const metadata = unwrap(await jobs.metadata(memberTarget(target), signal));
  const [master] = unwrap(await view(target)).members;
  const same = lists.every((list) => list.clusterId === metadata.clusterId && list.master === master?.uuid);
  return `${same ? "the same everywhere" : "not the same everywhere"}, ${metadata.state}`;
}

async function describeExecutionRecord(target: Target, id: string): Promise<string> {
  const record = unwrap((await fetchJobDetails(target, id)).record);
  const health = unwrap(await rest.health(memberAt(target.members, 0), signal));
  return JSON.stringify({
    executed: record?.executed,
    suspension: record?.suspension,
    "quorum of a majority": record?.quorumSize === Math.floor(health.clusterSize / 2) + 1,
  });
}

async function describeQuorum(target: Target, id: string): Promise<string> {
  const quorum = unwrap((await fetchJobDetails(target, id)).record)?.quorumSize;
  return quorum === Math.floor(target.members.length / 2) + 1 ? "a majority" : String(quorum);
}

/**
 * A busy member can report a count that is older than its timestamp, so that more entries seem stored than emitted.
 * The operator discards such a comparison and makes another, and so does this probe.
 */
async function describeSnapshotCompleteness(target: Target, id: string, retries = 2): Promise<string> {
  const { emitted, stored } = unwrap(
    await jobs.checkSnapshot(memberTarget(target), id, { snapshots: 1, watchMillis: 60_000 }, signal),
  );
  if (stored > emitted && retries > 0) return describeSnapshotCompleteness(target, id, retries - 1);
  return emitted > 0 && emitted === stored ? "as many stored as given" : `${emitted} given, ${stored} stored`;
}

async function sendUnknownMessage(target: Target): Promise<string> {
  const message: Message<string> = { type: 0xfe7700, read: () => "an answer" };
  const limits = { connectMillis: 3_000, totalMillis: 10_000, receivedBytes: 1 << 20 };
  return withSession({ ...memberTarget(target), limits, signal }, (session) => session.request(message)).catch(
    (error: unknown) =>
      error instanceof Error ? `${"kind" in error ? error.kind : error.name}: ${error.message}` : String(error),
  );
}
