import type { Session } from "./api-server-session.ts";
import type { Terminal } from "./terminal-output-formatting.ts";

export interface Option {
  readonly type: "string" | "boolean";
  readonly short?: string;
  /** The placeholder that `--help` shows for the value. */
  readonly value?: string;
  /** The words that a boolean option accepts after `=`, as in kubectl's `--dry-run=server`. Unless it is listed, `false` omits the option. */
  readonly modes?: readonly string[];
  /** The option may be repeated, and its value is a list. */
  readonly multiple?: true;
  readonly description: string;
}

export type Options = Readonly<Record<string, Option>>;

export type OptionValues<O extends Options> = {
  readonly [Name in keyof O]?: O[Name]["type"] extends "boolean"
    ? true | (O[Name] extends { readonly modes: readonly (infer Mode)[] } ? Mode : never)
    : "boolean" extends O[Name]["type"]
      ? string | true | readonly string[]
      : O[Name] extends { readonly multiple: true }
        ? readonly string[]
        : string;
};

/** A positional argument. */
export interface Positional {
  readonly name: string;
  readonly required: boolean;
  /** The argument may be repeated. Only valid for the last argument. */
  readonly many?: true;
  /** The argument must follow `--`. Only valid for the last argument. */
  readonly afterDashes?: true;
  /** For an optional second argument: tells it from the name in `TYPE NAME`, because an object may be named like a type. */
  readonly matches?: (word: string, name: string) => boolean;
}

/** One invocation of a command, validated as far as is possible without the API server. */
export interface Invocation<O extends Options = Options> {
  readonly positionals: readonly string[];
  readonly optionValues: OptionValues<O>;
  readonly allNamespaces: boolean;
  /** True for `-o json` and `-o yaml`. Each `print` must then be one JSON document, which is converted for YAML. */
  readonly json: boolean;
  readonly terminal: Terminal;
  /** Milliseconds since the epoch. */
  readonly now: number;
  /**
   * Opens a session with the API server that the options select.
   * @throws UsageError
   */
  connect(): Session;
}

export interface Command<O extends Options = Options> {
  readonly name: string;
  /** A one-line summary. */
  readonly description: string;
  /** Additional lines of help text. */
  readonly details?: string;
  readonly positionals: readonly Positional[];
  readonly options: O;
  readonly examples: readonly string[];
  /** Which of the shared options the command accepts, and whether its NAME can be a JetJob. */
  readonly accepts: {
    readonly allNamespaces?: true;
    readonly json?: true;
    readonly jetJobs?: true | "Only";
    readonly target?: false;
  };
  /** @returns the exit code */
  run(invocation: Invocation<O>): Promise<number>;
}

/** Erases the command's option types, so that all commands fit into one list. */
export function defineCommand<const O extends Options>(definition: Command<O>): Command {
  return definition as unknown as Command;
}
