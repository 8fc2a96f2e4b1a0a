import { expect, test } from "vitest";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../../../src/api/jetjob/jet-job.ts";
import { jobRepairPhrase, manualRepairPhrase } from "../../../src/jetcluster/core/messages/recognized-phrases.ts";
import { withJobRepair } from "../../../src/views/job-repair.ts";
import { createCommandFormatter, withConnectionFlags } from "../../../src/views/suggested-commands.ts";

const cluster = { metadata: { namespace: "shop", name: "orders" } } as JetCluster;
const repair = "kubectl jet backup restore orders && kubectl patch jetjob a --patch='{}'";
const acknowledge = "kubectl annotate acknowledge-loss";
const job = (command: string, of = "orders") =>
  ({ metadata: { namespace: "shop" }, spec: { cluster: of }, status: { blockedBy: [{ command }] } }) as JetJob;
const jobs = [job(repair), job(repair, "other"), job("kubectl patch jetjob empty")];
const loss = (steps: string) => ({
  check: "StatePartlyLost",
  observed: "",
  remedy: `${jobRepairPhrase}, ${steps}`,
  command: acknowledge,
});

test.each([
  ["ends with the acknowledgment", acknowledge, `${repair} && ${acknowledge}`],
  ["keeps the copy for a job without a JetJob", `${manualRepairPhrase} restore it; ${acknowledge}`, repair],
  ["acknowledges nothing unless a loss is recorded", "restore it", repair],
])("the command repairs only this cluster's JetJobs, and %s", (_, steps, command) => {
  expect(withJobRepair(cluster, jobs, loss(steps)).command).toBe(command);
});

test("every step gets the user's connection flags", () => {
  const obstacle = withJobRepair(cluster, [job(repair), job(repair)], loss(acknowledge));
  const { command } = withConnectionFlags(createCommandFormatter(" --context=prod"), cluster, obstacle);
  expect(command?.match(/--context=prod/g)).toHaveLength(5);
});
