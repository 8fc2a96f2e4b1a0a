/** Records what the properties of docs/reference/consistency.md change while a member is late in confirming partition backups. */

import { setTimeout as sleep } from "node:timers/promises";
import { Client, type ClientConfig, IndeterminateOperationStateError } from "hazelcast-client";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import type { MemberTarget } from "../../../src/engine/jobs/client.ts";
import { createMarkerClient } from "../../../src/engine/maps/partition-markers.ts";
import { withSession } from "../../../src/engine/protocol/authenticated-session.ts";
import { rejectsProgram } from "../../../src/jetjob/controller/apply/execute.ts";
import { launcherExitCode } from "../../../src/jetjob/core/model/launcher-result.ts";
import { recipeClientProperties, recipeSpec } from "../../unit/docs/consistency-recipe.ts";
import { archiveVolumes, memberAddresses, restoreAll, saveAll } from "../archive/archives.ts";
import { createJobControl } from "../archive/jobs.ts";
import { Deployments, deployer, jar, signal } from "../launcher/deployments.ts";
import { eventually } from "./eventually.ts";
import { fastStartOptions } from "./members.ts";

const version = "5.7.0";
const indeterminate = "IndeterminateOperationStateException";
let rig: Deployments;
/** Requests go to the owner of the only partition, because the held member would not even forward them. */
let owner: MemberTarget;

function useMembers(properties: object = {}): void {
  beforeAll(async () => {
    const options = Object.entries(properties).map(([name, value]) => `-D${name}=${value}`);
    const javaOptions = [...(await fastStartOptions(version)), ...options];
    rig = await Deployments.start({ version, size: 2, partitions: 1, javaOptions });
    owner = { ...rig.target, address: { ...rig.target.address, host: await rig.command("lateBackups owner") } };
  });
  afterAll(() => rig?.[Symbol.asyncDispose]());
}

async function withLateBackups<T>(action: () => Promise<T>): Promise<T> {
  await createJobControl(rig.cluster).safe(2);
  const backup = rig.cluster.members.find(({ address }) => address.host !== owner.address.host)!;
  await backup.command("lateBackups hold");
  try {
    return await action();
  } finally {
    await backup.command("lateBackups release");
  }
}

async function connect({ network, properties }: ClientConfig): Promise<Client> {
  const client = await Client.newHazelcastClient({
    clusterName: rig.cluster.name,
    network: { ...network, clusterMembers: [`${owner.address.host}:5701`] },
    properties: { ...properties, "hazelcast.logging.level": "OFF" },
  });
  onTestFinished(() => client.shutdown());
  return client;
}

async function acknowledgedWrites(): Promise<string[]> {
  const properties = recipeClientProperties;
  const open = async (config: ClientConfig) => (await connect(config)).getMap("accounts");
  const smart = await open({ properties });
  const plain = await open({});
  const single = await open({ properties, network: { smartRouting: false } });
  const outcomes = await withLateBackups(() =>
    Promise.allSettled([
      smart.set(1, 1).then(() => "set"),
      smart.putAll([[2, 2]]).then(() => "putAll"),
      plain.set(3, 3).then(() => "set without the client's property"),
      single.set(4, 4).then(() => "set without smart routing"),
      smart.clear().then(() => "clear"),
    ]),
  );
  return outcomes.flatMap((each) => (each.status === "fulfilled" ? [each.value] : []));
}

async function failedSinks(): Promise<string[]> {
  await rig.command("lateBackups sinks");
  const settle = () =>
    eventually(
      () => rig.command("jobs"),
      (jobs) => jobs.match(/ (RUNNING|FAILED);/g)?.length === 4,
    );
  await settle();
  await withLateBackups(() => sleep(15_000));
  await sleep(3_000);
  const jobs = await settle();
  for (const name of jobs.match(/\w+(?= RUNNING)/g) ?? []) await rig.command(`cancel ${name}`);
  return jobs.match(/\w+(?= FAILED)/g)?.sort() ?? [];
}

describe("without the members' property", () => {
  useMembers();

  test("a client without smart routing is not protected", async () => {
    expect(await acknowledgedWrites()).toContain("set without smart routing");
  });

  test("no sink fails its job", async () => {
    expect(await failedSinks()).toEqual([]);
  });
});

