import { Readable } from "node:stream";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { UsageError } from "../../../../src/cli/errors.ts";
import { readManifest } from "../../../../src/cli/plan/read-manifest-file.ts";
import type { Terminal } from "../../../../src/cli/terminal-output-formatting.ts";

const orders = { apiVersion: "jet-operator.io/v1beta1", kind: "JetCluster", metadata: { name: "orders" } };
const head = "apiVersion: jet-operator.io/v1beta1\nkind: JetCluster\nmetadata: {name: orders}\n";

const readAll = (text: string) =>
  readManifest("-", { input: (): AsyncIterable<Uint8Array> => Readable.from([Buffer.from(text)]) } as Terminal);
const read = async (text: string) => (await readAll(text)).cluster;

describe("a manifest is parsed", () => {
  test.each([
    ["as JSON", JSON.stringify({ ...orders, spec: { replicas: 3 } }), { replicas: 3 }],
    [
      "with a byte order mark and Windows line endings",
      `\uFEFF${head}spec:\n  replicas: 3\n`.replaceAll("\n", "\r\n"),
      { replicas: 3 },
    ],
    ["among other objects", `---\n# first\n---\nkind: Service\n---\n${head}\n---\nkind: Secret\n`, undefined],
    [
      "with anchors and aliases",
      `${head}spec: {env: &a [{name: A}], other: *a}`,
      { env: [{ name: "A" }], other: [{ name: "A" }] },
    ],
    ["with YAML 1.1 booleans", `${head}spec: {suspend: yes, name: "yes"}`, { suspend: true, name: "yes" }],
    ["with times, which remain strings", `${head}spec: {a: 10:30, b: 2026-01-01}`, { a: "10:30", b: "2026-01-01" }],
  ])("%s", async (_, text, spec) => {
    expect(await read(text)).toEqual({ ...orders, ...(spec && { spec }) });
  });

  test("with its JetJobs, which need no JetCluster in the file", async () => {
    const jobs = ["fraud", "totals"].map((name) => ({ ...orders, kind: "JetJob", metadata: { name } }));
    const text = jobs.map((job) => stringify(job)).join("---\n");
    expect(await readAll(text)).toEqual({ cluster: undefined, jobs });
    expect(await readAll(`${text}---\n${head}`)).toEqual({ cluster: orders, jobs });
  });

  test("unchanged for any spec", async () => {
    // The YAML library writes the merge key `<<` without quotes.
    const spec = fc.dictionary(fc.string(), fc.jsonValue()).filter((given) => !JSON.stringify(given).includes('"<<"'));
    await fc.assert(
      fc.property(spec, async (given) => {
        const written = JSON.parse(JSON.stringify({ ...orders, spec: given })) as object;
        expect(await read(JSON.stringify(written))).toEqual(written);
        expect(await read(stringify(written, { version: "1.1" }))).toEqual(written);
      }),
    );
  });
});

describe("invalid input is rejected with a description of valid input", () => {
  test.each([
    ["invalid YAML", "spec: {replicas: 3", /YAML/],
    ["a duplicate key", "kind: A\nkind: B", /YAML/],
    ["an unresolved alias", `${head}spec: *x`, /YAML.*Unresolved alias/],
    ["a circular alias", `${head}spec: &a {x: *a}`, /YAML.*circular/],
    ["an empty document", "---\n", /\bJetCluster\b/],
    ["two JetClusters", `${head}---\n${head}`, /\bJetCluster, JetCluster\b/],
    ["other kinds", "kind: Service\n---\nkind: Secret", /\bService, Secret\b.*\bJetCluster\b/],
    ["text", "replicas", /\bkind\b.*\bJetCluster\b/],
    ["another version", "kind: JetCluster\napiVersion: v1", /apiVersion\b.*"v1".*\bjet-operator\.io\/v1beta1\b/],
    ["no name", JSON.stringify({ ...orders, metadata: {} }), /metadata\.name\b/],
    ["an invalid name", JSON.stringify({ ...orders, metadata: { name: "Orders!" } }), /"Orders!"/],
    [
      "an invalid job name",
      JSON.stringify({ ...orders, kind: "JetJob", metadata: { name: "a.b" } }),
      /JetJob name "a\.b"/,
    ],
    ["a numeric namespace", JSON.stringify({ ...orders, metadata: { name: "a", namespace: 7 } }), /namespace\b.*\b7\b/],
  ])("%s", async (_, text, message) => {
    const rejection = await read(text).catch((error: unknown) => error);
    expect(rejection).toBeInstanceOf(UsageError);
    expect(rejection).toMatchObject({ message: expect.stringMatching(message) });
  });

  test("arbitrary text yields a manifest or a usage error", async () => {
    const tokens = fc.constantFrom(
      "---\n",
      "kind: ",
      "JetCluster",
      "&a ",
      "*a",
      "<<: ",
      "{",
      "}",
      "[",
      "]",
      "? ",
      "!!set ",
      "\t",
      "|\n",
      "'",
    );
    const text = fc
      .array(fc.oneof(tokens, fc.string({ unit: "binary" })), { maxLength: 12 })
      .map((parts) => parts.join(""));
    await fc.assert(
      fc.property(
        fc.oneof(
          text,
          text.map((more) => head + more),
        ),
        async (given) => {
          const result = await read(given).catch((error: unknown) => error);
          if (!(result instanceof UsageError))
            expect(result).toMatchObject({ kind: "JetCluster", metadata: { name: "orders" } });
        },
      ),
      { numRuns: 500 },
    );
  });
});
