import type { KubeClient, ObjectRef } from "../../../src/kube/client/client.ts";
import { apiError, TransportError } from "../../../src/kube/errors.ts";
import { type Resource, resources } from "../../../src/kube/resource-types.ts";
import { ApiRejection, type ApiServer, type Author, type StoredObject } from "./api-server.ts";
import type { Timeline } from "./timeline.ts";

/** Thrown when the operator process has crashed, so that it does nothing further. */
export class OperatorCrash extends Error {}

/** A delayed request arrives this much later. */
const delayedRequestMillis = 20_000;

/** The outcome of one write. With `held`, the caller times out, but the write is still applied later. */
export type WriteOutcome =
  | "ok"
  | "crash-before"
  | "crash-after"
  | "response-lost"
  | "not-sent"
  | "conflict"
  | "unavailable"
  | "throttled"
  /** Rejected by a quota or policy that applies only at this moment. */
  | "refused"
  | "held";

export interface ClientOptions {
  readonly author: Author;
  /** Decides the outcome of each write. */
  readonly fateOf: (write: WriteCall) => WriteOutcome;
  /** Returns the one-way latency in milliseconds. */
  readonly latency: () => number;
  /** Called before each write is committed, with the time by which it was delayed. */
  readonly onWrite: (write: WriteCall, lateMillis: number) => void;
  readonly alive: () => boolean;
}

export interface WriteCall {
  readonly author: Author;
  readonly verb: "create" | "apply" | "patch" | "delete" | "replace";
  readonly ref: ObjectRef;
  readonly subresource: string | undefined;
  readonly body: unknown;
  /** If set, nothing is stored. */
  readonly dryRun?: "All" | undefined;
}

type ClientWriteOptions = Parameters<KubeClient["create"]>[2];

/** Creates the operator's client for the simulated API server, which injects latency and failures. */
export function createSimClient(api: ApiServer, timeline: Timeline, options: ClientOptions): KubeClient {
  const applyWrite = (call: WriteCall, commit: () => StoredObject | undefined, lateMillis: number) => {
    if (call.dryRun) return api.dryRun(commit);
    options.onWrite(call, lateMillis);
    return commit();
  };
  const write = async (call: WriteCall, commit: () => StoredObject | undefined): Promise<StoredObject | undefined> => {
    requireAlive(options);
    const what = `${call.verb} ${call.ref.resource.plural}/${call.ref.name}`;
    const outcome = options.fateOf(call);
    await timeline.sleep(options.latency());
    requireAlive(options);
    if (outcome === "crash-before") throw new OperatorCrash(what);
    if (outcome === "not-sent")
      throw new TransportError(what, Object.assign(new Error("refused"), { code: "ECONNREFUSED" }));
    if (outcome === "conflict") throw apiError(what, 409, { reason: "Conflict", message: "made up" });
    if (outcome === "unavailable") throw apiError(what, 503, { reason: "ServiceUnavailable" });
    if (outcome === "refused") throw apiError(what, 403, { reason: "Forbidden", message: "exceeded quota: made up" });
    if (outcome === "throttled") throw apiError(what, 429, { reason: "TooManyRequests" });
    if (outcome === "held") {
      timeline.after(delayedRequestMillis, () => void applyDelayed(call, commit));
      await timeline.sleep(delayedRequestMillis / 2);
      throw new TransportError(what, Object.assign(new Error("no answer"), { code: "DEADLINE" }));
    }
    const result = translateRejection(what, () => applyWrite(call, commit, 0));
    if (outcome === "crash-after") throw new OperatorCrash(what);
    if (outcome === "response-lost")
      throw new TransportError(what, Object.assign(new Error("reset"), { code: "ECONNRESET" }));
    await timeline.sleep(options.latency());
    requireAlive(options);
    return result;
  };
  const applyDelayed = (call: WriteCall, commit: () => StoredObject | undefined) => {
    try {
      applyWrite(call, commit, delayedRequestMillis);
    } catch (error) {
      if (!(error instanceof ApiRejection)) throw error;
    }
  };
  const { author } = options;
  return {
    async get<T>(ref: ObjectRef) {
      requireAlive(options);
      await timeline.sleep(options.latency());
      const found = api.get(ref.resource, ref.name);
      if (!found) throw apiError(`get ${ref.name}`, 404, { reason: "NotFound" });
      return found as T;
    },
    // The caches provide all other lists. The operator lists only Events directly, and only the StatefulSet has any.
    async list<T>(resource: Resource, query?: { readonly fieldSelector?: string | undefined }) {
      requireAlive(options);
      await timeline.sleep(options.latency());
      return {
        metadata: {},
        items: (query?.fieldSelector?.includes("kind=StatefulSet") ? api.list(resource) : []) as T[],
      };
    },
    replace: () => Promise.reject(new Error("the operator replaces nothing")),
    async create<T>(ref: ObjectRef, body: object, { dryRun }: ClientWriteOptions) {
      const call: WriteCall = { author, verb: "create", ref, subresource: undefined, body, dryRun };
      return (await write(call, () => api.create(author, ref.resource, body as StoredObject))) as T;
    },
    async apply<T>(ref: ObjectRef, body: object, { subresource, dryRun }: ClientWriteOptions) {
      const call: WriteCall = { author, verb: "apply", ref, subresource, body, dryRun };
      return (await write(call, () => apply(api, author, ref, body as StoredObject, subresource))) as T;
    },
    async jsonPatch<T>(
      ref: ObjectRef,
      operations: Parameters<KubeClient["jsonPatch"]>[1],
      { dryRun }: ClientWriteOptions,
    ) {
      const call: WriteCall = { author, verb: "patch", ref, subresource: undefined, body: operations, dryRun };
      return (await write(call, () => api.patch(author, ref.resource, ref.name, operations))) as T;
    },
    async delete(ref, how = {}) {
      const call: WriteCall = { author, verb: "delete", ref, subresource: undefined, body: how };
      await write(call, () => {
        api.delete(author, ref.resource, ref.name, how);
        return undefined;
      });
    },
    stream: () => {
      throw new Error("caches of the simulation are fed without a watch");
    },
  } as KubeClient;
}

