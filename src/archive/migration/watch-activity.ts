import { podAddressPolicy } from "../../engine/allowed-address-policy.ts";
import { defaultLimits, requester } from "../../engine/jobs/client.ts";
import type { JobId } from "../../engine/jobs/job-id.ts";
import { connectedClients } from "../../engine/protocol/messages/connected-clients.ts";
import { withWatchdog } from "../async/run-with-periodic-check.ts";
import type { OpenCluster } from "../cluster/connection.ts";
import type { Source } from "./find-source.ts";
import { listSourceJobs, type SourceJob } from "./source-jobs.ts";

/** Who could have written to the source while it was copied. */
export interface Activity {
  /** A job that was not suspended at some time has the status of that time. */
  readonly jobs: readonly SourceJob[];
  /** Undefined if none was seen, but a member did not list its clients. */
  readonly clients: number | undefined;
}

const intervalMillis = 5_000;

/** Looks for jobs and clients at the start of, during and after `copy`. */
export async function watchActivity<T>(
  cluster: OpenCluster,
  source: Source,
  copy: (signal: AbortSignal) => Promise<T>,
): Promise<[T, Activity]> {
  const { members, clusterName, addresses = podAddressPolicy() } = source.access;
  const { signal } = cluster;
  const ask = requester(addresses, defaultLimits);
  const jobs = new Map<JobId, SourceJob>();
  const clients = new Set<string>();
  let hasGap = false;
  const findClients = async () => {
    const lists = members.map((address) =>
      ask({ address, clusterName }, signal, (session) => session.request(connectedClients)),
    );
    for (const list of await Promise.all(lists)) {
      hasGap ||= !list.known;
      for (const uuid of list.known ? list.value : []) clients.add(uuid);
    }
  };
  const findJobs = async () => {
    for (const job of await listSourceJobs(cluster, source)) {
      if (job.status !== "SUSPENDED" || !jobs.has(job.id)) jobs.set(job.id, job);
    }
  };
  // A slow job list is no reason to start over.
  const check = async () => {
    await Promise.allSettled([findClients(), findJobs()]);
  };
  await findJobs();
  // A member looks up the host name of each client, which can take seconds, so the copy does not wait for that.
  const [result] = await Promise.all([withWatchdog(copy, { check, intervalMillis, signal }), findClients()]);
  await Promise.all([findClients(), findJobs()]);
  return [result, { jobs: [...jobs.values()], clients: hasGap && clients.size === 0 ? undefined : clients.size }];
}
