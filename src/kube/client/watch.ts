import type { Readable } from "node:stream";
import { createDeadline } from "../deadline.ts";
import { TransportError } from "../errors.ts";
import { type Resource, resourcePath } from "../resource-types.ts";

import { buildQueryString } from "./query-string.ts";
import { openStream, type TransportDependencies } from "./send-with-retries.ts";
import { splitStreamLines } from "./split-lines.ts";

/** Larger than the longest JSON form of the largest object that etcd accepts (1.5 MB by default). */
const lineLimitBytes = 16 * 1024 * 1024;

/**
 * Yields the events of one watch until the server ends it.
 * @throws the errors of src/kube/errors.ts, including TransportError for a malformed or oversized line, or the signal's
 * reason.
 */
export async function* watchEvents<T>(
  deps: TransportDependencies,
  resource: Resource,
  { namespace, ...query }: WatchQuery,
  options: WatchOptions,
): AsyncGenerator<WatchEvent<T>> {
  const path =
    resourcePath(resource, namespace) + buildQueryString({ watch: true, allowWatchBookmarks: true, ...query });
  const request = { method: "GET" as const, path, resource: resource.plural };
  const signal = options.signal ?? new AbortController().signal;
  const opening = createDeadline(deps.clock, deps.timeoutMillis, `GET ${path}`, signal);
  let body: Readable;
  try {
    body = await openStream(deps, request, { signal: opening.signal, silenceMillis: options.silenceMillis });
  } finally {
    opening.clear();
  }
  options.onOpened?.();
  const abort = () => body.destroy(signal.reason instanceof Error ? signal.reason : new Error("aborted"));
  signal.addEventListener("abort", abort, { once: true });
  try {
    for await (const line of splitStreamLines(body, lineLimitBytes)) yield deps.parse(line) as WatchEvent<T>;
  } catch (error) {
    throw signal.aborted ? signal.reason : new TransportError(`GET ${path}`, error);
  } finally {
    signal.removeEventListener("abort", abort);
    body.destroy();
  }
}

export interface WatchQuery {
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  readonly resourceVersion: string;
  /** The server ends the watch after this time. */
  readonly timeoutSeconds: number;
}

export interface WatchOptions {
  readonly signal?: AbortSignal | undefined;
  /** The connection is considered dead after this long without data. The server sends a bookmark about every 60 s. */
  readonly silenceMillis: number;
  /** Called once the server has accepted the watch. */
  readonly onOpened?: (() => void) | undefined;
}

/** One event of a watch. For `ERROR`, the object is a Status. */
export interface WatchEvent<T> {
  readonly type: "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK" | "ERROR";
  readonly object: T;
}
