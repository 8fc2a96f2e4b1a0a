import type { Agreement, SpecAgreement } from "./agreement.ts";

/**
 * What a change of an engine configuration key means for a running cluster. Every key of the first two levels has a decision in
 * `hazelcast.ts` or `hazelcast-jet.ts`. The CRD schema, the choice between a rolling and a full restart, and the documentation are
 * derived from them.
 */
export type Decision =
  /** Members may differ in it: they are restarted one by one. */
  | { readonly kind: "OneByOne" }
  /** All members must agree on it: they stop and start together. */
  | Together
  /** The operator alone writes it. */
  | Owned
  | Section
  /** Users' own names, such as those of maps. Members may differ in what is below a name, but for the keys listed here. */
  | { readonly kind: "Named"; readonly keys: Keys };

export type Keys = Readonly<Record<string, Decision>>;

/** What counts is the key below it. One that is not listed is a newer engine's, and taken for `Together`. */
export interface Section {
  readonly kind: "Section";
  readonly keys: Keys;
  /** What the engine does with a key that it does not know: start without it, or not start. */
  readonly otherKeys: "Ignored" | "Refused";
}

export interface Together {
  readonly kind: "Together";
  /** Whether members with the new value can read what was saved with the old one. `KeptAtFirst`: only where there was none before. */
  readonly state: "Kept" | "KeptAtFirst" | "Lost";
  /** Why members may not differ in it. */
  readonly because: string;
  /** The engine's default: written out it changes nothing. */
  readonly standard: string | undefined;
}

export interface Owned {
  readonly kind: "Owned";
  /** The engine's own type of the key: a rule of the schema sees only what is declared. */
  readonly type: "object" | "string" | "boolean" | "integer";
  /** What the user should do instead, starting with a verb. */
  readonly instead: string;
  /** The values that are accepted. If this and `acceptsIf` are both absent, the key is always refused. */
  readonly accepts?: Agreement;
  readonly acceptsIf?: SpecAgreement;
}

export const oneByOne: Decision = { kind: "OneByOne" };
export const section = (keys: Keys): Section => ({ kind: "Section", keys, otherKeys: "Refused" });
export const openSection = (keys: Keys): Section => ({ ...section(keys), otherKeys: "Ignored" });
export const named = (keys: Keys = {}): Decision => ({ kind: "Named", keys });

export const together = (because: string, standard?: string): Together => ({
  kind: "Together",
  state: "Kept",
  because,
  standard,
});

/** As `together`, and what members hold or have saved cannot be read with the new value. */
export const losesState = (because: string, standard?: string): Together => ({
  ...together(because, standard),
  state: "Lost",
});

export const owned = (
  type: Owned["type"],
  instead: string,
  accepted: Pick<Owned, "accepts" | "acceptsIf"> = {},
): Owned => ({ kind: "Owned", type, instead, ...accepted });

/** What is done with a key that is not in the table. */
export const unknownKey = together("the operator does not know this key, so it assumes that all members must share it");
