import { Ajv, type ErrorObject, type SchemaObject, type ValidateFunction } from "ajv";
import { closest, distance } from "fastest-levenshtein";
import { isSecretName, redacted, withoutSecrets } from "../../lib/mask-secrets.ts";
import type { Draft } from "./draft-spec-with-notes.ts";
import { asList, asTree, normalForm, parseBoolean, type Tree, valueAt } from "./yaml-tree.ts";

/**
 * Validates a tree against a JSON schema. It corrects what has only one possible meaning (the spelling of a key, a
 * quoted number), drops unknown keys, and reports everything else as an error.
 */

export interface SchemaCheck {
  readonly validate: ValidateFunction;
  /** The name of the product that defines the schema, such as "Hazelcast 5.7". */
  readonly owner: string;
  /** Returns true for a violation that the product itself accepts although its schema does not. */
  readonly tolerates?: (error: ErrorObject) => boolean;
  /** Returns the name that notes use for a dotted path within the tree. */
  describe(path: string): string;
}

const validators = new Map<string, ValidateFunction>();

/** Compiling takes most of an import's time, so a process does it only once for each schema. */
export function compile(schema: SchemaObject): ValidateFunction {
  const key = JSON.stringify(schema);
  const validate = validators.get(key) ?? createValidator(schema);
  validators.set(key, validate);
  return validate;
}

function createValidator(schema: SchemaObject): ValidateFunction {
  // The schemas ship with the plugin and check little input, so validating and optimizing them would only cost time.
  const speed = { meta: false, validateSchema: false, inlineRefs: false, code: { optimize: false } };
  return new Ajv({
    allErrors: true,
    verbose: true,
    strict: false,
    validateFormats: false,
    ownProperties: true,
    ...speed,
  }).compile(schema);
}

/** Changes `tree` in place. Afterwards it is valid, or the draft has an error. */
export function checkAgainstSchema(tree: Tree, check: SchemaCheck, draft: Draft): void {
  let errors = validationErrors(tree, check);
  // Repeat until nothing is repaired, because the content of a section whose key was corrected is only validated in the
  // next round.
  while (errors.filter((error) => repair(tree, error, check, draft)).length > 0) errors = validationErrors(tree, check);
  const lines = new Map(errors.map((error) => [error.instancePath, error]));
  for (const error of lines.values()) {
    const path = errorPath(error);
    draft.note("error", check.describe(path.join(".")), problemText(error, path.at(-1) ?? ""));
  }
}

/**
 * Returns the validation errors. Omits the errors of individual anyOf and oneOf alternatives, because the error of the
 * combination covers them.
 */
function validationErrors(tree: Tree, { validate, tolerates }: SchemaCheck): ErrorObject[] {
  validate(tree);
  const errors = (validate.errors ?? []).filter((error) => error.propertyName === undefined && !tolerates?.(error));
  const isCombination = ({ keyword }: ErrorObject) => keyword === "anyOf" || keyword === "oneOf";
  const combined = new Set(errors.filter(isCombination).map(({ instancePath }) => instancePath));
  const isWithinCombination = ({ instancePath }: ErrorObject) =>
    instancePath.split("/").some((_, index, keys) => combined.has(keys.slice(0, index + 1).join("/")));
  return errors.filter((error) => isCombination(error) || !isWithinCombination(error));
}

const errorPath = ({ instancePath }: ErrorObject) =>
  instancePath
    .split("/")
    .slice(1)
    .map((key) => key.replaceAll("~1", "/").replaceAll("~0", "~"));

/** @returns whether the tree was changed */
function repair(tree: Tree, error: ErrorObject, check: SchemaCheck, draft: Draft): boolean {
  const path = errorPath(error);
  if (valueAt(tree, path) !== error.data) return false;
  if (error.keyword === "additionalProperties" || error.keyword === "propertyNames") {
    return repairKey(error, check, draft);
  }
  const value = coerceValue(error);
  if (value === undefined) return false;
  if (error.keyword === "enum") draft.note("changed", check.describe(path.join(".")), `is spelled ${value}`);
  (valueAt(tree, path.slice(0, -1)) as Tree)[path.at(-1) ?? ""] = value;
  return true;
}

