/** The part of `npm run bench -- restore-map` that runs in its own network namespace. Its only argument is the task as JSON. */

import { randomBytes } from "node:crypto";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { run } from "../../test/cluster/run.ts";
import { clusterName } from "../../test/integration/engine/members.ts";
import { membersAt, runArchiveJob } from "./archive-job.ts";
import { network, startBenchCluster } from "./bench-cluster.ts";
import { entryBytes } from "./entries.ts";
import type { RestoreMapTask } from "./restore-map.ts";
import { fill, readContent } from "./save-workload.ts";

const task = JSON.parse(process.argv[2] ?? "") as RestoreMapTask;
const valueBytes = 1_000;

// Use pod-like addresses, because the code under test rejects loopback addresses.
await run(["ip", "address", "add", `${network}.1/24`, "dev", "lo"]);
await using cluster = await startBenchCluster(1);

console.log(
  `One member, values of ${valueBytes} B, with --replace.\n\n| MB in the map | entries | peak memory, MB | s |\n|---|---|---|---|`,
);
for (const megabytes of task.megabytes)
  for (const kind of ["permanent", "expiring"] as const) await measure(megabytes, kind);

async function measure(megabytes: number, kind: "permanent" | "expiring"): Promise<void> {
  const entries = Math.round((1e6 * megabytes) / entryBytes({ valueBytes }));
  const workload = { entries, valueBytes, expires: kind === "expiring", filledAt: Date.now() };
  await cluster.clear();
  await fill(cluster.hosts, workload);
  const content = await readContent(cluster.hosts, workload);
  const paths = { program: task.directory, volume: mkdtempSync(join(task.directory, "volume-")) };
  const nonce = randomBytes(8).toString("hex");
  const common = { nonce, clusterName, members: membersAt(cluster.hosts) };
  const { generation, digest, clusterId } = await runArchiveJob({ kind: "backup", ...common }, paths);
  const part = { part: "map", name: "bench", target: "bench", replace: true } as const;
  const restore = {
    kind: "restore-one",
    ...common,
    place: paths.volume,
    generation,
    digest,
    clusterId,
    ...part,
  } as const;
  for (let round = 0; round < task.rounds; round++) {
    await cluster.rest();
    const startedAt = performance.now();
    const { peakBytes } = await runArchiveJob(restore, paths);
    const seconds = ((performance.now() - startedAt) / 1_000).toFixed(1);
    console.log(`| ${megabytes} | ${kind} | ${Math.round(peakBytes / 1e6)} | ${seconds} |`);
    if ((await readContent(cluster.hosts, workload)) !== content)
      throw new Error("the restored map differs from the saved one");
  }
}
