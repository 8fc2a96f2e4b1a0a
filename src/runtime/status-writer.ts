/** Writes the status of a custom resource, and recognizes the watch events that these writes cause. */
import type { KubeClient } from "../kube/client/client.ts";
import { isWriteRejection } from "../kube/errors.ts";
import type { EventRecorder } from "../kube/events/recorder.ts";
import { apiVersionOf, type KubeObject, type Resource } from "../kube/resource-types.ts";
import { withoutSecrets } from "../lib/mask-secrets.ts";
import { sameJson } from "../lib/same-json.ts";
import { omitFields, rejectedFields } from "./omit-rejected-fields.ts";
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
  /** The fields that are left out for as long as the API server rejects the whole status. */
  omittedFields?: readonly string[] | undefined;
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

export interface StatusWriteOptions<T extends WithStatus> {
  readonly client: KubeClient;
  readonly events: Pick<EventRecorder, "record">;
  /** The status that the API server has. */
  readonly published: T["status"];
  readonly resource: Resource;
  readonly fieldManager: string;
  readonly cache: StatusCache<T>;
  /** The tracker of rejected writes for the scope `status`. `writeStatus` calls its `end` method. */
  readonly writes: WriteTracker;
  readonly signal: AbortSignal;
}

/**
 * Applies the status, unless the object is gone. An operator that is newer than its CustomResourceDefinition must
 * still work and report, so a rejection causes a Warning event, and the status is written without the rejected fields.
 * The whole status is retried with backoff.
 * @returns the written object, or undefined if nothing was written.
 */
export async function writeStatus<T extends WithStatus>(
  object: T,
  status: T["status"],
  options: StatusWriteOptions<T>,
): Promise<T | undefined> {
  const { resource, cache, writes, events } = options;
  // The API server ignores the UID in a custom resource's status patch, so a successor with this name would get the status.
  const { deletionTimestamp, finalizers = [] } = object.metadata;
  if (deletionTimestamp !== undefined && finalizers.length === 0) return undefined;
  const target = { object: `${resource.kind}/${object.metadata.name}`, effect: "WriteStatus" };
  const written = await writes.attempt(target, () => applyStatus(object, status, options));
  const [rejection] = writes.rejected();
  writes.end();
  if (!rejection) {
    cache.omittedFields = undefined;
    return written;
  }
  if (!cache.omittedFields) {
    const message =
      "The status is incomplete or out of date, because the API server rejects it. " +
      `If you have upgraded the operator, apply its CustomResourceDefinition ${resource.plural}.${resource.group}. ` +
      `The error was: ${withoutSecrets(rejection.message)}`;
    events.record({ involved: object, type: "Warning", reason: "StatusRejected", message });
  }
  learnRejectedFields(cache, rejection.message);
  return applyAcceptedFields(object, status, options);
}

/** A rejection may name only the first of several fields, so this repeats while it finds more to omit. */
async function applyAcceptedFields<T extends WithStatus>(
  object: T,
  rejected: T["status"],
  options: StatusWriteOptions<T>,
): Promise<T | undefined> {
  const { cache, published } = options;
  const { omittedFields = [] } = cache;
  const status = omitFields(rejected, omittedFields);
  if (omittedFields.length === 0 || sameJson(status, published)) return undefined;
  try {
    return await applyStatus(object, status, options);
  } catch (error) {
    if (!isWriteRejection(error)) throw error;
    return learnRejectedFields(cache, error.serverMessage) ? applyAcceptedFields(object, status, options) : undefined;
  }
}

/** @returns whether the message names a field that is not omitted yet. */
function learnRejectedFields<T extends WithStatus>(cache: StatusCache<T>, message: string): boolean {
  const { omittedFields: before = [] } = cache;
  cache.omittedFields = [...new Set([...before, ...rejectedFields(message)])];
  return cache.omittedFields.length > before.length;
}

async function applyStatus<T extends WithStatus>(
  object: T,
  status: T["status"],
  { client, resource, fieldManager, cache, signal }: StatusWriteOptions<T>,
): Promise<T> {
  const { namespace, name, uid } = object.metadata;
  const body = { apiVersion: apiVersionOf(resource), kind: resource.kind, metadata: { name, namespace, uid }, status };
  cache.expect(status);
  try {
    return await client.apply<T>(
      { resource, namespace, name },
      body,
      { fieldManager, force: true, subresource: "status" },
      { signal },
    );
  } catch (error) {
    // A request that timed out can still arrive when its status is no longer true, which must then cause a reconcile.
    cache.expect(undefined);
    throw error;
  }
}
