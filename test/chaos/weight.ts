/** What only a weighted run has: data that takes a large part of the heaps, an SQL job, and the steps that need them. */

import { setTimeout as sleep } from "node:timers/promises";
import type { JetCluster } from "../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost } from "../cluster/cluster.ts";
import { until } from "../cluster/run.ts";
import { startClient } from "../e2e/support/clients/clients.ts";
import { testedJob } from "../e2e/support/jobs/jet-jobs.ts";
import { readMemberHealth } from "../e2e/support/members/health-sampler.ts";
import { signalMembers } from "../e2e/support/members/member-processes.ts";
import { patchSpec } from "./actions.ts";
import { clientLabels, type Environment } from "./environment.ts";
import { affected, chooseVictims, noMember } from "./faults.ts";
import type { StepRunner } from "./step-context.ts";

/** Fills almost half of each heap while one of three members is away, which the operator must still allow. */
const ballast = { entries: 7_000, length: 20_000 };
/** Together with the ballast, this fits into three members but not into one. */
const surplus = { entries: 8_000, length: 20_000 };

/** The statement passes through the ledger at each stop, with a character that JSON encoders write differently. */
const filteringSql = {
  mappings: ["CREATE OR REPLACE MAPPING nums TYPE IMap OPTIONS ('keyFormat' = 'bigint', 'valueFormat' = 'bigint')"],
  statement: "SINK INTO nums SELECT v, v FROM TABLE(generate_stream(1)) WHERE v > 5",
};

export async function addWeight(environment: Environment): Promise<Environment> {
  const { cluster, operator } = environment;
  const { name, namespace } = cluster;
  const engine = { clusterName: name, address: `${name}.${namespace}.svc.cluster.local:5701` };
  const client = await startClient(clusterHost, { namespace, name: "ballast", labels: clientLabels, engine });
  await client.waitConnected(180_000);
  const sqlJob = testedJob(cluster, "filter", () => operator);
  await sqlJob.apply({ sql: filteringSql });
  await client.fill("ballast", ballast);
  await sqlJob.ready();
  const countMissingBallast = () => client.differing("ballast", ballast);
  return { ...environment, weight: { sqlJob, client, countMissingBallast } };
}

/** Requests one member right after the data has grown, so an outdated measurement would allow the change. */
const scaleDownTooFar: StepRunner = async ({ environment: { cluster, weight, replicas } }) => {
  if (!weight) throw new Error("only a weighted run has too much data for one member");
  const findRefusal = ({ status }: JetCluster) => status?.blockedBy?.find(({ check }) => check === "NotEnoughMemory");
  const hasShrunk = ({ status }: JetCluster) => status?.replicas !== replicas;
  await weight.client.fill("surplus", surplus);
  await patchSpec(cluster, { replicas: 1 });
  try {
    const seen = await cluster.waitFor("a refusal", (now) => hasShrunk(now) || findRefusal(now) !== undefined, 180_000);
    if (hasShrunk(seen)) return { outcome: "Failed", detail: "the operator has begun a scale-down that does not fit" };
    return { outcome: "Done", detail: `refused, because ${findRefusal(seen)?.observed}` };
  } finally {
    await patchSpec(cluster, { replicas });
    await weight.client.fill("surplus", { ...surplus, length: 8 });
  }
};

/** Kills a second member while the others are still replacing the partition backups that the first one held. */
const killInSequence: StepRunner = async (context) => {
  const { cluster, replicas } = context.environment;
  const [first, second] = await chooseVictims(context, 2);
  if (!first || !second || !signalMembers([first], "SIGKILL")) return noMember;
  const hasNoticed = async () => (await readMemberHealth(cluster, second.metadata.name)).size < replicas || undefined;
  // The first member may be replaced so quickly that no request sees the smaller cluster.
  await until("the migration", hasNoticed, { timeoutMillis: 40_000, everyMillis: 100 }).catch(() => undefined);
  await sleep(context.step.choice * 50);
  return affected(signalMembers([second], "SIGKILL") ? [first, second] : [first], "killed in sequence");
};

export const weightedSteps = { scaleDownTooFar, killInSequence };
