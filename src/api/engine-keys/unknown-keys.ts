import { groupBy } from "../../lib/group-by.ts";
import type { Rule } from "../fields.ts";
import type { Keys } from "./decision.ts";
import { fieldPath, hasKey, identifier, isThere, member, valueOfKey } from "./rule-language.ts";
import { type Misspelling, misspellingsOf } from "./spellings.ts";

/** The newest line of the engine whose keys are all in the table: a later one may have more. */
export const newestKnownLine = "5.7";
const [major, minor] = newestKnownLine.split(".").map(Number) as [number, number];
const isNewer = `has(self.version) && !self.version.matches('^(4|${major}[.][0-${minor}])[.]')`;

/** Stand-alone Jet passes over what it does not know in `hazelcast.yaml`, and at the root of `hazelcast-jet.yaml`. */
const passesOver = "has(self.version) && self.version.startsWith('4.')";
const isPassedOver = ([, file, section]: readonly string[]) => file === "hazelcast" || section === undefined;

/** Told so, the engine starts with keys that it does not know. */
const unchecked = "-Dhazelcast.config.schema.validation.enabled=";
const isLenient = `has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('${unchecked}'))`;

/**
 * Rules of the spec that refuse what is no key of the engine, section by section; where the engine passes over such a key, only other
 * spellings of known ones. What a JetCluster has already may stay. The rule language does not see keys that the schema lacks, but counts
 * them.
 */
export function unknownKeyRules(where: readonly string[], keys: Keys): Rule[] {
  const sections = Object.entries(keys).flatMap(([key, decision]) =>
    decision.kind === "Section" && decision.otherKeys === "Refused" ? [noOtherKey([...where, key], decision.keys)] : [],
  );
  return [noOtherKey(where, keys), ...sections];
}

/** Names a key that is there in another spelling; an empty text where there is none. */
function whatWasMeant(path: readonly string[], misspellings: readonly Misspelling[]): string {
  const section = `dyn(${member("self", path)})`;
  const meant = groupBy(misspellings, ({ says }) => says);
  const texts = [...meant].map(([says, spellings]) => {
    const found = spellings.map(({ name }) => `has(${section}.${identifier(name)})`).join(" || ");
    return `${found} ? '${path.join(".")}: ${says.replaceAll("'", "\\'")}' : `;
  });
  return `!(${isThere("self", path)}) ? '' : ${texts.join("")}''`;
}

function noOtherKey(path: readonly string[], keys: Keys): Rule {
  const names = Object.keys(keys);
  const misspellings = misspellingsOf(keys);
  const known = names.filter((key) => keys[key]?.kind !== "Owned");
  // Of the new spec and, where there is one, the old; both as optional values, so that both are seen in the same way.
  const specs = "(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)])";
  const unknown = `size(o) - ${countOf(names.map((key) => hasKey("o", key)))}`;
  const misspelt = countOf(misspellings.map(({ name }) => hasKey("o", name)));
  const wrong = isPassedOver(path) ? `(${passesOver} ? ${misspelt} : ${unknown})` : unknown;
  const counts = `${specs}.map(spec, ${inSection("spec.value()", path, wrong)})`;
  return {
    rule: `${isNewer} || ${isLenient} || [${counts}].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))`,
    message: `${path.join(".")} has a key that the engine does not know; its keys are ${known.join(", ")}`,
    ...(path.length === 2 && { messageExpression: whatWasMeant(path, misspellings) }),
    reason: "FieldValueInvalid",
    fieldPath: fieldPath(path),
    optionalOldSelf: true,
  };
}

const countOf = (conditions: readonly string[]) =>
  conditions.length === 0 ? "0" : `[${conditions.join(", ")}].filter(known, known).size()`;

/** `count`, in which the section at `path` is called `o`; 0 where there is none. */
function inSection(object: string, [config = "", file = "", section]: readonly string[], count: string) {
  const top = `[dyn(${object}.${config}.${file})]`;
  const keys = section === undefined ? top : `${top}.map(o, ${valueOfKey("o", section)})`;
  return `(${isThere(object, [config, file])} ? ${keys}.map(o, o == null ? 0 : ${count})[0] : 0)`;
}
