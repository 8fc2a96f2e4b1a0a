import { type Rule, rules } from "../fields.ts";
import { type Agreement, agreementRule, agreementText } from "./agreement.ts";
import type { Keys, Owned } from "./decision.ts";
import { type KeyPath, ownedKeysOf } from "./look-up.ts";
import { fieldPath, isThere, member } from "./rule-language.ts";

/** The schema and the validation rules of engine configuration keys that the operator manages. */

/** A part of the JetCluster's schema. */
export type Node = Readonly<Record<string, unknown>>;

export const openObject: Node = { type: "object", "x-kubernetes-preserve-unknown-fields": true, maxProperties: 256 };

/** Completes the sentence "It is accepted only …". Returns undefined if no value is accepted. */
export function acceptedText({ accepts, acceptsIf }: Owned): string | undefined {
  const parts = [accepts && `as ${agreementText(accepts)}`, acceptsIf?.text].filter((part) => part !== undefined);
  return parts.length === 0 ? undefined : parts.join(" ");
}

function refusal(path: KeyPath, decision: Owned): string {
  const accepted = acceptedText(decision);
  const condition = accepted === undefined ? "" : ` and is accepted only ${accepted}`;
  return `${path.join(".")} is managed by the operator${condition}: ${decision.instead}`;
}

/**
 * Builds the schema of a key that the operator manages.
 * @param path The path of the key, starting at `config`.
 */
export function ownedKeySchema(path: KeyPath, decision: Owned): Node {
  const { type, accepts, acceptsIf } = decision;
  const base = type === "object" ? openObject : { type, ...(type === "string" && { maxLength: 1_024 }) };
  if (acceptsIf && !accepts) return base;
  const rule = accepts ? agreementRule(accepts, "self") : "false";
  return {
    ...base,
    ...(accepts && declaredKeys(accepts)),
    ...rules({ rule, message: refusal(path, decision), reason: "FieldValueForbidden" }),
  };
}

/** Declares the keys that the agreement mentions, because a CEL rule can only read keys that the schema declares. */
function declaredKeys(agreement: Agreement): Node {
  if (agreement.kind === "Disabled") return { properties: { enabled: { type: "boolean", description } } };
  if (agreement.kind !== "Keys") return {};
  const properties = Object.entries(agreement.keys).map(([key, inner]) => [key, { ...nodeOf(inner), description }]);
  return { properties: Object.fromEntries(properties) };
}

const description = "Managed by the operator.";

function nodeOf(agreement: Agreement): Node {
  if (agreement.kind === "Equal") return { type: typeof agreement.value === "boolean" ? "boolean" : "integer" };
  if (agreement.kind === "Any") return { type: agreement.type };
  return { ...openObject, ...declaredKeys(agreement) };
}

/**
 * Builds the rules that compare managed keys with other fields. They are attached to the root of the schema, because
 * the cluster name can come from `metadata.name`.
 */
export function specAgreementRules(file: string, keys: Keys): Rule[] {
  return ownedKeysOf(keys).flatMap(({ path, decision }) => {
    if (!decision.acceptsIf) return [];
    const whole = ["spec", "config", file, ...path];
    return {
      rule: `!(${isThere("self", whole)}) || ${decision.acceptsIf.rule(member("self", whole))}`,
      message: refusal(whole.slice(1), decision),
      reason: "FieldValueForbidden",
      fieldPath: fieldPath(whole),
    };
  });
}
