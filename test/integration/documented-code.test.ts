import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { codeBlocks, userPages } from "../unit/docs/pages.ts";
import { compileSnippet } from "./compile-snippet.ts";

const work = mkdtempSync(join(tmpdir(), "documented-code-"));
afterAll(() => rmSync(work, { recursive: true, force: true }));

const blocks = userPages.flatMap(codeBlocks).filter(({ language }) => language === "java");

describe("the documented Java code compiles against the engine's jar", () => {
  test.each(blocks)("$page:$line", async ({ code }) => {
    await compileSnippet(code, work);
  });

  test("the documentation contains Java snippets", () => expect(blocks.length).toBeGreaterThan(1));
});
