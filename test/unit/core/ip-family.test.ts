import { expect, test } from "vitest";
import type { IpFamily } from "../../../src/api/jetcluster/spec/network.ts";
import { headlessService } from "../../../src/jetcluster/core/desired/services.ts";
import { restartHash, specHash, usesFieldsAfterFirstReleases } from "../../../src/jetcluster/core/desired/spec-hash.ts";
import { memberIp } from "../../../src/jetcluster/core/model/membership/views.ts";
import { runningFamily } from "../../../src/jetcluster/core/model/pods/ip-families.ts";
import { plan } from "../../../src/jetcluster/core/plan/plan.ts";
import { desiredContext } from "./desired/desired-fixture.ts";
import { observe } from "./observation-fixture.ts";

const contextOf = (ipFamily?: IpFamily) => desiredContext({ spec: { network: { ...(ipFamily && { ipFamily }) } } });

test.each([
  ["[10.244.0.5]:5701", "10.244.0.5"],
  ["[fd00:0:0:1:0:0:0:a]:5701", "fd00:0:0:1::a"],
  ["[fd00:0:0:0:0:0:0:5%eth0]:5701", "fd00::5"],
  ["[no:address]:5701", "no:address"],
])("the member at %s is in the pod at %s", (member, pod) => {
  expect(memberIp(member)).toBe(pod);
});

test("earlier operators are kept from a cluster that names a family", () => {
  expect([contextOf(), contextOf("IPv6")].map(({ cluster }) => usesFieldsAfterFirstReleases(cluster.spec))).toEqual([
    false,
    true,
  ]);
});

test("naming IPv4 replaces members one by one, and IPv6 all together", () => {
  expect(specHash(contextOf("IPv4"))).not.toBe(specHash(contextOf()));
  expect(restartHash(contextOf("IPv4"))).toBe(restartHash(contextOf()));
  expect(restartHash(contextOf("IPv6"))).not.toBe(restartHash(contextOf()));
});

test.each([
  [3, "IPv4", "IPv6", "IPv4"],
  [3, "IPv6", undefined, "IPv6"],
  [0, "IPv4", "IPv6", "IPv6"],
  [0, "IPv6", undefined, "IPv4"],
] as const)("with %i members of %s and ipFamily %s, members look each other up by %s", (size, ipFamily, wanted, by) => {
  const context = { ...contextOf(wanted), runningFamily: runningFamily(observe({ size, statefulSet: { ipFamily } })) };
  expect(headlessService(context).spec?.ipFamilies).toEqual([by]);
});

test.each([
  ["pod orders-1", ["IPv4"], ["IPv4", "IPv6"]],
  ["Service orders", ["IPv4", "IPv6"], ["IPv4"]],
] as const)("no member stops for IPv6 while %s lacks it", (lacking, ipFamilies, serviceFamilies) => {
  const observation = observe({
    ...{ size: 3, specHash: "edited", restartHash: "edited" },
    spec: { network: { ipFamily: "IPv6" } },
    statefulSet: { ipFamily: "IPv4" },
    pod: { 1: { ipFamilies } },
  });
  const command = expect.stringMatching(/^kubectl edit .*orders/);
  expect(plan({ ...observation, serviceFamilies })).toMatchObject({
    kind: "blocked",
    by: [{ check: "IPFamilyUnavailable", observed: expect.stringContaining(lacking), command }],
  });
});
