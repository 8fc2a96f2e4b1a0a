import { expect, test } from "vitest";
import { copyFrom } from "../../../src/archive/save/save.ts";
import { createGeneration } from "../../../src/archive/volume/generations.ts";
import { copyRequest, ran, rested, someEntries, stoppedCluster, temporaryVolume } from "./archive-fixture.ts";
import { executionRecord, type FakeCluster } from "./fake-cluster.ts";

/** Copies a cluster whose job `ran` does not come to rest, in a deletion, and does this as soon as entries are copied. */
async function copyBeside(meanwhile: (cluster: FakeCluster) => void) {
  using volume = temporaryVolume();
  const cluster = stoppedCluster();
  cluster.sight = { ...cluster.sight, state: "NO_MIGRATION" };
  cluster.jobs.set(ran, "COMPLETING");
  cluster.structures.hold({ kind: "list", name: "totals" }, ["1"]);
  const onProgress = ({ entries }: { entries: number }) => void (entries > 0 && meanwhile(cluster));
  const request = copyRequest({ busy: [ran], clients: "Any", onProgress });
  return await copyFrom(cluster.open(), request, await createGeneration(volume.path));
}

test("what a busy job writes meanwhile, into maps and all other structures, costs the others nothing", async () => {
  const { jobs, structures } = await copyBeside((cluster) => {
    cluster.put("orders", someEntries(1, 1_000_000));
    cluster.structures.hold({ kind: "list", name: "totals" }, ["1", "2"]);
  });
  expect(jobs.map(({ id }) => id)).toEqual([ran, rested]);
  expect(structures).toMatchObject([{ kind: "list", name: "totals" }]);
});

test.each([
  ["the busy one", ran],
  ["one that had come to rest, and that somebody has let go on", rested],
])("a job that takes a snapshot meanwhile is not copied in two halves: %s", async (_, id) => {
  const copy = copyBeside((cluster) => cluster.put("__jet.executionRecords", [executionRecord(id, 6, 20)]));
  await expect(copy).rejects.toMatchObject({ reason: "ContentChanged" });
});
