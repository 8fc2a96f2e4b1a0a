import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import type { JetClusterSpecInput } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import {
  ownedHazelcastJetPaths,
  ownedHazelcastPaths,
} from "../../../../../../src/jetcluster/core/desired/engine-config/operator-managed-settings.ts";
import { engineFiles } from "../../../../../../src/jetcluster/core/desired/engine-config/render-config-files.ts";
import { podTemplate } from "../../../../../../src/jetcluster/core/desired/pod/pod-template.ts";
import { desiredContext, hotRestart } from "../desired-fixture.ts";

type Tree = Record<string, unknown>;

/**
 * The segments of operator-owned paths. The generator uses them in several spellings, mixed with other keys, so that
 * random trees often hit an owned path.
 */
const ownedSegments = [...new Set([...ownedHazelcastPaths, ...ownedHazelcastJetPaths].flat())];
const ownedKey = fc
  .tuple(fc.constantFrom(...ownedSegments), fc.constantFrom("as is", "camel", "upper", "without dashes"))
  .map(([word, spelling]) => {
    if (spelling === "camel") return word.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
    if (spelling === "upper") return word.toUpperCase();
    return spelling === "without dashes" ? word.replaceAll("-", "") : word;
  });
const key = fc.oneof(
  { arbitrary: ownedKey, weight: 5 },
  fc.constantFrom("__proto__", "constructor", "map"),
  fc.string(),
);

const value = fc.oneof(fc.string(), fc.integer(), fc.boolean(), fc.constant(null), fc.array(fc.string()));
const tree = fc.letrec<{ node: Tree }>((tie) => ({
  node: fc
    .array(fc.tuple(key, fc.oneof({ maxDepth: 4 }, value, tie("node"))), { maxLength: 5 })
    .map((entries) => Object.fromEntries(entries)),
})).node;
/** Generates a tree with one value at or below an owned path. */
const treeAtOwnedPath = (paths: readonly (readonly string[])[]) =>
  fc
    .tuple(fc.constantFrom(...paths), fc.oneof(value, tree))
    .map(([path, last]) => path.reduceRight<unknown>((inner, name) => ({ [name]: inner }), last) as Tree);

const propertyName = fc.oneof(
  fc.constantFrom(
    "hazelcast.shutdownhook.policy",
    "hazelcast.shutdownhook.enabled",
    "hazelcast.graceful.shutdown.max.wait",
    "hazelcast.phone.home.enabled",
    "hazelcast.initial.min.cluster.size",
    "jet.shutdownhook.enabled",
  ),
  fc.string(),
);

const userConfig = fc.record({
  hazelcast: fc.oneof(tree, treeAtOwnedPath(ownedHazelcastPaths)),
  hazelcastJet: fc.oneof(tree, treeAtOwnedPath(ownedHazelcastJetPaths)),
  properties: fc.dictionary(propertyName, fc.string()),
});

interface Rendered {
  readonly hazelcast: Record<string, Tree>;
  readonly jet: Record<string, Tree> | undefined;
}

function rendered(version: string, spec: JetClusterSpecInput): Rendered {
  const files = engineFiles(desiredContext({ version, spec }));
  const jet = files["hazelcast-jet.yaml"];
  return {
    hazelcast: parse(files["hazelcast.yaml"] ?? "").hazelcast,
    jet: jet === undefined ? undefined : parse(jet)["hazelcast-jet"],
  };
}

const normalizeKey = (name: string) => name.replaceAll("-", "").toLowerCase();

/** Returns the values that the file has at a path, in any spelling of that path. */
function valuesAt(node: unknown, [first, ...rest]: readonly string[]): unknown[] {
  if (first === undefined) return [node];
  if (typeof node !== "object" || node === null) return [];
  return Object.entries(node)
    .filter(([name]) => normalizeKey(name) === normalizeKey(first))
    .flatMap(([, inner]) => valuesAt(inner, rest));
}

