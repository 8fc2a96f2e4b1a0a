/** A save that checks for other clients polls for longer than this, so it does not mistake a spare connection for one. */
const keptMillis = 1_000;

/**
 * Keeps connections for a moment after their use. A read that needs a connection to itself would otherwise open one for
 * each of many small structures, which costs more than the read, above all with TLS.
 */
export class SpareConnections<T extends { close(): void }> {
  readonly #byKey = new Map<string, Map<T, NodeJS.Timeout>>();

  /** The caller must close the connection or give it back. */
  take(key: string): T | undefined {
    const spare = this.#byKey.get(key);
    const [connection, timer] = spare?.entries().next().value ?? [];
    clearTimeout(timer);
    if (connection) spare?.delete(connection);
    return connection;
  }

  keep(key: string, connection: T): void {
    const spare = this.#byKey.getOrInsertComputed(key, () => new Map());
    const expire = () => {
      spare.delete(connection);
      connection.close();
    };
    spare.set(connection, setTimeout(expire, keptMillis).unref());
  }
}
