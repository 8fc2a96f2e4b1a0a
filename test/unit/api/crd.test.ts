import { describe, expect, test } from "vitest";
import { crdOutputs, customResourceDefinition, objectSchema } from "../../../scripts/generate/crd.ts";
import type { Structural } from "../../../scripts/generate/structural.ts";
import { jetClusterDescriptor } from "../../../src/api/jetcluster/crd-descriptor.ts";
import { kindDescriptors } from "../../../src/api/kinds.ts";

interface SchemaNode {
  readonly path: string;
  readonly schema: Structural;
  /** Whether the node is a named property. The root, list items and map values are not, and need no description. */
  readonly property: boolean;
  /** Whether the node is inside a list without map keys, where the API server cannot correlate old and new items. */
  readonly uncorrelated: boolean;
}

function flattenSchema(schema: Structural, at: Omit<SchemaNode, "schema">): SchemaNode[] {
  const { path, uncorrelated } = at;
  const properties = Object.entries(schema.properties ?? {}).flatMap(([name, child]) =>
    flattenSchema(child, { path: `${path}.${name}`, property: true, uncorrelated }),
  );
  const atomic = uncorrelated || schema["x-kubernetes-list-type"] !== "map";
  const items = schema.items
    ? flattenSchema(schema.items, { path: `${path}[]`, property: false, uncorrelated: atomic })
    : [];
  const values = schema.additionalProperties
    ? flattenSchema(schema.additionalProperties, { path: `${path}{}`, property: false, uncorrelated })
    : [];
  return [{ ...at, schema }, ...properties, ...items, ...values];
}

const all = kindDescriptors.flatMap((descriptor) =>
  flattenSchema(objectSchema(descriptor), { path: "", property: false, uncorrelated: false }),
);
/** The nodes below spec and status. Kubernetes itself bounds and describes the others. */
const own = all.filter(({ path }) => path.startsWith(".spec") || path.startsWith(".status"));
/** Whether the node is an untyped value below `config.hazelcast`, which only the engine validates. */
const isValidatedByEngine = ({ schema }: SchemaNode) =>
  schema["x-kubernetes-preserve-unknown-fields"] === true && schema.type === undefined;
const nodePaths = (found: readonly SchemaNode[]) => found.map(({ path }) => path);

