import fc from "fast-check";
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { engineFiles } from "../../../../src/core/desired/engine-config.ts";
import { readPlainYaml, writePlainYaml } from "../../../../src/core/desired/plain-yaml.ts";
import { yamlStyle } from "../../../../src/core/desired/yaml.ts";
import { desiredContext } from "./desired-fixture.ts";

const tricky = ["true", "Null", "FALSE", "no", "y", "e3", "a.b", "a-", "constructor", "1", "a b", "a:", "*", "", "~"];
const texts = ["a: b", "#", " a ", "---", "'", '"', "\\", "\n", "\t", "ä", "\x7f", "x".repeat(300)];
const key = fc.oneof({ weight: 8, arbitrary: fc.stringMatching(/^[A-Za-z][\w.-]{0,8}$/) }, fc.constantFrom(...tricky));
const scalar = fc.oneof(
  { weight: 8, arbitrary: fc.oneof(fc.string(), fc.boolean(), fc.integer()) },
  fc.constantFrom<unknown>(...tricky, ...texts, null, -0, 0.5, 1e21, Number.MAX_SAFE_INTEGER, [], [1]),
);
const { tree } = fc.letrec<{ tree: Record<string, unknown> }>((tie) => ({
  tree: fc.dictionary(key, fc.oneof({ maxDepth: 4 }, scalar, scalar, tie("tree")), {
    maxKeys: 3,
    noNullPrototype: true,
  }),
}));

test("what is written without the library is what the library writes, and is read as it reads it", () => {
  let plain = 0;
  const same = fc.property(tree, (each) => {
    const text = writePlainYaml(each);
    if (text === undefined) return;
    plain += 1;
    expect(text).toBe(stringify(each, yamlStyle));
    expect(readPlainYaml(text) ?? parse(text)).toEqual(each);
  });
  fc.assert(same, { numRuns: 4_000, seed: 23 });
  expect(plain).toBeGreaterThan(1_000);
});

test("a file that somebody has edited is read as the library reads it, or left to it", () => {
  const text = engineFiles(desiredContext())["hazelcast.yaml"] ?? "";
  expect(readPlainYaml(text)).toEqual(parse(text));
  const put = fc.constantFrom("", " ", "\n", "\r", "\ufeff", "0", "a", '"', "#", ":", "\\", "\t");
  const same = fc.property(fc.nat(text.length), fc.nat(3), put, (at, cut, more) => {
    const edited = text.slice(0, at) + more + text.slice(at + cut);
    const read = readPlainYaml(edited);
    if (read) expect(read).toEqual(parse(edited));
  });
  fc.assert(same, { numRuns: 2_000, seed: 23 });
});
