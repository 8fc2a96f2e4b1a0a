import { rmSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { bundleAll, bundleOperator } from "./bundle.ts";

/**
 * `npm run build` bundles every program into `dist`. `npm run build -- operator` bundles only the programs of the
 * operator image.
 */
const bundles: Readonly<Record<string, typeof bundleAll>> = { all: bundleAll, operator: bundleOperator };

const [name = "all"] = process.argv.slice(2);
const bundle = bundles[name];
if (!bundle) {
  console.error(`build "${name}": ${Object.keys(bundles).join(", ")} is accepted`);
  process.exit(2);
}
const dist = join(import.meta.dirname, "../dist");
rmSync(dist, { recursive: true, force: true });
const { bytes } = await bundle(dist);
for (const [file, size] of Object.entries(bytes)) console.log(`dist/${file}: ${(size / 1e6).toFixed(1)} MB`);
