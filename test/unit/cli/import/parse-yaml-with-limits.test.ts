import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { UsageError } from "../../../../src/cli/errors.ts";
import { convert } from "../../../../src/cli/import/convert-to-jetcluster.ts";
import { parseTrees } from "../../../../src/cli/import/parse-yaml-with-limits.ts";
import { importText, runImport } from "./run-import.ts";

const sample = "# Größe\nhazelcast:\n  cluster-name: shop\n  map:\n    bücher:\n      backup-count: 2\n";
const parseText = (text: string) => parseTrees({ source: "file", text })[0];

describe("a file is read correctly", () => {
  test.each<[string, string | Buffer]>([
    ["with Windows line endings", sample.replaceAll("\n", "\r\n")],
    ["with carriage returns only", sample.replaceAll("\n", "\r")],
    ["with a UTF-8 byte order mark", `\ufeff${sample}`],
    ["in UTF-16LE", Buffer.from(`\ufeff${sample}`, "utf16le")],
    ["in UTF-16BE", Buffer.from(`\ufeff${sample}`, "utf16le").swap16()],
    ["between document separators", `---\n${sample}---\n`],
    ["with a quoted number", sample.replace("2", '"2"')],
    ["as JSON", JSON.stringify(parse(sample))],
    ["with the heading of helm get values", `USER-SUPPLIED VALUES:\n${sample}`],
  ])("%s", async (_, variant) => {
    const { printed, errors } = await importText(variant);
    expect(printed, errors).toContain("bücher:\n          backup-count: 2");
    expect(printed).toBe((await importText(sample)).printed);
  });

  test("with non-breaking spaces in texts and comments", () => {
    const text = 'a: "x:\u00a0y\n  z" # x:\u00a0y\nb: | # c\n  "x:\u00a0y\nc: x\u00a0y';
    expect(parseText(text)).toEqual({ a: "x:\u00a0y z", b: '"x:\u00a0y\n', c: "x\u00a0y" });
  });

  test("with numbers that JavaScript would print differently", () => {
    expect(parseText("a: 5.10\nb: 007\nc: 9223372036854775807\nd: 12")).toEqual({
      a: "5.10",
      b: "007",
      c: "9223372036854775807",
      d: 12,
    });
  });
});

describe("a file is rejected with the cause", () => {
  const bomb = Array.from({ length: 12 }, (_, n) => `k${n + 1}: &k${n + 1} [${Array(9).fill(`*k${n}`)}]`).join("\n");
  test.each<[string, string | Buffer, RegExp]>([
    ["in Latin-1", Buffer.from(sample, "latin1"), /line 1: .*UTF-8/],
    ["in UTF-16 without a byte order mark", Buffer.from(sample, "utf16le"), /UTF-16/],
    ["indented with tabs", "hazelcast:\n\tmap: {}", /line 2: .*[Tt]abs/],
    ["indented with non-breaking spaces", "hazelcast:\n\u00a0\u00a0map: {}", /line 2: .*non-breaking/],
    [
      "with a non-breaking space after a colon",
      "cluster: {memberCount: 3}\nimage:\n  tag:\u00a05.5.0",
      /line 3: .*non-breaking/,
    ],
    [
      "with one among other keys",
      "a: |\n  b\nimage:\n  tag:\u00a05.5.0\n  pullPolicy: Always",
      /line 4: .*non-breaking/,
    ],
    ["with one before a colon", "image:\n  tag\u202f: 5.5.0", /line 2: .*non-breaking/],
    ["with one before a value", "image:\n  tag: \u00a05.5.0", /line 2: .*non-breaking/],
    [
      "with a quoted text that continues below its key",
      'hazelcast:\n  javaOpts: "-Da=1\n  -Db=2"',
      /line 2: .*not indented/,
    ],
    ["with a duplicate key", "map: {}\nmap: {}", /line 2: .*"map" appears twice/],
    ["with two documents", `${sample}---\n${sample}`, /second YAML document/],
    ["that is empty", "# nothing\n", /empty/],
    ["that is a template", "cluster-name: {{ .Release.Name }}", /template/],
    ["that is an empty ConfigMap", "apiVersion: v1\nkind: ConfigMap", /no Kubernetes object that configures/],
    ["that is a HelmRelease", "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease", /spec\.values/],
    ["for a client", "hazelcast-client: {}", /client/],
    ["for another program", "server: {port: 80}", /neither.*server/],
    ["with an alias that contains itself", "map: &a {b: *a}", /alias/],
    ["with aliases that expand exponentially", `k0: &k0 x\n${bomb}`, /alias|20000 values/],
    ["that is nested too deeply", `map: ${"[".repeat(500_000)}`, /32 levels/],
    ["that is nested too deeply through keys", `map: ${"{a: ".repeat(100_000)}`, /32 levels/],
    ["with too many values", `map: [${"1,".repeat(400_000)}]`, /20000 values/],
  ])("%s", async (_, text, cause) => {
    expect(await importText(text)).toEqual({ code: 2, printed: "", errors: expect.stringMatching(cause) });
  });

  test("that does not exist", async () => {
    expect(await runImport(["missing.yaml"])).toMatchObject({
      code: 2,
      errors: expect.stringMatching(/missing\.yaml.*ENOENT/),
    });
  });

  test("that never ends, as soon as it exceeds 1 MiB", async () => {
    function* endless() {
      for (;;) yield Buffer.alloc(65_536, "# a\n");
    }
    expect(await runImport(["-"], endless())).toMatchObject({ code: 2, errors: expect.stringContaining("1 MiB") });
  });
});

describe("for generated input", () => {
  const seed = 20_260_101;
  const word = fc.oneof(
    fc.stringMatching(/^[a-z0-9 .:#*&-]{1,8}$/),
    fc.constantFrom("no", "y", "null", "010", "1e3", "1:30", "0o7", "~"),
  );

  test("the parser returns what was written", async () => {
    const value = fc.letrec((tie) => ({
      node: fc.oneof(
        { maxDepth: 3 },
        word,
        fc.integer(),
        fc.boolean(),
        fc.array(tie("node")),
        fc.dictionary(word, tie("node")),
      ),
    })).node;
    const property = fc.property(value, (map) => void expect(parseText(stringify({ map }))).toEqual({ map }));
    await fc.assert(property, { seed, numRuns: 100 });
  });

  test("the parser returns a mapping or a usage error for damaged text", async () => {
    const edit = fc.tuple(
      fc.nat(sample.length),
      fc.nat(3),
      fc.constantFrom(..."\t\n:-&*!|>'\"[]{},?%\u0085", "<<: ", "!!set ", "*a"),
    );
    const property = fc.property(fc.array(edit, { maxLength: 4 }), (edits) => {
      const text = edits.reduce(
        (result, [at, length, piece]) => result.slice(0, at) + piece + result.slice(at + length),
        sample,
      );
      try {
        expect(parseText(text)).toBeTypeOf("object");
      } catch (error) {
        expect(error).toBeInstanceOf(UsageError);
      }
    });
    await fc.assert(property, { seed, numRuns: 500 });
  });

  test("names and texts mean the same to kubectl, which reads YAML 1.1", async () => {
    const [names = []] = await fc.sample(fc.array(word, { minLength: 150, maxLength: 150 }), { seed, numRuns: 1 });
    const queue = Object.fromEntries(names.map((name) => [name, { "split-brain-protection-ref": name }]));
    const { manifest = "" } = convert([{ source: "file", text: JSON.stringify({ queue }) }], { name: "orders" });
    expect(parse(manifest, { version: "1.1" }).spec.config.hazelcast).toEqual({ queue });
  });
});
