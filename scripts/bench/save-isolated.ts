/** The part of `npm run bench -- save` that runs in its own network namespace. Its only argument is the task as JSON. */

import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { streamCounts } from "../../src/archive/job/concurrency-limits.ts";
import { run } from "../../test/cluster/run.ts";
import { clusterName } from "../../test/integration/engine/members.ts";
import { runArchiveJob } from "./archive-job.ts";
import { network, startBenchCluster } from "./bench-cluster.ts";
import type { SaveBenchmark } from "./save.ts";

const { directory, against, rounds, entries } = JSON.parse(process.argv[2] ?? "") as SaveBenchmark;
const valueBytes = 100;
const maxRatio = 1.1;
const sides = ["earlier", "current"] as const;
type Side = (typeof sides)[number];

await run(["ip", "address", "add", `${network}.1/24`, "dev", "lo"]);
await using cluster = await startBenchCluster(1);
await cluster.plainClient({
  kind: "write",
  by: "raw",
  streams: streamCounts.restore,
  valueBytes,
  first: 0,
  end: entries,
});
await cluster.changeState("PASSIVE");

async function measure(side: Side): Promise<number> {
  await cluster.rest();
  const paths = { program: join(directory, side), volume: mkdtempSync(join(directory, "volume-")) };
  const task = { nonce: "0123456789abcdef", clusterName, size: 1, members: cluster.hosts, mapStores: {} };
  const saved = await runArchiveJob({ ...task, kind: "save" }, paths);
  if (saved.entries < entries || saved.dropped) throw new Error(`the save is incomplete: ${JSON.stringify(saved)}`);
  rmSync(paths.volume, { recursive: true });
  return saved.millis;
}

// The first round only warms up the member.
for (const side of sides) await measure(side);
const millis: Record<Side, number[]> = { earlier: [], current: [] };
for (let round = 0; round < rounds; round++) {
  for (const side of round % 2 === 0 ? sides : sides.toReversed()) millis[side].push(await measure(side));
}

const median = (side: Side) => millis[side].toSorted((a, b) => a - b)[Math.floor(rounds / 2)] ?? Number.NaN;
console.log(
  `${entries} values of ${valueBytes} B, one member with this checkout's agent, medians of ${rounds} rounds.\n`,
);
console.log("| | save and verification, ms | all rounds |\n|---|---|---|");
for (const side of sides)
  console.log(`| ${side === "earlier" ? against : "this checkout"} | ${median(side)} | ${millis[side].join(", ")} |`);
const ratio = median("current") / median("earlier");
console.log(`\nRatio: ${ratio.toFixed(2)}. The target is at most ${maxRatio}.`);
process.exitCode = ratio <= maxRatio ? 0 : 1;
