import type { JsonPatchOperation } from "../../../src/kube/client/client.ts";

/** A patch that the API server rejects with status 422. */
export class PatchRefused extends Error {}

type Tree = Record<string, unknown>;

/**
 * Implements the subset of RFC 6902 that the operator uses, for objects only. Returns a new object and leaves the
 * original unchanged.
 * @throws PatchRefused if a `test` fails or the parent of a path is missing.
 */
export function applyJsonPatch<T extends object>(object: T, operations: readonly JsonPatchOperation[]): T {
  let result = object as unknown as Tree;
  for (const operation of operations) {
    const path = operation.path.split("/").slice(1).map(unescapeSegment);
    result = operation.op === "test" ? applyTest(result, path, operation.value) : applyChange(result, path, operation);
  }
  return result as unknown as T;
}

/** Null matches a missing value, but the parent must exist (observed on the real API server). */
function applyTest(object: Tree, path: readonly string[], value: unknown): Tree {
  const parent = path.slice(0, -1).reduce<unknown>((at, key) => (at as Tree | undefined)?.[key], object);
  if (typeof parent !== "object" || parent === null) throw new PatchRefused(`test: no parent of ${path.join("/")}`);
  const found = (parent as Tree)[path.at(-1) ?? ""];
  if (JSON.stringify(found ?? null) === JSON.stringify(value ?? null)) return object;
  throw new PatchRefused(`test ${path.join("/")}: ${JSON.stringify(found)} is not ${JSON.stringify(value)}`);
}

function applyChange(
  object: Tree,
  path: readonly string[],
  operation: Exclude<JsonPatchOperation, { op: "test" }>,
): Tree {
  const [key = "", ...rest] = path;
  if (rest.length > 0) {
    const child = object[key];
    if (typeof child !== "object" || child === null) throw new PatchRefused(`${operation.op}: no ${key}`);
    return { ...object, [key]: applyChange(child as Tree, rest, operation) };
  }
  if (operation.op !== "add" && !(key in object)) throw new PatchRefused(`${operation.op}: no ${key}`);
  if (operation.op !== "remove") return { ...object, [key]: operation.value };
  const { [key]: _, ...others } = object;
  return others;
}

const unescapeSegment = (segment: string) => segment.replaceAll("~1", "/").replaceAll("~0", "~");
