import { createHash } from "node:crypto";
import { type KubeObject, keyOf } from "../resource-types.ts";
import type { KubeClient, ObjectRef } from "./client.ts";
import { type FullyOwnedPaths, ownedFieldsDiffer } from "./compare-owned-fields.ts";
import type { CallOptions } from "./send-with-retries.ts";

interface ApplyRequest {
  readonly ref: ObjectRef;
  /** The complete desired object. Omitting a field gives up its ownership. */
  readonly desired: KubeObject;
  /** The live object, or undefined if it must be created. */
  readonly live: KubeObject | undefined;
  /** The paths that the operator owns entirely. See `ownedFieldsDiffer`. */
  readonly whole?: FullyOwnedPaths;
}

export interface Applier {
  /**
   * Creates or updates the object if necessary.
   * @returns the written object, or undefined if no write was needed.
   * @throws the errors of src/kube/errors.ts, including ConflictError if the object should be created but its name
   * exists.
   */
  ensure(request: ApplyRequest, call?: CallOptions): Promise<KubeObject | undefined>;
}

/**
 * A resourceVersion that no object ever has. With it, the API server creates an absent object but rejects a change to
 * an existing one. No prior read is needed, and a foreign object with the same name is never taken over.
 */
const createOnlyVersion = "1";

/** How many objects to remember that still differed after an apply. Applying them again would not help. */
const maxIneffectiveApplies = 10_000;

/**
 * Creates an applier that sends a server-side apply only if it would change something. Fields that the API server
 * rewrites, or that another manager adds and server-side apply cannot remove, would differ forever. The same desired
 * object is therefore not sent again for the resourceVersion that it produced. A cluster in steady state causes no
 * writes, whatever the API server does to the fields.
 */
export function createApplier(client: KubeClient, fieldManager: string): Applier {
  const ineffectiveApplies = new Map<string, string>();
  return {
    async ensure({ ref, desired, live, whole = [] }, call) {
      if (live && !ownedFieldsDiffer(desired, live, whole)) return undefined;
      const key = `${ref.resource.plural}/${keyOf(desired)}`;
      const attemptKey = ({ metadata }: KubeObject) => `${metadata.resourceVersion} ${hashJson(desired)}`;
      if (live && ineffectiveApplies.has(key) && ineffectiveApplies.get(key) === attemptKey(live)) return undefined;
      const metadata = { ...desired.metadata, ...(!live && { resourceVersion: createOnlyVersion }) };
      const written = await client.apply<KubeObject>(
        ref,
        { ...desired, metadata },
        { fieldManager, force: true },
        call,
      );
      ineffectiveApplies.delete(key);
      if (ownedFieldsDiffer(desired, written, whole)) {
        ineffectiveApplies.set(key, attemptKey(written));
        const [oldest] = ineffectiveApplies.keys();
        if (ineffectiveApplies.size > maxIneffectiveApplies && oldest !== undefined) ineffectiveApplies.delete(oldest);
      }
      return written;
    },
  };
}

function hashJson(value: unknown): string {
  return createHash("sha256").update(JSON.stringify(value)).digest("base64");
}
