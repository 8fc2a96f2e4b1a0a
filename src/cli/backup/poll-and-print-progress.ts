import { printableText } from "../../terminal/escape-control-characters.ts";
import type { Session } from "../api-server-session.ts";
import type { Terminal } from "../terminal-output-formatting.ts";

const intervalMillis = 1_000;

/** Calls `check` until it returns a value or throws. The argument of `check` is the time spent waiting so far. */
export async function poll<T>(session: Session, check: (waitedMillis: number) => Promise<T | undefined>): Promise<T> {
  for (let waitedMillis = 0; ; waitedMillis += intervalMillis) {
    const result = await check(waitedMillis);
    if (result !== undefined) return result;
    await session.pause(intervalMillis);
  }
}

export type ShowProgress = (line: string | undefined) => void;

/**
 * Writes each line to standard error unless it repeats the previous one. Standard output is reserved for the result.
 */
export function createProgressPrinter(terminal: Terminal): ShowProgress {
  let previous: string | undefined;
  return (line) => {
    if (line === undefined || line === previous) return;
    previous = line;
    terminal.printError(`${printableText(line)}\n`);
  };
}
