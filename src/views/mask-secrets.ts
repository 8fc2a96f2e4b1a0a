import type { JetCluster } from "../api/jetcluster/jet-cluster.ts";
import { isSecretName, redacted, withoutSecrets } from "../lib/mask-secrets.ts";
import { withoutColorCodes } from "../lib/strip-ansi-colors.ts";

/** Redacts secrets from what leaves the user's terminal: a report, or a page of the dashboard. */
export interface Mask {
  object(value: unknown): unknown;
  /** Redacts text of any length, including multi-line text. */
  text(text: string): string;
}

/** These fields are omitted, because they repeat the applied manifest or list every field again. */
const omittedFields = ["managedFields", "kubectl.kubernetes.io/last-applied-configuration"];

/**
 * Creates a mask that redacts the values of environment variables wherever they appear: in the spec, in pods, and in
 * logs, where a program may print its environment. It also redacts the queries of URLs, which may be signed, and
 * anything whose name or format identifies it as a secret.
 * @param jobObjects JetJobs and their ledgers, which also hold the programs of earlier revisions
 */
export function createMask(clusters: readonly JetCluster[], jobObjects: readonly object[] = []): Mask {
  const ofClusters = clusters.flatMap(({ spec }) => [...programValues(spec), ...secretSettings(spec.config)]);
  // Each line of a value counts too, because a log may be masked line by line.
  const values = [...ofClusters, ...jobObjects.flatMap((object) => programValues(object))].flatMap(({ name, value }) =>
    [value, ...value.split(/\r?\n/)].filter((part) => isLongEnoughToMask(name, part)),
  );
  // Replace the longest values first, because a shorter value may be a substring of a longer one.
  const known = [...new Set(values)].sort((a, b) => b.length - a.length);
  const withoutKnown = (given: string) => known.reduce((result, value) => result.replaceAll(value, redacted), given);
  const text = (given: string) => withoutSecrets(withoutQueries(withoutKnown(withoutColorCodes(given))));
  return { text, object: (value) => maskValue(value, [], text) };
}

interface NamedValue {
  readonly name: string;
  readonly value: string;
}

/** The beginning of a URL may already have been masked as a known value. */
function withoutQueries(text: string): string {
  return text.replace(/(?:https?:\/\/|\[redacted\])[^\s"']+/gi, (url) => url.replace(/\?.+/, `?${redacted}`));
}

/** The API server does not validate all of a pod template, so an item may have any type. */
function isNamedValue(item: unknown): item is NamedValue {
  const { name, value } = (item ?? {}) as { readonly name?: unknown; readonly value?: unknown };
  return typeof name === "string" && typeof value === "string";
}

/** Finds the variables, SQL options and secret arguments of all programs in an object, at any depth. */
function programValues(value: unknown, field = ""): NamedValue[] {
  if (typeof value === "string") return field === "mappings" ? sqlOptions(value) : [];
  if (typeof value !== "object" || value === null) return [];
  if (!Array.isArray(value)) return Object.entries(value).flatMap(([name, inner]) => programValues(inner, name));
  if (field === "env") return value.filter(isNamedValue);
  const secretArguments = value.flatMap((item, index) =>
    followsSecretFlag(value, index) ? [{ name: value[index - 1], value: item }] : secretAssignment(item),
  );
  return [...secretArguments, ...value.flatMap((item) => programValues(item, field))];
}

/** Finds the value of an argument such as `--password=…` or `-Dstore.password=…`. */
function secretAssignment(item: unknown): NamedValue[] {
  const [, name = "", value = ""] = (typeof item === "string" && /^([-\w.]+)=(.+)$/s.exec(item)) || [];
  return isSecretSetting(name, value) ? [{ name, value }] : [];
}

/** Finds the secrets in the engine's configuration, at any depth. The engine quotes values that it rejects. */
function secretSettings(value: unknown, name = ""): NamedValue[] {
  if (typeof value === "string") return isSecretSetting(name, value) ? [{ name, value }] : [];
  return Object.entries(value ?? {}).flatMap(([field, inner]) => secretSettings(inner, field));
}

/** Switches and placeholders are not secret, and masking them would make other messages unreadable. */
function isSecretSetting(name: string, value: string): boolean {
  return isSecretName(name) && !/^(true|false|\$SECRET\{[^}]*\})$/.test(value);
}

/** Whether the item of a list is the value of a flag such as `--password`. */
function followsSecretFlag(list: readonly unknown[], index: number): boolean {
  const flag = list[index - 1];
  const item = list[index];
  return typeof item === "string" && typeof flag === "string" && /^-[-\w.]+$/.test(flag) && isSecretName(flag);
}

const sqlOption = /'([^']+)'(\s*=\s*)'((?:[^']|'')*)'/g;

/** Each connector chooses its own names for secret options, so only formats and class names are left readable. */
const isPublicOption = (name: string) => /(format|class|serializer)$/i.test(name);

function sqlOptions(statement: string): NamedValue[] {
  const options = [...statement.matchAll(sqlOption)].map(([, name = "", , value = ""]) => ({ name, value }));
  return options
    .filter(({ name }) => !isPublicOption(name))
    .flatMap((option) => [option, { ...option, value: option.value.replaceAll("''", "'") }]);
}

/** The arguments of a preparation pod repeat the JetJob's in an escaped form, in which known values do not match. */
function maskProgramText(text: string, field: string | undefined): string {
  if (field === "args") return text.replace(/^(--(?:mapping|argument)=).*/s, `$1${redacted}`);
  if (field !== "mappings") return text;
  return text.replace(sqlOption, (option, name: string, equals: string) =>
    isPublicOption(name) ? option : `'${name}'${equals}'${redacted}'`,
  );
}

/** Short values such as `info` or `5701` appear in every log, so they are not masked. */
function isLongEnoughToMask(name: string, value: string): boolean {
  return value.length >= (isSecretName(name) ? 4 : 8);
}

type Path = readonly string[];

function maskValue(value: unknown, path: Path, text: (given: string) => string): unknown {
  if (typeof value === "string") return text(maskProgramText(value, path.at(-1)));
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value))
    return value.map((item, index) => (followsSecretFlag(value, index) ? redacted : maskValue(item, path, text)));
  const entries = Object.entries(value).filter(([name]) => !omittedFields.includes(name));
  return Object.fromEntries(
    entries.map(([name, inner]) => [
      name,
      isHidden(name, inner, path) ? redacted : maskValue(inner, [...path, name], text),
    ]),
  );
}

/**
 * Hides the value of an environment variable, and every value under `properties` whose name does not start with
 * `hazelcast.` or `jet.`, because each external data store chooses its own names for secret properties.
 */
function isHidden(name: string, value: unknown, path: Path): boolean {
  if (typeof value === "object") return false;
  const parent = path.at(-1);
  if (parent === "env") return name === "value";
  if (parent === "properties" && !/^(hazelcast|jet)\./.test(name)) return true;
  return typeof value === "string" && isSecretName(name);
}
