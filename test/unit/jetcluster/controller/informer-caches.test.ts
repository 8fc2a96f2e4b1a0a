import { expect, test } from "vitest";
import { allCaches, createCaches, unreadableKinds } from "../../../../src/jetcluster/controller/informer-caches.ts";
import type { KubeClient } from "../../../../src/kube/client/client.ts";
import { apiError } from "../../../../src/kube/errors.ts";
import { createSharedInformers } from "../../../../src/runtime/shared-informers.ts";
import { scriptedWatches } from "../../kube/fake-client.ts";
import { settle } from "../../kube/manual-clock.ts";

/**
 * Runs the caches without permission to list one resource. Returns whether they synced and which kinds are unreadable.
 */
async function runWithoutPermission(forbidden: string, namespaces: readonly string[] | undefined) {
  const { client } = scriptedWatches(async () => ({ metadata: { resourceVersion: "1" }, items: [] }));
  const list = (async (resource, ...more) => {
    if (resource.plural === forbidden) throw apiError("list", 403, { reason: "Forbidden" });
    return await client.list(resource, ...more);
  }) as KubeClient["list"];
  const informers = createSharedInformers({ client: { ...client, list }, namespaces });
  const caches = createCaches({ informers, onChange: () => {} });
  const stop = new AbortController();
  const running = allCaches(caches).map((cache) => cache.run(stop.signal));
  await settle();
  const found = {
    begins: allCaches(caches).every(({ hasSynced }) => hasSynced),
    unread: unreadableKinds(caches, "shop"),
  };
  stop.abort();
  await Promise.allSettled(running);
  return found;
}

test.each([
  ["the whole cluster", undefined],
  ["one namespace", ["shop"]],
])("an operator that watches %s still starts with RBAC rules that predate scheduled backups", async (_, namespaces) => {
  expect(await runWithoutPermission("cronjobs", namespaces)).toEqual({ begins: true, unread: [] });
  expect(await runWithoutPermission("jobs", namespaces)).toEqual({ begins: false, unread: ["jobs"] });
});
