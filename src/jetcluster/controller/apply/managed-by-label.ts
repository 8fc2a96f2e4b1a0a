import { fieldManager, label, managedBy } from "../../../api/jetcluster/names.ts";
import type { KubeClient, ObjectRef } from "../../../kube/client/client.ts";
import { NotFoundError } from "../../../kube/errors.ts";
import type { KubeObject } from "../../../kube/objects.ts";

/**
 * Reads an object directly from the API server. The caches hold only objects with the operator's label.
 * @returns the object, with or without the label, or undefined if it does not exist.
 */
export async function getUncached(
  client: KubeClient,
  ref: ObjectRef,
  signal: AbortSignal,
): Promise<KubeObject | undefined> {
  try {
    return await client.get<KubeObject>(ref, { signal });
  } catch (error) {
    if (error instanceof NotFoundError) return undefined;
    throw error;
  }
}

/**
 * Restores the managed-by label of an owned object that is missing from the cache. Without the label, the operator
 * would lose track of everything that the object holds. If the label is present, the cache is only lagging. This does
 * not apply to Jobs, which the operator is not permitted to modify.
 */
export async function restoreManagedByLabel(
  client: KubeClient,
  ref: ObjectRef,
  { metadata }: KubeObject,
  signal: AbortSignal,
): Promise<void> {
  if (metadata.labels?.[label.managedBy] === managedBy) return;
  const labels = { ...metadata.labels, [label.managedBy]: managedBy };
  const operations = [
    { op: "test", path: "/metadata/uid", value: metadata.uid },
    { op: "add", path: "/metadata/labels", value: labels },
  ] as const;
  await client.jsonPatch(ref, operations, { fieldManager }, { signal });
}