describe("the schema of each kind", () => {
  test("covers the whole API, with more than 200 fields", () => {
    expect(own.filter(({ property }) => property).length).toBeGreaterThan(200);
  });

  test("gives each field a type", () => {
    const types = ["object", "array", "string", "integer", "boolean"];
    const untyped = all.filter(({ schema }) =>
      schema["x-kubernetes-int-or-string"] ? schema.type !== undefined : !types.includes(schema.type ?? ""),
    );
    expect(nodePaths(untyped.filter((node) => !isValidatedByEngine(node)))).toEqual([]);
    expect(nodePaths(untyped.filter(({ path }) => !/^\.spec\.config\.hazelcast(Jet)?\./.test(path)))).toEqual([]);
  });

  test("describes each field in a sentence", () => {
    const describable = all.filter(({ property, path }) => property && path !== ".metadata");
    expect(nodePaths(describable.filter(({ schema }) => !/^[A-Z`].{3,}[.…]$/s.test(schema.description ?? "")))).toEqual(
      [],
    );
  });

  test("bounds every string, list, map, open object and number", () => {
    const unbounded = own.filter((node) => {
      const { schema } = node;
      if (isValidatedByEngine(node)) return false;
      const { type, enum: words, maxLength, maxItems, maxProperties, minimum, maximum, format } = schema;
      if (schema["x-kubernetes-int-or-string"]) return maxLength === undefined;
      if (type === "string") return words === undefined && maxLength === undefined;
      if (type === "array") return maxItems === undefined;
      if (type === "integer")
        return format === "int32" && (minimum === undefined || maximum === undefined) && !isOwnedKey(schema);
      const open = schema.additionalProperties ?? schema["x-kubernetes-preserve-unknown-fields"];
      return open !== undefined && maxProperties === undefined;
    });
    expect(nodePaths(unbounded)).toEqual([]);
  });

  test("gives every list a list type, and uses only map keys that every item has", () => {
    const lists = own.filter(({ schema }) => schema.type === "array");
    expect(nodePaths(lists.filter(({ schema }) => schema["x-kubernetes-list-type"] === undefined))).toEqual([]);
    const keyless = lists.filter(({ schema }) =>
      (schema["x-kubernetes-list-map-keys"] ?? []).some(
        (key) => !schema.items?.required?.includes(key) && schema.items?.properties?.[key]?.default === undefined,
      ),
    );
    expect(nodePaths(keyless)).toEqual([]);
  });

  test("never combines properties with additionalProperties", () => {
    expect(nodePaths(all.filter(({ schema }) => schema.properties && schema.additionalProperties))).toEqual([]);
  });

  test("requires only fields that it declares", () => {
    const missing = all.filter(({ schema }) =>
      schema.required?.some((name) => schema.properties?.[name] === undefined),
    );
    expect(nodePaths(missing)).toEqual([]);
  });

  test("has no status defaults except observedGeneration -1", () => {
    const withDefault = own.filter(({ path, schema }) => path.startsWith(".status") && "default" in schema);
    expect(nodePaths(withDefault)).toEqual(kindDescriptors.map(() => ".status"));
    expect(withDefault[0]?.schema.default).toEqual({ observedGeneration: -1 });
  });

  test("has only anchored patterns that need no backtracking", () => {
    const patterns = own.flatMap(({ schema }) => schema.pattern ?? []);
    expect(patterns.length).toBeGreaterThan(20);
    expect(patterns.filter((pattern) => !/^\^.*\$$/s.test(pattern) || /\(\?[=!<]|\\[1-9]/.test(pattern))).toEqual([]);
  });

  test("uses oldSelf only where the API server can correlate old and new values", () => {
    const withTransitionRules = all.filter(({ schema }) =>
      schema["x-kubernetes-validations"]?.some(({ rule }) => rule.includes("oldSelf")),
    );
    expect(withTransitionRules.length).toBeGreaterThan(2);
    expect(nodePaths(withTransitionRules.filter(({ uncorrelated }) => uncorrelated))).toEqual([]);
  });

  test("has a readable message for every rule", () => {
    const rules = all.flatMap(({ schema }) => schema["x-kubernetes-validations"] ?? []);
    expect(rules.length).toBeGreaterThan(100);
    expect(rules.filter(({ message }) => message.length < 15 || /\bself\.|has\(/.test(message))).toEqual([]);
  });
});

/** Returns whether the schema is that of an operator-owned engine key. The value of such a key needs no bounds. */
function isOwnedKey(schema: Structural): boolean {
  return /^(Not allowed|Managed by the operator)/.test(schema.description ?? "");
}

describe("the CustomResourceDefinition", () => {
  const { metadata, spec } = customResourceDefinition(jetClusterDescriptor);
  const [version] = spec.versions;

  test("has the names that users type", () => {
    expect(metadata.name).toBe("jetclusters.jet-operator.io");
    expect(spec.names).toEqual({
      kind: "JetCluster",
      listKind: "JetClusterList",
      plural: "jetclusters",
      singular: "jetcluster",
      shortNames: ["jet"],
    });
  });

  test("has a scale subresource whose paths exist", () => {
    expect(version!.subresources.scale).toEqual({
      specReplicasPath: ".spec.replicas",
      statusReplicasPath: ".status.replicas",
      labelSelectorPath: ".status.selector",
    });
    for (const path of Object.values(version!.subresources.scale ?? {})) expect(nodePaths(own)).toContain(path);
  });

  test("has printer columns whose paths exist", () => {
    const paths = version!.additionalPrinterColumns.map(({ jsonPath }) => jsonPath.replace(/\[.*\]/, "[]"));
    for (const path of paths.filter((p) => !p.startsWith(".metadata"))) expect(nodePaths(own)).toContain(path);
  });

  test("fits into the 256 KiB of annotations, where a client-side apply stores a copy of it", () => {
    // kubectl encodes JSON with Go, which writes each of these characters as a six-byte escape. CEL rules have many of
    // them.
    const applied = `${JSON.stringify(customResourceDefinition(jetClusterDescriptor))}\n`.replace(/[<>&]/g, "\\u0000");
    const annotations = { ...metadata.annotations, "kubectl.kubernetes.io/last-applied-configuration": applied };
    expect(Buffer.byteLength(Object.entries(annotations).flat().join(""))).toBeLessThanOrEqual(256 * 1_024);
  });

  test("is the same in the chart", async () => {
    const [own, chart] = await Promise.all(crdOutputs.map(({ content }) => content()));
    expect(chart).toBe(own);
  });
});

// A client-side apply stores the whole CRD in an annotation of at most 262,144 bytes. The rest is room for new fields.
test.each(kindDescriptors)("the CRD of $names.kind takes at most 240 kB as kubectl encodes it", (descriptor) => {
  const encoded = JSON.stringify(customResourceDefinition(descriptor)).replaceAll(/[<>&]/g, "\\u0000");
  expect(Buffer.byteLength(encoded)).toBeLessThanOrEqual(240_000);
});
