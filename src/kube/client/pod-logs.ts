import type { KubeConfig } from "@kubernetes/client-node";
import { createSemaphore } from "../../lib/semaphore.ts";
import { systemClock } from "../clock.ts";
import { TransportError } from "../errors.ts";
import { resourcePath, resources } from "../resource-types.ts";
import { createConnection } from "./connection-pool.ts";
import { buildQueryString, type Query } from "./query-string.ts";
import { openStream } from "./send-with-retries.ts";
import { splitStreamLines } from "./split-lines.ts";

export interface LogQuery {
  readonly container?: string | undefined;
  /** Reads the log of the container's previous run. */
  readonly previous?: boolean | undefined;
  readonly follow?: boolean | undefined;
  /** Prefixes each line with its timestamp. */
  readonly timestamps?: boolean | undefined;
  readonly tailLines?: number | undefined;
  readonly sinceSeconds?: number | undefined;
}

/** Reads container logs from the kubelet, line by line. */
export interface PodLogs {
  /**
   * Yields lines until the log ends or, with `follow`, until the container exits.
   * @throws the errors of src/kube/errors.ts, or the signal's reason.
   */
  lines(
    pod: { readonly namespace: string; readonly name: string },
    query: LogQuery,
    signal: AbortSignal,
  ): AsyncIterable<string>;
  close(): Promise<void>;
}

/** Anything longer than this is not a plausible log line. */
const lineLimitBytes = 16 * 1024 * 1024;

export function createPodLogs({
  config,
  userAgent,
}: {
  readonly config: KubeConfig;
  readonly userAgent: string;
}): PodLogs {
  const connection = createConnection(config);
  const places = createSemaphore(1);
  const parts = {
    connection,
    places,
    userAgent,
    timeoutMillis: 0,
    observer: undefined,
    clock: systemClock,
    parse: JSON.parse,
  };
  return {
    async *lines({ namespace, name }, query, signal) {
      const path = resourcePath(resources.pods, namespace, name, "log") + buildQueryString({ ...query } as Query);
      const body = await openStream(parts, { method: "GET", path, resource: "pods" }, { signal, silenceMillis: 0 });
      const abort = () => body.destroy(new Error("aborted"));
      signal.addEventListener("abort", abort, { once: true });
      try {
        yield* splitStreamLines(withTrailingNewline(body), lineLimitBytes);
      } catch (error) {
        throw signal.aborted ? signal.reason : new TransportError(`GET ${path}`, error);
      } finally {
        signal.removeEventListener("abort", abort);
        body.destroy();
      }
    },
    close: () => connection.close(),
  };
}

/** Terminates an unfinished last line so that it is not dropped. It may explain why the container exited. */
async function* withTrailingNewline(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let last: number | undefined;
  for await (const chunk of bytes) {
    last = chunk.at(-1) ?? last;
    yield chunk;
  }
  if (last !== undefined && last !== 0x0a) yield Buffer.from("\n");
}
