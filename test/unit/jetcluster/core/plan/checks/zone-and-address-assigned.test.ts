import { describe, expect, test } from "vitest";
import type { MemberService } from "../../../../../../src/jetcluster/core/model/child-object-facts.ts";
import { clusterContext, hasLedger } from "../../../../../../src/jetcluster/core/model/cluster-context.ts";
import { tooManyMissing } from "../../../../../../src/jetcluster/core/model/loss/detect-simultaneous-member-loss.ts";
import { currentIdentity } from "../../../../../../src/jetcluster/core/model/membership/current-cluster-identity.ts";
import type { PodFacts, PodPlacement } from "../../../../../../src/jetcluster/core/model/pods/pod-facts.ts";
import {
  desiredMemberServiceCount,
  placementRejectionKey,
  surplusServices,
} from "../../../../../../src/jetcluster/core/model/pods/pod-zone-and-public-address.ts";
import { nextToReplace } from "../../../../../../src/jetcluster/core/plan/checks/choose-next-outdated-pod.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../../../src/jetcluster/core/status/condition-inputs.ts";
import { buildStatus } from "../../../../../../src/jetcluster/core/status/status.ts";
import { type Case, formedLedger, observe } from "../../observation-fixture.ts";

const emptyPlacement: PodPlacement = { nodeName: "node", uses: [], zone: undefined, "public-address": undefined };
const placed = (places: readonly Partial<PodPlacement>[]) =>
  Object.fromEntries(
    places.map((place, ordinal) => [ordinal, { place: { ...emptyPlacement, ...place }, node: place.zone }]),
  );
const observeWithServices = (scenario: Case, services: readonly MemberService[] = []) => ({
  ...observe(scenario),
  placement: { services },
});

function findCondition(type: string, scenario: Case, services?: readonly MemberService[]) {
  const seen = observeWithServices(scenario, services);
  return buildStatus(assess(seen, plan(seen))).conditions?.find((each) => each.type === type);
}

/** Builds a zone-aware cluster. Each letter of `zones` is the zone of one member. */
const inZones = (zones: string, backupCount = 1): Case => ({
  size: zones.length,
  spec: { zoneAware: true, backupCount },
  pod: placed([...zones].map((zone) => ({ uses: ["zone"], zone }))),
});

