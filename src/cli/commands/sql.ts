import process from "node:process";
import { ReadStream } from "node:tty";
import { parseIntegerFlag } from "../arguments.ts";
import { defineCommand } from "../command-definition.ts";
import { UsageError } from "../errors.ts";
import { readCluster } from "../fetch-clusters.ts";
import { parseRowFormat, rowFormatOption } from "../sql/format-rows.ts";
import { defaultEntryLimit, type QueryContext, runStatements, showEntries, showMaps } from "../sql/run-on-cluster.ts";
import { readSqlFile, splitSqlStatements, warnOfInvisibleCharacters } from "../sql/split-sql-statements.ts";
import { cancelledNote, runShell } from "../sql/sql-shell.ts";

type Target = Omit<QueryContext, "signal">;

export const sql = defineCommand({
  name: "sql",
  description: "runs SQL statements, a file or an interactive shell on a cluster",
  details: `Without STATEMENTS or a file, it opens a shell, or reads standard input if that is not a terminal.
It stops at the first statement that fails. Ctrl-C cancels a query, and the exit code is then 130.
It needs Hazelcast 5 and the permission to port-forward to the members.`,
  positionals: [
    { name: "NAME", required: true },
    { name: "STATEMENTS", required: false },
  ],
  options: {
    filename: {
      type: "string",
      short: "f",
      value: "FILE",
      description: "file with statements, or - for standard input",
    },
    output: rowFormatOption,
  },
  examples: [
    "kubectl jet sql orders",
    'kubectl jet sql orders "SELECT * FROM counts"',
    "kubectl jet sql orders -f report.sql -o csv",
  ],
  accepts: {},
  async run({ positionals: [cluster = "", text], optionValues: { filename, output }, terminal, connect }) {
    const format = parseRowFormat(output);
    const target = (): Target => ({ session: connect(), cluster, terminal, format });
    if (text !== undefined) {
      if (filename !== undefined) throw new UsageError("sql: give either STATEMENTS or --filename, not both");
      if (/^\S+\.sql$/i.test(text))
        throw new UsageError(`sql: "${text}" is not a statement; to run a file, use -f ${text}`);
      const statements = splitSqlStatements({ source: "STATEMENTS", text });
      warnOfInvisibleCharacters("STATEMENTS", statements, terminal);
      return untilInterrupted(target(), (context) => runStatements(context, statements));
    }
    if (filename === undefined && terminal.input() instanceof ReadStream) return openShell(target());
    const { source, statements } = await readSqlFile(filename ?? "-", terminal);
    return untilInterrupted(target(), (context) => runStatements(context, statements, source));
  },
});

export const maps = defineCommand({
  name: "maps",
  description: "lists a cluster's maps with their sizes, or shows some entries of one",
  details:
    "It needs no SQL mapping, but the permission to port-forward to the members. Entries have no particular order.",
  positionals: [
    { name: "NAME", required: true },
    { name: "MAP", required: false },
  ],
  options: {
    limit: { type: "string", value: "N", description: `number of entries to show; default: ${defaultEntryLimit}` },
    output: rowFormatOption,
  },
  examples: ["kubectl jet maps orders", "kubectl jet maps orders counts --limit=100 -o json"],
  accepts: {},
  run({ positionals: [cluster = "", map], optionValues, terminal, connect }) {
    if (map === undefined && optionValues.limit !== undefined) throw new UsageError("maps: --limit needs a MAP");
    const limit = parseIntegerFlag("limit", optionValues.limit ?? String(defaultEntryLimit), 1, 1_000_000);
    const target = { format: parseRowFormat(optionValues.output), session: connect(), cluster, terminal };
    return untilInterrupted(target, (context) => browse(context, map, limit));
  },
});

const browse = (context: QueryContext, map: string | undefined, limit: number) =>
  map === undefined ? showMaps(context) : showEntries(context, map, limit);

async function openShell(target: Target): Promise<number> {
  // A wrong name is reported before the user types a statement.
  await readCluster(target.session, target.cluster);
  await runShell({
    input: process.stdin,
    output: process.stderr,
    runStatements: (statements, signal) => runStatements({ ...target, signal }, statements),
    showMaps: (map, signal) => browse({ ...target, signal }, map, defaultEntryLimit),
  });
  return 0;
}

/** The first Ctrl-C lets the action print the rows that it has received. A second one ends the process at once. */
async function untilInterrupted(target: Target, action: (context: QueryContext) => Promise<void>): Promise<number> {
  const interruption = new AbortController();
  const interrupt = () => interruption.abort();
  process.once("SIGINT", interrupt);
  try {
    await action({ ...target, signal: interruption.signal });
    return 0;
  } catch (error) {
    if (!interruption.signal.aborted) throw error;
    target.terminal.printError(cancelledNote);
    return 130;
  } finally {
    process.off("SIGINT", interrupt);
  }
}
