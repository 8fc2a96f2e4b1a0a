/** Names what the operator turns off on an engine that is newer than its tests. */
export function describeUntestedVersion(version: string): string {
  return (
    `This operator was not tested with Hazelcast ${version}, so it does not patch the engine there. Job snapshots can lose entries, ` +
    "a restart can lose state that is not Serializable, and map sinks, watermarks, windows and timeouts can give wrong results. " +
    "It also does not protect write-behind queues, restore event journals, measure Kafka lag or partition sizes, " +
    "shorten the pause when a member leaves, end hanging jobs, or detect a changed aggregate"
  );
}
