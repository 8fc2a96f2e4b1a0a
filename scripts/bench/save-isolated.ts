/** The part of `npm run bench -- save` that runs in its own network namespace. Its only argument is the task as JSON. */

import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { run } from "../../test/cluster/run.ts";
import { clusterName } from "../../test/integration/engine/members.ts";
import { runArchiveJob } from "./archive-job.ts";
import { network, startBenchCluster } from "./bench-cluster.ts";
import { evictFromPageCache, readPlainFile, writePlainFile } from "./plain-file.ts";
import type { SaveBenchmark } from "./save.ts";
import { fill, readContent, type Workload } from "./save-workload.ts";

const { directory, against, rounds, workloads } = JSON.parse(process.argv[2] ?? "") as SaveBenchmark;
const sides = ["earlier", "current"] as const;
type Side = (typeof sides)[number];
type Round = Record<"save" | "restore" | "both" | "restoreCpu" | "plain", number>;

const targetNetwork = "10.78.0";
for (const each of [network, targetNetwork]) await run(["ip", "address", "add", `${each}.1/24`, "dev", "lo"]);
await using source = await startBenchCluster(1);
await using target = await startBenchCluster(1, [], targetNetwork);

async function measure(side: Side, workload: Workload, content: number): Promise<Round> {
  await target.clear();
  await Promise.all([source.rest(), target.rest()]);
  const paths = { program: join(directory, side), volume: mkdtempSync(join(directory, "volume-")) };
  const task = { nonce: "0123456789abcdef", clusterName, size: 1, mapStores: {} };
  const saved = await runArchiveJob({ ...task, kind: "save", members: source.hosts }, paths);
  if (saved.dropped) throw new Error(`the save is incomplete: ${JSON.stringify(saved)}`);
  const files = readdirSync(paths.volume, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  evictFromPageCache(files.map(({ parentPath, name }) => join(parentPath, name)));
  const { generation, digest } = saved;
  const restored = await runArchiveJob({ ...task, kind: "restore", members: target.hosts, generation, digest }, paths);
  if ((await readContent(target.hosts, workload)) !== content)
    throw new Error(`the ${side} program restored other content`);
  const file = join(paths.volume, "plain");
  const plain = (await writePlainFile(file, saved.bytes)) + (await readPlainFile(file));
  rmSync(paths.volume, { recursive: true });
  return {
    save: saved.millis,
    restore: restored.millis,
    both: saved.millis + restored.millis,
    restoreCpu: restored.cpuMillis,
    plain,
  };
}

async function compare(workload: Workload): Promise<void> {
  await source.clear();
  await fill(source.hosts, workload);
  const content = await readContent(source.hosts, workload);
  await source.changeState("PASSIVE");
  // The first round only warms up the members.
  for (const side of sides) await measure(side, workload, content);
  const results: Record<Side, Round[]> = { earlier: [], current: [] };
  for (let round = 0; round < rounds; round++) {
    for (const side of round % 2 === 0 ? sides : sides.toReversed())
      results[side].push(await measure(side, workload, content));
  }
  await source.changeState("ACTIVE");
  const median = (side: Side, field: keyof Round) =>
    Math.round(
      results[side].map((each) => each[field]).toSorted((a, b) => a - b)[Math.floor(rounds / 2)] ?? Number.NaN,
    );
  const cells = (["save", "restore", "both", "restoreCpu"] as const).map((field) => {
    const [now, before] = [median("current", field), median("earlier", field)];
    return `${now} / ${before} = ${(now / before).toFixed(2)}`;
  });
  const name = `${workload.entries} × ${workload.valueBytes} B${workload.expires ? ", expiring" : ""}`;
  console.log(`| ${name} | ${cells.join(" | ")} | ${median("current", "plain")} |`);
}

console.log(
  `This checkout / ${against}, in milliseconds. One member with this checkout's agent, medians of ${rounds} rounds.\n`,
);
console.log(
  "| Entries | Save | Restore | Both | The pod's CPU time in the restore | Writing and reading a plain file |",
);
console.log("|---|---|---|---|---|---|");
for (const workload of workloads) await compare(workload);
