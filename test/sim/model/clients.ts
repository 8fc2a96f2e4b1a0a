import type { Engine } from "./engine.ts";
import type { Job } from "./jobs.ts";
import type { Entries } from "./maps.ts";
import { partitionCount } from "./partitions.ts";
import { isBecomingPassive, isClosedToNewMembers, type Subcluster } from "./subcluster.ts";

/** The operations that the engine has confirmed to clients. */
export class ConfirmedUpdates {
  /** `submitted` counts the clients' job submissions, and `updates` counts the updates of their map by partition. */
  submitted = 0;
  readonly updates: number[] = Array.from({ length: partitionCount }, () => 0);

  /** Resets the expected counts to what remains after a loss. */
  are(remaining: Entries | undefined): void {
    const counts = (remaining?.value ?? []) as (number | undefined)[];
    for (const [partition, count] of counts.entries()) this.updates[partition] = count ?? 0;
  }
}

/**
 * The ID prefix of the job that clients submit whenever they do not find it. Each submission is a new job with the same
 * name.
 */
const clientJobPrefix = "clients-job-";

export function jobsOfClients({ jobs }: Subcluster): Job[] {
  return jobs.all().filter(({ id }) => id.startsWith(clientJobPrefix));
}

/**
 * Runs one round of connected clients. They write to their map and, if `submitting` is set, submit their job when it is
 * missing.
 */
export function runClientRound(engine: Engine, confirmed: ConfirmedUpdates, submitting: boolean): void {
  const subcluster = engine.largest;
  if (!subcluster || isClosedToNewMembers(subcluster) || isBecomingPassive(subcluster)) return;
  const partition = engine.random.below(partitionCount);
  subcluster.maps.clients[partition] = (subcluster.maps.clients[partition] ?? 0) + 1;
  confirmed.updates[partition] = (confirmed.updates[partition] ?? 0) + 1;
  if (!submitting || jobsOfClients(subcluster).length > 0) return;
  engine.submit({ id: `${clientJobPrefix}${++confirmed.submitted}`, protected: false, autoScaling: true, chunks: 1 });
}
