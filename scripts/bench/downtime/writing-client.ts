import { setTimeout as pause } from "node:timers/promises";
import type { Interval } from "../job-upgrade/gaps.ts";
import { withClient } from "./output-gap.ts";
import type { SideContext } from "./side.ts";

const intervalMillis = 20;
const slowMillis = 200;

/** Writes one key after another during the work, and adds the longest time that a write took with its retries. */
export function withWritingClient<T>(
  context: SideContext,
  work: () => Promise<T>,
): Promise<T & { clientWaitMillis: number; slowWrites: Interval[] }> {
  return withClient(context, async (client) => {
    const map = await client.getMap<number, number>("writes");
    let isWorking = true;
    let clientWaitMillis = 0;
    const slowWrites: Interval[] = [];
    const write = async () => {
      for (let key = 0; isWorking; key = (key + 1) % 1_000) {
        const start = performance.now();
        const fails = () =>
          map.set(key, key).then(
            () => false,
            () => true,
          );
        while (isWorking && (await fails())) await pause(intervalMillis);
        const millis = performance.now() - start;
        clientWaitMillis = Math.max(clientWaitMillis, millis);
        if (millis >= slowMillis) slowWrites.push({ from: Date.now() - Math.round(millis), to: Date.now() });
        await pause(intervalMillis);
      }
    };
    const finished = work().finally(() => {
      isWorking = false;
    });
    const [result] = await Promise.all([finished, write()]);
    return { ...result, clientWaitMillis, slowWrites };
  });
}