function requireAlive(options: ClientOptions): void {
  if (!options.alive()) throw new OperatorCrash("this process has ended");
}

/** Server-side apply for a field manager that owns all fields it applies, so the given fields are replaced. */
function apply(
  api: ApiServer,
  author: Author,
  ref: ObjectRef,
  body: StoredObject,
  subresource: string | undefined,
): StoredObject {
  const before = api.get(ref.resource, ref.name);
  if (subresource === "status") {
    if (!before) throw new ApiRejection(404, "NotFound", `${ref.name} not found`);
    requireSameUid(before, body);
    const status = JSON.parse(JSON.stringify(body.status ?? {})) as Record<string, unknown>;
    return api.change(author, ref.resource, ref.name, (object) => ({ ...object, status })) ?? before;
  }
  if (!before) {
    if (body.metadata.uid !== undefined) throw new ApiRejection(409, "Conflict", "uid of an object that is gone");
    return api.create(author, ref.resource, body);
  }
  requireSameUid(before, body);
  const { resourceVersion } = body.metadata;
  if (resourceVersion !== undefined && resourceVersion !== before.metadata.resourceVersion) {
    throw new ApiRejection(409, "Conflict", "the object has been modified");
  }
  const labels = { ...before.metadata.labels, ...body.metadata.labels };
  const annotations = { ...before.metadata.annotations, ...body.metadata.annotations };
  // Only a PVC gains or loses its owner through an apply.
  const { ownerReferences } = (ref.resource === resources.persistentVolumeClaims ? body : before).metadata;
  return (
    api.change(author, ref.resource, ref.name, ({ metadata: { ownerReferences: _, ...metadata }, ...object }) => ({
      ...object,
      ...(body.spec && { spec: body.spec }),
      ...("data" in body && { data: body.data }),
      metadata: { ...metadata, labels, annotations, ...(ownerReferences && { ownerReferences }) },
    })) ?? before
  );
}

function requireSameUid(before: StoredObject, body: StoredObject): void {
  if (body.metadata.uid === undefined || body.metadata.uid === before.metadata.uid) return;
  throw new ApiRejection(409, "Conflict", `uid ${before.metadata.uid} is not ${body.metadata.uid}`);
}

function translateRejection<T>(what: string, commit: () => T): T {
  try {
    return commit();
  } catch (error) {
    if (error instanceof ApiRejection)
      throw apiError(what, error.status, { reason: error.reason, message: error.message });
    throw error;
  }
}
