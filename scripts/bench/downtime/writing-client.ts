import { setTimeout as pause } from "node:timers/promises";
import { withClient } from "./output-gap.ts";
import type { SideContext } from "./side.ts";

const intervalMillis = 20;

/** Writes one key after another during the work, and adds the longest time that a write took with its retries. */
export function withWritingClient<T>(
  context: SideContext,
  work: () => Promise<T>,
): Promise<T & { clientWaitMillis: number }> {
  return withClient(context, async (client) => {
    const map = await client.getMap<number, number>("writes");
    let isWorking = true;
    let clientWaitMillis = 0;
    const write = async () => {
      for (let key = 0; isWorking; key = (key + 1) % 1_000) {
        const start = performance.now();
        const fails = () =>
          map.set(key, key).then(
            () => false,
            () => true,
          );
        while (isWorking && (await fails())) await pause(intervalMillis);
        clientWaitMillis = Math.max(clientWaitMillis, performance.now() - start);
        await pause(intervalMillis);
      }
    };
    const finished = work().finally(() => {
      isWorking = false;
    });
    const [result] = await Promise.all([finished, write()]);
    return { ...result, clientWaitMillis };
  });
}
