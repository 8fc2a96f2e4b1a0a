import type { KubeClient } from "./client.ts";
import type { CallOptions } from "./send-with-retries.ts";

/**
 * Wraps a client so that writes are sent only while `mayWrite` returns true. It is checked immediately before each
 * attempt is sent.
 * @throws NotLeaderError instead of sending the write.
 */
export function guardWrites(client: KubeClient, mayWrite: () => boolean): KubeClient {
  const guarded = (call: CallOptions = {}): CallOptions => ({ ...call, mayWrite });
  return {
    get: (ref, call) => client.get(ref, call),
    list: (resource, query, call) => client.list(resource, query, call),
    stream: (resource, query, options) => client.stream(resource, query, options),
    create: (ref, body, write, call) => client.create(ref, body, write, guarded(call)),
    replace: (ref, body, write, call) => client.replace(ref, body, write, guarded(call)),
    apply: (ref, body, write, call) => client.apply(ref, body, write, guarded(call)),
    jsonPatch: (ref, operations, write, call) => client.jsonPatch(ref, operations, write, guarded(call)),
    delete: (ref, options, call) => client.delete(ref, options, guarded(call)),
  };
}
