import { existsSync, statSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import { describe, expect, test } from "vitest";
import {
  contributorPages,
  designPages,
  exampleManifests,
  headingAnchors,
  read,
  repositoryRoot,
  userPages,
} from "./pages.ts";

interface Link {
  readonly file: string;
  readonly anchor: string;
}

/** Returns the relative links of a page, ignoring code blocks and code spans. */
function relativeLinks(page: string): Link[] {
  const text = read(page).replaceAll(/```[\s\S]*?```|`[^`]*`/g, "");
  const targets = [...text.matchAll(/\]\(([^)\s]+)\)/g)].map((match) => match[1] ?? "");
  return targets
    .filter((target) => !/^[a-z]+:/.test(target))
    .map((target) => {
      const [path = "", anchor = ""] = target.split("#");
      return { file: path === "" ? page : normalize(join(dirname(page), path)), anchor };
    });
}

const otherPages = ["CHANGELOG.md", "SECURITY.md", "examples/README.md", "examples/environments/README.md"];

describe("every link resolves", () => {
  test.each([...userPages, ...contributorPages, ...designPages, ...otherPages])("in %s", (page) => {
    const broken = relativeLinks(page).filter(
      ({ file, anchor }) =>
        !existsSync(join(repositoryRoot, file)) ||
        (anchor !== "" &&
          (statSync(join(repositoryRoot, file)).isDirectory() || !headingAnchors(file).includes(anchor))),
    );
    expect(broken).toEqual([]);
  });
});

test("every page is linked from another page", () => {
  const reached = userPages.flatMap((page) =>
    relativeLinks(page)
      .map(({ file }) => file)
      .filter((file) => file !== page),
  );
  expect(userPages.filter((page) => page !== "README.md" && !reached.includes(page))).toEqual([]);
});

test("examples/README.md links to every example", () => {
  const named = relativeLinks("examples/README.md").map(({ file }) => file);
  const missing = exampleManifests().filter((file) => !named.includes(file) && !named.includes(dirname(file)));
  expect(missing).toEqual([]);
});

test("docs/README.md links to every page", () => {
  const start = "docs/README.md";
  const linked = relativeLinks(start).map(({ file }) => file);
  expect(userPages.filter((page) => page !== start && !linked.includes(page))).toEqual([]);
});

test("the index of the design pages links to each of them", () => {
  const start = "docs/design/README.md";
  const linked = relativeLinks(start).map(({ file }) => file);
  expect(designPages.filter((page) => page !== start && !linked.includes(page))).toEqual([]);
});

// Messages and CRDs name these pages and sections.
test.each([
  ["../reference/backup-storage.md", "credentials"],
  ["../reference/kafka.md", "expired-transactions"],
  ["sources-and-sinks.md", "prepared-transactions"],
  ["monitoring.md", "late-events"],
  ["changing-a-cluster.md", "another-minor-version-of-the-engine"],
])("%s keeps the section %s", (page, anchor) => {
  expect(headingAnchors(`docs/guide/${page}`)).toContain(anchor);
});

test.each(["docs/reference/troubleshooting.md", "docs/reference/reasons.md"])("%s lists all its sections", (page) => {
  const [introduction = ""] = read(page).split("\n## ");
  const [_title, ...sections] = headingAnchors(page);
  expect(sections.filter((anchor) => !introduction.includes(`](#${anchor})`))).toEqual([]);
});
