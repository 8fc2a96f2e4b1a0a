import { commandOptions, findSubcommands } from "./arguments.ts";
import type { Command, Option, Options, Positional } from "./command-definition.ts";

/** Shown at the end of the plugin's help and of docs/reference/kubectl-jet.md. */
export const exitCodes = [
  [0, "success; for `why` and `plan`, nothing is blocked"],
  [1, "failure: not found, rejected, or the API server did not respond"],
  [2, "invalid arguments; nothing was changed"],
  [3, "`why` or `plan` found a blocker, `check` did not pass, or `update-defaults` kept a value of unknown origin"],
] as const;

export function formatOverviewHelp(commandsByHeading: Readonly<Record<string, readonly Command[]>>): string {
  const width = nameWidth(Object.values(commandsByHeading).flat());
  const sections = Object.entries(commandsByHeading).map(
    ([heading, commands]) => `${heading}:\n${formatCommands(commands, width)}`,
  );
  return `Usage: kubectl jet COMMAND [NAME] [options]

Inspects and operates the Hazelcast Jet clusters and jobs that jet-operator manages.

${sections.join("\n")}
Run kubectl jet COMMAND --help for details on a command, or kubectl jet --version for the version.

Exit codes:
${exitCodes.map(([code, meaning]) => `  ${code}  ${meaning}\n`).join("")}`;
}

/** The help of a word that has subcommands, such as `backup`. */
export function formatGroupHelp(group: string, commands: readonly Command[]): string {
  const subcommands = findSubcommands(group, commands);
  return `Usage: kubectl jet ${group} COMMAND [options]

Commands:
${formatCommands(subcommands, nameWidth(subcommands))}
Run kubectl jet ${group} COMMAND --help for details on a command.
`;
}

const nameWidth = (commands: readonly Command[]) => Math.max(...commands.map(({ name }) => name.length));

function formatCommands(commands: readonly Command[], width: number): string {
  return commands.map(({ name, description }) => `  ${name.padEnd(width)}  ${description}\n`).join("");
}

export function formatCommandHelp(command: Command): string {
  const { name, description, details, positionals, examples } = command;
  const words = positionals
    .map(formatPositional)
    .toSpliced(positionals.filter((each) => !each.afterDashes).length, 0, "[options]");
  const more =
    command.accepts.target === false ? "" : "\nRun kubectl jet options for the other connection flags, such as --as.\n";
  return `Usage: ${["kubectl jet", name, ...words].join(" ")}

${description[0]?.toUpperCase()}${description.slice(1)}.
${details === undefined ? "" : `\n${details}\n`}
Options:
${formatOptions(commandOptions(command))}${more}
Examples:
${examples.map((example) => `  ${example}\n`).join("")}`;
}

export function formatOptions(options: Options): string {
  const rows = Object.entries(options).map(([long, option]) => [formatFlag(long, option), option.description] as const);
  const width = Math.max(...rows.map(([flag]) => flag.length));
  return rows.map(([flag, message]) => `  ${flag.padEnd(width)}  ${message}\n`).join("");
}

function formatPositional({ name, required, many, afterDashes }: Positional): string {
  if (afterDashes) return `[-- ${name}]`;
  return `${required ? name : `[${name}]`}${many ? " …" : ""}`;
}

function formatFlag(long: string, { short, value }: Option): string {
  const flag = `${short === undefined ? "    " : `-${short}, `}--${long}`;
  return value === undefined ? flag : `${flag} ${value}`;
}
