import { fieldManager, label, managedBy } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { KubeClient, ObjectRef } from "../../../kube/client/client.ts";
import type { KubeObject } from "../../../kube/resource-types.ts";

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
