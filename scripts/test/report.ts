import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { countLine, type FileResult } from "./results.ts";

/** One run of one npm script. Results of different runs are never merged, because they may be of different commits. */
export interface Run {
  readonly task: string;
  readonly commit: string;
  readonly startedAt: Date;
  readonly files: readonly FileResult[];
}

/** Writes the run as JSON and as Markdown. @returns the path of the Markdown file. */
export function writeReport(run: Run, directory: string): string {
  const time = run.startedAt.toISOString().replaceAll(":", "-").replace(/Z$/, "");
  const base = join(directory, `${time}-${run.task.replace(":", "-")}`);
  mkdirSync(directory, { recursive: true });
  writeFileSync(`${base}.json`, `${JSON.stringify(run, undefined, 1)}\n`);
  writeFileSync(`${base}.md`, reportPage(run));
  return `${base}.md`;
}

/** Reads the reports that `writeReport` has written, the oldest first. */
export function readRuns(directory: string): Pick<Run, "task" | "files">[] {
  if (!existsSync(directory)) return [];
  return readdirSync(directory)
    .filter((name) => /^\d.*-test.*\.json$/.test(name))
    .sort()
    .map((name) => JSON.parse(readFileSync(join(directory, name), "utf8")));
}

function reportPage({ task, commit, startedAt, files }: Run): string {
  const failures = files.flatMap(({ file, tests }) =>
    tests.filter(({ passed }) => !passed).map(({ name }) => `- \`${file}\`: ${name.replaceAll("\n", " ")}`),
  );
  const rows = files
    .toSorted((a, b) => a.file.localeCompare(b.file))
    .map((each) => `| ${each.file} | ${each.engines ?? ""} | ${countLine([each])} | ${Math.round(each.seconds)} |`);
  return [
    `# ${task} at ${commit}`,
    "",
    `Started at ${startedAt.toISOString()}: ${countLine(files)}.`,
    ...(failures.length > 0 ? ["", "## Failed tests", "", ...failures] : []),
    ...["", "## Files", "", "| file | engines | result | seconds |", "| --- | --- | --- | --- |", ...rows, ""],
  ].join("\n");
}

export function slowestFiles(files: readonly FileResult[], count: number): string[] {
  return files
    .toSorted((a, b) => b.seconds - a.seconds)
    .slice(0, count)
    .map(
      ({ file, seconds, engines }) => `${seconds.toFixed(1).padStart(8)} s  ${file}${engines ? ` (${engines})` : ""}`,
    );
}

/** The short commit hash, followed by `-dirty` if tracked files differ from it. */
export function currentCommit(): string {
  const git = spawnSync("git", ["describe", "--always", "--dirty", "--exclude=*"], { encoding: "utf8" });
  return git.status === 0 ? git.stdout.trim() : "an unknown commit";
}
