/** Members start while DNS still returns the addresses of deleted pods. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { restartComponent } from "../../cluster/components.ts";
import { enableDnsCache } from "../../cluster/dns-cache.ts";
import { engineWithGetentRecipe, engineWithGetentRepository } from "../../images/engine-with-getent.ts";
import { cachedImage } from "../../images/image-cache.ts";
import { forceDeleteMembers } from "../support/archive/total-loss.ts";
import { smallSpec } from "../support/jobs/job-cluster.ts";
import { condition, testedCluster } from "../support/members/jet-clusters.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

const cluster = testedCluster("jet-e2e-dns-cache", "orders");
let operator: Release | undefined;
let disableCache: (() => Promise<void>) | undefined;

beforeAll(async () => {
  await up({}, console.log);
  disableCache = await enableDnsCache();
  operator = await installOperator({ name: "dns-cache", watches: [cluster.namespace] });
  await clusterHost.importImage((await cachedImage(await engineWithGetentRecipe(), console.log)).tar);
});
afterAll(async () => {
  await disableCache?.();
  await operator?.end();
});

test("replaced members wait for their addresses, and form one cluster without a merge", async () => {
  await cluster.apply({ ...smallSpec("5.7.0"), image: { repository: engineWithGetentRepository } });
  await cluster.ready(3);
  const [first] = await cluster.pods();
  // The restart empties the cache, so that the next answer stays in it for the full time.
  await restartComponent("coredns");
  const lookUp = () => cluster.kubectl("exec", "orders-0", "--", "getent", "ahosts", "orders-members").catch(String);
  await expect.poll(lookUp, { timeout: 120_000, interval: 1_000 }).toContain(first!.status.podIP);
  await forceDeleteMembers(cluster);
  await cluster.waitFor("the new cluster", (now) => condition(now, "StateLost")?.status === "True");
  for (const { metadata } of await cluster.pods()) {
    const log = await cluster.kubectl("logs", metadata.name);
    expect(log).toContain("until the DNS name orders-members has this pod's address");
    expect(log).toContain("size:3");
    expect(log).not.toContain("is MERGING");
  }
});
