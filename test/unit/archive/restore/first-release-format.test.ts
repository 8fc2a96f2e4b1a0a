import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { encodeManifest, manifestDigest } from "../../../../src/archive/format/manifest.ts";
import { listGenerations } from "../../../../src/archive/volume/generation-directories.ts";
import { openGeneration } from "../../../../src/archive/volume/verified-generations.ts";
import { FakeCluster } from "../fake-cluster.ts";
import { restoreCluster } from "../save-restore-fixture.ts";

/** The first release (f63df2d) wrote these archives from real clusters, each with one job and a map of 200 entries. */
const archives = join(import.meta.dirname, "../../../fixtures/archives");

describe.each(readdirSync(archives))("an archive of engine %s in the first released format", (version) => {
  const volume = { directory: join(archives, version), owner: { namespace: "shop", name: "orders" } };

  test("is verified and restored", async () => {
    const [found] = await listGenerations(volume.directory);
    if (found?.content.kind !== "complete") throw new Error("no archive");
    const { digest, manifest } = found.content;
    const archive = await openGeneration(volume, { ...found, digest });
    const cluster = new FakeCluster("new");
    cluster.view = { ...cluster.view, engineVersion: version };
    await restoreCluster(cluster, archive);
    expect(cluster.map("orders").size).toBe(200);
    expect([...cluster.jobs.values()]).toEqual(["SUSPENDED"]);
    // A manifest that uses no newer features still encodes to the same bytes.
    expect(manifestDigest(encodeManifest(manifest))).toBe(digest);
  });
});

test("there is a fixture for every tested engine version", () => {
  expect(readdirSync(archives).sort()).toEqual(["4.5.4", "5.5.0", "5.7.0"]);
});
