import { celIdentifier } from "./cel-expressions.ts";

/**
 * The values that a user may give for an operator-managed key, because they agree with the configuration that the
 * operator generates. The API server accepts them, so that an ordinary hazelcast.yaml needs fewer edits. The user's
 * values never reach the members, because the operator replaces the whole key with its own value.
 */
export type Agreement =
  | { readonly kind: "Equal"; readonly value: boolean | number | string }
  /** Any value is accepted, because the key has no effect in a pod. */
  | { readonly kind: "Any"; readonly type: "boolean" | "integer" }
  /** A section with `enabled: false`. The engine ignores its other keys. */
  | { readonly kind: "Disabled" }
  /** A section that has only these keys. */
  | { readonly kind: "Keys"; readonly keys: Readonly<Record<string, Agreement>> };

/** A condition on a key that involves other fields of the JetCluster. */
export interface SpecAgreement {
  /** Completes the sentence "It is accepted only …". */
  readonly text: string;
  /** Returns a CEL expression in which `self` is the JetCluster. */
  rule(value: string): string;
}

export const equalTo = (value: boolean | number | string): Agreement => ({ kind: "Equal", value });
export const anyValue = (type: "boolean" | "integer"): Agreement => ({ kind: "Any", type });
export const disabled: Agreement = { kind: "Disabled" };
export const onlyKeys = (keys: Readonly<Record<string, Agreement>>): Agreement => ({ kind: "Keys", keys });

export const sameAsSpec = (field: string): SpecAgreement => ({
  text: `if it equals spec.${field}`,
  rule: (value) => `${value} == self.spec.${field}`,
});

export const sameAsHotRestartMode: SpecAgreement = {
  text: "if it is true in HotRestart mode and false otherwise",
  rule: (value) => `${value} == (self.spec.losslessRestart.mode == 'HotRestart')`,
};

/** The same check as `agreementRule`, for callers that have no API server. */
export function agrees(agreement: Agreement, value: unknown): boolean {
  const section = typeof value === "object" && value !== null && !Array.isArray(value) ? value : undefined;
  switch (agreement.kind) {
    case "Equal":
      return value === agreement.value;
    case "Any":
      return true;
    case "Disabled":
      return section !== undefined && "enabled" in section && section.enabled === false;
    case "Keys": {
      const keys = new Map(Object.entries(agreement.keys));
      const isAccepted = ([key, inner]: [string, unknown]) => {
        const expected = keys.get(key);
        return expected !== undefined && agrees(expected, inner);
      };
      return section !== undefined && Object.entries(section).every(isAccepted);
    }
    default:
      return agreement satisfies never;
  }
}

/** A CEL expression that is true if `value` agrees. */
export function agreementRule(agreement: Agreement, value: string): string {
  switch (agreement.kind) {
    case "Equal":
      return `${value} == ${JSON.stringify(agreement.value)}`;
    case "Any":
      return "true";
    case "Disabled":
      return `has(${value}.enabled) && !${value}.enabled`;
    case "Keys": {
      // CEL cannot see undeclared keys, but size() counts them.
      const accepted = Object.entries(agreement.keys).map(([key, inner]) => {
        const field = `${value}.${celIdentifier(key)}`;
        return inner.kind === "Any" ? `has(${field})` : `has(${field}) && ${agreementRule(inner, field)}`;
      });
      return `size(dyn(${value})) == [${accepted.join(", ")}].filter(x, x).size()`;
    }
    default:
      return agreement satisfies never;
  }
}

/** The accepted values in YAML flow style. */
export function agreementText(agreement: Agreement): string {
  switch (agreement.kind) {
    case "Equal":
      return String(agreement.value);
    case "Any":
      return "any";
    case "Disabled":
      return "{enabled: false}";
    case "Keys":
      return `{${Object.entries(agreement.keys)
        .map(([key, inner]) => `${key}: ${agreementText(inner)}`)
        .join(", ")}}`;
    default:
      return agreement satisfies never;
  }
}
