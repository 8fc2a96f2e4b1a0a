import { globSync } from "node:fs";
import { expect, test } from "vitest";
import { designPages, headingAnchors, read, repositoryRoot } from "./pages.ts";

const sourceFiles = globSync(["Dockerfile", "{src,test,scripts,charts}/**/*.{ts,tsx,java,yaml,yml,tpl}"], {
  cwd: repositoryRoot,
  exclude: ["**/node_modules"],
});

test("every design page and section that the code cites exists", () => {
  const targets = designPages.flatMap((page) => [page, ...headingAnchors(page).map((anchor) => `${page}#${anchor}`)]);
  const cited = sourceFiles.flatMap((file) =>
    [...read(file).matchAll(/docs\/design\/[\w-]+\.md(?:#[\w-]+)?/g)].map(([citation]) => ({ file, citation })),
  );
  expect(cited.length).toBeGreaterThan(0);
  expect(cited.filter(({ citation }) => !targets.includes(citation))).toEqual([]);
});
