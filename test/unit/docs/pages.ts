import { readdirSync, readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";

export const repositoryRoot = resolve(import.meta.dirname, "../../..");

const pagesIn = (directory: string) =>
  readdirSync(join(repositoryRoot, directory))
    .filter((name) => name.endsWith(".md"))
    .map((name) => `${directory}/${name}`);

/** The README, the guide and the reference. Paths are relative to the repository root. */
export const userPages: readonly string[] = [
  "README.md",
  "docs/README.md",
  ...pagesIn("docs/guide"),
  ...pagesIn("docs/reference"),
];

export const contributorPages: readonly string[] = ["CONTRIBUTING.md", ...pagesIn("docs/contributing")];

export const designPages: readonly string[] = pagesIn("docs/design");

export const read = (page: string) => readFileSync(join(repositoryRoot, page), "utf8");

/** Returns the anchors that GitHub generates for the headings of a page. */
export function headingAnchors(page: string): string[] {
  const text = read(page).replaceAll(/```[\s\S]*?```/g, "");
  return [...text.matchAll(/^#+ (.+)$/gm)].map((match) =>
    (match[1] ?? "")
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-"),
  );
}

/** A fenced code block in a page. */
export interface CodeBlock {
  readonly page: string;
  /** The line number of the block's first line of code, for use in test titles and failures. */
  readonly line: number;
  /** The closest heading above the block. */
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

/** Returns every YAML file below examples/ that can be applied without Kustomize, relative to the repository root. */
export function exampleManifests(): string[] {
  const directory = join(repositoryRoot, "examples");
  return readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".yaml") && !name.includes("target/") && !name.startsWith("environments/"))
    .map((name) => relative(repositoryRoot, join(directory, name)))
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
