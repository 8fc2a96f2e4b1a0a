import { execFileSync } from "node:child_process";
import process from "node:process";

/**
 * Prints statistics on how hard the planner is to read and change (docs/decisions/0043).
 * Usage: node scripts/planner-stats.ts [commit]
 */
const [commit = "HEAD"] = process.argv.slice(2);
// Earlier commits have the planner in src/core.
const planner = /^src\/(jetcluster\/)?core\/(plan\/|evidence\/|model\/|ledger)/;

const git = (...args: readonly string[]) => execFileSync("git", args, { encoding: "utf8", maxBuffer: 2 ** 28 });
const count = (texts: readonly string[], pattern: RegExp) => texts.flatMap((text) => text.match(pattern) ?? []).length;

const sources = (directory: string) =>
  git("ls-tree", "-r", "--name-only", commit, directory)
    .split("\n")
    .filter((file) => file.endsWith(".ts"))
    .map((file) => ({ file, text: git("show", `${commit}:${file}`) }));
const texts = sources("src")
  .filter(({ file }) => planner.test(file))
  .map(({ text }) => text);

const takesObservationAndLedger = /\((?:\w+|\{[^}]*\}): Observation,\s*(?:\w+|\{[^}]*\}): Ledger\b/g;
const comparesMode = /\bmode\s*[!=]==\s*"(?:Archive|HotRestart|Disabled)"/g;
const callsModePredicate =
  /(?<!function )\b(?:isLossless|keepsStateWhenStopped|isHotRestart|keepsStateOnMember\w+|archives|usesArchive)\(/g;

const all = sources("src");
const comparing = all.filter(({ text }) => count([text], comparesMode) > 0);

/** The number of planner files changed by each recent commit that touched the planner. */
const touched = git("log", "--max-count=200", "--name-only", "--format=%x00", commit, "--", "src")
  .split("\0")
  .map((files) => files.split("\n").filter((file) => planner.test(file)).length)
  .filter((files) => files > 0)
  .sort((a, b) => a - b);

console.log(`${texts.length} files, ${count(texts, /\n/g)} lines
${count(texts, takesObservationAndLedger)} functions that take observation and ledger
${count(
  all.map(({ text }) => text),
  comparesMode,
)} places in ${comparing.length} files compare losslessRestart.mode, ${count(texts, callsModePredicate)} in the planner call a predicate on it
${touched[Math.floor(touched.length / 2)]} files of the planner changed by a commit at the median, ${touched.at(-1)} at most`);
