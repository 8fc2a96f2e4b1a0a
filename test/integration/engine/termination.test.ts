/** Tests how the agent waits after SIGTERM. The tests use up the members of one cluster, in order. */

import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { beforeAll, describe, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createTerminationClient } from "../../../src/engine/instruct-terminating-member.ts";
import { known } from "../../../src/engine/known-or-unknown.ts";
import { createEngineRest } from "../../../src/engine/rest/client.ts";
import type { TerminationInstruction } from "../../../src/jetcluster/core/plan/lifecycle/decide-on-deleted-pods.ts";
import type { TestCluster, TestMember } from "./members.ts";
import { clusterName, enginesToTest, startCluster } from "./members.ts";

const addresses = podOrLoopbackAddresses();
const client = createTerminationClient(addresses);
const { signal } = new AbortController();
/** Longer than a member waits for an objection, and shorter than it waits for the operator. */
const settleMillis = 6_000;

const instruct = ({ address }: TestMember, instruction: TerminationInstruction) =>
  client.instruct({ address, clusterName }, instruction, signal);

function isRunning({ pid }: TestMember): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

const exitOf = (member: TestMember) => expect.poll(() => isRunning(member), { timeout: 120_000 }).toBe(false);

describe.each(enginesToTest())("on %s", (version) => {
  let cluster: TestCluster;
  let members: TestMember[];

  beforeAll(async () => {
    const javaOptions = ["-XX:TieredStopAtLevel=1", "-Djetoperator.hold=true"];
    cluster = await startCluster({ version, size: 3, partitions: 7, javaOptions });
    members = cluster.members;
    await sleep(1_000);
    return () => cluster[Symbol.asyncDispose]();
  });

  test("a member that gets the signal alone does not wait", async () => {
    const member = members[2]!;
    process.kill(member.pid, "SIGTERM");
    await sleep(settleMillis);
    expect(await instruct(member, "hold")).not.toEqual(known(true));
    await exitOf(member);
    await cluster.add();
    await sleep(1_000);
  });

  test("members that get the signal together wait until they are released", async () => {
    const both = members.filter(isRunning).slice(1);
    for (const { pid } of both) process.kill(pid, "SIGTERM");
    await sleep(settleMillis);
    for (const member of both) expect(await instruct(member, "hold")).toEqual(known(true));
    for (const member of both) await instruct(member, "leave");
    for (const member of both) await exitOf(member);
  });

  test("a held member makes the cluster ACTIVE before it leaves, if the operator never finishes the stop", async () => {
    const [{ address }] = members as [TestMember];
    const member = await cluster.add();
    await sleep(settleMillis);
    const rest = createEngineRest({ addresses });
    await rest.changeState(address, { clusterName, to: "PASSIVE", deadlineMillis: 30_000 }, signal);
    expect(await rest.health(address, signal)).toMatchObject({ value: { clusterState: "PASSIVE" } });
    await instruct(member, "hold");
    process.kill(member.pid, "SIGTERM");
    await exitOf(member);
    expect(await rest.health(address, signal)).toMatchObject({ value: { clusterState: "ACTIVE" } });
  });

  test("the last member leaves without an operator", async () => {
    const rest = members.filter(isRunning);
    for (const { pid } of rest) process.kill(pid, "SIGTERM");
    for (const member of rest) await exitOf(member);
    expect(members.filter(isRunning)).toEqual([]);
  });
});
