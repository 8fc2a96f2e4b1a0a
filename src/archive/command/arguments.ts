import { parseArgs } from "node:util";

export interface Arguments {
  readonly command: (typeof commands)[number];
  /** The mount path of the volume. */
  readonly directory: string;
  /** The value as the user gave it: `7`, or `7-<nonce>` if the number alone is ambiguous. */
  readonly generation: string | undefined;
  readonly json: boolean;
}

/** An invalid command line. The message names the given value and the accepted values. */
export class UsageError extends Error {
  constructor(problem: string) {
    super(problem);
    this.name = "UsageError";
  }
}

export const usage = `Usage: archive <command> <directory> [--generation N] [--json]

  list     list the generations on a volume, newest first
  show     show a generation's jobs, maps and omitted items (default: the newest complete one)
  verify   read every file and compare it with the manifest (default: all generations)
  inventory  print the stop archives and the backups as one line of JSON, for kubectl jet backup

  <directory>       the mount path of the archive volume, which is never modified
  --generation N    select one generation by its number
  --json            print the result as JSON

Archives in object storage: archive upload --help

The exit code is 0 on success, 1 if something is damaged, missing or cannot be read, and 2 for invalid arguments.
`;

const commands = ["list", "show", "verify", "inventory"] as const;

/** @throws UsageError */
export function parseArguments(argv: readonly string[]): Arguments {
  const [command, directory, ...more] = positionals(argv);
  const known = commands.find((name) => name === command);
  if (!known) {
    const given = command === undefined ? "missing command" : `unknown command "${command}"`;
    throw new UsageError(`${given}; valid commands: ${commands.join(", ")}`);
  }
  if (directory === undefined) throw new UsageError(`${known}: the volume's directory is missing`);
  if (more.length > 0) throw new UsageError(`unexpected argument "${more[0]}"; specify only one directory`);
  const { generation, json = false } = flags(argv).values;
  if (generation !== undefined && !/^[1-9]\d{0,8}(-[0-9a-f]{16})?$/.test(generation)) {
    throw new UsageError(`--generation "${generation}": must be a generation number from \`archive list\``);
  }
  if (generation !== undefined && (known === "list" || known === "inventory")) {
    throw new UsageError(`--generation cannot be used with ${known}`);
  }
  return { command: known, directory, generation, json };
}

function positionals(argv: readonly string[]): readonly string[] {
  return flags(argv).positionals;
}

function flags(argv: readonly string[]) {
  try {
    const options = { generation: { type: "string" }, json: { type: "boolean" } } as const;
    return parseArgs({ args: [...argv], options, allowPositionals: true });
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error));
  }
}
