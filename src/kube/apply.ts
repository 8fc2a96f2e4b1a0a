import { createHash } from "node:crypto";
import type { CallOptions, KubeClient, ObjectRef } from "./client.ts";
import { type KubeObject, keyOf } from "./objects.ts";
import { ownedFieldsDiffer, type WholePaths } from "./owned-fields.ts";

interface ApplyRequest {
  readonly ref: ObjectRef;
  /** The whole intent each time: a field left out is given up. */
  readonly desired: KubeObject;
  /** The object as it is. Undefined: it is to be made. */
  readonly live: KubeObject | undefined;
  /** Fields that are ours as a whole, see `ownedFieldsDiffer`. */
  readonly whole?: WholePaths;
}

export interface Applier {
  /**
   * @returns the object as written, undefined when nothing needed to be. @throws the errors of `errors.ts`; ConflictError where one is
   * to be made and there is one of its name.
   */
  ensure(request: ApplyRequest, call?: CallOptions): Promise<KubeObject | undefined>;
}

/**
 * No object ever has it: the API server makes what is absent, and refuses to change what is there. So nobody has to look before, and
 * nobody else's object of the name is taken over.
 */
const versionOfNone = "1";

/** Versions of applied objects that still differ from what we asked for: no use to ask again. */
const rememberedAtMost = 10_000;

/**
 * Server-side apply, sent only when it would change something. What the API server rewrites, or what another manager
 * adds and server-side apply cannot take away, would differ for ever: the same object is not sent again for the version
 * of the object that it made. So a cluster at rest causes no write, whatever the API server does to our fields.
 */
export function createApplier(client: KubeClient, fieldManager: string): Applier {
  const futile = new Map<string, string>();
  return {
    async ensure({ ref, desired, live, whole = [] }, call) {
      if (live && !ownedFieldsDiffer(desired, live, whole)) return undefined;
      const key = `${ref.resource.plural}/${keyOf(desired)}`;
      const attempt = ({ metadata }: KubeObject) => `${metadata.resourceVersion} ${hashOf(desired)}`;
      if (live && futile.has(key) && futile.get(key) === attempt(live)) return undefined;
      const metadata = { ...desired.metadata, ...(!live && { resourceVersion: versionOfNone }) };
      const written = await client.apply<KubeObject>(
        ref,
        { ...desired, metadata },
        { fieldManager, force: true },
        call,
      );
      futile.delete(key);
      if (ownedFieldsDiffer(desired, written, whole)) {
        futile.set(key, attempt(written));
        const [oldest] = futile.keys();
        if (futile.size > rememberedAtMost && oldest !== undefined) futile.delete(oldest);
      }
      return written;
    },
  };
}

function hashOf(value: unknown): string {
  return createHash("sha256").update(JSON.stringify(value)).digest("base64");
}
