import type { KindDescriptor } from "../../src/api/common/kind-descriptor-types.ts";
import { kindDescriptors } from "../../src/api/kinds.ts";
import { objectSchema } from "./crd.ts";
import type { Output } from "./output.ts";
import type { Structural } from "./structural.ts";

interface Field {
  readonly path: string;
  readonly schema: Structural;
  readonly required: boolean;
}

/** Returns all fields below `schema` with their paths. Open objects are skipped: their managed keys appear as rules. */
function fieldsBelow(schema: Structural, path: string): Field[] {
  if (schema["x-kubernetes-preserve-unknown-fields"]) return [];
  return Object.entries(schema.properties ?? {}).flatMap(([name, child]) => {
    const own = path === "" ? name : `${path}.${name}`;
    const inner = child.items ? fieldsBelow(child.items, `${own}[]`) : fieldsBelow(child, own);
    return [{ path: own, schema: child, required: schema.required?.includes(name) ?? false }, ...inner];
  });
}

function describeType(schema: Structural): string {
  if (schema["x-kubernetes-int-or-string"]) return "quantity";
  if (schema.enum) return schema.enum.map((value) => `\`${value}\``).join(" or ");
  if (schema.items) return `list of ${describeType(schema.items)}`;
  if (schema.additionalProperties) return `map of ${describeType(schema.additionalProperties)}`;
  if (schema["x-kubernetes-preserve-unknown-fields"]) return "open object";
  return schema.type ?? "any";
}

/** Longer patterns are omitted from the table. The field's description explains them instead. */
const longestPattern = 90;

function describeValidValues(schema: Structural): string {
  if (schema["x-kubernetes-int-or-string"]) return "such as `10Gi`, `1.5Gi`, `500m`, `2`";
  const { minimum, maximum, minLength, maxLength, maxItems, maxProperties, pattern } = schema;
  const parts = [
    minimum !== undefined && maximum !== undefined && `${minimum} to ${maximum}`,
    minimum !== undefined && maximum === undefined && `at least ${minimum}`,
    maxLength !== undefined && `${minLength ?? 0} to ${maxLength} characters`,
    maxItems !== undefined && `at most ${maxItems} items`,
    maxProperties !== undefined && `at most ${maxProperties} keys`,
    pattern !== undefined && pattern.length <= longestPattern && `\`${pattern}\``,
    schema["x-kubernetes-list-map-keys"] && `each ${schema["x-kubernetes-list-map-keys"].join(" and ")} once`,
    schema["x-kubernetes-list-type"] === "set" && "each item once",
    schema.items &&
      !schema.items.properties &&
      describeValidValues(schema.items) &&
      `each: ${describeValidValues(schema.items)}`,
  ];
  return parts.filter(Boolean).join("; ");
}

function describeDefault({ schema, required }: Field): string {
  if (schema.default !== undefined) return `\`${JSON.stringify(schema.default)}\``;
  return required ? "required" : "";
}

const cell = (text: string) => text.replaceAll("|", "\\|").replaceAll("\n", " ");

function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.map(cell).join(" | ")} |`;
  return [line(header), line(header.map(() => "---")), ...rows.map(line)].join("\n");
}

function fieldTable(fields: readonly Field[]): string {
  const rows = fields.map((field) => [
    `\`${field.path}\``,
    describeType(field.schema),
    describeDefault(field),
    describeValidValues(field.schema),
    field.schema.description ?? "",
  ]);
  return table(["Field", "Type", "Default", "Valid values", "Description"], rows);
}

interface FieldRule {
  readonly path: string;
  readonly message: string;
}

function collectRules(schema: Structural, path: string): FieldRule[] {
  const own = (schema["x-kubernetes-validations"] ?? []).map(({ message }) => ({ path, message }));
  const properties = Object.entries(schema.properties ?? {}).flatMap(([name, child]) =>
    collectRules(child, `${path}.${name}`),
  );
  return [...own, ...properties, ...(schema.items ? collectRules(schema.items, `${path}[]`) : [])];
}

/** Lists each validation message once, with the fields that it applies to. */
function ruleList(rules: readonly FieldRule[]): string {
  if (rules.length === 0) return "";
  const paths = Map.groupBy(rules, ({ message }) => message);
  const lines = [...paths].map(
    ([message, places]) => `- ${places.map(({ path }) => `\`${path}\``).join(", ")}: ${message}`,
  );
  return `Validation errors:\n\n${lines.join("\n")}`;
}

function section([name, schema]: readonly [string, Structural]): string {
  const inner = schema.items ? fieldsBelow(schema.items, `${name}[]`) : fieldsBelow(schema, name);
  const parts = [`### spec.${name}`, schema.description ?? "", fieldTable(inner), ruleList(collectRules(schema, name))];
  return parts.filter(Boolean).join("\n\n");
}

const hasFields = (schema: Structural) =>
  (schema.items?.properties ?? (schema["x-kubernetes-preserve-unknown-fields"] ? undefined : schema.properties)) !==
  undefined;

function specPart(spec: Structural): string {
  const top = Object.entries(spec.properties ?? {});
  const direct = top.map(([name, schema]) => ({
    path: name,
    schema,
    required: spec.required?.includes(name) ?? false,
  }));
  const ownRules = (spec["x-kubernetes-validations"] ?? []).map(({ message }) => ({ path: "spec", message }));
  const own = top.filter(([, schema]) => !hasFields(schema)).flatMap(([name, schema]) => collectRules(schema, name));
  return [
    fieldTable(direct),
    ruleList([...ownRules, ...own]),
    ...top.filter(([, schema]) => hasFields(schema)).map(section),
  ].join("\n\n");
}

function describeKind({ names: { kind, apiVersion, shortNames }, scale }: KindDescriptor): string {
  const identifiers = [`\`apiVersion: ${apiVersion}\``, ...shortNames.map((name) => `short name \`${name}\``)];
  const subresources = scale ? "`status` and `scale` subresources" : "`status` subresource";
  return `A ${kind} (${identifiers.join(", ")}) is a namespaced resource with the ${subresources}.`;
}

function apiDocs(descriptor: KindDescriptor): string {
  const { names, printerColumns, reference } = descriptor;
  const { properties = {}, ...root } = objectSchema(descriptor);
  const { spec = {}, status = {} } = properties;
  const parts = [
    "<!-- Generated from src/api by `npm run generate`. Do not edit this file. -->",
    `# ${names.kind} API reference`,
    describeKind(descriptor),
    reference.introduction,
    `\`\`\`yaml\napiVersion: ${names.apiVersion}\nkind: ${names.kind}\n${reference.example}\n\`\`\``,
    ruleList(collectRules(root, "metadata.name")),
    "## spec",
    specPart(spec),
    "## status",
    `${status.description} Only the operator writes it, and a status that you supply at creation is ignored.`,
    fieldTable(fieldsBelow(status, "")),
    `## Columns of \`kubectl get ${names.shortNames[0] ?? names.plural}\``,
    table(
      ["Column", "Source", "Description"],
      printerColumns.map((c) => [c.name.toUpperCase(), `\`${c.jsonPath}\``, c.description]),
    ),
    `## ${reference.children.title}`,
    reference.children.introduction,
    table(
      ["Object", "Name"],
      reference.children.objects.map(([description, name]) => [description, `\`${name}\``]),
    ),
  ];
  return `${parts.join("\n\n")}\n`;
}

export const apiDocsOutputs: readonly Output[] = kindDescriptors.map((descriptor) => ({
  file: descriptor.reference.file,
  content: () => apiDocs(descriptor),
}));
