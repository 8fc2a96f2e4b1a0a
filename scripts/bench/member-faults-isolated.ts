/** The part of the benchmark `member-faults` that runs in its own network namespace. */

import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { causeLoopbackOutage, cutsBetween } from "../../test/cluster/network-split.ts";
import { until } from "../../test/cluster/run.ts";
import { findAnomalies, formatAnomalies } from "../../test/consistency/checker.ts";
import { startWorkload, structuresNamed } from "../../test/consistency/workload.ts";
import { enginesToTest, type TestMember } from "../../test/integration/engine/members.ts";
import {
  acceptLikeProxy,
  type MembersWithJob,
  rejectConnections,
  startMembersWithJob,
} from "../../test/integration/engine/members-with-job.ts";

/** Resolves at the end of the resets or of the process. It adds what continues afterwards to `pending`. */
type Fault = (subject: MembersWithJob, pending: Promise<unknown>[]) => Promise<void>;

const resets = (seconds: number): Record<string, Fault> => ({
  [`resets-master:${seconds}`]: ({ members: [master, ...others] }) => rejectConnections([[master], others], seconds),
  [`resets-member:${seconds}`]: ({ members: [master, one, other] }) =>
    rejectConnections([[one], [master, other]], seconds),
  [`resets-link:${seconds}`]: ({ members: [, one, other] }) => rejectConnections([[one], [other]], seconds),
});

const replace =
  (index: 0 | 1, hostOf: (victim: TestMember) => string | undefined): Fault =>
  async ({ cluster, members }, pending) => {
    await members[index].kill();
    // The kubelet needs about a second to start a container again.
    pending.push(sleep(1_000).then(() => cluster.add(hostOf(members[index]))));
  };

const faults: Record<string, Fault> = {
  ...resets(3),
  ...resets(20),
  "restart-member": replace(1, ({ address }) => address.host),
  "restart-master": replace(0, ({ address }) => address.host),
  "new-address": replace(1, () => undefined),
  async leave({ members }) {
    await members[1].command("leave");
    await members[1].kill();
  },
  killed: ({ members }) => members[1].kill(),
  async silent({ members: [master, one, other] }, pending) {
    const cuts = cutsBetween([[one.address.host], [master.address.host, other.address.host]]);
    pending.push(causeLoopbackOutage({ name: "silent", cuts, port: 5701, seconds: 75 }));
    await sleep(4_000);
    await one.kill();
  },
};

const patiently = { timeoutMillis: 180_000, everyMillis: 100 };
const options = {
  faults: { type: "string", default: Object.keys(faults).join() },
  sides: { type: "string", default: "off,on,proxy" },
} as const;
const { values } = parseArgs({ args: process.argv.slice(2), options });

function select(field: "faults" | "sides", accepted: readonly string[]): string[] {
  const chosen = values[field].split(",");
  if (chosen.every((each) => accepted.includes(each))) return chosen;
  console.error(`--${field} "${values[field]}": expected a selection of ${accepted.join(", ")}`);
  return process.exit(2);
}

async function measure(subject: MembersWithJob, name: string): Promise<string> {
  using workload = await startWorkload([subject.client], structuresNamed(`fault-${Date.now()}`));
  const pending: Promise<unknown>[] = [];
  await faults[name]?.(subject, pending);
  const start = Date.now();
  const elapsed = () => `${((Date.now() - start) / 1_000).toFixed(1)} s`;
  const isSuspected = async () => subject.suspicions().length > 0 || undefined;
  const [pause, removal] = await Promise.all([
    subject.waitForExactResults().then(elapsed, String),
    name.startsWith("resets") ? undefined : until("the removal", isSuspected, patiently).then(elapsed),
  ]);
  await Promise.all(pending);
  const isSplit = removal === undefined && (await isSuspected());
  if (isSplit) await waitForMerge(subject);
  const undone = formatAnomalies(findAnomalies(await until("the contents", workload.audit, patiently)));
  return `pause ${pause}, suspected ${removal ?? (isSplit ? "during the resets" : "never")}, undone: ${undone}`;
}

async function waitForMerge({ members }: MembersWithJob): Promise<void> {
  const isOneCluster = async () => (await members[2].command("memberCount")) === "3" || undefined;
  await until("one cluster", isOneCluster, patiently);
  // The members copy their data after they have joined.
  await sleep(15_000);
}

const names = select("faults", Object.keys(faults));
const [version = ""] = enginesToTest();
const mergeSoon = ["first", "next"].map((run) => `-Dhazelcast.merge.${run}.run.delay.seconds=5`);
for (const side of select("sides", options.sides.default.split(","))) {
  await using _proxy = side === "proxy" ? await acceptLikeProxy() : undefined;
  let subject: MembersWithJob | undefined;
  for (const name of names) {
    subject ??= await startMembersWithJob(version, `-Djetoperator.tolerateResets=${side !== "off"}`, ...mergeSoon);
    console.log(`${side} ${name}: ${await measure(subject, name)}`);
    if (subject.suspicions().length === 0) continue;
    await subject[Symbol.asyncDispose]();
    subject = undefined;
  }
  await subject?.[Symbol.asyncDispose]();
}
