import { operatorVersion } from "../config/version.ts";
import { ApiError, TransportError } from "../kube/errors.ts";
import { printableText } from "../terminal/escape-control-characters.ts";
import { openSession, type Session, type Target } from "./api-server-session.ts";
import { checkNamespace, checkOutput, type ParsedArguments, parseArguments } from "./arguments.ts";
import type { Command } from "./command-definition.ts";
import { commands } from "./command-list.ts";
import { Refused, UsageError } from "./errors.ts";
import { apiErrorMessage } from "./fetch-clusters.ts";
import { formatCommandHelp, formatOverviewHelp } from "./help.ts";
import { type Environment, readKubeConfig } from "./kubeconfig.ts";
import { completeArguments, formatCompletion } from "./shell-completion-candidates.ts";
import type { Terminal } from "./terminal-output-formatting.ts";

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
  const connections = createConnections(cliContext);
  try {
    if (argv[0] === "__complete") {
      await terminal.print(formatCompletion(await completeArguments(argv.slice(1), commands, connections)));
      return 0;
    }
    return await runCommand(argv, cliContext, connections.connect);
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
  const parsed = parseArguments(argv, commands);
  const { command, optionValues, positionals } = parsed;
  if (optionValues["help"]) {
    await terminal.print(command ? formatCommandHelp(command) : formatOverviewHelp(commands));
    return 0;
  }
  if (!command) throw new UsageError(`missing command; valid commands: ${commands.map(({ name }) => name).join(", ")}`);
  const target = parseTarget(parsed);
  const [allNamespaces, json] = [optionValues["all-namespaces"] === true, optionValues["output"] === "json"];
  rejectNameWithAllNamespaces(command, positionals, allNamespaces);
  return command.run({ positionals, optionValues, allNamespaces, json, terminal, now, connect: () => connect(target) });
}

/** @throws UsageError */
function parseTarget({ optionValues }: ParsedArguments): Target {
  const text = (name: string) => (typeof optionValues[name] === "string" ? optionValues[name] : undefined);
  checkNamespace("namespace", text("namespace"));
  checkOutput(text("output"));
  return { namespace: text("namespace"), context: text("context"), kubeconfig: text("kubeconfig") };
}

function rejectNameWithAllNamespaces({ name }: Command, [word]: readonly string[], allNamespaces: boolean): void {
  if (allNamespaces && word !== undefined) {
    throw new UsageError(`${name}: a name cannot be used together with --all-namespaces`);
  }
}

function createConnections({ environment, pause }: CliContext) {
  const sessions: Session[] = [];
  return {
    contexts: ({ kubeconfig }: Target) =>
      readKubeConfig({ kubeconfig }, environment)
        .getContexts()
        .map(({ name }) => name),
    connect(target: Target) {
      const session = openSession(readKubeConfig(target, environment), target, pause);
      sessions.push(session);
      return session;
    },
    async close() {
      await Promise.all(sessions.map((session) => session.close()));
    },
  };
}

/** Returns the message for an expected error, or undefined if the error indicates a bug in this program. */
function expectedErrorMessage(error: unknown): string | undefined {
  if (error instanceof Refused) return error.message;
  if (error instanceof TransportError) return `the API server did not respond: ${error.message}`;
  return error instanceof ApiError ? apiErrorMessage(error) : undefined;
}
