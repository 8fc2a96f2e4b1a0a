import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { blockReasons } from "../../../src/jetcluster/core/plan/step/block-reasons.ts";
import { eventReasons } from "../../../src/jetcluster/core/status/events-for-effects.ts";
import { read, repositoryRoot, tableRows } from "./pages.ts";

const core = join(repositoryRoot, "src/jetcluster/core");
const page = "docs/troubleshooting.md";

function readSources(directory: string): string[] {
  const files = readdirSync(directory, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".ts"));
  return files.map((file) => readFileSync(join(directory, file), "utf8"));
}

const captures = (texts: readonly string[], pattern: RegExp) =>
  texts.flatMap((text) => [...text.matchAll(pattern)].map((match) => match[1] ?? ""));

/** Every reason with which the archive Job can fail, read from the source. */
function archiveErrors(): string[] {
  const thrown = captures(
    readSources(join(repositoryRoot, "src/archive")),
    /new ArchiveRefusedError\(\s*"([A-Za-z]+)"/g,
  );
  return [...new Set(thrown)].sort();
}

/** Every reason that the planner or a condition can report, read from the source. */
function statusReasons(): string[] {
  const literals = captures(readSources(core), /(?:\bcheck:|\breason:|Reason =) "([A-Za-z]+)"/g);
  const ready = readFileSync(join(core, "status/conditions/ready.ts"), "utf8");
  const operations = captures([ready], /^ {2}[A-Z][a-z]+: "([A-Z][a-z]+)",$/gm);
  return [...new Set([...literals, ...operations])].sort();
}

/** The reasons of events that report an action rather than a changed condition. */
function eventOnlyReasons(): string[] {
  const steps = readFileSync(join(core, "plan/step/step.ts"), "utf8");
  const emitted = captures(
    readSources(join(repositoryRoot, "src/jetcluster/controller")),
    /\breason: "([A-Z][A-Za-z]+)"/g,
  );
  const warnings = captures(captures([steps], /^export type Warning = (.*);$/gm), /"([A-Za-z]+)"/g);
  return [...eventReasons, ...emitted, ...warnings].sort();
}

const waiting = "Reasons that clear on their own";
const blocked = "Reasons that need your action";
const archiveJob = "Errors of the archive Job";
const problems = [waiting, blocked, "Warnings in conditions", archiveJob];
const healthy = "Reasons that need no action";

const namesIn = (...headings: string[]) =>
  headings.flatMap((heading) => tableRows(page, heading)).map(([name = ""]) => name.replaceAll("`", ""));

const documented = namesIn(...problems, healthy);
const isSentence = (cell = "") => /\S \S.*\.$/.test(cell);

describe("docs/troubleshooting.md", () => {
  test("has a row for every reason that the status can show", () => {
    const found = statusReasons();
    expect(found).toContain("Shrinking");
    expect(found.length).toBeGreaterThan(40);
    expect(found.filter((reason) => !documented.includes(reason))).toEqual([]);
  });

  test.each([...problems, healthy, "Events"])("explains what each reason means under '%s'", (heading) => {
    expect(tableRows(page, heading).filter(([, meaning]) => !isSentence(meaning))).toEqual([]);
  });

  test.each([...problems, "Events"])("says what to do about each reason under '%s'", (heading) => {
    const isAdvice = (cell = "") => isSentence(cell) || (heading === "Events" && cell === "Nothing.");
    expect(tableRows(page, heading).filter(([, , advice]) => !isAdvice(advice))).toEqual([]);
  });

  test("separates the checks that clear on their own from those that need the user", () => {
    const misplaced = Object.entries(blockReasons).filter(
      ([check, ending]) => !namesIn(ending === "Transient" ? waiting : blocked).includes(check),
    );
    expect(misplaced).toEqual([]);
  });

  test("has a row for every error of the archive Job", () => {
    const declared = captures([read("src/archive/cluster/refused-error.ts")], /^ {2}\| "([A-Za-z]+)";?$/gm);
    expect(archiveErrors()).toEqual(declared.sort());
    expect(archiveErrors().filter((reason) => !namesIn(archiveJob, blocked).includes(reason))).toEqual([]);
  });

  test("has a row for every event reason, and no other", () => {
    expect(eventOnlyReasons()).toEqual(expect.arrayContaining(["ScalingUp", "StatefulSetMended", "JobLeftBehind"]));
    expect(namesIn("Events").sort()).toEqual(eventOnlyReasons());
  });

  test("has a row for every condition, and no other", () => {
    const types = captures(readSources(join(core, "status")), /\btype(?: =|:) "(?!Normal|Warning)(\w+)"/g);
    expect(namesIn("Conditions").sort()).toEqual([...new Set(types)].sort());
  });

  test("has no reason that no longer exists, and none twice", () => {
    const existing = [...statusReasons(), ...archiveErrors()];
    const detailed = captures([read(page)], /^### (\w+)$/gm);
    expect([...documented, ...detailed].filter((reason) => !existing.includes(reason))).toEqual([]);
    expect(new Set(documented).size).toBe(documented.length);
  });
});
