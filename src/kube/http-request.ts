import { type IncomingMessage, type RequestOptions, request } from "node:http";

const connectMillis = 10_000;

/**
 * Sends one request. The agent in `options` determines whether TLS is used.
 * @param signal also aborts the response body while it is streaming.
 * @returns the response, as soon as its headers have arrived.
 * @throws the connection error, or the signal's reason.
 */
export function sendRequest(
  options: RequestOptions,
  body: string | undefined,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const sent = request(options, resolve);
    // Reject directly, because a request that has no socket yet emits its error only once it gets one.
    const fail = (error: Error) => {
      reject(error);
      sent.destroy(error);
    };
    const abort = () => fail(signal.reason);
    const connecting = sent.reusedSocket ? undefined : setTimeout(() => fail(noConnection()), connectMillis).unref();
    signal.addEventListener("abort", abort);
    sent.on("error", reject);
    sent.on("close", () => {
      clearTimeout(connecting);
      signal.removeEventListener("abort", abort);
    });
    if (connecting) sent.on("finish", () => clearTimeout(connecting));
    // Node sets the content length automatically for most methods, but not for DELETE.
    if (body !== undefined) sent.setHeader("content-length", Buffer.byteLength(body));
    sent.end(body);
  });
}

function noConnection(): Error {
  return Object.assign(new Error(`no connection within ${connectMillis / 1_000} s`), { code: "ETIMEDOUT" });
}

/** @throws Error if the response is cut off or larger than `limitBytes`. */
export function readText(answer: IncomingMessage, limitBytes: number): Promise<string> {
  return new Promise((resolve, reject) => {
    if (answer.destroyed) return reject(answer.errored ?? new Error("the answer broke off"));
    const chunks: Buffer[] = [];
    let size = 0;
    answer.on("data", (chunk: Buffer) => {
      size += chunk.length;
      if (size > limitBytes) answer.destroy(new Error(`the answer is larger than ${limitBytes} bytes`));
      else chunks.push(chunk);
    });
    answer.on("error", reject);
    answer.on("end", () => {
      resolve(Buffer.concat(chunks).toString("utf8"));
      // A connection references its first request for its whole lifetime, so the listeners would keep the whole body in
      // memory.
      answer.removeAllListeners("data").removeAllListeners("end").off("error", reject);
    });
  });
}
