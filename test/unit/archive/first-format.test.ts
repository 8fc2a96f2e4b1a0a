import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { encodeManifest, manifestDigest } from "../../../src/archive/format/manifest.ts";
import { openGeneration } from "../../../src/archive/volume/generation-lifecycle.ts";
import { listGenerations } from "../../../src/archive/volume/generations.ts";
import { load } from "./archive-fixture.ts";
import { FakeCluster } from "./fake-cluster.ts";

/** Written by f63df2d from real clusters of these versions, with a map of 200 entries and one job. */
const archives = join(import.meta.dirname, "../../fixtures/archives");

describe.each(readdirSync(archives))("an archive of %s from the first released format", (version) => {
  const volume = { directory: join(archives, version), owner: { namespace: "shop", name: "orders" } };

  test("is verified and restored", async () => {
    const [found] = await listGenerations(volume.directory);
    if (found?.content.kind !== "complete") throw new Error("no archive");
    const { digest, manifest } = found.content;
    const archive = await openGeneration(volume, { ...found, digest });
    const cluster = new FakeCluster("new");
    cluster.sight = { ...cluster.sight, engineVersion: version };
    await load(cluster, archive);
    expect(cluster.map("orders").size).toBe(200);
    expect([...cluster.jobs.values()]).toEqual(["SUSPENDED"]);
    // What holds no more than that is written as it was then.
    expect(manifestDigest(encodeManifest(manifest))).toBe(digest);
  });
});

test("there is one of each engine that is tested", () => {
  expect(readdirSync(archives).sort()).toEqual(["4.5.4", "5.5.0", "5.7.0"]);
});
