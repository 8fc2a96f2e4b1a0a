import { type IncomingMessage, type RequestOptions, request } from "node:http";

const connectMillis = 10_000;

/**
 * Sends one request; its agent decides whether by TLS.
 * @param signal also ends the answer's body, for as long as that flows
 * @returns the answer, as soon as its head is there
 * @throws what the connection failed with; the signal's reason
 */
export function sendRequest(
  options: RequestOptions,
  body: string | undefined,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const sent = request(options, resolve);
    // A request that has no connection yet tells of its end only when it gets one.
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
    // Node announces the length by itself for most methods, and not for DELETE.
    if (body !== undefined) sent.setHeader("content-length", Buffer.byteLength(body));
    sent.end(body);
  });
}

function noConnection(): Error {
  return Object.assign(new Error(`no connection within ${connectMillis / 1_000} s`), { code: "ETIMEDOUT" });
}

/** @throws Error when it breaks off, or is larger than `limitBytes` */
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
      // A connection holds its first request for as long as it lives, and by the listeners all of the text.
      answer.removeAllListeners("data").removeAllListeners("end").off("error", reject);
    });
  });
}
