import { expect, test } from "vitest";
import { noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { moveWorkloads } from "./move-workloads.ts";
import { runSchedule } from "./schedule.ts";
import { firstSeed } from "./settings.ts";
import { workloads } from "./workloads.ts";

async function run(name: string) {
  const workload = [...workloads, ...moveWorkloads].find((each) => each.name === name);
  if (!workload) throw new RangeError(`no workload is named "${name}"`);
  const { violation, cluster } = await runSchedule(workload, { seed: firstSeed, faults: noFaults, invariants });
  expect(violation).toBeUndefined();
  return cluster?.status;
}

test.each([
  "form three",
  "ledger removed",
  "annotations removed",
  "StatefulSet orphaned, status cleared",
  "StatefulSet deleted, the loss acknowledged",
  "archive: deleted and recreated",
  "bucket: a new cluster of another size",
])("the members have the default resources after: %s", async (name) => {
  const status = await run(name);
  const resources = { requests: { memory: "2Gi", cpu: "100m" }, limits: { memory: "2Gi" } };
  expect(status?.inEffect?.resources).toEqual(resources);
  expect(status?.pendingTemplate).toBeUndefined();
});
