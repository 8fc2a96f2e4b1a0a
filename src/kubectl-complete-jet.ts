import { runPlugin } from "./cli/main.ts";
import { processTerminal } from "./cli/stdio-terminal.ts";

/**
 * The shell completion entry point. kubectl runs it as `kubectl_complete-jet` with the arguments after `kubectl jet`,
 * and it completes the last one.
 */
process.exitCode = await runPlugin(["__complete", ...process.argv.slice(2)], {
  terminal: processTerminal(),
  environment: process.env,
  now: Date.now(),
});
