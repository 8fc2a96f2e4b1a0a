/** The number of requests in flight at once on one connection. */
const batchSize = 128;

/**
 * Sends a request for each item, one batch at a time, so that a thousand jobs do not need a thousand sequential round
 * trips.
 */
export async function mapInBatches<T, R>(items: readonly T[], request: (item: T) => Promise<R>): Promise<R[]> {
  const responses: R[] = [];
  for (let at = 0; at < items.length; at += batchSize) {
    responses.push(...(await Promise.all(items.slice(at, at + batchSize).map(request))));
  }
  return responses;
}
