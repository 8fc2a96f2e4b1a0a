import { apiVersionOf, type Resource } from "../../../src/kube/resource-types.ts";
import type { StoredObject } from "./api-server.ts";

/** Returns the owner reference that a controller sets on the objects it creates for the given owner. */
export function controllerReference(resource: Resource, { metadata }: StoredObject) {
  const { name, uid = "" } = metadata;
  return { apiVersion: apiVersionOf(resource), kind: resource.kind, name, uid, controller: true };
}
