import { operatorVersion } from "../config/version.ts";
import { ApiError, TransportError } from "../kube/errors.ts";
import { printableText } from "../terminal/escape-control-characters.ts";
import { openSession, type Session } from "./api-server-session.ts";
import { checkNamespace, checkOutput, expandBuiltInCommands, parseArguments } from "./arguments.ts";
import type { Command } from "./command-definition.ts";
import { commands, commandsByHeading } from "./command-list.ts";
import { connectLikeKubectl } from "./connection/connect-like-kubectl.ts";
import { connectionOptions, formatConnectionFlags, type Target } from "./connection/connection-flags.ts";
import { type Environment, readKubeconfigFiles } from "./connection/kubeconfig-files.ts";
import type { LoginOptions } from "./connection/login-programs.ts";
import { LoginError, Refused, UsageError } from "./errors.ts";
import { apiErrorMessage } from "./fetch-clusters.ts";
import { formatCommandHelp, formatGroupHelp, formatOptions, formatOverviewHelp } from "./help.ts";
import { completeArguments, formatCompletion } from "./shell-completion-candidates.ts";
import { convertJsonToYaml, type Terminal } from "./terminal-output-formatting.ts";

export interface CliContext {
  readonly terminal: Terminal;
  readonly environment: Environment;
  /** Milliseconds since the epoch. */
  readonly now: number;
  /** Replaces the real delay between polls. */
  readonly pause?: Session["pause"];
}

/**
 * Runs one command of the plugin.
 * @param argv the arguments after the program name
 * @returns the exit code; see `exitCodes`
 */
export async function runPlugin(argv: readonly string[], cliContext: CliContext): Promise<number> {
  const { terminal } = cliContext;
  const connections = createConnections(cliContext, argv[0] === "__complete" ? "Hidden" : "Allowed");
  try {
    if (argv[0] === "__complete") {
      await terminal.print(formatCompletion(await completeArguments(argv.slice(1), commands, connections)));
      return 0;
    }
    return await runCommand(expandBuiltInCommands(argv), cliContext, connections.connect);
  } catch (error) {
    if (error instanceof UsageError) {
      terminal.printError(`${printableText(error.message)}\nRun kubectl jet --help for usage.\n`);
      return 2;
    }
    const text = expectedErrorMessage(error);
    if (text === undefined) throw error;
    terminal.printError(`${printableText(text)}\n`);
    return 1;
  } finally {
    await connections.close();
  }
}

async function runCommand(
  argv: readonly string[],
  { terminal, now }: CliContext,
  connect: (target: Target) => Session,
): Promise<number> {
  if (argv.length === 1 && argv[0] === "--version") {
    await terminal.print(`${operatorVersion}\n`);
    return 0;
  }
  if (argv.length === 1 && argv[0] === "--options") {
    await terminal.print(`These flags work as in kubectl, after the word jet:\n\n${formatOptions(connectionOptions)}`);
    return 0;
  }
  const { command, group, optionValues, positionals } = parseArguments(argv, commands);
  if (optionValues["help"]) {
    if (command) await terminal.print(formatCommandHelp(command));
    else await terminal.print(group ? formatGroupHelp(group, commands) : formatOverviewHelp(commandsByHeading));
    return 0;
  }
  if (!command) throw new UsageError(`missing command; valid commands: ${commands.map(({ name }) => name).join(", ")}`);
  const target: Target = Object.fromEntries(
    Object.entries(optionValues).filter(([name]) => !(name in command.options)),
  );
  checkNamespace("namespace", target.namespace);
  // A command with other formats has its own option.
  const output = command.accepts.json && optionValues["output"];
  checkOutput(output);
  const allNamespaces = optionValues["all-namespaces"] === true;
  rejectNameWithAllNamespaces(command, positionals, allNamespaces);
  return command.run({
    ...{ positionals, optionValues, allNamespaces, now },
    json: output !== undefined,
    terminal: output === "yaml" ? { ...terminal, print: (json) => terminal.print(convertJsonToYaml(json)) } : terminal,
    connect: () => connect(target),
  });
}

function rejectNameWithAllNamespaces({ name }: Command, [word]: readonly string[], allNamespaces: boolean): void {
  if (allNamespaces && word !== undefined) {
    throw new UsageError(`${name}: a name cannot be used together with --all-namespaces`);
  }
}

/** Shell completion gives up on a login that takes longer, because it probably waits for the user. */
const hiddenLoginMillis = 5_000;

function createConnections({ environment, pause }: CliContext, prompts: LoginOptions["prompts"]) {
  const sessions: Session[] = [];
  const closed = new AbortController();
  const signal = prompts === "Hidden" ? AbortSignal.timeout(hiddenLoginMillis) : closed.signal;
  return {
    contexts: ({ kubeconfig }: Target) => readKubeconfigFiles(kubeconfig, environment).contexts.map(({ name }) => name),
    connect(target: Target) {
      const config = connectLikeKubectl(target, { environment, prompts, signal });
      const session = openSession(config, { namespace: target.namespace, flags: formatConnectionFlags(target) }, pause);
      sessions.push(session);
      return session;
    },
    async close() {
      closed.abort();
      await Promise.all(sessions.map((session) => session.close()));
    },
  };
}

/** Returns the message for an expected error, or undefined if the error indicates a bug in this program. */
function expectedErrorMessage(error: unknown): string | undefined {
  if (error instanceof Refused || error instanceof LoginError) return error.message;
  if (error instanceof TransportError) return `the API server did not respond: ${error.message}`;
  return error instanceof ApiError ? apiErrorMessage(error) : undefined;
}
