/**
 * JSON patches that add and remove a finalizer. They test the UID and the current finalizers, so they fail instead of
 * changing a recreated object or overwriting the change of another controller.
 */
import type { JsonPatchOperation } from "../kube/client/client.ts";
import type { KubeObject } from "../kube/resource-types.ts";

export function addFinalizerPatch({ metadata }: KubeObject, finalizer: string): JsonPatchOperation[] {
  return replaceFinalizers(metadata, [...(metadata.finalizers ?? []), finalizer]);
}

export function removeFinalizerPatch({ metadata }: KubeObject, finalizer: string): JsonPatchOperation[] {
  const others = (metadata.finalizers ?? []).filter((name) => name !== finalizer);
  return replaceFinalizers(metadata, others);
}

function replaceFinalizers({ uid, finalizers }: KubeObject["metadata"], next: string[]): JsonPatchOperation[] {
  return [
    { op: "test", path: "/metadata/uid", value: uid },
    // Null matches an absent list. A test of the resourceVersion would also fail after every write of the status.
    { op: "test", path: "/metadata/finalizers", value: finalizers ?? null },
    { op: "add", path: "/metadata/finalizers", value: next },
  ];
}
