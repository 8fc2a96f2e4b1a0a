import type { Rule } from "../../common/reusable-field-schemas.ts";
import { celHasPath, celIdentifier, celKeyValue, celSpellings, fieldPath } from "./cel-expressions.ts";
import { describeAlternative, type KeyTable } from "./key-change-policy-types.ts";

/** The newest minor version of the engine whose keys are all in the table. A later version may have more keys. */
export const newestKnownMinorVersion = "5.7";
const [major, minor] = newestKnownMinorVersion.split(".").map(Number) as [number, number];
const isNewer = `has(self.version) && !self.version.matches('^(4|${major}[.][0-${minor}])[.]')`;

/** Standalone Jet ignores unknown keys anywhere in `hazelcast.yaml` and at the root of `hazelcast-jet.yaml`. */
const isStandaloneJet = "has(self.version) && self.version.startsWith('4.')";
const jetIgnoresUnknownKeys = ([, file, section]: readonly string[]) => file === "hazelcast" || section === undefined;

/** This JVM option can turn off schema validation, so that the engine starts despite unknown keys. */
export const schemaValidationOption = "-Dhazelcast.config.schema.validation.enabled=";
const overridesSchemaValidation = `has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('${schemaValidationOption}'))`;

/**
 * Builds the spec rules that reject unknown engine keys, one rule for each section. Where the engine ignores unknown
 * keys, only misspellings of known keys are rejected. A JetCluster may keep the unknown keys that it already has, so
 * the rules compare their number in the old and the new spec.
 */
export function unknownKeyRules(filePath: readonly string[], keys: KeyTable): Rule[] {
  const sections = Object.entries(keys).flatMap(([key, policy]) =>
    policy.kind === "Section" && policy.otherKeys === "Refused" ? [sectionRule([...filePath, key], policy.keys)] : [],
  );
  return [sectionRule(filePath, keys), ...sections];
}

/**
 * Returns a CEL expression for the advice about a misspelled key. It evaluates to `otherwise` if no key is misspelled.
 * @anyText
 */
function misspellingMessage(path: readonly string[], misspellings: readonly Misspelling[], otherwise: string): string {
  if (misspellings.length === 0) return otherwise;
  const texts = [...Map.groupBy(misspellings, ({ correction }) => correction)].map(([advice, spellings]) => {
    const found = spellings.map(({ name }) => `has(s.${celIdentifier(name)})`).join(" || ");
    return `${found} ? '${path.join(".")}: ${advice.replaceAll("'", "\\'")}' : `;
  });
  return `[${withUndeclaredKeys(path)}].map(s, ${texts.join("")}${otherwise})[0]`;
}

/** CEL hides the keys that the schema does not declare, except in a value that was selected from an optional. */
function withUndeclaredKeys([config, file, section]: readonly string[]): string {
  return `dyn(optional.of(self).${config}.${file}.value())${section === undefined ? "" : `['${section}']`}`;
}

const celList = (names: readonly string[]) => `[${names.map((name) => `'${name}'`).join(",")}]`;

/**
 * Returns a CEL expression for the message that names the unknown keys. The API server only accepts the cost of
 * iterating over the section if it is bound with `map`; `maxProperties` limits the real cost. If the expression fails,
 * the API server uses the rule's static message.
 */
function unknownKeysMessage(path: readonly string[], names: readonly string[]): string {
  const text = `${path.join(".")} has unknown keys %s; the known keys are %s`;
  return `[${celList(names)}].map(n, [${withUndeclaredKeys(path)}].map(o, '${text}'.format([o.filter(k, !(k in n)), n]))[0])[0]`;
}

function sectionRule(path: readonly string[], keys: KeyTable): Rule {
  const names = Object.keys(keys);
  const misspellings = listMisspellings(keys);
  // Count in the new spec and, if there is one, in the old spec. Both are optionals, so that CEL exposes their keys in
  // the same way.
  const specs = "(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)])";
  const unknown = `size(o) - ${countPresent(names.flatMap(celSpellings))}`;
  const misspelled = countPresent(misspellings.map(({ name }) => name));
  const rejectedCount = jetIgnoresUnknownKeys(path) ? `(${isStandaloneJet} ? ${misspelled} : ${unknown})` : unknown;
  const counts = `${specs}.map(spec, ${countInSection("spec.value()", path, rejectedCount)})`;
  return {
    rule: `${isNewer} || ${overridesSchemaValidation} || [${counts}].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))`,
    message: `${path.join(".")} has an unknown key`,
    messageExpression: misspellingMessage(path, path.length === 2 ? misspellings : [], unknownKeysMessage(path, names)),
    fieldPath: fieldPath(path),
    optionalOldSelf: true,
  };
}

/** Returns a CEL expression that counts how many of these keys the section `o` has. */
const countPresent = (names: readonly string[]) =>
  names.length === 0 ? "0" : `size(${celList(names)}.filter(k, o[?k].hasValue()))`;

/**
 * Returns a CEL expression that evaluates `count` with the section at `path` bound to `o`. It yields 0 if the section
 * is absent.
 */
function countInSection(object: string, [config = "", file = "", section]: readonly string[], count: string) {
  const top = `[dyn(${object}.${config}.${file})]`;
  const keys = section === undefined ? top : `${top}.map(o, ${celKeyValue("o", section)})`;
  return `(${celHasPath(object, [config, file])} ? ${keys}.map(o, o == null ? 0 : ${count})[0] : 0)`;
}

/** A key name that the engine does not recognize, together with advice on what to write instead. */
interface Misspelling {
  readonly name: string;
  readonly correction: string;
}

/**
 * Lists the likely misspellings of the keys of one section, such as `partitionGroup` and `partition_group` for
 * `partition-group`.
 */
function listMisspellings(keys: KeyTable): Misspelling[] {
  return Object.entries(keys).flatMap(([key, policy]) => {
    const correction = policy.kind === "Owned" ? describeAlternative(policy.alternative) : `write ${key}`;
    return alternativeSpellings(key).map((name) => ({ name, correction }));
  });
}

function alternativeSpellings(key: string): string[] {
  if (!key.includes("-")) return [];
  return [key.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase()), key.replaceAll("-", "_")];
}
