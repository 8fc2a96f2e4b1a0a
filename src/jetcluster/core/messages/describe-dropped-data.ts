/** Hazelcast's Java client does not recover when it has used these structures and then connects to a new cluster. */
const breaksClients = /^(cache|PN counter)\//;

/** @param dropped The items as `kind/name`. */
export function describeDroppedData(dropped: readonly string[]): string {
  const list = `dropped by the stop: ${dropped.join(", ")}`;
  return dropped.some((item) => breaksClients.test(item))
    ? `${list}; after the start, restart the Java clients that use a cache or a PN counter, because they can hang or keep failing`
    : list;
}
