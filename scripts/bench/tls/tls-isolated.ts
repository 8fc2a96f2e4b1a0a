/** The part of `npm run bench -- tls` that runs in its own network namespace. Its only argument is the task as JSON. */

import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { tlsVariables } from "../../../src/hazelcast/agent/tls-variables.ts";
import { run, until } from "../../../test/cluster/run.ts";
import { attachConsole, clusterName, engineClassPath } from "../../../test/integration/engine/members.ts";
import {
  clientUri,
  createAuthority,
  issue,
  memberUri,
  TlsDirectory,
  tlsJarPath,
} from "../../../test/integration/engine/tls-files.ts";
import { readTlsMetrics } from "../../../test/integration/engine/tls-probes.ts";
import { membersAt, runArchiveJob } from "../archive-job.ts";
import { engineVersion } from "../archive-results.ts";
import { type BenchCluster, network, startBenchCluster } from "../bench-cluster.ts";
import { fill, readContent, requireContent, type Workload } from "../save-workload.ts";
import type { TlsBenchmark } from "./tls.ts";

const { directory, rounds, millis, workloads } = JSON.parse(process.argv[2] ?? "") as TlsBenchmark;
type Transport = "plain" | "tls";
type Side = Transport | "encrypted";
interface Sample {
  readonly perSecond: number;
  /** The members' CPU time for each item, in any unit. */
  readonly cpu: number;
}

const authority = await createAuthority();
const clientPair = await issue(authority, clientUri("bench"));
const settings = { authorities: [authority], plainClients: true, clients: ["bench"] };
using memberFiles = new TlsDirectory().writePair(await issue(authority, memberUri));
using clientFiles = new TlsDirectory().writePair(clientPair).writeAuthorities([authority]);
using keys = new TlsDirectory().write({ key: randomBytes(32).toString("base64") });
memberFiles.writeSettings({ ...settings, mode: "Require" });

const sourceNetwork = "10.78.0";
for (const each of [network, sourceNetwork]) await run(["ip", "address", "add", `${each}.1/24`, "dev", "lo"]);
const classes = join(directory, "classes");
await using cluster = await startBenchCluster(2, [classes], network, "1500m", [memberFiles.agentOption]);
const classPath = [await engineClassPath(engineVersion), classes, tlsJarPath].join(":");
const loadArguments = [clusterName, cluster.hosts[0] ?? "", clientFiles.path, memberUri];
using load = spawn("java", ["-Xms512m", "-Xmx512m", "-cp", classPath, "TlsLoad", ...loadArguments]);
const answers = attachConsole(load);
await answers.next(120_000);

let current: Transport = "tls";

/** Both sides use the same JVMs, because the compiler's choices differ between two JVMs by as much as TLS costs. */
async function connectMembersWith(transport: Transport): Promise<void> {
  if (transport === current) return;
  const generation = memberFiles.writeSettings({ ...settings, mode: transport === "tls" ? "Require" : "Accept" });
  const reportOfAll = (matches: (metrics: Record<string, number>) => boolean) => async () => {
    const all = await Promise.all(
      cluster.members.map((each) => readTlsMetrics(each, { ca: authority.cert, ...clientPair })),
    );
    return all.every(matches) || undefined;
  };
  const polling = { timeoutMillis: 60_000, everyMillis: 200 };
  await until(
    "the new mode",
    reportOfAll(({ tlsGeneration }) => tlsGeneration === generation),
    polling,
  );
  if (transport === "plain") await cluster.command("disconnect");
  const isConnected = reportOfAll(({ tlsPlainMembers = 0 }) => tlsPlainMembers > 0 === (transport === "plain"));
  await until(`connections of the kind ${transport}`, isConnected, polling);
  current = transport;
}

async function runLoad(side: Side, work: string, duration: number): Promise<Sample> {
  const [cpuBefore, began] = [cluster.cpuMillis(), performance.now()];
  load.stdin.write(`${side} ${duration} ${work}\n`);
  const perSecond = Number(await answers.next(120_000));
  return { perSecond, cpu: (cluster.cpuMillis() - cpuBefore) / (perSecond * (performance.now() - began)) };
}

