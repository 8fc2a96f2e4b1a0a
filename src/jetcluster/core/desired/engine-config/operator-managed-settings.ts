/**
 * Recognizes the configuration keys, properties, environment variables and JVM options that the operator manages (owns)
 * and that a user may therefore not set.
 */

import {
  engineMapNames,
  engineMapPrefixes,
  minOverridingPatternLength,
  ownedEnvironment,
  ownedEnvironmentPrefix,
  ownedHazelcastJetKeys,
  ownedHazelcastKeys,
  ownedJvmOptions,
  ownedProperties,
} from "../../../../api/jetcluster/operator-managed-settings.ts";
import type { Path } from "../../../../hazelcast/config-tree.ts";

/**
 * The keys that the operator manages. The schema rejects them by name, but the builders also override them, because a
 * value can get through with an older schema, a cluster restored from a backup or an unforeseen spelling.
 */
export const ownedHazelcastPaths: readonly Path[] = ownedHazelcastKeys.map(({ path }) => path);

export const ownedHazelcastJetPaths: readonly Path[] = ownedHazelcastJetKeys.map(({ path }) => path);

export function isOwnedProperty(name: string): boolean {
  return Object.hasOwn(ownedProperties, name);
}

/**
 * Whether the pattern would apply to the engine's internal maps. Their partition backup count comes from
 * `spec.backupCount`, which a more specific pattern would override.
 */
export function isEngineMap(pattern: string): boolean {
  if (engineMapPrefixes.some((prefix) => pattern.startsWith(prefix))) return true;
  const star = pattern.indexOf("*");
  if (star < 0 || pattern.length < minOverridingPatternLength) return false;
  const start = pattern.slice(0, star);
  const end = pattern.slice(star + 1);
  return engineMapNames.some((name) => name.startsWith(start) && name.endsWith(end));
}

/** Whether the operator sets this environment variable, or it could override the engine configuration. */
export function isOwnedEnv(name: string): boolean {
  return (
    Object.hasOwn(ownedEnvironment, name) ||
    name.startsWith(ownedEnvironmentPrefix) ||
    name === jetScriptLicenseVariable
  );
}

/** The start script of version 4.x uses this spelling. */
const jetScriptLicenseVariable = "JET_LICENCE_KEY";

/** Whether this JVM option could override the heap size or the engine configuration. */
export function isOwnedJvmOption(option: string): boolean {
  if (Object.keys(ownedJvmOptions).some((start) => option.startsWith(start))) return true;
  const property = /^-D([^=]*)/.exec(option)?.[1];
  return property !== undefined && isOwnedProperty(property);
}
