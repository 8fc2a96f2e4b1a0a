import { readdirSync, readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";

export const top = resolve(import.meta.dirname, "../../..");

/** What a user reads: README and the pages below docs/, without the decisions. Paths from the top of the repository. */
export const userPages: readonly string[] = [
  "README.md",
  ...readdirSync(join(top, "docs"))
    .filter((name) => name.endsWith(".md"))
    .map((name) => `docs/${name}`),
];

export const read = (page: string) => readFileSync(join(top, page), "utf8");

/** A fenced block of a page. */
export interface CodeBlock {
  readonly page: string;
  /** Line of its first content, for the reader of a failed test. */
  readonly line: number;
  /** The heading that it is below. */
  readonly heading: string;
  readonly language: string;
  readonly code: string;
}

export function codeBlocks(page: string): CodeBlock[] {
  const text = read(page);
  return [...text.matchAll(/^( *)```(\w*)\n([\s\S]*?)^\1```$/gm)].map((match) => {
    const [, indent = "", language = "", code = ""] = match;
    const before = text.slice(0, match.index);
    const heading = [...before.matchAll(/^#+ (.+)$/gm)].at(-1)?.[1] ?? "";
    const line = before.split("\n").length + 1;
    return { page, line, heading, language, code: code.replaceAll(new RegExp(`^${indent}`, "gm"), "") };
  });
}

/** Every YAML file below examples/, by its path from the top of the repository. */
export function exampleManifests(): string[] {
  const directory = join(top, "examples");
  return readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".yaml") && !name.includes("target/"))
    .map((name) => relative(top, join(directory, name)))
    .sort();
}

/** The cells of each table row between a heading and the next heading, without the header rows. */
export function tableRows(page: string, heading: string): string[][] {
  const sections = read(page).split(/^#+ /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`${page} has no heading "${heading}"`);
  const bodies = [...section.matchAll(/^\|[-| ]+\|\n((?:\|.*\n)+)/gm)].map(([, body = ""]) => body.trim());
  return bodies.flatMap((body) => body.split("\n")).map((row) => row.slice(2, -2).split(" | "));
}

/** The content of each inline code span of a page. */
export function inlineCode(page: string): string[] {
  const prose = read(page).replaceAll(/```[\s\S]*?```/g, "");
  return [...prose.matchAll(/`([^`]+)`/g)].map(([, code = ""]) => code.replaceAll("\n", " "));
}