function repairKey(error: ErrorObject, check: SchemaCheck, draft: Draft): boolean {
  const section = asTree(error.data);
  const key = String(error.params["additionalProperty"] ?? error.params["propertyName"]);
  if (!Object.hasOwn(section, key)) return false;
  const names = asList(valueAt(error.schema, ["enum"])).map(String);
  const known = names.length > 0 ? names : Object.keys(asTree(error.parentSchema?.["properties"]));
  const name = check.describe([...errorPath(error), key].join("."));
  const respelled = known.find((each) => normalForm(each) === normalForm(key));
  const similar = respelled ?? similarKey(key, known);
  if (respelled !== undefined && !Object.hasOwn(section, respelled)) {
    section[respelled] = section[key];
    draft.note("changed", name, `is spelled ${respelled}`);
  } else if (similar !== undefined) {
    // Dropping a mistyped backup-count would silently weaken the cluster.
    draft.note("error", name, `${check.owner} has no such key; did you mean ${similar}?`);
  } else {
    draft.note("dropped", name, `${check.owner} has no such key here`);
  }
  delete section[key];
  return true;
}

function similarKey(key: string, known: readonly string[]): string | undefined {
  if (known.length === 0 || key.length > 100) return undefined;
  const candidate = closest(key, known);
  return distance(key, candidate) <= (key.length > 5 ? 2 : 1) ? candidate : undefined;
}

/** Returns the value in the type or spelling that the schema expects, or undefined if it cannot be converted. */
function coerceValue({ keyword, data, schema }: ErrorObject): unknown {
  if (typeof data === "object") return undefined;
  if (keyword === "enum") {
    return asList(schema).find((each) => each !== data && String(each).toUpperCase() === String(data).toUpperCase());
  }
  const alternatives = keyword === "anyOf" ? asList(schema).map((each) => asTree(each)["type"]) : [];
  const types = keyword === "type" ? [schema].flat() : alternatives;
  if (typeof data !== "string") return types.includes("string") ? String(data) : undefined;
  if (types.includes("string")) return undefined;
  if (types.includes("boolean")) return parseBoolean(data);
  const isInteger = /^[+-]?\d+$/.test(data) && Number.isSafeInteger(Number(data));
  if (types.includes("integer") && isInteger) return Number(data);
  return types.includes("number") && /^[+-]?\d{1,15}(\.\d+)?$/.test(data) ? Number(data) : undefined;
}

const typeNames: Readonly<Record<string, string>> = {
  object: "a section with keys",
  array: "a list",
  string: "a text",
  integer: "a whole number",
  number: "a number",
  boolean: "true or false",
};

function problemText(error: ErrorObject, key: string): string {
  const { keyword, data, schema, message } = error;
  if (typeof data === "string" && data.includes("${")) {
    return `${valueText(key, data)} has a variable that cannot be checked; replace it with its value`;
  }
  const subject = valueText(key, data);
  if (keyword === "enum") return `${subject} must be one of ${asList(schema).join(", ")}`;
  if (keyword === "type")
    return `${subject} must be ${[schema]
      .flat()
      .map((type) => typeNames[String(type)] ?? type)
      .join(" or ")}`;
  if (keyword === "anyOf" || keyword === "oneOf" || keyword === "not") {
    return `${subject} must match this part of the schema: ${JSON.stringify({ [keyword]: schema }).slice(0, 300)}`;
  }
  return `${subject} ${message}`;
}

function valueText(key: string, value: unknown): string {
  if (typeof value === "object") return Array.isArray(value) ? "this list" : "this section";
  return isSecretName(key) ? redacted : withoutSecrets(JSON.stringify(value)).slice(0, 100);
}
