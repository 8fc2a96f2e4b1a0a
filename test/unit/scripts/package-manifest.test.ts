import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const manifest = JSON.parse(readFileSync(join(import.meta.dirname, "../../../package.json"), "utf8"));

// The Kubernetes client would bring undici, which the bundles leave out and which warns on Node 20.
test("installing the package downloads no library, because the programs are bundled", () => {
  expect(Object.keys(manifest).filter((key) => /dependencies$/i.test(key))).toEqual(["devDependencies"]);
});

test.each(["@kubernetes/client-node", "express", "prom-client", "yaml", "winston"])(
  "%s is declared with an exact version",
  (name) => expect(manifest.devDependencies[name]).toMatch(/^\d+\.\d+\.\d+$/),
);
