import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createEngineJobs } from "../../../src/engine/jobs/client.ts";
import { eventually } from "../engine/eventually.ts";
import type { TestCluster } from "../engine/members.ts";
import { createJobControl } from "./jobs.ts";

export const partitions = 7;
export const eventsPerPartition = 369;
export const withJournal = { "event-journal": { enabled: true, capacity: partitions * eventsPerPartition } };
export const polling = { timeout: 60_000, interval: 200 };

/** Drives the job of Journals.java, and the map or cache of the same name. */
export function journalJob(cluster: TestCluster, name: string) {
  const member = cluster.members.at(-1)!;
  const control = createJobControl(cluster);
  return {
    submit: () => member.command(`journal read ${name}`),
    suspend: () => control.suspend(name),
    resume: () => control.resume(name),
    /** With few keys, the map's entries cannot stand in for its events. */
    write: (from: number, to: number, keys = 30) => member.command(`journal write ${name} ${from} ${to} ${keys}`),
    async expectCountedOnce(values: number) {
      await eventually(
        () => member.command(`journal counted ${name}`),
        (counted) => counted === `${values} values, 0 repeated`,
        polling.timeout,
      );
    },
    async lostEvents() {
      const { id } = (await control.list()).find((job) => job.name === name)!;
      const target = { address: member.address, clusterName: cluster.name };
      const jobs = createEngineJobs({ addresses: podOrLoopbackAddresses() });
      const details = await jobs.details(target, [id], AbortSignal.timeout(polling.timeout));
      return details.known ? details.value.get(id)?.lostEvents : details.reason;
    },
  };
}

/** Leaves a suspended job that has counted the values below 300. */
export async function suspendedReader(cluster: TestCluster, name: string, keys?: number) {
  const job = journalJob(cluster, name);
  await job.write(0, 300, keys);
  await job.submit();
  await job.expectCountedOnce(300);
  await job.suspend();
  return job;
}
