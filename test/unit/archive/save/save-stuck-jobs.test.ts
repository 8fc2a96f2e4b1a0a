import { expect, test } from "vitest";
import { copyFrom } from "../../../../src/archive/save/copy-quiesced-cluster.ts";
import { createGeneration } from "../../../../src/archive/volume/generation-directories.ts";
import { executionRecord, type FakeCluster } from "../fake-cluster.ts";
import {
  runningJobId,
  sampleEntries,
  saveRequest,
  stoppedCluster,
  suspendedJobId,
  temporaryVolume,
} from "../save-restore-fixture.ts";

/**
 * Saves a cluster that is being deleted and whose job `runningJobId` cannot be suspended. Calls `duringCopy` as soon as
 * entries have been copied.
 */
async function saveWithStuckJob(duringCopy: (cluster: FakeCluster) => void) {
  using volume = temporaryVolume();
  const cluster = stoppedCluster();
  cluster.view = { ...cluster.view, state: "NO_MIGRATION" };
  cluster.jobs.set(runningJobId, "COMPLETING");
  cluster.structures.hold({ kind: "list", name: "totals" }, ["1"]);
  const onProgress = ({ entries }: { entries: number }) => void (entries > 0 && duringCopy(cluster));
  const request = saveRequest({ busy: [runningJobId], clients: "Any", onProgress });
  return await copyFrom(cluster.open(), request, await createGeneration(volume.path));
}

test("saves all jobs although a stuck job writes to maps and other structures during the copy", async () => {
  const { jobs, structures } = await saveWithStuckJob((cluster) => {
    cluster.put("orders", sampleEntries(1, 1_000_000));
    cluster.structures.hold({ kind: "list", name: "totals" }, ["1", "2"]);
  });
  expect(jobs.map(({ id }) => id)).toEqual([runningJobId, suspendedJobId]);
  expect(structures).toMatchObject([{ kind: "list", name: "totals" }]);
});

test.each([
  ["the busy job", runningJobId],
  ["a suspended job that the user has resumed", suspendedJobId],
])("refuses the save when a job completes a snapshot during the copy: %s", async (_, id) => {
  const copy = saveWithStuckJob((cluster) => cluster.put("__jet.executionRecords", [executionRecord(id, 6, 20)]));
  await expect(copy).rejects.toMatchObject({ reason: "ContentChanged" });
});
