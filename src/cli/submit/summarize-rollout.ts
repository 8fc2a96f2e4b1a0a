/** Tells the user of `submit` what became of the job's state, and what the operator has warned about. */

import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { ApiError } from "../../kube/errors.ts";
import type { KubeObject } from "../../kube/resource-types.ts";
import { resources } from "../../kube/resource-types.ts";
import type { KubeEvent } from "../../views/kubernetes-events.ts";
import { occurrenceCount } from "../../views/kubernetes-events.ts";
import type { Session } from "../api-server-session.ts";

/** @returns undefined if no revision was submitted */
export function describeState(before: JetJob, { status }: JetJob): string | undefined {
  const [newest] = status?.revisions ?? [];
  if (!newest || newest.jobId === before.status?.revisions?.[0]?.jobId) return undefined;
  const { revision, startedFrom, droppedState, submittedAt } = newest;
  // A new JetJob has the revisions of the deleted one whose state it found.
  if (Date.parse(submittedAt) < Date.parse(before.metadata.creationTimestamp ?? ""))
    return status?.phase === "Stable" ? "State: kept, from the deleted JetJob of this name." : undefined;
  if (status?.blockedBy?.[0]?.check === "RolledBack")
    return `State: rolled back to revision ${revision}, ${startedFrom ? `from the snapshot ${startedFrom}` : "which started empty"}.`;
  if (newest.replayedFrom !== undefined) return `State: started empty, and reads Kafka from ${newest.replayedFrom} on.`;
  if (startedFrom === undefined) return "State: started empty.";
  return droppedState === undefined
    ? `State: kept, from the snapshot ${startedFrom}.`
    : `State: partly dropped. That of ${droppedState} is gone, and the rest is from the snapshot ${startedFrom}.`;
}

/** A job on a quiet source completes its first snapshot without having run the new code. */
export function describeUntestedUpgrade(before: JetJob, { status }: JetJob): string | undefined {
  const isUpgraded = before.status?.revision !== undefined && status?.revision !== before.status.revision;
  if (!isUpgraded || status?.phase !== "Stable" || status.flow?.lastInputRevision === status.revision) return undefined;
  return `Input: revision ${status.revision} has not been seen to process any yet. If it fails on its first input, kubectl jet why says what to do.`;
}

/** Counts the JetJob's warnings by their text. Counts are compared instead of times, because this machine's clock may differ. */
export async function countWarnings({ client, namespace }: Session, name: string): Promise<Map<string, number>> {
  const fieldSelector = `involvedObject.kind=JetJob,involvedObject.name=${name},type=Warning`;
  const counts = new Map<string, number>();
  try {
    const { items } = await client.list<KubeObject & KubeEvent>(resources.events, { namespace, fieldSelector });
    for (const event of items) {
      const text = `Warning: ${event.reason}: ${event.message}`;
      counts.set(text, (counts.get(text) ?? 0) + occurrenceCount(event));
    }
  } catch (error) {
    // A submission needs no permission to list events.
    if (!(error instanceof ApiError)) throw error;
  }
  return counts;
}

export async function newWarnings(
  session: Session,
  name: string,
  before: ReadonlyMap<string, number>,
): Promise<string[]> {
  const counts = [...(await countWarnings(session, name))];
  return counts.filter(([text, count]) => count > (before.get(text) ?? 0)).map(([text]) => text);
}

/** An event is cut at another length than the status, so only the beginnings are compared. */
const comparedLength = 200;

/**
 * Drops the warnings that only repeat the error of an obstacle. One failure causes several events.
 * @anyText
 */
export function withoutObstacles(warnings: readonly string[], job: JetJob): string[] {
  const seen = (job.status?.blockedBy ?? []).map(({ observed }) => observed);
  const lastError = job.status?.lastError?.message.slice(0, comparedLength);
  const errors = seen.map((text) =>
    lastError && text.includes(lastError) ? lastError : text.slice(0, comparedLength),
  );
  return warnings.filter((warning) => !errors.some((error) => warning.includes(error)));
}
