/** The names of the operator's resource kinds. Importing this file does not load a schema. */

/** The API group of every kind, and the prefix of the operator's labels and annotations. */
export const group = "jet-operator.io";

/** The names by which the API server and kubectl know a kind. Never rename or remove one. */
export interface KindNames {
  readonly kind: string;
  readonly version: string;
  /** The group and the version, as in the `apiVersion` of an object. */
  readonly apiVersion: string;
  readonly singular: string;
  readonly plural: string;
  readonly shortNames: readonly string[];
}

export function kindNames(names: Omit<KindNames, "apiVersion" | "singular">): KindNames {
  return { ...names, apiVersion: `${group}/${names.version}`, singular: names.kind.toLowerCase() };
}

/**
 * Returns whether kubectl would resolve `type` to this kind. It accepts each of the kind's names in any case, alone or
 * followed by the group or by the version and the group, as in `jetcluster.jet-operator.io`.
 */
export function refersToKind(type: string, { singular, plural, shortNames, version }: KindNames): boolean {
  const suffixes = ["", `.${group}`, `.${version}.${group}`];
  return [singular, plural, ...shortNames].some((name) =>
    suffixes.some((suffix) => type.toLowerCase() === name + suffix),
  );
}
