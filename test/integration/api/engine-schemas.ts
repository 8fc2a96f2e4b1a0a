import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "../../cluster/run.ts";
import { mavenArtifact } from "../../images/maven.ts";

/**
 * The keys of a configuration file, by section. The value is undefined for a top-level key that is not a section: a
 * scalar, a list, or a map with user-defined names.
 */
export type SchemaKeys = Readonly<Record<string, readonly string[] | undefined>>;

/** Extracts a file from an engine's jar and returns its text. */
export async function readEngineJarFile(artifact: string, file: string): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), "jet-engine-schema-"));
  try {
    await run(["jar", "xf", await mavenArtifact(artifact, console.log), file], { cwd: directory });
    return readFileSync(join(directory, file), "utf8");
  } finally {
    rmSync(directory, { recursive: true });
  }
}

interface JsonNode {
  readonly $ref?: string;
  readonly properties?: Readonly<Record<string, JsonNode>>;
  readonly additionalProperties?: unknown;
  readonly allOf?: readonly JsonNode[];
  readonly [name: string]: unknown;
}

/** Extracts the keys from a 5.x JSON schema, such as `hazelcast-config-5.7.json`. */
export function parseJsonSchemaKeys(text: string): SchemaKeys {
  const root: JsonNode = JSON.parse(text);
  const resolved = (node: JsonNode): JsonNode => {
    if (node.$ref === undefined) return node;
    const path = node.$ref.replace("#/", "").split("/");
    return resolved(path.reduce<JsonNode>((at, key) => at[key] as JsonNode, root));
  };
  const collectProperties = (node: JsonNode): Record<string, JsonNode> =>
    Object.assign({}, node.properties, ...(node.allOf ?? []).map((part) => collectProperties(resolved(part))));
  const sectionKeys = (node: JsonNode): readonly string[] | undefined => {
    const keys = Object.keys(collectProperties(node));
    return keys.length === 0 || typeof node.additionalProperties === "object" ? undefined : keys;
  };
  const sections = collectProperties(root.properties?.["hazelcast"] ?? {});
  return Object.fromEntries(Object.entries(sections).map(([key, node]) => [key, sectionKeys(resolved(node))]));
}

interface XmlNode {
  readonly tag: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: XmlNode[];
}

/**
 * Extracts the keys from a 4.x XML schema, such as `hazelcast-config-4.2.xsd`. Its elements and attributes are the keys
 * of the YAML format.
 */
export function parseXmlSchemaKeys(text: string, root: string): SchemaKeys {
  const schema = parseXmlTree(text);
  const named = (tag: string, name: string | undefined) =>
    schema.children.find((node) => node.tag === tag && node.attributes["name"] === name);
  const collectDeclarations = (node: XmlNode | undefined): XmlNode[] =>
    (node?.children ?? []).flatMap((child) => {
      if (child.tag === "element" || child.tag === "attribute") return [child];
      const base = child.tag === "extension" ? collectDeclarations(named("complexType", child.attributes["base"])) : [];
      return [...base, ...collectDeclarations(child)];
    });
  const childDeclarations = ({ attributes, children }: XmlNode) => {
    if (attributes["ref"] !== undefined) return collectDeclarations(named("element", attributes["ref"]));
    return children.length > 0
      ? collectDeclarations({ tag: "", attributes, children })
      : collectDeclarations(named("complexType", attributes["type"]));
  };
  const nodeName = ({ attributes }: XmlNode) => attributes["name"] ?? attributes["ref"] ?? "";
  return Object.fromEntries(
    collectDeclarations(named("element", root)).flatMap((node) => {
      if (node.tag === "attribute") return [];
      const many = node.attributes["maxOccurs"] === "unbounded";
      const keys = childDeclarations(node).map(nodeName);
      return [[nodeName(node), many || keys.length === 0 ? undefined : keys]];
    }),
  );
}

function parseXmlTree(xml: string): XmlNode {
  const top: XmlNode = { tag: "", attributes: {}, children: [] };
  const open = [top];
  for (const [, end, tag = "", rest = "", closed] of xml
    .replaceAll(/<!--.*?-->|<\?.*?\?>/gs, "")
    .matchAll(/<(\/?)xs:(\w+)([^>]*?)(\/?)>/g)) {
    if (end) {
      open.pop();
      continue;
    }
    const attributes = Object.fromEntries(
      [...rest.matchAll(/([\w:]+)="([^"]*)"/g)].map(([, name, value]) => [name, value]),
    );
    const node: XmlNode = { tag, attributes, children: [] };
    open.at(-1)?.children.push(node);
    if (!closed) open.push(node);
  }
  return top.children[0] ?? top;
}
