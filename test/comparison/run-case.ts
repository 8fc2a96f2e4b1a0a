/** Takes one cluster through a fault and the departure of its master, and measures after each what it has lost. */

import { setTimeout as sleep } from "node:timers/promises";
import { port } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { Progress } from "../cluster/binaries.ts";
import { causeOutage } from "../cluster/network-split.ts";
import { until } from "../cluster/run.ts";
import { findAnomalies, isAcknowledged } from "../consistency/checker.ts";
import { startWorkload, structuresNamed, type Workload } from "../consistency/workload.ts";
import { signalMembers } from "../e2e/support/members/member-processes.ts";
import { type Case, networkFaults } from "./cases.ts";
import { podsByAge, waitForOneCluster } from "./members.ts";
import { type Finding, formatFinding, type Result } from "./results.ts";
import type { Subject } from "./subject.ts";

/** A job may wait for the operator's settling time and for several of the engine's timeouts. */
const jobMillis = 180_000;

export type Findings = Omit<Result, "case" | "variant">;

export async function runCase(subject: Subject, fault: Case, progress: Progress): Promise<Findings> {
  const findings: { afterFault?: Finding; afterLeave?: Finding } = {};
  try {
    const options = { ...structuresNamed(`case-${Date.now()}`), operationsPerSecond: 5 };
    using workload = await startWorkload(subject.sides.clients, options);
    await workload.waitForProgress();
    await causeFault(subject, fault, progress);
    findings.afterFault = await measure(subject, workload, jobMillis);
    progress(`lost ${formatFinding(findings.afterFault)}; the master leaves`);
    await deleteMaster(subject);
    findings.afterLeave = await measure(subject, workload, findings.afterFault.job === "stopped" ? 45_000 : jobMillis);
    progress(`lost ${formatFinding(findings.afterLeave)} of ${findings.afterLeave.acknowledged} operations`);
    return findings;
  } catch (error) {
    return { ...findings, error: String(error) };
  }
}

async function causeFault({ cluster, sides }: Subject, { fault, seconds }: Case, progress: Progress): Promise<void> {
  const { master, victim, younger } = await podsByAge(cluster);
  progress(`the fault begins; the victim is ${victim.metadata.name}, and the master is ${master.metadata.name}`);
  if (fault === "frozen") {
    if (!signalMembers([victim], "SIGSTOP")) throw new Error(`${victim.metadata.name} is not running`);
    await sleep(seconds * 1_000);
    signalMembers([victim], "SIGCONT");
    return;
  }
  const address = ({ status }: typeof victim) => status.podIP ?? "";
  const layout = { ...sides, master: address(master), victim: address(victim), younger: younger.map(address) };
  await causeOutage({ name: cluster.name, cuts: networkFaults[fault](layout), port: port.member, seconds });
}

/** Unlike an eviction, a deletion cannot be refused, so the master leaves in every variant. */
async function deleteMaster({ cluster }: Subject): Promise<void> {
  const { name, uid } = (await podsByAge(cluster)).master.metadata;
  await cluster.api.request("DELETE", cluster.at("pods", name));
  const isGone = async () => (await cluster.pods()).every(({ metadata }) => metadata.uid !== uid) || undefined;
  await until(`the end of ${name}`, isGone, { timeoutMillis: 720_000, everyMillis: 2_000 });
}

async function measure({ variant, cluster, checkJob }: Subject, workload: Workload, millis: number): Promise<Finding> {
  await waitForOneCluster(cluster, variant.replicas);
  const job = await checkJob(millis);
  const read = async () => {
    const audit = await until("the contents", workload.audit, { timeoutMillis: 180_000, everyMillis: 2_000 });
    const acknowledged = audit.operations.filter(isAcknowledged).length;
    return { acknowledged, anomalies: findAnomalies(audit), job, status: await variant.readStatus?.(cluster) };
  };
  const first = await read();
  if (first.anomalies.length === 0) return first;
  // A split can begin after the fault has ended. Data that is only on its other side is not lost yet.
  await waitForOneCluster(cluster, variant.replicas);
  return await read();
}
