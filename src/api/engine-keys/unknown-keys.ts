import { groupBy } from "../../lib/group-by.ts";
import type { Rule } from "../fields.ts";
import type { Keys } from "./decision.ts";
import { fieldPath, hasKey, identifier, isThere, member, valueOfKey } from "./rule-language.ts";
import { type Misspelling, misspellingsOf } from "./spellings.ts";

/** The newest minor version of the engine whose keys are all in the table. A later version may have more keys. */
export const newestKnownLine = "5.7";
const [major, minor] = newestKnownLine.split(".").map(Number) as [number, number];
const isNewer = `has(self.version) && !self.version.matches('^(4|${major}[.][0-${minor}])[.]')`;

/** Standalone Jet ignores unknown keys anywhere in `hazelcast.yaml` and at the root of `hazelcast-jet.yaml`. */
const passesOver = "has(self.version) && self.version.startsWith('4.')";
const isPassedOver = ([, file, section]: readonly string[]) => file === "hazelcast" || section === undefined;

/** This JVM option can turn off schema validation, so that the engine starts despite unknown keys. */
const unchecked = "-Dhazelcast.config.schema.validation.enabled=";
const isLenient = `has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('${unchecked}'))`;

/**
 * Builds the spec rules that reject unknown engine keys, one rule for each section. Where the engine ignores unknown
 * keys, only misspellings of known keys are rejected. A JetCluster may keep the unknown keys that it already has. CEL
 * cannot see undeclared keys, so the rules count them instead.
 */
export function unknownKeyRules(where: readonly string[], keys: Keys): Rule[] {
  const sections = Object.entries(keys).flatMap(([key, decision]) =>
    decision.kind === "Section" && decision.otherKeys === "Refused" ? [noOtherKey([...where, key], decision.keys)] : [],
  );
  return [noOtherKey(where, keys), ...sections];
}

/**
 * Returns a CEL expression for the advice about a misspelled key. It evaluates to `otherwise` if no key is misspelled.
 */
function whatWasMeant(path: readonly string[], misspellings: readonly Misspelling[], otherwise: string): string {
  if (misspellings.length === 0) return otherwise;
  const texts = [...groupBy(misspellings, ({ says }) => says)].map(([advice, spellings]) => {
    const found = spellings.map(({ name }) => `has(s.${identifier(name)})`).join(" || ");
    return `${found} ? '${path.join(".")}: ${advice.replaceAll("'", "\\'")}' : `;
  });
  return `[dyn(${member("self", path)})].map(s, ${texts.join("")}${otherwise})[0]`;
}

/**
 * Returns a CEL expression for the message that names the unknown keys. CEL hides undeclared keys, except in a value
 * that was selected from an optional. The API server only accepts the cost of iterating over that value if it is bound
 * with `map`; `maxProperties` limits the real cost. If the expression fails, the API server uses the rule's static
 * message.
 */
function whichKeys(path: readonly string[], names: readonly string[]): string {
  const [config, file, section] = path;
  const given = `dyn(optional.of(self).${config}.${file}.value())${section === undefined ? "" : `['${section}']`}`;
  const known = `[${names.map((name) => `'${name}'`).join(",")}]`;
  const text = `${path.join(".")} has unknown keys %s; the known keys are %s`;
  return `[${known}].map(n, [${given}].map(o, '${text}'.format([o.filter(k, !(k in n)), n]))[0])[0]`;
}

function noOtherKey(path: readonly string[], keys: Keys): Rule {
  const names = Object.keys(keys);
  const misspellings = misspellingsOf(keys);
  // Count in the new spec and, if there is one, in the old spec. Both are optionals, so that CEL exposes their keys in
  // the same way.
  const specs = "(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)])";
  const unknown = `size(o) - ${countOf(names.map((key) => hasKey("o", key)))}`;
  const misspelt = countOf(misspellings.map(({ name }) => hasKey("o", name)));
  const wrong = isPassedOver(path) ? `(${passesOver} ? ${misspelt} : ${unknown})` : unknown;
  const counts = `${specs}.map(spec, ${inSection("spec.value()", path, wrong)})`;
  return {
    rule: `${isNewer} || ${isLenient} || [${counts}].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))`,
    message: `${path.join(".")} has an unknown key`,
    messageExpression: whatWasMeant(path, path.length === 2 ? misspellings : [], whichKeys(path, names)),
    reason: "FieldValueInvalid",
    fieldPath: fieldPath(path),
    optionalOldSelf: true,
  };
}

const countOf = (conditions: readonly string[]) =>
  conditions.length === 0 ? "0" : `[${conditions.join(", ")}].filter(known, known).size()`;

/**
 * Returns a CEL expression that evaluates `count` with the section at `path` bound to `o`. It yields 0 if the section
 * is absent.
 */
function inSection(object: string, [config = "", file = "", section]: readonly string[], count: string) {
  const top = `[dyn(${object}.${config}.${file})]`;
  const keys = section === undefined ? top : `${top}.map(o, ${valueOfKey("o", section)})`;
  return `(${isThere(object, [config, file])} ? ${keys}.map(o, o == null ? 0 : ${count})[0] : 0)`;
}
