import { describe, expect, test } from "vitest";
import { type Facts, newFacts } from "../../fake-enterprise/facts.ts";
import { decideAdmission, decideStartup, type Hello } from "../../fake-enterprise/recovery.ts";

const uuids = ["a", "b", "c"].map((letter) => `${letter.repeat(8)}-0000-4000-8000-000000000000`);
const [first = "", second = "", third = ""] = uuids;

function factsWithMembers(members: readonly string[], changes: Partial<Facts> = {}): Facts {
  const seen = members.map((uuid) => ({ uuid, address: `[10.0.0.${uuids.indexOf(uuid)}]:5701`, boot: uuid }));
  return { ...newFacts("cluster", seen[0]!), state: "PASSIVE", listVersion: 3, ...changes, members: seen };
}

function hello(uuid: string, phase: Hello["phase"], facts?: Facts): Hello {
  return { uuid, address: `[10.0.0.${uuids.indexOf(uuid)}]:5701`, boot: uuid, clusterName: "orders", phase, facts };
}

const fullCluster = factsWithMembers(uuids);
const recovering = (uuid: string, facts: Facts = fullCluster) => hello(uuid, "Recovering", facts);

describe("a member that starts with data on its volume", () => {
  test("waits for the other members, identified by UUID", () => {
    expect(decideStartup(recovering(first), [recovering(second)], true)).toEqual({
      kind: "wait",
      why: `missing members: ${third}`,
    });
  });

  test("does not recover while another member's data is older than its own", () => {
    const older = recovering(third, factsWithMembers([second, third], { listVersion: 2 }));
    const decision = decideStartup(recovering(first), [recovering(second), older], true);
    expect(decision).toEqual({
      kind: "wait",
      why: `missing members: ${third}; older data on the volume of ${third}`,
    });
    expect(decideStartup(older, [recovering(first), recovering(second)], true)).toMatchObject({
      why: expect.stringContaining("is older"),
    });
  });

  test("does not accept a member with an empty volume in place of the missing one", () => {
    const fresh = { ...hello(third, "New"), uuid: "dddddddd-0000-4000-8000-000000000000" };
    expect(decideStartup(recovering(first), [recovering(second), fresh], true)).toMatchObject({ kind: "wait" });
    expect(decideStartup(fresh, [recovering(first), recovering(second)], true)).toMatchObject({ kind: "wait" });
  });

  test("recovers the cluster when all members are back, if it is the first of them", () => {
    expect(decideStartup(recovering(first), [recovering(third), recovering(second)], true)).toEqual({
      kind: "recover",
      members: [recovering(first), recovering(second), recovering(third)],
    });
    expect(decideStartup(recovering(second), [recovering(first), recovering(third)], true)).toMatchObject({
      kind: "wait",
    });
  });

  test("also waits for members that left while the cluster was PASSIVE", () => {
    const last = factsWithMembers([third], { missing: [first, second] });
    expect(decideStartup(recovering(third, last), [recovering(first)], true)).toMatchObject({
      why: `missing members: ${second}`,
    });
    expect(decideStartup(recovering(first), [recovering(second), recovering(third, last)], true)).toMatchObject({
      kind: "recover",
    });
  });

  test("joins a running cluster, but only its own", () => {
    const running = hello(second, "Joined", factsWithMembers([second, third]));
    expect(decideStartup(recovering(first), [running], true)).toEqual({ kind: "join", master: "[10.0.0.1]:5701" });
    const foreign = { ...running, clusterName: "other" };
    expect(decideStartup(recovering(first), [foreign], true)).toMatchObject({ kind: "wait" });
  });
});

test("new members wait until discovery settles, then the one with the lowest address forms the cluster", () => {
  const one = hello(first, "New");
  const two = hello(second, "New");
  expect(decideStartup(one, [two], false)).toMatchObject({ kind: "wait" });
  expect(decideStartup(one, [two], true)).toEqual({ kind: "form" });
  expect(decideStartup(two, [one], true)).toMatchObject({ kind: "wait" });
});

describe("admission of a joining member", () => {
  const two = factsWithMembers([first, second], { missing: [third] });

  test("a PASSIVE cluster admits only missing members that still have their data", () => {
    expect(decideAdmission(two, recovering(third, two))).toEqual({ kind: "admit" });
    expect(decideAdmission(two, recovering(third, factsWithMembers(uuids, { listVersion: 2 })))).toMatchObject({
      kind: "refuse",
    });
    expect(decideAdmission(two, hello(third, "New"))).toMatchObject({ kind: "refuse" });
    expect(decideAdmission(factsWithMembers([first, second]), recovering(third))).toMatchObject({ kind: "refuse" });
  });

  test("an ACTIVE cluster admits any new member, but no stale data", () => {
    const active = factsWithMembers([first, second], { state: "ACTIVE" });
    expect(decideAdmission(active, hello(third, "New"))).toEqual({ kind: "admit" });
    expect(decideAdmission(active, recovering(third))).toEqual({ kind: "stale" });
    expect(decideAdmission(active, recovering(second))).toMatchObject({ kind: "refuse" });
  });
});
