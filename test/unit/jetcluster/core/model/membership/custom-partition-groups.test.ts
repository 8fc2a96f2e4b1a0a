import { describe, expect, test } from "vitest";
import {
  backupsAllowedByGroups,
  partitionGroupIndexes,
  replicasInGroups,
} from "../../../../../../src/jetcluster/core/model/membership/custom-partition-groups.ts";

const spec = (groups: unknown, more: object = {}) => ({
  config: {
    hazelcast: { "partition-group": { enabled: true, "group-type": "custom", "member-group": groups, ...more } },
  },
});
const five = [1, 2, 3, 4, 5].map((last) => `10.244.0.${last}`);

describe("the partition backups that member groups allow", () => {
  test.each<[string, unknown, readonly string[] | undefined, number | undefined]>([
    ["two groups", [["10.244.0.1-3"], ["10.244.0.4", "10.244.0.5"]], five, 1],
    ["three groups", [["10.244.0.1"], ["10.244.0.2"], ["10.244.*.*"]], five, 2],
    ["a member in the first group that has it", [["10.244.*.*"], ["10.244.0.2"]], five, 1],
    ["one group, which the engine divides", [["10.*.*.*"]], five, 1],
    ["one group with one member in it", [["10.244.0.1"]], five, 0],
    ["no member in any group", [["192.168.*.*"]], five, 0],
    ["a group for each member", five.map((host) => [host]), five, undefined],
    ["one member", [["10.*.*.*"]], five.slice(0, 1), undefined],
    ["members that are not known", [["10.244.0.1"], ["10.244.0.2"], ["10.244.0.3"]], undefined, 2],
    ["no groups at all", undefined, five, 0],
    ["what is no address", [["10.244"], ["fd00::*"], ["10::244::*"], "x", [7]], five, 0],
    ["what is no range", [["10.244.0.1-2-5"], ["10.244.0.1-"], ["10.244.0.0-256"], ["10.244.*.x"]], five, 0],
    ["IPv4 in the form of IPv6", [["::ffff:10.244.0.1-3"], ["10.244.0.*"]], five, 1],
    ["IPv6", [["fd00::0-1:*"], ["fd00:0:0:0:0:0:2:*"]], ["fd00::1:a", "fd00::1:b", "fd00::2:a"], 1],
  ])("%s", (_, groups, hosts, copies) => {
    expect(backupsAllowedByGroups(spec(groups), hosts && partitionGroupIndexes(spec(groups), hosts))).toBe(copies);
  });

  test.each([
    ["groups that are not in use", { enabled: false }],
    ["groups of another kind", { "group-type": "PER_MEMBER" }],
  ])("%s do not limit the backups", (_, more) => {
    expect(partitionGroupIndexes(spec([["10.*.*.*"]], more), five)).toBeUndefined();
    expect(backupsAllowedByGroups(spec([["10.*.*.*"]], more), undefined)).toBeUndefined();
  });

  test.each([
    ["a group as a whole", [0, 0], [0, 0, 1, 1, 1], 1],
    ["members of two groups", [0, 1], [0, 0, 1, 1, 1], 2],
    ["members of a group that is alone", [0, 0], [0, 0, 0, -1], 2],
    ["one that is in no group", [0, -1], [0, 1, -1], 1],
  ])("counts the partition replicas that are lost with %s", (_, gone, all, copies) => {
    expect(replicasInGroups(gone, all)).toBe(copies);
  });
});
