import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly license?: string;
}

/**
 * Returns the name, version, license and license text of each package directory. Most licenses require that their text
 * is distributed with the code.
 */
export function licenseNotices(packages: readonly string[]): string {
  return `${packages.map(notice).join(`\n\n${"-".repeat(80)}\n\n`)}\n`;
}

function notice(directory: string): string {
  const read = (file: string) => readFileSync(join(directory, file), "utf8").trim();
  const { name, version, license = "see below" } = JSON.parse(read("package.json")) as Manifest;
  const texts = readdirSync(directory).filter((file) => /^(licen[cs]e|copying|notice)/i.test(file));
  return [`${name} ${version}: ${license}`, ...texts.sort().map(read)].join("\n\n");
}
