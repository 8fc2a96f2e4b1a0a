import type { IncomingMessage } from "node:http";
import type { Readable } from "node:stream";
import type { CallOptions, RequestObserver } from "./client.ts";
import { type Clock, sleep } from "./clock.ts";
import type { Connection } from "./connection.ts";
import { createDeadline, type Deadline } from "./deadline.ts";
import { ApiError, apiError, NotLeaderError, type Status, TransportError } from "./errors.ts";
import { readText, sendRequest } from "./http-request.ts";
import type { Semaphore } from "./semaphore.ts";

export interface HttpRequest {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** The path, including the query string. */
  readonly path: string;
  /** The resource label for metrics. */
  readonly resource: string;
  readonly contentType?: string;
  readonly body?: string;
}

export interface TransportParts {
  readonly connection: Connection;
  readonly places: Semaphore;
  readonly userAgent: string;
  readonly timeoutMillis: number;
  readonly observer: RequestObserver | undefined;
  readonly clock: Clock;
  /** Parses responses and watch events. */
  readonly parse: (text: string) => unknown;
}

/** Ten attempts in total, as in client-go. */
const triesAtMost = 10;
/** The first delay before retrying a read that got no response. It doubles with each retry. */
const rereadMillis = 100;
const rereadsAtMost = 3;
/** A list of this size would not fit in the operator's memory anyway. */
const bodyLimitBytes = 256 * 1024 * 1024;
const errorBodyLimitBytes = 64 * 1024;

/**
 * Sends a request and parses the response. It retries reads that got no response, and any request that the server asked
 * to retry (429 or 5xx with Retry-After, which means that it was not executed). A write without a response is never
 * resent, because it may have been executed.
 * @throws the errors of src/kube/errors.ts, or the reason of `call.signal`.
 */
export async function sendJson<T>(parts: TransportParts, request: HttpRequest, call: CallOptions): Promise<T> {
  const what = `${request.method} ${request.path}`;
  const deadline = createDeadline(parts.clock, call.timeoutMillis ?? parts.timeoutMillis, what, call.signal);
  try {
    for (let tries = 1; ; tries += 1) {
      try {
        return await attempt<T>(parts, request, deadline, call);
      } catch (error) {
        const pause = pauseBeforeRetry(request, error, tries);
        if (pause === undefined || pause >= deadline.remaining()) throw error;
        await sleep(parts.clock, pause, deadline.signal);
      }
    }
  } finally {
    deadline.clear();
  }
}

function pauseBeforeRetry(request: HttpRequest, error: unknown, tries: number): number | undefined {
  if (error instanceof ApiError) {
    const asked = error.retryable ? error.retryAfterMillis : undefined;
    return tries < triesAtMost ? asked : undefined;
  }
  const again = request.method === "GET" && error instanceof TransportError && tries <= rereadsAtMost;
  return again ? rereadMillis * 2 ** (tries - 1) : undefined;
}

async function attempt<T>(
  parts: TransportParts,
  request: HttpRequest,
  { signal }: Deadline,
  { mayWrite, urgent }: CallOptions,
): Promise<T> {
  const release = urgent ? () => {} : await parts.places.acquire(signal);
  try {
    return await observed(parts, request, signal, async () => {
      const answer = await open(parts, request, { signal, mayWrite });
      const text = await readText(answer, bodyLimitBytes);
      // An aborted response ends as if it were empty.
      signal.throwIfAborted();
      return { code: answer.statusCode, value: (text === "" ? undefined : parts.parse(text)) as T };
    });
  } finally {
    release();
  }
}

interface OpenOptions {
  readonly signal: AbortSignal;
  readonly mayWrite?: (() => boolean) | undefined;
}

interface StreamOptions extends OpenOptions {
  /** The body fails after this long without data. With 0, only the signal ends it. */
  readonly silenceMillis: number;
}

/**
 * Opens a streaming request, such as a watch.
 * @returns the response body as a stream.
 */
export async function openStream(
  parts: TransportParts,
  request: HttpRequest,
  options: StreamOptions,
): Promise<Readable> {
  return observed(parts, request, options.signal, async () => {
    const answer = await open(parts, request, options);
    const { silenceMillis } = options;
    answer.setTimeout(silenceMillis, () => answer.destroy(new Error(`not a byte for ${silenceMillis / 1_000} s`)));
    return { code: answer.statusCode, value: answer };
  });
}

async function open(parts: TransportParts, request: HttpRequest, options: OpenOptions): Promise<IncomingMessage> {
  const what = `${request.method} ${request.path}`;
  const route = await parts.connection.route();
  // Check leadership immediately before sending, because the lease may have expired while waiting for a permit or a
  // retry.
  if (options.mayWrite && !options.mayWrite()) throw new NotLeaderError(what);
  const headers = {
    ...route.headers,
    accept: "application/json",
    "user-agent": parts.userAgent,
    ...(request.contentType !== undefined && { "content-type": request.contentType }),
  };
  const to = {
    ...route.server,
    path: route.prefix + request.path,
    method: request.method,
    agent: route.agent,
    headers,
  };
  const answer = await sendRequest(to, request.body, options.signal);
  const { statusCode = 0 } = answer;
  if (statusCode >= 200 && statusCode < 300) return answer;
  const text = await readText(answer, errorBodyLimitBytes);
  throw apiError(what, statusCode, statusOf(text), { retryAfterMillis: retryAfterOf(answer.headers) });
}

/** Reports the finished request to the observer, and wraps HTTP, TLS and JSON errors in a TransportError. */
async function observed<T>(
  parts: TransportParts,
  request: HttpRequest,
  signal: AbortSignal,
  work: () => Promise<{ code: number | undefined; value: T }>,
): Promise<T> {
  const began = parts.clock.monotonic();
  const finished = (code: string) =>
    parts.observer?.requestFinished({
      method: request.method,
      resource: request.resource,
      code,
      durationMillis: parts.clock.monotonic() - began,
    });
  try {
    const { code, value } = await work();
    finished(String(code));
    return value;
  } catch (error) {
    if (error instanceof NotLeaderError) throw error;
    finished(error instanceof ApiError ? String(error.status) : "<error>");
    if (error instanceof ApiError) throw error;
    throw signal.aborted ? signal.reason : new TransportError(`${request.method} ${request.path}`, error);
  }
}

function statusOf(text: string): Status {
  try {
    const parsed = JSON.parse(text) as Status | null;
    if (parsed !== null && typeof parsed === "object" && parsed.kind === "Status") return parsed;
  } catch {
    // The body is a proxy's error page or plain text from the server.
  }
  return { message: text.trim() };
}

function retryAfterOf(headers: IncomingMessage["headers"]): number | undefined {
  const value = headers["retry-after"];
  const seconds = typeof value === "string" ? Number(value) : Number.NaN;
  return Number.isFinite(seconds) && seconds >= 0 ? seconds * 1_000 : undefined;
}