async function measureLoads(side: Side): Promise<Record<string, Sample>> {
  const samples: Record<string, Sample> = {};
  for (const [name, work] of Object.entries({
    "Writes of 1 kB": "1000",
    "Writes of 100 kB": "100000",
    "A job": "job",
  })) {
    // This lets the clients reconnect, and the buffers grow.
    await runLoad(side, work, Math.ceil(millis / 8));
    samples[name] = await runLoad(side, work, millis);
  }
  return samples;
}

async function saveAndRestore(
  source: BenchCluster,
  side: Side,
  { entries }: Workload,
  content: number,
): Promise<Sample> {
  const paths = {
    program: directory,
    volume: mkdtempSync(join(directory, "volume-")),
    ...(side === "encrypted" && { encryption: { directory: keys.path, key: "key" } }),
    ...(side === "tls" && {
      environment: { [tlsVariables.directory]: clientFiles.path, [tlsVariables.serverName]: "orders.shop.svc" },
    }),
  };
  const taskFor = ({ hosts }: BenchCluster) => ({
    nonce: "0123456789abcdef",
    clusterName,
    size: hosts.length,
    members: membersAt(hosts),
  });
  await cluster.clear();
  const cpuBefore = source.cpuMillis() + cluster.cpuMillis();
  const { generation, digest, ...saved } = await runArchiveJob({ ...taskFor(source), kind: "save" }, paths);
  const restored = await runArchiveJob({ ...taskFor(cluster), kind: "restore", generation, digest }, paths);
  const cpu = source.cpuMillis() + cluster.cpuMillis() - cpuBefore;
  await requireContent(cluster.hosts, content);
  rmSync(paths.volume, { recursive: true });
  return { perSecond: (1_000 * entries) / (saved.millis + restored.millis), cpu };
}

const quantile = (values: readonly number[], share: number) =>
  values.toSorted((a, b) => a - b)[Math.floor(share * values.length)] ?? Number.NaN;

/** Prints each side's results, divided by those of plain text in the same round. */
async function compare(sides: readonly Side[], warmUps: number, measure: typeof measureLoads): Promise<void> {
  const results: Partial<Record<Side, Record<string, Sample>>>[] = [];
  for (let round = -warmUps; round < rounds; round++) {
    if (round === 0) await cluster.rest();
    const result: (typeof results)[number] = {};
    for (const side of round % 2 === 0 ? sides : sides.toReversed()) {
      await connectMembersWith(side === "tls" ? "tls" : "plain");
      result[side] = await measure(side);
    }
    console.error(`round ${round}: ${JSON.stringify(result)}`);
    if (round >= 0) results.push(result);
  }
  for (const name of Object.keys(results[0]?.plain ?? {})) {
    const read = (side: Side, field: keyof Sample) => results.map((each) => each[side]?.[name]?.[field] ?? Number.NaN);
    const plain = Math.round(quantile(read("plain", "perSecond"), 0.5));
    for (const side of sides.filter((each) => each !== "plain")) {
      const cells = (["perSecond", "cpu"] as const).map((field) => {
        const ratios = read(side, field).map((value, round) => value / (read("plain", field)[round] ?? Number.NaN));
        const [median, low, high] = [0.5, 0.25, 0.75].map((share) => quantile(ratios, share).toFixed(2));
        return `${median} (${low} to ${high})`;
      });
      console.log(`| ${[name, side, plain, ...cells].join(" | ")} |`);
    }
  }
}

console.log(`Two members. Multiples of plain text, as medians of ${rounds} rounds with their quartiles.\n`);
console.log("| Work | With | Plain text, per second | Throughput | Members' CPU time |\n|---|---|---|---|---|");
await compare(["plain", "tls"], Math.min(rounds, 5), measureLoads);
await cluster.command("clear writes");
// An archive is never restored into the cluster that it was saved from.
await using source = await startBenchCluster(1, [], sourceNetwork, "1500m", [memberFiles.agentOption]);
for (const workload of workloads) {
  await source.clear();
  await fill(source.hosts, { ...workload, expires: false });
  const content = await readContent(source.hosts);
  await source.changeState("PASSIVE");
  const name = `A save and a restore of ${workload.entries} × ${workload.valueBytes} B`;
  await compare(["encrypted", "plain", "tls"], Math.min(rounds, 2), async (side) => ({
    [name]: await saveAndRestore(source, side, workload, content),
  }));
  await source.changeState("ACTIVE");
}
