import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

interface Library {
  readonly name: string;
  readonly version: string;
  readonly license?: string;
  readonly author?: string | { readonly name: string };
  readonly texts: readonly string[];
}

/** Finds the part of a license that is the same for every package. */
const standardTerms: Readonly<Record<string, RegExp>> = {
  "Apache-2.0": /Apache License\s+Version 2\.0.*?END OF TERMS AND CONDITIONS/s,
  MIT: /Permission is hereby granted.*?DEALINGS\s+IN\s+THE\s+SOFTWARE\./s,
};

/**
 * Writes what must accompany a bundle: the license text of each package, and a `package.json` by which scanners recognize it.
 * @throws Error if no text is found for a package's license
 */
export function describeLibraries(packageDirectories: readonly string[], output: string): void {
  const libraries = packageDirectories.map(readLibrary);
  const notices = libraries.map((library) => notice(library, libraries));
  writeFileSync(join(output, "third-party-licenses.txt"), `${notices.join(`\n\n${"-".repeat(80)}\n\n`)}\n`);
  for (const { name, version, license } of libraries) {
    // Node does not look for modules here, so it cannot mistake these for installed packages.
    const directory = join(output, "libraries/node_modules", `${name}@${version}`);
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, "package.json"), `${JSON.stringify({ name, version, license })}\n`);
  }
}

function readLibrary(directory: string): Library {
  const read = (file: string) => readFileSync(join(directory, file), "utf8").trim();
  const files = readdirSync(directory).filter((file) => /^(licen[cs]e|copying|notice)/i.test(file));
  return { ...(JSON.parse(read("package.json")) as Library), texts: files.sort().map(read) };
}

function notice({ name, version, license = "see below", author, texts }: Library, all: readonly Library[]): string {
  const heading = `${name} ${version}: ${license}`;
  if (texts.length > 0) return [heading, ...texts].join("\n\n");
  const terms = all.flatMap((other) => standardTerms[license]?.exec(other.texts.join("\n")) ?? [])[0];
  if (terms === undefined)
    throw new Error(`${name} ${version} has no license file, and no text is known for "${license}"`);
  const authorName = typeof author === "object" ? author.name : (author ?? "not named");
  return [
    heading,
    `Author: ${authorName}. The package has no license file, so these are the standard terms.`,
    terms,
  ].join("\n\n");
}
