import { type ClientRequest, type IncomingMessage, type RequestOptions, request } from "node:http";
import { StringDecoder } from "node:string_decoder";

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
    const clientRequest = request(options, resolve);
    // Reject directly, because a request that has no socket yet emits its error only once it gets one.
    const fail = (error: Error) => {
      reject(error);
      clientRequest.destroy(error);
    };
    const abort = () => fail(signal.reason);
    const connectTimer = clientRequest.reusedSocket
      ? undefined
      : setTimeout(() => fail(connectTimeoutError()), connectMillis).unref();
    signal.addEventListener("abort", abort);
    clientRequest.on("error", reject);
    clientRequest.on("close", () => {
      clearTimeout(connectTimer);
      signal.removeEventListener("abort", abort);
    });
    if (connectTimer) clientRequest.on("finish", () => clearTimeout(connectTimer));
    if (body === undefined) clientRequest.end();
    else sendBody(clientRequest, body);
  });
}

function sendBody(clientRequest: ClientRequest, body: string): void {
  const length = Buffer.byteLength(body);
  // Node sets the content length automatically for most methods, but not for DELETE.
  clientRequest.setHeader("content-length", length);
  // With a string, Node writes the headers in the body's encoding, so only ASCII can do without a buffer.
  clientRequest.end(length === body.length ? body : Buffer.from(body), "latin1");
}

function connectTimeoutError(): Error {
  return Object.assign(new Error(`no connection within ${connectMillis / 1_000} s`), { code: "ETIMEDOUT" });
}

/**
 * Decodes each chunk at once. Buffers that outlive a minor garbage collection pile up outside the heap's limits, by tens
 * of megabytes while ConfigMaps with JARs are listed or written.
 * @throws Error if the response is cut off or larger than `limitBytes`.
 */
export function readText(response: IncomingMessage, limitBytes: number): Promise<string> {
  return new Promise((resolve, reject) => {
    if (response.destroyed) return reject(response.errored ?? new Error("the response was interrupted"));
    const decoder = new StringDecoder();
    let text = "";
    let size = 0;
    response.on("data", (chunk: Buffer) => {
      size += chunk.length;
      if (size > limitBytes) response.destroy(new Error(`the response is larger than ${limitBytes} bytes`));
      else text += decoder.write(chunk);
    });
    response.on("error", reject);
    response.on("end", () => {
      resolve(text + decoder.end());
      // A connection references its first request for its whole lifetime, so the listeners would keep the whole body in
      // memory.
      response.removeAllListeners("data").removeAllListeners("end").off("error", reject);
    });
  });
}
