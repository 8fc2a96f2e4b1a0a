import { setTimeout as pause } from "node:timers/promises";

/** A download fails after this many consecutive connection losses without any new bytes. */
const maxConnectionLosses = 5;
const reconnectDelayMillis = 500;

interface ObjectResponse {
  readonly body: AsyncIterable<Buffer>;
  readonly bytes: number;
  readonly tag: string | undefined;
}

/**
 * Yields all bytes of an object. Both SDKs retry requests but not truncated responses.
 * @param open requests the object from an offset, on the condition that it still has the ETag
 * @param describe converts the last connection error
 */
export async function* readResumably(
  open: (offset: number, tag: string | undefined) => Promise<ObjectResponse>,
  describe: (error: unknown) => Error | Promise<Error>,
  signal: AbortSignal,
): AsyncGenerator<Buffer, void, void> {
  let received = 0;
  let losses = 0;
  let whole: ObjectResponse | undefined;
  while (!whole || received < whole.bytes) {
    const response = await open(received, whole?.tag);
    whole ??= response;
    try {
      for await (const bytes of response.body) {
        received += bytes.length;
        losses = 0;
        yield bytes;
      }
      if (received < whole.bytes) throw new Error(`the response ended after ${received} of ${whole.bytes} bytes`);
    } catch (error) {
      signal.throwIfAborted();
      losses += 1;
      if (losses === maxConnectionLosses) throw await describe(error);
      await pause(reconnectDelayMillis * losses, undefined, { signal });
    }
  }
}
