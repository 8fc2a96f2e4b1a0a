import { execFileSync } from "node:child_process";
import process from "node:process";

/**
 * Prints statistics on how hard the planner is to read and change (docs/decisions/0043).
 * Usage: node scripts/planner-figures.ts [commit]
 */
const [commit = "HEAD"] = process.argv.slice(2);
const planner = /^src\/core\/(plan\/|evidence\/|ledger)/;

const git = (...args: readonly string[]) => execFileSync("git", args, { encoding: "utf8", maxBuffer: 2 ** 28 });
const count = (texts: readonly string[], pattern: RegExp) => texts.flatMap((text) => text.match(pattern) ?? []).length;

const sources = (directory: string) =>
  git("ls-tree", "-r", "--name-only", commit, directory)
    .split("\n")
    .filter((file) => file.endsWith(".ts"))
    .map((file) => ({ file, text: git("show", `${commit}:${file}`) }));
const texts = sources("src/core")
  .filter(({ file }) => planner.test(file))
  .map(({ text }) => text);

const both = /\((?:\w+|\{[^}]*\}): Observation,\s*(?:\w+|\{[^}]*\}): Ledger\b/g;
const mode = /\bmode\s*[!=]==\s*"(?:Archive|HotRestart|Disabled)"/g;
const fromMode =
  /(?<!function )\b(?:isLossless|keepsStateWhenStopped|isHotRestart|keepsStateOnMember\w+|archives|usesArchive)\(/g;

const all = sources("src");
const comparing = all.filter(({ text }) => count([text], mode) > 0);

/** The number of planner files changed by each recent commit that touched the planner. */
const touched = git("log", "--max-count=200", "--name-only", "--format=%x00", commit, "--", "src/core")
  .split("\0")
  .map((files) => files.split("\n").filter((file) => planner.test(file)).length)
  .filter((files) => files > 0)
  .sort((a, b) => a - b);

console.log(`${texts.length} files, ${count(texts, /\n/g)} lines
${count(texts, both)} functions that take observation and ledger
${count(
  all.map(({ text }) => text),
  mode,
)} places in ${comparing.length} files compare losslessRestart.mode, ${count(texts, fromMode)} of the planner ask what follows from it
${touched[Math.floor(touched.length / 2)]} files of the planner changed by a commit at the median, ${touched.at(-1)} at most`);
