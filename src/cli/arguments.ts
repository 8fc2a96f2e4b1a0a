import { parseArgs } from "node:util";
import { distance } from "fastest-levenshtein";
import { type KindNames, refersToKind } from "../api/common/api-group-and-kind-names.ts";
import { maxNameLength, namePattern } from "../api/common/validation-limits.ts";
import { jetClusterKind } from "../api/jetcluster/labels-annotations-and-names.ts";
import { jetJobKind } from "../api/jetjob/labels-annotations-and-names.ts";
import type { Command, Option, Options, OptionValues } from "./command-definition.ts";
import { commonConnectionOptions, connectionOptions, otherConnectionOptions } from "./connection/connection-flags.ts";
import { UsageError } from "./errors.ts";

const allNamespaces = { type: "boolean", short: "A", description: "all namespaces" } as const satisfies Option;
const output = {
  type: "string",
  short: "o",
  value: "json|yaml",
  description: "print JSON or YAML for scripts",
} as const satisfies Option;
const help = { type: "boolean", short: "h", description: "show this help" } as const satisfies Option;

/** Options that may also precede the command name, provided that the command accepts them. */
const globalOptions = { ...connectionOptions, "all-namespaces": allNamespaces, output, help };

/** Returns all options that a command accepts. */
export function acceptedOptions(command: Command): Options {
  return { ...(command.accepts.target !== false && otherConnectionOptions), ...commandOptions(command) };
}

/** Returns the options that a command's help lists, in that order. */
export function commandOptions({ options, accepts }: Command): Options {
  return {
    ...options,
    ...(accepts.target !== false && commonConnectionOptions),
    ...(accepts.allNamespaces && { "all-namespaces": allNamespaces }),
    ...(accepts.json && { output }),
    help,
  };
}

export interface ParsedArguments {
  /** Undefined if no command was given, with or without `--help`. */
  readonly command: Command | undefined;
  /** Set if the help of a word with subcommands was requested, as in `backup --help`. */
  readonly group?: string;
  readonly positionals: readonly string[];
  readonly optionValues: OptionValues<Options>;
}

/**
 * Parses the command line.
 * @throws UsageError that names the invalid argument and the valid alternatives
 */
export function parseArguments(argv: readonly string[], commands: readonly Command[]): ParsedArguments {
  const positionals = tokenize(argv, globalOptions).filter((token) => token.kind === "positional");
  const [first] = positionals;
  if (!first)
    return { command: undefined, positionals: [], optionValues: parseTokens(argv, globalOptions).optionValues };
  const subcommands = findSubcommands(first.value, commands);
  const last = subcommands.length > 0 ? positionals[1] : first;
  if (!last) {
    const { optionValues } = parseTokens(argv, globalOptions);
    if (optionValues["help"]) return { command: undefined, group: first.value, positionals: [], optionValues };
    throw new UsageError(`${first.value}: missing subcommand; valid commands: ${commandNames(subcommands)}`);
  }
  const name = last === first ? first.value : `${first.value} ${last.value}`;
  const command = commands.find((each) => each.name === name);
  if (!command) throw unknownCommand(name, last === first ? commands : subcommands);
  const rest = argv.filter((_, index) => index !== first.index && index !== last.index);
  const { optionValues, words, afterDashes } = parseTokens(rest, acceptedOptions(command));
  // Show the help even if the positional arguments are invalid.
  return {
    command,
    positionals: optionValues["help"] ? words : parsePositionals(command, words, afterDashes),
    optionValues,
  };
}

/** Like kubectl, suggests the commands that are within two edits of the input or begin with it. */
function unknownCommand(given: string, candidates: readonly Command[]): UsageError {
  const typed = given.toLowerCase();
  const isSimilar = (text: string) => distance(typed, text) <= 2 || (typed !== "" && text.startsWith(typed));
  const similar = candidates.filter(({ name }) => [name, ...name.split(" ")].some(isSimilar));
  if (similar.length === 0)
    return new UsageError(`unknown command "${given}"; valid commands: ${commandNames(candidates)}`);
  return new UsageError(`unknown command "${given}"; did you mean ${similar.map(({ name }) => name).join(" or ")}?`);
}

