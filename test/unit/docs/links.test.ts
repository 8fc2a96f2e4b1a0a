import { existsSync, statSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import { describe, expect, test } from "vitest";
import { exampleManifests, read, top, userPages } from "./pages.ts";

interface Link {
  readonly file: string;
  readonly anchor: string;
}

/** Relative links, outside of code. */
function linksOf(page: string): Link[] {
  const text = read(page).replaceAll(/```[\s\S]*?```|`[^`]*`/g, "");
  const targets = [...text.matchAll(/\]\(([^)\s]+)\)/g)].map((match) => match[1] ?? "");
  return targets
    .filter((target) => !/^[a-z]+:/.test(target))
    .map((target) => {
      const [path = "", anchor = ""] = target.split("#");
      return { file: path === "" ? page : normalize(join(dirname(page), path)), anchor };
    });
}

/** As GitHub makes them. */
function anchorsOf(page: string): string[] {
  const text = read(page).replaceAll(/```[\s\S]*?```/g, "");
  return [...text.matchAll(/^#+ (.+)$/gm)].map((match) =>
    (match[1] ?? "")
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-"),
  );
}

describe("every link leads somewhere", () => {
  test.each([...userPages, "examples/README.md"])("in %s", (page) => {
    const broken = linksOf(page).filter(
      ({ file, anchor }) =>
        !existsSync(join(top, file)) ||
        (anchor !== "" && (statSync(join(top, file)).isDirectory() || !anchorsOf(file).includes(anchor))),
    );
    expect(broken).toEqual([]);
  });
});

test("every page can be reached from another one", () => {
  const reached = userPages.flatMap((page) =>
    linksOf(page)
      .map(({ file }) => file)
      .filter((file) => file !== page),
  );
  expect(userPages.filter((page) => page !== "README.md" && !reached.includes(page))).toEqual([]);
});

test("examples/README.md has a line for each example", () => {
  const named = linksOf("examples/README.md").map(({ file }) => file);
  const missing = exampleManifests().filter((file) => !named.includes(file) && !named.includes(dirname(file)));
  expect(missing).toEqual([]);
});

test("the README links to every page", () => {
  const linked = linksOf("README.md").map(({ file }) => file);
  expect(userPages.filter((page) => page !== "README.md" && !linked.includes(page))).toEqual([]);
});