const modes: readonly (readonly [string, JetClusterSpecInput])[] = [
  ["Disabled", {}],
  ["HotRestart", hotRestart],
];
const variants = ["5.7.0", "4.5.4"].flatMap((version) => modes.map(([mode, spec]) => [version, mode, spec] as const));

describe("the user's configuration", () => {
  test.each(variants)("never changes an operator-owned path of %s in mode %s", async (version, _, spec) => {
    const plain = rendered(version, spec);
    await fc.assert(
      fc.property(userConfig, (config) => {
        const found = rendered(version, { ...spec, config });
        for (const path of ownedHazelcastPaths.filter(([first]) => first !== "properties")) {
          expect(valuesAt(found.hazelcast, path)).toEqual(valuesAt(plain.hazelcast, path));
        }
        for (const path of ownedHazelcastJetPaths.filter(([first]) => first !== "properties")) {
          expect(valuesAt(found.jet, path)).toEqual(valuesAt(plain.jet, path));
        }
      }),
      { numRuns: 300 },
    );
  });

  test.each(variants)("never changes a property that the operator sets for %s in mode %s", async (version, _, spec) => {
    const plain = rendered(version, spec);
    await fc.assert(
      fc.property(userConfig, (config) => {
        const found = rendered(version, { ...spec, config });
        expect(found.hazelcast["properties"]).toMatchObject(plain.hazelcast["properties"] ?? {});
        expect(found.jet?.["properties"] ?? {}).toMatchObject(plain.jet?.["properties"] ?? {});
        expect(found.hazelcast["properties"]).not.toHaveProperty(["hazelcast.initial.min.cluster.size"]);
      }),
      { numRuns: 200 },
    );
  });

  test("cannot override the container's own variables, or the engine's settings through JVM options", async () => {
    const option = fc.oneof(
      fc.constantFrom(
        "-Dhazelcast.config=/x",
        "-Da=b -Dhazelcast.config=/x",
        "-Dhz.cluster-name=x",
        "-Xmx1g",
        "-XX:MaxRAMPercentage=99",
        "-Dhazelcast.initial.min.cluster.size=5",
      ),
      fc.string(),
    );
    const names = ["JAVA_OPTS", "HAZELCAST_CONFIG", "PROMETHEUS_PORT", "HZ_CLUSTERNAME", "HZ_LICENSEKEY", "MINE"];
    const env = fc.uniqueArray(fc.record({ name: fc.constantFrom(...names), value: fc.string() }), {
      selector: ({ name }) => name,
    });
    await fc.assert(
      fc.property(fc.array(option), env, (options, variables) => {
        // Bypass the schema validation, which would reject most of these values.
        const context = desiredContext();
        const spec = { ...context.cluster.spec, env: variables, jvm: { heapPercent: 60, options } };
        const container = podTemplate({ ...context, cluster: { ...context.cluster, spec } }).spec?.containers[0];
        const all = container?.env ?? [];
        expect(all.map(({ name }) => name).filter((name) => name !== "MINE")).toEqual([
          "JAVA_OPTS",
          "PROMETHEUS_PORT",
          "JET_OPERATOR_MEMORY_LIMIT_MIB",
          "JET_OPERATOR_POD_IPS",
          "HAZELCAST_CONFIG",
        ]);
        expect(all.at(0)?.value).toMatch(/^-XX:MaxRAMPercentage=60( |$)/);
        expect(all.at(0)?.value).not.toMatch(/(^|\s)(-Dhazelcast\.config|-Dhz\.|-Xmx|-Dhazelcast\.initial\.min)/);
        expect(all.at(0)?.value?.match(/MaxRAMPercentage/g)).toHaveLength(1);
        expect(all.find(({ name }) => name === "HAZELCAST_CONFIG")?.value).toBe("/etc/hazelcast/hazelcast.yaml");
      }),
    );
  });
});
