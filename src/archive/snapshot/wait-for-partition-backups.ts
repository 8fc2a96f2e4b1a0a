import { setTimeout as pause } from "node:timers/promises";
import type { EngineRest } from "../../engine/rest/client.ts";
import { inParallel } from "../async/parallel.ts";
import type { OpenCluster } from "../cluster/connection.ts";

const pollMillis = 50;
/** The job stays suspended during the wait, so it is better to fail and resume it than to wait for long. */
const defaultTimeoutMillis = 60_000;

/**
 * Waits until each member has reported once that the backups of its partitions are up to date. All earlier writes then
 * have their backups. The members need not report it at the same time, which other jobs' writes could prevent.
 * @throws if the number of members has changed, or after the timeout
 */
export async function waitForPartitionBackups(
  { access: { members }, signal }: OpenCluster,
  rest: Pick<EngineRest, "health">,
  timeoutMillis = defaultTimeoutMillis,
): Promise<void> {
  const deadline = performance.now() + timeoutMillis;
  const waitForMember = async (address: (typeof members)[number], stop: AbortSignal) => {
    for (;;) {
      const health = await rest.health(address, stop);
      if (health.known) requireSameSize(members.length, health.value.clusterSize);
      if (health.known && health.value.clusterSafe) return;
      if (performance.now() >= deadline) {
        const cause = health.known ? "its partitions are not safe" : health.reason;
        const waited = `the copy has no partition backups after ${timeoutMillis / 1_000} s`;
        throw new Error(`${waited}: member ${address.host}: ${cause}`);
      }
      await pause(pollMillis, undefined, { signal: stop });
    }
  };
  const tasks = members.map((address) => (stop: AbortSignal) => waitForMember(address, stop));
  await inParallel(tasks, tasks.length, signal);
}

function requireSameSize(before: number, now: number): void {
  if (now !== before)
    throw new Error(`the number of members changed from ${before} to ${now} while the snapshot was copied`);
}