describe("zones", () => {
  test.each([
    ["abc", 1, "True", "SpreadOverZones"],
    ["aabbc", 1, "True", "SpreadOverZones"],
    ["aaabc", 2, "False", "ZoneHasMajority"],
    ["aab", 1, "False", "ZoneHasMajority"],
    ["aaa", 1, "False", "OneZone"],
    ["abc", 0, "False", "TooFewBackups"],
  ])("members in %s with %i backups: ZoneLossSafe is %s, %s", (zones, backups, status, reason) => {
    expect(findCondition("ZoneLossSafe", inZones(zones, backups))).toMatchObject({ status, reason });
  });

  test("give no protection while the engine does not use them or partition backups are missing", () => {
    const labeled = { ...inZones("abc"), pod: placed([{ zone: "a" }, { zone: "b" }, { zone: "c" }]) };
    expect(findCondition("ZoneLossSafe", labeled)).toMatchObject({ status: "False", reason: "ZonesNotInUse" });
    expect(currentIdentity(clusterContext(observe(labeled))).groups).toBeUndefined();
    expect(findCondition("ZoneLossSafe", { ...inZones("abc"), member: { 1: { safe: false } } })?.status).toBe(
      "Unknown",
    );
  });

  test("reduce the backups if there are fewer zones than replicas, and members of one zone may share a node", () => {
    expect(findCondition("PartitionsSafe", inZones("aabbb", 2))?.reason).toBe("BackupsFewer");
    expect(findCondition("PartitionsSafe", inZones("aabbc", 2))?.status).toBe("True");
    expect(findCondition("MinorityLossSafe", inZones("aab"))?.status).toBe("True");
  });

  test("losing a whole zone costs one replica, and losing members of two zones costs two", () => {
    const ledger = formedLedger(5, { groups: [...currentIdentity(clusterContext(observe(inZones("aabbc")))).groups!] });
    const left = (...pods: number[]) => {
      const context = clusterContext(observe({ ...inZones("aabbc"), ledger, pods }));
      if (!hasLedger(context)) throw new Error("the scenario has no ledger");
      return tooManyMissing(context);
    };
    expect(left(2, 3, 4)).toBeUndefined();
    expect(left(0, 2, 4)).toContain("2 of 5");
  });

  test("a member that would be alone in its zone must be able to hold the zone's share of a snapshot", () => {
    const jobs = [{ completeness: { kind: "Complete", chunks: 4_500, emitted: 1, stored: 1 } } as const];
    expect(plan(observe({ size: 7, jobs, spec: { replicas: 5 } })).kind).toBe("effect");
    expect(
      plan(
        observe({
          ...inZones("abcabca"),
          ledger: formedLedger(7, { groups: [0, 1, 2, 0, 1, 2, 0] }),
          jobs,
          spec: { replicas: 5 },
        }),
      ),
    ).toMatchObject({
      by: [{ check: "SnapshotsTooLarge" }],
    });
  });

  test("are updated one after another, with the master's zone last", () => {
    const seen = observe(inZones("abcabca"));
    const order: PodFacts[] = [];
    while (order.length < 7)
      order.push(nextToReplace(clusterContext(seen), seen.pods.filter((pod) => !order.includes(pod)).reverse())!);
    expect(order.map(({ ordinal }) => ordinal)).toEqual([4, 1, 5, 2, 6, 3, 0]);
  });

  test("do not stop any member until the zone of every running member is known", () => {
    const requested: Case = {
      size: 3,
      spec: { zoneAware: true },
      pod: placed([{}, {}, {}]),
      specHash: "new",
      restartHash: "new",
    };
    expect(plan(observeWithServices(requested))).toMatchObject({ for: { check: "PlacementPending" } });
    const refused = [{ object: placementRejectionKey("orders-1", "zone"), message: "forbidden" }];
    expect(plan(observeWithServices({ ...requested, refused }))).toMatchObject({ by: [{ check: "PlacementUnknown" }] });
  });
});

describe("external addresses", () => {
  const spec = {
    externalAccess: { type: "LoadBalancer" as const },
    network: { clients: [{ ipBlock: { cidr: "192.0.2.0/24" } }] },
  };
  const services = (...hosts: (string | undefined)[]): MemberService[] =>
    hosts.map((host, ordinal) => ({
      name: `orders-${ordinal}-external`,
      ordinal,
      type: "LoadBalancer",
      externalAddress: host === undefined ? undefined : { host, port: 5701 },
    }));
  const pod = placed(["a", "b", "c"].map((host) => ({ uses: ["public-address"], "public-address": `${host}:5701` })));

  test.each([
    ["replaced", { size: 3, spec, specHash: "new" }, services("a", undefined, "c")],
    ["added", { size: 3, spec: { ...spec, replicas: 5 }, pod }, services("a", "b", "c", "d")],
  ])("no member is %s until each member has one", (_, scenario, given) => {
    expect(plan(observeWithServices(scenario, given))).toMatchObject({ for: { check: "AddressPending" } });
    expect(plan(observeWithServices(scenario, services(..."abcde"))).kind).toBe("effect");
  });

  test.each([
    ["AddressesInUse", { spec, pod }, services(..."abc")],
    ["AddressChanged", { spec, pod }, services(..."axc")],
    ["AddressPending", { spec, pod }, services("a", undefined, "c")],
    ["AddressNotInUse", { spec }, services(..."abc")],
    ["NoRangeAdmitted", { spec: { ...spec, network: {} }, pod }, services(..."abc")],
  ])("ExternalAccessReady has the reason %s", (reason, scenario, given) => {
    expect(findCondition("ExternalAccessReady", { size: 3, ...scenario }, given)?.reason).toBe(reason);
  });

  test("are kept while the cluster is stopped, and are removed only after the members that advertise them", () => {
    expect(desiredMemberServiceCount(observe({ size: 0, spec, ledger: formedLedger(3) }))).toBe(3);
    const surplus = (scenario: Case) =>
      surplusServices(observeWithServices({ size: 3, ...scenario }, services(..."abcde"))).length;
    expect([surplus({ spec, pod }), surplus({ pod }), surplus({})]).toEqual([2, 0, 5]);
  });
});
