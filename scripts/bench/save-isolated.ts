/** The part of `npm run bench -- save` that runs in its own network namespace. Its only argument is the task as JSON. */

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { run } from "../../test/cluster/run.ts";
import { clusterName } from "../../test/integration/engine/members.ts";
import { membersAt, runArchiveJob } from "./archive-job.ts";
import { network, startBenchCluster } from "./bench-cluster.ts";
import { evictFromPageCache, readPlainFile, writePlainFile } from "./plain-file.ts";
import type { SaveBenchmark } from "./save.ts";
import { type Filled, fill, readContent, type Workload } from "./save-workload.ts";
import { checkAndRemoveSmallMaps, fillSmallMaps } from "./small-maps.ts";

const settings = JSON.parse(process.argv[2] ?? "") as SaveBenchmark;
const { directory, against, rounds, workloads, members, cpus, threadPercent, volumeMegabytes } = settings;
const sides = ["earlier", "current"] as const;
type Side = (typeof sides)[number];
const compared = ["save", "restore", "both", "saveCpu", "restoreCpu", "peakMegabytes", "heapMegabytes"] as const;
type Measurement = (typeof compared)[number] | "plain" | "readPercent";
type Round = Record<Measurement, number> & { readonly limits: string };

type SmallMaps = { readonly maps: number };

const cpuController = "/sys/fs/cgroup/cpu";
if (threadPercent !== undefined && !existsSync(join(cpuController, "cpu.cfs_quota_us")))
  throw new Error("--thread-percent needs root and the CPU controller of cgroup v1");
const group = join(cpuController, `jet-bench-${process.pid}`);
const imitation = {
  ...{ module: join(directory, "imitated-pod.mjs"), report: join(directory, "bytes-read"), cpus },
  quota: threadPercent === undefined ? undefined : { percent: threadPercent, group },
  volumeBytesPerSecond: volumeMegabytes && 1e6 * volumeMegabytes,
};
process.on("exit", () => {
  if (!existsSync(group)) return;
  for (const each of readdirSync(group, { withFileTypes: true }))
    if (each.isDirectory()) rmdirSync(join(group, each.name));
  rmdirSync(group);
});

const targetNetwork = "10.78.0";
for (const each of [network, targetNetwork]) await run(["ip", "address", "add", `${each}.1/24`, "dev", "lo"]);
const heapMebibytes = members === 1 ? 4_096 : 1_024;
const heap = `${heapMebibytes}m`;
// This is the default. At the tests' interval of one second, a member with a thousand maps is never idle.
const javaOptions = ["-Dhazelcast.metrics.collection.frequency=5"];
await using source = await startBenchCluster(members, [], network, heap, javaOptions);
await using target = await startBenchCluster(members, [], targetNetwork, heap, javaOptions);

async function measure(
  side: Side,
  workload: Filled & SmallMaps,
  content: number,
  purpose: "WarmUp" | "Measure",
): Promise<Round> {
  await target.clear();
  await Promise.all([source.rest(), target.rest()]);
  const volume = mkdtempSync(join(directory, "volume-"));
  const paths = {
    program: join(directory, side),
    node: side === "earlier" ? settings.earlierNode : undefined,
    volume,
    ...(purpose === "Measure" && { imitation }),
  };
  const task = { nonce: "0123456789abcdef", clusterName, size: members };
  const saved = await runArchiveJob({ ...task, kind: "save", members: membersAt(source.hosts) }, paths);
  if (saved.dropped) throw new Error(`the save is incomplete: ${JSON.stringify(saved)}`);
  const files = readdirSync(paths.volume, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  evictFromPageCache(files.map(({ parentPath, name }) => join(parentPath, name)));
  const { generation, digest } = saved;
  const restored = await runArchiveJob(
    { ...task, kind: "restore", members: membersAt(target.hosts), generation, digest },
    paths,
  );
  const heapShare = Number(await target.command("liveHeapShare"));
  if ((await readContent(target.hosts, workload)) !== content)
    throw new Error(`the ${side} program restored other content`);
  await checkAndRemoveSmallMaps(target.hosts, workload.maps);
  const file = join(paths.volume, "plain");
  const onDisk = (await writePlainFile(file, saved.bytes)) + (await readPlainFile(file));
  const plain = Math.max(onDisk, (2_000 * saved.storedBytes) / (imitation.volumeBytesPerSecond ?? Infinity));
  rmSync(paths.volume, { recursive: true });
  return {
    save: saved.millis,
    restore: restored.millis,
    both: saved.millis + restored.millis,
    restoreCpu: restored.cpuMillis,
    saveCpu: saved.cpuMillis,
    peakMegabytes: Math.max(saved.peakBytes, restored.peakBytes) / 1e6,
    heapMegabytes: (heapShare * heapMebibytes * 2 ** 20) / 1e6,
    readPercent: purpose === "Measure" ? (100 * Number(readFileSync(imitation.report, "utf8"))) / saved.storedBytes : 0,
    plain,
    limits: `${saved.lanes}: ${[saved, restored].map(({ limitedBy }) => limitedBy?.split(":")[0]).join(", ")}`,
  };
}

async function compare(requested: Workload & SmallMaps): Promise<void> {
  await source.clear();
  const workload = { ...requested, filledAt: Date.now() };
  await fill(source.hosts, workload);
  const content = await readContent(source.hosts, workload);
  await source.changeState("PASSIVE");
  // The first round only warms up the members.
  for (const side of sides) await measure(side, workload, content, "WarmUp");
  const results: Record<Side, Round[]> = { earlier: [], current: [] };
  for (let round = 0; round < rounds; round++) {
    for (const side of round % 2 === 0 ? sides : sides.toReversed())
      results[side].push(await measure(side, workload, content, "Measure"));
  }
  await source.changeState("ACTIVE");
  const median = (side: Side, field: Measurement) =>
    Math.round(
      results[side].map((each) => each[field]).toSorted((a, b) => a - b)[Math.floor(rounds / 2)] ?? Number.NaN,
    );
  const cells = compared.map((field) => {
    const [now, before] = [median("current", field), median("earlier", field)];
    return `${now} / ${before} = ${(now / before).toFixed(2)}`;
  });
  const name = `${workload.entries} × ${workload.valueBytes} B${workload.expires ? ", expiring" : ""}`;
  const own = [median("current", "readPercent") / 100, median("current", "plain"), results.current.at(-1)?.limits];
  console.log(`| ${[name, workload.maps, ...cells, ...own].join(" | ")} |`);
}

console.log(
  `This checkout / ${against}, in milliseconds. Clusters of ${members} with this checkout's agent, medians of ${rounds} rounds.\n`,
);
const columns = [
  ...[
    "Entries",
    "Small maps",
    "Save",
    "Restore",
    "Both",
    "The pod's CPU time in the save",
    "In the restore",
    "Peak memory, MB",
  ],
  "A member's live heap after the restore, MB",
  ...["Bytes that the restore reads for each stored one", "Writing and reading a plain file", "Lanes and limits"],
];
console.log(`| ${columns.join(" | ")} |\n|${"---|".repeat(columns.length)}`);
for (const maps of settings.maps) {
  await fillSmallMaps(source.hosts, maps);
  for (const workload of workloads) await compare({ ...workload, maps });
}