/** Rewrites kubectl's forms `help COMMAND`, `version` and `options`, which may follow connection flags, to flags. */
export function expandBuiltInCommands(argv: readonly string[]): readonly string[] {
  const [first, second] = tokenize(argv, globalOptions).filter((token) => token.kind === "positional");
  if (first?.value === "help") return expandBuiltInCommands(["--help", ...argv.toSpliced(first.index, 1)]);
  return first && !second && ["version", "options"].includes(first.value) ? [`--${first.value}`] : argv;
}

function parsePositionals(
  command: Command,
  words: readonly string[],
  afterDashes: readonly string[],
): readonly string[] {
  const wanted = command.positionals.filter((each) => !each.afterDashes);
  const passesOn = wanted.length < command.positionals.length;
  const own = joinTypeAndName(wanted, passesOn ? words : [...words, ...afterDashes]);
  checkPositionals(command, wanted, own);
  return passesOn ? [...own, ...afterDashes] : own;
}

/** Turns kubectl's form `TYPE NAME` into `TYPE/NAME`, unless the words are also valid as they are. */
function joinTypeAndName(wanted: Command["positionals"], words: readonly string[]): readonly string[] {
  const [type = "", name, ...others] = words;
  if (name === undefined || ![jetClusterKind, jetJobKind].some((kind) => refersToKind(type, kind))) return words;
  const tooMany = words.length > wanted.length && !wanted.at(-1)?.many;
  return tooMany || wanted[1]?.matches?.(name, type) === false ? [`${type}/${name}`, ...others] : words;
}

/** Returns the two-word commands whose first word is `group`, such as `backup list`. */
export function findSubcommands(group: string, commands: readonly Command[]): Command[] {
  return commands.filter(({ name }) => name.startsWith(`${group} `));
}

const commandNames = (commands: readonly Command[]) => commands.map(({ name }) => name).join(", ");

function tokenize(argv: readonly string[], options: Options) {
  const known = Object.fromEntries(
    Object.entries(options).map(([name, { type, short }]) => [name, { type, ...(short !== undefined && { short }) }]),
  );
  return parseArgs({ args: [...argv], options: known, strict: false, allowPositionals: true, tokens: true }).tokens;
}

function parseTokens(argv: readonly string[], options: Options) {
  const tokens = tokenize(argv, options);
  const end = tokens.find(({ kind }) => kind === "option-terminator")?.index ?? argv.length;
  const words = tokens.flatMap((token) => (token.kind === "positional" && token.index < end ? token.value : []));
  const optionValues: Record<string, string | true | string[]> = {};
  const seen = new Set<string>();
  for (const token of tokens.filter((each) => each.kind === "option")) {
    const { name, rawName } = token;
    const option = Object.hasOwn(options, name) ? options[name] : undefined;
    if (!option) throw new UsageError(`unknown flag ${rawName}; valid flags: ${formatOptionNames(options)}`);
    if (seen.has(name) && !option.multiple) throw new UsageError(`flag --${name} may only be given once`);
    seen.add(name);
    const value = parseOptionValue(option, token);
    if (value !== false)
      optionValues[name] = option.multiple ? [optionValues[name] ?? [], value].flat().map(String) : value;
  }
  return { words, afterDashes: argv.slice(end + 1), optionValues };
}

interface OptionToken {
  readonly rawName: string;
  readonly value?: string | undefined;
  readonly inlineValue?: boolean | undefined;
}

function parseOptionValue(
  { type, value: wanted, modes = [] }: Option,
  { rawName, value, inlineValue }: OptionToken,
): string | boolean {
  if (type === "boolean") {
    if (value !== undefined && modes.includes(value)) return value;
    if (value === undefined || value === "true" || value === "false") return value !== "false";
    const accepted = [...modes.filter((mode) => mode !== "false"), "true or false"].join(", ");
    throw new UsageError(`${rawName}=${value}: flag ${rawName} does not take a value other than ${accepted}`);
  }
  // kubectl also accepts the form `-n=shop`.
  const text = inlineValue && !rawName.startsWith("--") ? value?.replace(/^=/, "") : value;
  if (text === undefined || text === "")
    throw new UsageError(`flag ${rawName} needs a value; use ${rawName} ${wanted}`);
  return text;
}

