/** Writes the status of a custom resource, and recognizes the watch events that these writes cause. */
import type { KubeClient } from "../kube/client/client.ts";
import { apiVersionOf, type KubeObject, type Resource } from "../kube/resource-types.ts";
import { sameJson } from "../lib/same-json.ts";
import type { WriteTracker } from "./rejected-write-backoff.ts";

interface WithStatus extends KubeObject {
  readonly status?: object | undefined;
}

/** Remembers the status that this operator last wrote or saw for one object. */
export interface StatusCache<T extends WithStatus> {
  /**
   * Returns the object with its last known status if another client has cleared it. A controller may need the previous
   * status, for example to detect a lost job. An object with another UID does not inherit it.
   */
  restore(found: T): T;
  /**
   * Registers a status write. Call it before sending the request, because the watch event may arrive before the
   * response. With undefined, the next status change triggers a reconcile whatever its content.
   */
  expect(status: T["status"] | undefined): void;
  /**
   * Returns whether a status-only update is the result of the operator's own write. It returns true only once per
   * write.
   */
  isOwnWrite(object: T): boolean;
}

export function createStatusCache<T extends WithStatus>(): StatusCache<T> {
  let last: T | undefined;
  let expected: T["status"] | undefined;
  return {
    restore(found) {
      const status = last?.metadata.uid === found.metadata.uid ? last?.status : undefined;
      last = found.status || !status ? found : { ...found, status };
      return last;
    },
    expect(status) {
      expected = status;
    },
    isOwnWrite(object) {
      const status = expected;
      expected = undefined;
      if (!status || !sameJson(status, object.status)) return false;
      last = object;
      return true;
    },
  };
}

interface StatusWriteOptions<T extends WithStatus> {
  readonly client: KubeClient;
  readonly resource: Resource;
  readonly fieldManager: string;
  readonly cache: StatusCache<T>;
  /** The tracker of rejected writes for the scope `status`. `writeStatus` calls its `end` method. */
  readonly writes: WriteTracker;
  readonly signal: AbortSignal;
}

/**
 * Applies the status to the object with this UID. A rejection is tolerated, so that an operator that is newer than its
 * CustomResourceDefinition can still do its work.
 * @returns the written object, or undefined if the write is rejected.
 */
export async function writeStatus<T extends WithStatus>(
  object: T,
  status: T["status"],
  { client, resource, fieldManager, cache, writes, signal }: StatusWriteOptions<T>,
): Promise<T | undefined> {
  const { namespace, name, uid } = object.metadata;
  const body = { apiVersion: apiVersionOf(resource), kind: resource.kind, metadata: { name, namespace, uid }, status };
  cache.expect(status);
  const written = await writes.attempt({ object: `${resource.kind}/${name}`, effect: "WriteStatus" }, () =>
    client.apply<T>(
      { resource, namespace, name },
      body,
      { fieldManager, force: true, subresource: "status" },
      { signal },
    ),
  );
  writes.end();
  return written;
}
