import { expect, test } from "vitest";
import { createJobControl, readSampleCounts, type SampleCount, waitForHigherCounts } from "../archive/jobs.ts";
import { sampleClasses } from "../archive/sample-classes.ts";
import { eventually } from "./eventually.ts";
import { startCluster } from "./members.ts";

/**
 * Verifies the remedy in docs/reference/troubleshooting.md (JobMoving) for a job step that waits for a response that never
 * arrives.
 */
const version = "5.7.0";
const blockAt = 2_000;

test("a job that cannot be suspended is unblocked by restarting the member where it blocks, and resumes from its state", async () => {
  const { jar, classPath } = await sampleClasses(version);
  await using cluster = await startCluster({ version, size: 2, partitions: 31, classPath });
  await createJobControl(cluster).safe(2);
  const settings = `name=stuck map=out protected=false rate=200 keys=10 snapshotMillis=200 blockAt=${blockAt}`;
  await cluster.members[0]!.command(`sample ${jar} true ${settings}`);
  const highestNumber = (all: ReadonlyMap<string, SampleCount>) =>
    Math.max(...[...all.values()].map(({ number }) => number));
  const before = await eventually(
    () => readSampleCounts(cluster, "out"),
    (all) => highestNumber(all) >= blockAt - 1,
  );
  await createJobControl(cluster).beginToSuspend("stuck");
  await createJobControl(cluster).reaches("stuck", "COMPLETING");
  await new Promise((resolve) => setTimeout(resolve, 5_000));
  expect(await createJobControl(cluster).statuses()).toEqual({ stuck: "COMPLETING" });
  // Nothing shows on which member the job blocks. Restart the members one at a time, and wait for all partition backups
  // in between.
  for (const old of [...cluster.members]) {
    await old.kill();
    cluster.members.splice(cluster.members.indexOf(old), 1);
    await cluster.add(old.address.host);
    await createJobControl(cluster).safe(2);
  }
  for (const [key, { origin, right }] of await waitForHigherCounts(cluster, "out", before)) {
    expect({ key, origin, right }).toEqual({ key, origin: before.get(key)?.origin, right: true });
  }
});
