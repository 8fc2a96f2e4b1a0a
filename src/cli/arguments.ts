import { parseArgs } from "node:util";
import { type KindNames, refersToKind } from "../api/common/api-group-and-kind-names.ts";
import { maxNameLength, namePattern } from "../api/common/validation-limits.ts";
import { jetClusterKind } from "../api/jetcluster/labels-annotations-and-names.ts";
import type { Command, Option, Options } from "./command-definition.ts";
import { UsageError } from "./errors.ts";

const targetOptions = {
  namespace: { type: "string", short: "n", value: "NAMESPACE", description: "namespace; default: from the context" },
  context: { type: "string", value: "CONTEXT", description: "kubeconfig context to use" },
  kubeconfig: { type: "string", value: "FILE", description: "kubeconfig file; default: same as kubectl" },
} as const satisfies Options;
const allNamespaces = { type: "boolean", short: "A", description: "all namespaces" } as const satisfies Option;
const output = {
  type: "string",
  short: "o",
  value: "json",
  description: "print JSON output",
} as const satisfies Option;
const help = { type: "boolean", short: "h", description: "show this help" } as const satisfies Option;

/** Options that may also precede the command name, provided that the command accepts them. */
const globalOptions = { ...targetOptions, "all-namespaces": allNamespaces, output, help };

/** Returns all options that a command accepts, in the order in which its help lists them. */
export function commandOptions({ options, accepts }: Command): Options {
  return {
    ...options,
    ...(accepts.target !== false && targetOptions),
    ...(accepts.allNamespaces && { "all-namespaces": allNamespaces }),
    ...(accepts.json && { output }),
    help,
  };
}

export interface ParsedArguments {
  /** Undefined if no command was given, with or without `--help`. */
  readonly command: Command | undefined;
  readonly positionals: readonly string[];
  readonly optionValues: Readonly<Record<string, string | true | undefined>>;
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
    if (optionValues["help"]) return { command: undefined, positionals: [], optionValues };
    throw new UsageError(`${first.value}: missing subcommand; valid commands: ${commandNames(subcommands)}`);
  }
  const name = last === first ? first.value : `${first.value} ${last.value}`;
  const command = commands.find((each) => each.name === name);
  if (!command) {
    throw new UsageError(
      `unknown command "${name}"; valid commands: ${commandNames(last === first ? commands : subcommands)}`,
    );
  }
  const before = parseTokens(argv.slice(0, last.index), commandOptions(command)).optionValues;
  const { optionValues, positionals: words } = parseTokens(argv.slice(last.index + 1), commandOptions(command));
  const duplicate = Object.keys(before).find((each) => optionValues[each] !== undefined);
  if (duplicate !== undefined) throw new UsageError(`flag --${duplicate} may only be given once`);
  const all = { ...before, ...optionValues };
  // Show the help even if the positional arguments are invalid.
  if (all["help"] !== true) checkPositionals(command, words);
  return { command, positionals: words, optionValues: all };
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

function parseTokens(argv: readonly string[], options: Options): Pick<ParsedArguments, "positionals" | "optionValues"> {
  const words: string[] = [];
  const optionValues: Record<string, string | true> = {};
  for (const token of tokenize(argv, options)) {
    if (token.kind === "positional") words.push(token.value);
    if (token.kind !== "option") continue;
    const { name, rawName } = token;
    const option = Object.hasOwn(options, name) ? options[name] : undefined;
    if (!option) throw new UsageError(`unknown flag ${rawName}; valid flags: ${formatOptionNames(options)}`);
    if (optionValues[name] !== undefined) throw new UsageError(`flag ${rawName} may only be given once`);
    optionValues[name] = parseOptionValue(option, token);
  }
  return { positionals: words, optionValues };
}

interface OptionToken {
  readonly rawName: string;
  readonly value?: string | undefined;
  readonly inlineValue?: boolean | undefined;
}

function parseOptionValue(
  { type, value: wanted }: Option,
  { rawName, value, inlineValue }: OptionToken,
): string | true {
  if (type === "boolean") {
    if (value !== undefined) throw new UsageError(`${rawName}=${value}: flag ${rawName} does not take a value`);
    return true;
  }
  // kubectl also accepts the form `-n=shop`.
  const text = inlineValue && !rawName.startsWith("--") ? value?.replace(/^=/, "") : value;
  if (text === undefined || text === "")
    throw new UsageError(`flag ${rawName} needs a value; use ${rawName} ${wanted}`);
  return text;
}

function formatOptionNames(options: Options): string {
  return Object.entries(options)
    .map(([name, { short }]) => (short === undefined ? `--${name}` : `-${short}, --${name}`))
    .join("; ");
}

function checkPositionals({ name, positionals: wanted }: Command, words: readonly string[]): void {
  const missing = wanted.find((word, index) => word.required && words[index] === undefined);
  if (missing) throw new UsageError(`${name}: ${missing.name} is missing`);
  const extra = wanted.at(-1)?.many ? undefined : words[wanted.length];
  if (extra === undefined) return;
  const accepted = wanted.length === 0 ? "no arguments" : wanted.map((word) => word.name).join(" ");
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
export function checkOutput(value: string | undefined): void {
  if (value !== undefined && value !== "json") throw new UsageError(`invalid --output "${value}": expected json`);
}

/** @throws UsageError */
export function parseIntegerFlag(flag: string, text: string, min: number, max: number): number {
  const number = /^\d{1,9}$/.test(text) ? Number(text) : Number.NaN;
  if (number >= min && number <= max) return number;
  throw new UsageError(`invalid --${flag} "${text}": expected a whole number from ${min} to ${max}`);
}
