import type { JetCluster } from "../../api/jet-cluster.ts";
import { withoutColourCodes } from "../../text/colour-codes.ts";
import { isSecretName, redacted, withoutSecrets } from "../../text/secrets.ts";

/** What leaves this machine: people send it to others. */
export interface Mask {
  object(value: unknown): unknown;
  /** Of any length, several lines too. */
  text(text: string): string;
}

/** Repeats what `kubectl apply` was given, or names every field once more. */
const leftOut = ["managedFields", "kubectl.kubernetes.io/last-applied-configuration"];

/**
 * Values of environment variables are masked wherever they stand: in the spec, in pods, and in logs, where a program may print what it was
 * started with. So is what is a secret by its name or by its shape.
 */
export function maskFor(clusters: readonly JetCluster[]): Mask {
  const values = clusters.flatMap(({ spec }) =>
    (spec.env ?? []).flatMap(({ name, value }) => (value !== undefined && isTelling(name, value) ? [value] : [])),
  );
  // The longest first: a shorter one may be a part of it.
  const known = [...new Set(values)].sort((a, b) => b.length - a.length);
  const text = (given: string) =>
    withoutSecrets(known.reduce((result, value) => result.replaceAll(value, redacted), withoutColourCodes(given)));
  return { text, object: (value) => maskedIn(value, [], text) };
}

/** Short values such as `info` or `5701` are words of every log. */
function isTelling(name: string, value: string): boolean {
  return value.length >= (isSecretName(name) ? 4 : 8);
}

type Path = readonly string[];

function maskedIn(value: unknown, path: Path, text: (given: string) => string): unknown {
  if (typeof value === "string") return text(value);
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => maskedIn(item, path, text));
  const entries = Object.entries(value).filter(([name]) => !leftOut.includes(name));
  return Object.fromEntries(
    entries.map(([name, inner]) => [
      name,
      isHidden(name, inner, path) ? redacted : maskedIn(inner, [...path, name], text),
    ]),
  );
}

/** Of a variable its value, of a store's `properties` each value: their names are the store's own. */
function isHidden(name: string, value: unknown, path: Path): boolean {
  if (typeof value === "object") return false;
  const parent = path.at(-1);
  if (parent === "env") return name === "value";
  if (parent === "properties" && !/^(hazelcast|jet)\./.test(name)) return true;
  return typeof value === "string" && isSecretName(name);
}
