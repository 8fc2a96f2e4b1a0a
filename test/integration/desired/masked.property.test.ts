import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { defineMasked } from "../../../src/core/desired/config-secrets.ts";
import { partsDirectory } from "../../../src/core/desired/pod-part.ts";

const directory = mkdtempSync(join(tmpdir(), "jet-masked-"));
afterAll(() => rmSync(directory, { recursive: true }));

function masked(first: string, second: string, input: string): string {
  writeFileSync(join(directory, "first"), first);
  writeFileSync(join(directory, "second"), second);
  const script = `${defineMasked.replace(`${partsDirectory}/secrets`, directory)}\nmasked`;
  return execFileSync("bash", ["-c", script], { input, encoding: "utf8" });
}

test("a value is masked whatever a shell would make of it, however its file ends, and where another is a part of it", () => {
  const value = fc.string({ unit: fc.constantFrom(..."ab?[]\\/&$`'\"%#!(){}-ä"), minLength: 4 });
  const holds = fc.property(value, fc.constantFrom("", "\n", "\r\n"), (secret, end) => {
    expect(masked(secret + end, `${secret}*X`, `  <${secret}> <${secret}*X>\nEND`)).toBe("  <***> <***>\nEND\n");
  });
  fc.assert(holds, { seed: 25, numRuns: 60 });
});

test("each line of a key is masked by itself, and an empty value masks nothing", () => {
  expect(masked("first line\n\nsecond line\n", "", "a second line\n\nb\n")).toBe("a ***\n\nb\n");
});

test("a value is masked also where it is printed as JSON, or in ASCII", () => {
  const secret = 'yellow"bird\\with[^]äfeathers';
  expect(masked(secret, "", JSON.stringify(secret).replace("ä", "?"))).toBe('"***\\"***\\\\***?***"\n');
});