describe("with the members' property", () => {
  useMembers(recipeSpec().config?.properties);

  test("a restore fails in a way that is retried, and the next attempt duplicates nothing", async () => {
    using volumes = archiveVolumes();
    const members = memberAddresses(rig.cluster);
    const jobs = createJobControl(rig.cluster);
    await rig.command("hold queue restored 0 10");
    const saved = await rig.command("held queue restored");
    await jobs.safe(2);
    await jobs.changeState("PASSIVE");
    const { manifest, ...generation } = await saveAll(members, volumes.next(), { recordedJobs: [] });
    // A cluster refuses its own archive.
    const archive = { ...generation, manifest: { ...manifest, cluster: { ...manifest.cluster, id: "another" } } };
    await jobs.changeState("ACTIVE");
    await rig.command("destroy restored");
    await expect(withLateBackups(() => restoreAll(members, archive))).rejects.toMatchObject({ kind: indeterminate });
    await restoreAll(members, archive);
    expect(await rig.command("held queue restored")).toBe(saved);
  });

  test("a client needs its own property too, and clear never waits for backups", async () => {
    expect(await acknowledgedWrites()).toEqual(["set without the client's property", "clear"]);
  });

  test("a poll that fails has still removed its item", async () => {
    const queue = await (await connect({ properties: recipeClientProperties })).getQueue("transfers");
    await queue.offer("first");
    await expect(withLateBackups(() => queue.poll())).rejects.toThrow(IndeterminateOperationStateError);
    expect(await queue.size()).toBe(0);
  });

  test("the list and entry processor sinks fail their jobs", async () => {
    expect(await failedSinks()).toEqual(["list", "processor"]);
  });

  test("the partition markers are not reported as written until a later attempt", async () => {
    const markers = createMarkerClient(podOrLoopbackAddresses());
    const limits = { connectMillis: 5_000, totalMillis: 10_000, receivedBytes: 1 << 20 };
    const clusterId = await withSession({ ...owner, limits, signal }, async ({ peer }) => peer.clusterId);
    const target = { ...owner, clusterId, withMultiMap: true };
    expect(await withLateBackups(() => markers.write(target, signal))).toMatchObject({ exception: indeterminate });
    expect(await markers.write(target, signal)).toMatchObject({ known: true });
    expect(await markers.count(target, signal)).toMatchObject({ value: { missingInMap: 0, missingInMultiMap: 0 } });
  });

  const program = { spec: { jar: { ...jar, arguments: ["join"] } } };

  test("a failed preparation of a JetJob does not blame the program", async () => {
    const { exitCode, message } = await withLateBackups(() =>
      rig.runPod({ ...program, members: [owner.address.host] }),
    );
    expect(message).toContain(indeterminate);
    expect(exitCode).toBe(launcherExitCode.clusterUnavailable);
  });

  test("a failed submission of a JetJob does not blame the program", async () => {
    const { key, report } = await rig.prepare(program);
    const submission = { key, jobId: report.jobId!, snapshot: undefined };
    const answer = await withLateBackups(() => deployer.submitJar(owner, submission, signal));
    expect(answer).toMatchObject({ exception: indeterminate });
    expect(rejectsProgram(answer)).toBe(false);
  });

  test("a failed submission of an SQL job does not blame the statement", async () => {
    const mappings = ["CREATE OR REPLACE MAPPING once TYPE IMap OPTIONS ('keyFormat'='int', 'valueFormat'='int')"];
    const statement = "SINK INTO once SELECT v, v FROM TABLE(generate_series(1, 2))";
    const { report } = await rig.prepare({ spec: { sql: { mappings, statement } } });
    const job = {
      ...report,
      name: "once",
      statement,
      splitBrainProtection: false,
      marker: "uid/1",
      snapshot: undefined,
    };
    const answer = await withLateBackups(() => deployer.submitSql(owner, job, signal));
    expect(answer).toMatchObject({ why: "Refused" });
    expect(rejectsProgram(answer), JSON.stringify(answer)).toBe(false);
  });
});
