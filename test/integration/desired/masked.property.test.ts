import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { maskFunctionScript } from "../../../src/jetcluster/core/desired/engine-config/inject-config-secrets.ts";
import { partsDirectory } from "../../../src/lib/pod-template-fragment.ts";

const directory = mkdtempSync(join(tmpdir(), "jet-masked-"));
afterAll(() => rmSync(directory, { recursive: true }));

function runMaskScript(first: string, second: string, input: string): string {
  writeFileSync(join(directory, "first"), first);
  writeFileSync(join(directory, "second"), second);
  const script = `${maskFunctionScript.replace(`${partsDirectory}/secrets`, directory)}\nmasked`;
  return execFileSync("bash", ["-c", script], { input, encoding: "utf8" });
}

test("masks a value with shell metacharacters, with any line ending, and when it contains another value", async () => {
  const value = fc.string({ unit: fc.constantFrom(..."ab?[]\\/&$`'\"%#!(){}-ä"), minLength: 4 });
  const maskingProperty = fc.property(value, fc.constantFrom("", "\n", "\r\n"), (secret, end) => {
    expect(runMaskScript(secret + end, `${secret}*X`, `  <${secret}> <${secret}*X>\nEND`)).toBe("  <***> <***>\nEND\n");
  });
  await fc.assert(maskingProperty, { seed: 25, numRuns: 60 });
});

test("masks each line of a multiline value separately, and ignores an empty value", () => {
  expect(runMaskScript("first line\n\nsecond line\n", "", "a second line\n\nb\n")).toBe("a ***\n\nb\n");
});

test("also masks a value that is printed as JSON or as ASCII", () => {
  const secret = 'yellow"bird\\with[^]äfeathers';
  expect(runMaskScript(secret, "", JSON.stringify(secret).replace("ä", "?"))).toBe('"***\\"***\\\\***?***"\n');
});
