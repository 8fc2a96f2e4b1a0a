/** Runs the same job in turns on two members, of which one measures the lag. Its argument is the number of rounds. */

import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { podOrLoopbackAddresses } from "../../src/engine/allowed-address-policy.ts";
import { createJobLoadClient } from "../../src/engine/metrics/job-load-client.ts";
import type { TestCluster } from "../../test/integration/engine/members.ts";
import { startCluster } from "../../test/integration/engine/members.ts";
import { kafkaJobsClassPath, startLocalKafka } from "../../test/integration/kafka/local-kafka.ts";

const records = 20_000_000;
const batch = 2_000_000;
const client = createJobLoadClient({ addresses: podOrLoopbackAddresses() });
const classPath = await kafkaJobsClassPath();

const start = (network: string, option: string) =>
  startCluster({ version: "5.7.0", size: 1, heap: "1g", network, classPath, javaOptions: [option] });

async function readSource({ members: [member], name }: TestCluster, id: string) {
  const answer =
    member && (await client.sample({ address: member.address, clusterName: name }, id, AbortSignal.timeout(30_000)));
  const source = answer?.known ? answer.value?.processors.find(({ vertex }) => vertex === "input") : undefined;
  const count = source?.emitted.get(0) ?? 0;
  if (!source || count >= records) throw new Error("the job has no metrics, or has read the whole topic");
  return { ...source, count };
}

/** One record for each poll is the worst case, because each poll takes the lock under which the agent reads positions. */
async function measureRate(cluster: TestCluster) {
  const id = (await cluster.members[0]?.command("kafka read orders 0 0 max.poll.records=1")) ?? "";
  await sleep(12_000);
  const first = await readSource(cluster, id);
  await sleep(15_000);
  const last = await readSource(cluster, id);
  await cluster.members[0]?.command("kafka cancel");
  return {
    rate: Math.round((1_000 * (last.count - first.count)) / (last.collectedAt - first.collectedAt)),
    lag: last.kafkaLag,
  };
}

using _kafka = await startLocalKafka();
await using measured = await start("127.0.1", "-Djetoperator.kafkaLag=true");
await using baseline = await start("127.0.2", "-Djetoperator.kafkaLag=false");
await measured.members[0]?.command("kafka create orders 8");
// Both members write, so that the compiler has seen the same code in each.
for (let written = 0; written < records; written += 2 * batch)
  await Promise.all([measured, baseline].map(({ members }) => members[0]?.command(`kafka write orders ${batch} text`)));
const rounds = [];
while (rounds.length < Number(process.argv[2])) {
  const on = await measureRate(measured);
  const off = await measureRate(baseline);
  if (on.lag === undefined || off.lag !== undefined) throw new Error("only the first member must measure the lag");
  rounds.push({ "records/s with": on.rate, without: off.rate, ratio: Number((on.rate / off.rate).toFixed(3)) });
}
console.table(rounds);
