/**
 * Calls `poll` repeatedly until `accept` returns true for its result, and returns that result.
 * @throws Error with the last result after `millis` have passed.
 */
export async function eventually<T>(
  poll: () => Promise<T>,
  accept: (result: T) => boolean,
  millis = 120_000,
): Promise<T> {
  const deadline = performance.now() + millis;
  for (;;) {
    const result = await poll();
    if (accept(result)) return result;
    if (performance.now() > deadline) throw new Error(`not within ${millis} ms; last: ${JSON.stringify(result)}`);
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
}
