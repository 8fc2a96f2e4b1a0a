/** A structural OpenAPI v3 schema, as required in a CustomResourceDefinition. */
export interface Structural {
  type?: string;
  description?: string;
  format?: string;
  nullable?: boolean;
  default?: unknown;
  enum?: readonly unknown[];
  pattern?: string;
  minimum?: number;
  maximum?: number;
  minLength?: number;
  maxLength?: number;
  maxItems?: number;
  maxProperties?: number;
  required?: readonly string[];
  properties?: Record<string, Structural>;
  additionalProperties?: Structural;
  items?: Structural;
  "x-kubernetes-validations"?: readonly {
    rule: string;
    message: string;
    messageExpression?: string;
    reason?: string;
    fieldPath?: string;
    optionalOldSelf?: boolean;
  }[];
  "x-kubernetes-int-or-string"?: boolean;
  "x-kubernetes-preserve-unknown-fields"?: boolean;
  "x-kubernetes-list-type"?: string;
  "x-kubernetes-list-map-keys"?: readonly string[];
  "x-kubernetes-map-type"?: string;
}

/** Thrown for constructs that the API server would reject, such as a union, a reference or a constant. */
export class NotStructural extends Error {
  constructor(path: string, keyword: string) {
    super(`${path}: "${keyword}" cannot be part of a structural schema; model it as one object with rules`);
    this.name = "NotStructural";
  }
}

/** The parts of zod's JSON schema output that this module reads. */
export interface JsonSchema {
  readonly anyOf?: unknown;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly items?: JsonSchema;
  readonly additionalProperties?: boolean | JsonSchema;
  readonly [keyword: string]: unknown;
}

const copiedKeywords: readonly (keyof Structural)[] = [
  "type",
  "description",
  "format",
  "nullable",
  "default",
  "enum",
  "pattern",
  "minimum",
  "maximum",
  "minLength",
  "maxLength",
  "maxItems",
  "maxProperties",
  "required",
  "x-kubernetes-validations",
  "x-kubernetes-int-or-string",
  "x-kubernetes-preserve-unknown-fields",
  "x-kubernetes-list-type",
  "x-kubernetes-list-map-keys",
  "x-kubernetes-map-type",
];
const knownKeywords = new Set<string>([
  ...copiedKeywords,
  "properties",
  "additionalProperties",
  "items",
  "anyOf",
  "propertyNames",
  "$schema",
]);

/**
 * Converts zod's JSON schema to a structural schema.
 * @throws NotStructural
 */
export function structural(schema: JsonSchema, path = "$"): Structural {
  for (const keyword of Object.keys(schema)) if (!knownKeywords.has(keyword)) throw new NotStructural(path, keyword);
  // Only opaque values may be null. Our own fields are omitted instead.
  const intOrString = schema["x-kubernetes-int-or-string"] === true;
  const open = intOrString || schema["x-kubernetes-preserve-unknown-fields"] === true;
  if (schema["nullable"] && !open) throw new NotStructural(path, "nullable");
  if (schema.anyOf !== undefined && !intOrString) throw new NotStructural(path, "anyOf");
  const result: Structural = {};
  for (const keyword of copiedKeywords) {
    if (schema[keyword] !== undefined) Object.assign(result, { [keyword]: schema[keyword] });
  }
  if (intOrString) delete result.type;
  if (result.type === "integer") setIntegerFormat(result);
  convertChildren(schema, result, path);
  if (isEmptyObject(result.default)) result.default = propertyDefaults(result);
  return result;
}

function isEmptyObject(value: unknown): boolean {
  return typeof value === "object" && value !== null && !Array.isArray(value) && Object.keys(value).length === 0;
}

/**
 * Collects the defaults of an object's properties. The API server validates a default as written, before it applies
 * nested defaults.
 */
function propertyDefaults({ properties = {} }: Structural): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(properties).flatMap(([name, child]) => (child.default === undefined ? [] : [[name, child.default]])),
  );
}

/** Replaces zod's implicit safe-integer bounds with the integer format that the API server expects. */
function setIntegerFormat(node: Structural): void {
  if (node.minimum === Number.MIN_SAFE_INTEGER) delete node.minimum;
  if (node.maximum === Number.MAX_SAFE_INTEGER) delete node.maximum;
  node.format = node.maximum !== undefined && node.maximum < 2 ** 31 ? "int32" : "int64";
}

function convertChildren(schema: JsonSchema, result: Structural, path: string): void {
  const properties = Object.entries(schema.properties ?? {});
  if (properties.length > 0) {
    result.properties = Object.fromEntries(
      properties.map(([name, child]) => [name, structural(child, `${path}.${name}`)]),
    );
  }
  if (schema.items !== undefined) result.items = structural(schema.items, `${path}[]`);
  const additional = schema.additionalProperties;
  if (additional === undefined || additional === false) return;
  if (additional === true || Object.keys(additional).length === 0) {
    result["x-kubernetes-preserve-unknown-fields"] = true;
  } else {
    result.additionalProperties = structural(additional, `${path}{}`);
  }
}
