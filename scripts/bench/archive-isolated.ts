import process from "node:process";
import { run } from "../../test/cluster/run.ts";
import { measureRestores } from "./archive-restores.ts";
import { type ArchiveResults, type BenchTask, missedTargets } from "./archive-results.ts";
import { type Archives, measureSaves } from "./archive-saves.ts";
import { tableHead, tableLine } from "./archive-table.ts";
import { network } from "./bench-cluster.ts";

/**
 * The part of `npm run bench -- archive` that runs in its own network namespace. Its only argument is the task as JSON.
 */
const task = JSON.parse(process.argv[2] ?? "") as BenchTask;
const missed: string[] = [];
const print = (results: ArchiveResults) => {
  console.log(tableLine(results));
  missed.push(...missedTargets(results));
};

// Use pod-like addresses, because the code under test rejects loopback addresses.
await run(["ip", "address", "add", `${network}.1/24`, "dev", "lo"]);
console.log(
  `Three members; archives of so many MB of keys and values, half of each value random, and before of a quarter and a half of
that, for the memory; medians of ${task.rounds} rounds with the largest. file: so many bytes written to or read from a plain file on the
same volume; client: entries read or written by as many streams of the official Node client; raw: the Job's own reader or
writer without files, the most that the members give to one process here.\n`,
);
console.log(tableHead);
const archives: Archives = await measureSaves(task, print);
await measureRestores(task, archives, print);
for (const message of missed) console.error(`\nbroken: ${message}`);
process.exitCode = missed.length > 0 ? 1 : 0;
