import { once } from "node:events";
import process from "node:process";
import type { Terminal } from "./terminal-output-formatting.ts";

/**
 * Returns a terminal for the process's standard streams. The process exits silently when the reader closes the pipe, as
 * `head` does.
 */
export function processTerminal(): Terminal {
  const { stdout, stderr } = process;
  stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
    process.exit(0);
  });
  return {
    columns: stdout.isTTY ? stdout.columns : undefined,
    colors: stdout.isTTY && stdout.hasColors(),
    async print(text) {
      if (!stdout.write(text)) await once(stdout, "drain");
    },
    printError: (text) => void stderr.write(text),
    input: () => process.stdin,
  };
}