function formatOptionNames(options: Options): string {
  return Object.entries(options)
    .filter(([name]) => !Object.hasOwn(otherConnectionOptions, name))
    .map(([name, { short }]) => (short === undefined ? `--${name}` : `-${short}, --${name}`))
    .join("; ");
}

function checkPositionals(
  { name, positionals }: Command,
  wanted: Command["positionals"],
  words: readonly string[],
): void {
  const missing = wanted.find((word, index) => word.required && words[index] === undefined);
  if (missing) throw new UsageError(`${name}: ${missing.name} is missing`);
  const extra = wanted.at(-1)?.many ? undefined : words[wanted.length];
  if (extra === undefined) return;
  const accepted =
    positionals.map((word) => (word.afterDashes ? `-- ${word.name}` : word.name)).join(" ") || "no arguments";
  throw new UsageError(`${name}: unexpected argument "${extra}"; expected ${accepted}`);
}

/**
 * Returns the name in `NAME` or `TYPE/NAME`. The type may have any form that kubectl accepts, including the one that
 * `kubectl get -o name` prints: `jetcluster.jet-operator.io/orders`.
 * @throws UsageError if the name is invalid or the type is another kind
 */
export function parseClusterName(word: string): string {
  const { type, name } = splitTypeAndName(word);
  if (type !== undefined && !refersToKind(type, jetClusterKind)) {
    throw new UsageError(
      `"${word}" is not a JetCluster: use NAME or ${jetClusterKind.singular}/NAME, and -n to select a namespace`,
    );
  }
  checkName(jetClusterKind, name);
  return name;
}

export function splitTypeAndName(word: string): { readonly type: string | undefined; readonly name: string } {
  const [, type, name = word] = /^([^/]+)\/([^/]*)$/.exec(word) ?? [];
  return { type, name };
}

/** @throws UsageError */
export function checkName({ kind }: KindNames, name: string): void {
  if (name.length <= maxNameLength && new RegExp(namePattern).test(name)) return;
  throw new UsageError(
    `invalid ${kind} name "${name}": use at most ${maxNameLength} characters (a-z, 0-9 and "-"), starting with a letter`,
  );
}

/** @throws UsageError */
export function checkNamespace(flag: string, value: string | undefined): void {
  if (value === undefined || /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(value)) return;
  throw new UsageError(`invalid --${flag} "${value}": a namespace has at most 63 characters (a-z, 0-9 and "-")`);
}

/** @throws UsageError */
export function checkOutput(value: unknown): void {
  if (value === undefined || value === "json" || value === "yaml") return;
  throw new UsageError(`invalid --output "${value}": expected json or yaml`);
}

const unitMillis: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };
/** The longest delay of a timer, which is almost 25 days. */
const unlimitedMillis = 2 ** 31 - 1;

/**
 * Parses a time limit as kubectl does: a number of seconds, a duration such as `1m30s`, or 0 for no limit.
 * @returns milliseconds
 * @throws UsageError
 */
export function parseDurationFlag(flag: string, text: string): number {
  const duration = /^\d+$/.test(text) ? `${text}s` : text;
  const parts = [...duration.matchAll(/(\d+(?:\.\d+)?)(ms|s|m|h)/gy)];
  if (parts.length === 0 || parts.map(([part]) => part).join("") !== duration) {
    throw new UsageError(`invalid --${flag} "${text}": expected a time like 30s, 10m or 1h30m`);
  }
  const millis = parts.reduce((sum, [, number, unit = ""]) => sum + Number(number) * (unitMillis[unit] ?? 0), 0);
  return Math.min(Math.ceil(millis) || unlimitedMillis, unlimitedMillis);
}

/** @throws UsageError */
export function parseIntegerFlag(flag: string, text: string, min: number, max: number): number {
  const number = /^\d{1,9}$/.test(text) ? Number(text) : Number.NaN;
  if (number >= min && number <= max) return number;
  throw new UsageError(`invalid --${flag} "${text}": expected a whole number from ${min} to ${max}`);
}
