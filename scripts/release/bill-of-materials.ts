import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "../../test/cluster/run.ts";
import { bundleAll } from "../bundle.ts";

const repositoryRoot = join(import.meta.dirname, "../..");

interface CycloneDx {
  readonly components: readonly {
    readonly "bom-ref": string;
    readonly properties?: readonly { readonly name: string }[];
  }[];
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn?: readonly string[] }[];
}

/**
 * Writes a CycloneDX bill of materials as JSON. npm also lists dependencies that no program uses, so the list is reduced to
 * the packages that are bundled into the programs.
 */
export async function writeBillOfMaterials(file: string): Promise<void> {
  const all = JSON.parse(
    await run(["npm", "sbom", "--sbom-format=cyclonedx", "--package-lock-only"], { cwd: repositoryRoot }),
  ) as CycloneDx;
  const shipped = new Set(await shippedPackages());
  const components = all.components
    .filter((each) => shipped.has(each["bom-ref"]))
    // `--omit=dev` would also drop a library that both a program and a development tool use, such as yaml.
    .filter(({ properties }) => !properties?.some(({ name }) => name === "cdx:npm:package:development"))
    .map((each) => ({ ...each, scope: "required" }));
  const missing = [...shipped].filter((ref) => !components.some((each) => each["bom-ref"] === ref));
  if (missing.length > 0) throw new Error(`the lockfile has no runtime dependency for ${missing.join(", ")}`);
  const dependencies = all.dependencies
    .filter(({ ref }) => shipped.has(ref))
    .map(({ ref, dependsOn = [] }) => ({ ref, dependsOn: dependsOn.filter((each) => shipped.has(each)) }));
  writeFileSync(file, `${JSON.stringify({ ...all, components, dependencies }, undefined, 2)}\n`);
}

/** Returns the bundled packages as `name@version`, the form in which npm refers to them. */
async function shippedPackages(): Promise<string[]> {
  const work = mkdtempSync(join(tmpdir(), "bundle-"));
  try {
    const { packages } = await bundleAll(work);
    return packages.map((directory) => {
      const { name, version } = JSON.parse(readFileSync(join(repositoryRoot, directory, "package.json"), "utf8"));
      return `${name}@${version}`;
    });
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}
