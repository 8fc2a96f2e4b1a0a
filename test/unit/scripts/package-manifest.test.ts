import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const manifest = JSON.parse(readFileSync(join(import.meta.dirname, "../../../package.json"), "utf8"));

test.each(["@kubernetes/client-node", "express", "prom-client", "yaml", "winston"])(
  "%s is a runtime dependency with an exact version",
  (name) => expect(manifest.dependencies[name]).toMatch(/^\d+\.\d+\.\d+$/),
);
