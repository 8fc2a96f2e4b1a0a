import { createSemaphore } from "../../lib/semaphore.ts";
import { inParallel } from "./parallel.ts";

/** Small items spend their time in round trips, which this many hide. */
const mostAtOnce = 16;

export interface SharedWork<Item, Result> {
  /** The part of the available memory that the item needs. With 1 or more, it runs alone. */
  shareOf(item: Item): number;
  run(item: Item, signal: AbortSignal): Promise<Result>;
}

/**
 * Runs as many items at once as fit into the memory. The largest come first, so that none of them interrupts the flow of
 * small ones. A failure has the same effects as in `inParallel`.
 * @returns the results in the order of the items
 */
export async function sideBySide<Item, Result>(
  items: readonly Item[],
  { shareOf, run }: SharedWork<Item, Result>,
  signal: AbortSignal,
): Promise<Result[]> {
  const slots = createSemaphore(mostAtOnce);
  // Two items that each held a part of their slots could wait for each other forever.
  const turns = createSemaphore(1);
  const results: Result[] = [];
  const tasks = items
    .map((item, index) => ({ item, index, needed: Math.min(mostAtOnce, Math.ceil(shareOf(item) * mostAtOnce) || 1) }))
    .sort((one, other) => other.needed - one.needed)
    .map(({ item, index, needed }) => async (stop: AbortSignal) => {
      const endTurn = await turns.acquire(stop);
      const held: (() => void)[] = [];
      while (held.length < needed) held.push(await slots.acquire(stop));
      endTurn();
      results[index] = await run(item, stop);
      // After a failure the slots stay taken, so that no waiting item starts before the abort reaches it.
      for (const release of held) release();
    });
  await inParallel(tasks, mostAtOnce, signal);
  return results;
}
