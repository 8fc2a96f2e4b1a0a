/**
 * Tells whether a value comes from a manifest, from an edit or from a default that the API server stored. A server-side
 * apply owns only the fields of its manifest. Any other request owns the fields that it changed, and the one that created
 * the object also owns the defaults, so only kubectl's record of the last applied manifest can separate those.
 */

import { at } from "../hazelcast/config-tree.ts";
import type { KubeObject } from "../kube/resource-types.ts";
import { isPlainObject } from "../lib/hash.ts";
import { sameJson } from "../lib/same-json.ts";
import { type FieldsManager, lastApplied } from "./plan/dry-run-kubectl-apply.ts";

export type Origin = "Chosen" | "Default" | "Unknown";

export type ManagedObject = KubeObject & { readonly metadata: { readonly managedFields?: readonly FieldsManager[] } };

/** @param path the field's path from the object's root */
export function originOfField({ metadata }: ManagedObject, path: readonly string[]): Origin {
  const { managedFields = [], annotations } = metadata;
  const manifest = parseManifest(annotations?.[lastApplied]);
  if (at(manifest, path) !== undefined) return "Chosen";
  const owners = managedFields.filter((manager) => owns(manager, path));
  const creators = owners.filter(({ operation, fieldsV1 }) => operation === "Update" && at(fieldsV1, ["f:spec", "."]));
  if (owners.length > creators.length) return "Chosen";
  // A backup tool can restore an object without the managers of its fields.
  return manifest !== undefined || (creators.length === 0 && managedFields.some((manager) => owns(manager, ["spec"])))
    ? "Default"
    : "Unknown";
}

/** Returns the fields that an edit has changed, and whose earlier values came from an applied manifest. */
export function overriddenFields(before: ManagedObject, after: KubeObject): string[] {
  const { managedFields = [], annotations } = before.metadata;
  const manifest = parseManifest(annotations?.[lastApplied]);
  const appliers = managedFields.filter(({ operation }) => operation === "Apply");
  const isApplied = (path: readonly string[]) =>
    sameJson(at(manifest, path), at(before, path)) ||
    appliers.some((manager) => owns(manager, path) || ownsAsWhole(manager, path));
  return [["spec"], ["metadata", "annotations"]]
    .flatMap((path) => leafPaths(before, path))
    .filter((path) => !sameJson(at(before, path), at(after, path)) && isApplied(path))
    .map((path) => path.join("."));
}

/** Returns the manager other than kubectl that applies a field. Argo CD's client-side apply has a record of the manifest. */
export function findGitOpsTool({ metadata }: ManagedObject, path: readonly string[]): string | undefined {
  const isInManifest = at(parseManifest(metadata.annotations?.[lastApplied]), path) !== undefined;
  return metadata.managedFields?.find(
    (each) => owns(each, path) && (isInManifest || each.operation === "Apply") && !each.manager?.startsWith("kubectl"),
  )?.manager;
}

function leafPaths(object: object, path: readonly string[]): (readonly string[])[] {
  const value = at(object, path);
  if (!isPlainObject(value)) return value === undefined ? [] : [path];
  return Object.keys(value).flatMap((key) => leafPaths(object, [...path, key]));
}

function owns({ fieldsV1 }: FieldsManager, path: readonly string[]): boolean {
  const keys = path.map((key) => `f:${key}`);
  return at(fieldsV1, keys) !== undefined;
}

/** The managed fields end at an atomic object, such as `spec.jar`, whose manager owns all that is in it. */
function ownsAsWhole({ fieldsV1 }: FieldsManager, path: readonly string[]): boolean {
  const keys = path.map((key) => `f:${key}`);
  return keys.some((_, length) => length > 1 && sameJson(at(fieldsV1, keys.slice(0, length)), {}));
}

function parseManifest(text: string | undefined): object | undefined {
  try {
    const manifest = JSON.parse(text ?? "");
    return at(manifest, ["spec"]) === undefined ? undefined : manifest;
  } catch {
    return undefined;
  }
}
