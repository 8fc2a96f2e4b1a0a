import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { jetClusterSpec } from "../../../src/api/jetcluster/jet-cluster.ts";
import { annotation, childNames } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { parseArguments } from "../../../src/cli/arguments.ts";
import { commands } from "../../../src/cli/command-list.ts";
import { exitCodes } from "../../../src/cli/help.ts";
import { actionDescriptions, jobActionDescriptions } from "../../../src/views/acceptance-prompts.ts";
import { codeBlocks, inlineCode, read, repositoryRoot, tableRows, userPages } from "./pages.ts";

/**
 * Checks the commands and field names in the manual against the product, without a cluster.
 * The end-to-end tests also run the quick start and the recovery drill.
 */

const blocks = userPages.flatMap(codeBlocks);
const shellBlocks = blocks.filter(({ language }) => language === "sh");

/** Each command of a shell block on one line, without its comment. */
const shellLines = shellBlocks.flatMap(({ code }) =>
  code
    .replaceAll("\\\n", " ")
    .split("\n")
    .map((line) => line.replace(/\s+# .*/, "").trim()),
);

const captures = (texts: readonly string[], pattern: RegExp) => [
  ...new Set(texts.flatMap((text) => [...text.matchAll(pattern)].map(([, capture = ""]) => capture))),
];

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
}

/** Follows a dotted path through objects and lists. An object without declared properties accepts any key. */
function hasPath(schema: Schema | undefined, [key, ...rest]: readonly string[]): boolean {
  if (schema === undefined) return false;
  const { properties } = schema.items ?? schema;
  return key === undefined || properties === undefined || hasPath(properties[key], rest);
}

const kindSchemas: Schema[] = ["jetclusters", "jetjobs"].map(
  (plural) => parse(read(`crds/jet-operator.io_${plural}.yaml`)).spec.versions[0].schema.openAPIV3Schema,
);
const chartValues: Schema = JSON.parse(read("charts/jet-operator/values.schema.json"));

describe("shell blocks", () => {
  test.each(shellBlocks)("$page:$line is valid bash", ({ code }) => {
    execFileSync("bash", ["-n"], { input: code });
  });

  test("refer only to files that exist", () => {
    const files = captures(shellLines, /[ =]((?:examples|charts|manifests)\/[\w./-]+)/g);
    expect(files).toContain("examples/orders.yaml");
    expect(files.filter((file) => !file.includes("/target/") && !existsSync(join(repositoryRoot, file)))).toEqual([]);
  });

  test("set only chart values that exist", () => {
    const values = captures(shellLines, /--set '?([\w.]+)=/g);
    expect(values).toContain("podMonitor.enabled");
    expect(values.filter((value) => !hasPath(chartValues, value.split(".")))).toEqual([]);
  });

  test("patch the spec only with valid values", () => {
    const patches = captures(shellLines, /^kubectl patch jetcluster .* -p '(\{"spec".*)'$/g);
    expect(patches.length).toBeGreaterThan(0);
    for (const patch of patches) {
      const { spec } = JSON.parse(patch);
      expect(jetClusterSpec.parse(spec)).toMatchObject(spec);
    }
  });

  test("set only the annotations that are meant for users", () => {
    const used = captures(shellLines, /^kubectl annotate .*jetcluster \S+ (\S+?)(?:=|-$)/g);
    expect(used.sort()).toEqual([annotation.paused, annotation.restartAt]);
  });

  test("start backups from the CronJob that the operator creates", () => {
    expect(captures(shellLines, /--from=cronjob\/(orders\S*)/g)).toEqual([childNames("orders").backupCronJob]);
  });
});

describe("kubectl jet", () => {
  // Prose may name a command without its arguments, so only spans with arguments are parsed.
  const inline = userPages
    .flatMap(inlineCode)
    .filter((code) => /^kubectl jet (backup [a-z]+|(?!backup )[a-z]+) \S/.test(code));
  const calls = [...new Set([...shellLines.filter((line) => line.startsWith("kubectl jet ")), ...inline])];

  test.each(calls)("accepts the arguments of `%s`", (call) => {
    const [withoutRedirection = ""] = call.split(/ [|<>]/);
    const { command, positionals } = parseArguments(
      (withoutRedirection.match(/(?:"[^"]*"|\S)+/g) ?? []).slice(2),
      commands,
    );
    const action = command?.name === "accept" ? positionals[1] : undefined;
    expect([undefined, "ACTION", ...Object.keys({ ...actionDescriptions, ...jobActionDescriptions })]).toContain(
      action,
    );
  });

  test("has a row for each command and exit code", () => {
    const names = tableRows("docs/reference/commands.md", "Commands").map(
      ([usage = ""]) => /[a-z-]+( [a-z]+)?/.exec(usage)?.[0],
    );
    expect(names).toEqual(expect.arrayContaining(commands.map(({ name }) => name)));
    const codes = tableRows("docs/reference/kubectl-jet.md", "Exit codes").map(([code]) => Number(code));
    expect(codes).toEqual(exitCodes.map(([code]) => code));
  });
});

test("docs/reference/annotations.md describes every value of the accept annotation", () => {
  const actions = tableRows("docs/reference/annotations.md", "accept").map(([action = ""]) =>
    action.replaceAll("`", ""),
  );
  expect(actions.sort()).toEqual(Object.keys(actionDescriptions).sort());
});

test("every spec and status field that the manual names exists", () => {
  const texts = [...userPages.flatMap(inlineCode), ...shellLines];
  const fields = captures(texts, /(?:^|\{\.)((?:spec|status)(?:\.[\w-]+|\[\])+)/g);
  expect(fields).toContain("status.jobs[].reason");
  const exists = (field: string) => kindSchemas.some((kind) => hasPath(kind, field.replaceAll("[]", "").split(".")));
  expect(fields.filter((field) => !exists(field))).toEqual([]);
});

test("queries use only operator metrics that exist", () => {
  const queries = blocks.filter(({ language }) => language === "promql").map(({ code }) => code);
  const used = captures(queries, /\b(jet(?:cluster|job)_\w+)/g);
  expect(inlineCode("docs/reference/metrics.md")).toEqual(expect.arrayContaining(used));
});

test("docs/reference/alerts.md has a row for every alert, and no other", () => {
  const alerts = captures([read("charts/jet-operator/rules.yaml")], /- alert: (\w+)/g);
  const rows = tableRows("docs/reference/alerts.md", "Alerts").map(([alert = ""]) => alert.replaceAll("`", ""));
  expect(rows.sort()).toEqual(alerts.sort());
});
