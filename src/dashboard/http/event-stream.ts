import { setMaxListeners } from "node:events";
import type { Writable } from "node:stream";

/** Returns the messages that bring the browser up to date since the previous call. */
type NextMessages = () => readonly object[];

/**
 * Starts to follow what one page shows, until the signal aborts.
 * @param notify must be called whenever there may be new messages
 */
export type Page = (notify: () => void, signal: AbortSignal) => NextMessages;

const coalesceMillis = 250;

/**
 * Sends a page's messages as Server-Sent Events until the output closes. No message is queued: messages are computed
 * from the current state when the output can accept them, so a slow browser skips states and costs no memory.
 */
export function streamPage(output: Writable, page: Page, onError: (error: unknown) => void): void {
  const open = new AbortController();
  // Every request of the page listens to this signal, and Node would warn about more than ten.
  setMaxListeners(0, open.signal);
  let timer: NodeJS.Timeout | undefined;
  const notify = () => {
    if (!open.signal.aborted) timer ??= setTimeout(flush, coalesceMillis);
  };
  const flush = () => {
    clearTimeout(timer);
    timer = undefined;
    if (output.writableNeedDrain) return;
    try {
      for (const message of nextMessages()) output.write(`data: ${JSON.stringify(message)}\n\n`);
    } catch (error) {
      onError(error);
      output.destroy();
    }
  };
  output.on("drain", notify).on("close", () => {
    clearTimeout(timer);
    open.abort();
  });
  const nextMessages = page(notify, open.signal);
  output.write("retry: 2000\n\n");
  flush();
}
