import { runPlugin } from "./cli/main.ts";
import { processTerminal } from "./cli/stdio-terminal.ts";

/** The entry point of the `kubectl jet` plugin. */
process.exitCode = await runPlugin(process.argv.slice(2), {
  terminal: processTerminal(),
  environment: process.env,
  now: Date.now(),
});
