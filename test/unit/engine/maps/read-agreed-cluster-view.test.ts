import { describe, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../../src/engine/allowed-address-policy.ts";
import { ClusterNotWholeError, openClusterMaps } from "../../../../src/engine/maps/client.ts";
import { intField, longField } from "../../../../src/engine/protocol/message-field-codec.ts";
import { authenticationReply, type FakeMember, fakeMember, viewReply } from "../fake-member.ts";

const [one, two, three] = [1, 2, 3].map((n) => `a1b2c3d4-0000-4000-8000-00000000000${n}`) as [string, string, string];
const active = 0;
const passive = 3;

interface MemberOptions {
  readonly sees: readonly string[];
  readonly owners?: readonly string[];
  readonly state?: number;
  readonly version?: string;
  /** The maps that the member knows. */
  readonly knows?: readonly string[];
}

function member(uuid: string, options: MemberOptions): Promise<FakeMember> {
  const { sees, owners = [one, two, one], state = active, version = "5.7.0", knows = [] } = options;
  return fakeMember({
    256: authenticationReply(version, uuid, owners.length),
    76288: { fixed: [intField(0)] },
    2100736: { fixed: [Buffer.from([state]), longField(1n)], fields: [Buffer.from(version), null] },
    768: viewReply(sees, owners),
    2048: { fields: [knows.map((name) => [Buffer.from("hz:impl:mapService"), Buffer.from(name)])] },
  });
}

async function open(...members: FakeMember[]) {
  const maps = await openClusterMaps({
    clusterName: "orders",
    members: members.map(({ address }) => address),
    signal: new AbortController().signal,
    addresses: podOrLoopbackAddresses(),
    limits: { connectMillis: 10_000, idleMillis: 10_000 },
  });
  return { ...maps, [Symbol.dispose]: () => maps.close() };
}

describe("opening a cluster's maps", () => {
  test("returns the shared view when the members agree", async () => {
    await using a = await member(one, { sees: [one, two] });
    await using b = await member(two, { sees: [one, two] });
    using maps = await open(a, b);
    expect(maps.partitionCount).toBe(3);
    expect(await maps.readView()).toMatchObject({ members: [one, two], owners: [one, two, one], state: "ACTIVE" });
  });

  test("lists maps on every member, because some may not know a new map yet", async () => {
    await using a = await member(one, { sees: [one, two], knows: ["orders"] });
    await using b = await member(two, { sees: [one, two], knows: ["orders", "fresh"] });
    using maps = await open(a, b);
    expect((await maps.objects()).map(({ name }) => name)).toEqual(["orders", "fresh"]);
  });

  test("reports IN_TRANSITION while a state change has reached only some members", async () => {
    await using a = await member(one, { sees: [one, two] });
    await using b = await member(two, { sees: [one, two], state: passive });
    using maps = await open(a, b);
    expect((await maps.readView()).state).toBe("IN_TRANSITION");
  });

  test.each<[string, MemberOptions, RegExp]>([
    ["sees different members", { sees: [two, one] }, /127\.0\.0\.1.*127\.0\.0\.1/],
    ["has a different version", { sees: [one, two], version: "5.6.0" }, /5\.7\.0.*5\.6\.0/],
    ["has different partitions", { sees: [one, two], owners: [one, two] }, /partitions/],
  ])("fails when one member %s", async (_, options, message) => {
    await using a = await member(one, { sees: [one, two] });
    await using b = await member(two, options);
    await expect(open(a, b)).rejects.toThrow(message);
    await Promise.all([a.allClosed(), b.allClosed()]);
  });

  test("fails when a member is missing or listed twice, or when a partition has no owner", async () => {
    await using a = await member(one, { sees: [one, two] });
    await expect(open(a)).rejects.toThrow(/\b1\b/);
    await using alone = await member(one, { sees: [one], owners: [one, one, one] });
    await expect(open(alone, alone)).rejects.toThrow(ClusterNotWholeError);
    await using orphan = await member(one, { sees: [one], owners: [one, three, one] });
    await expect(open(orphan)).rejects.toThrow(/\b1\b/);
  });

  test("never connects to an address that the policy refuses", async () => {
    const signal = new AbortController().signal;
    await using a = await member(one, { sees: [one] });
    const members = [a.address];
    await expect(openClusterMaps({ clusterName: "orders", members, signal })).rejects.toThrow(
      `${a.address.host}:${a.address.port}: `,
    );
    await expect(openClusterMaps({ clusterName: "orders", members: [], signal })).rejects.toThrow();
  });
});
