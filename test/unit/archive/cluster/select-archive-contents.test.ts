import { describe, expect, test } from "vitest";
import { selectContents } from "../../../../src/archive/cluster/select-archive-contents.ts";

const id = "0000-0000-0000-0001";
const deletedJobId = "0000-0000-0000-0002";
const noExclusions = { exclude: [], mapStores: {} };

function map(name: string) {
  return { service: "hz:impl:mapService", name };
}

function selectMaps(names: readonly string[], choice: Parameters<typeof selectContents>[2] = noExclusions) {
  const { maps, leftOut } = selectContents(names.map(map), [id], choice);
  return { maps: Object.fromEntries(maps.map(({ name, kind }) => [name, kind])), leftOut };
}

const requiredMaps = {
  "__jet.executionRecords": "executionRecords",
  "__jet.records": "records",
  [`__jet.snapshot.${id}.0`]: "snapshot",
  [`__jet.snapshot.${id}.1`]: "snapshot",
  [`__jet.resources.${id}`]: "resources",
};

describe("selectContents", () => {
  test("includes the maps of a job even if the engine does not list them", () => {
    expect(selectMaps([])).toEqual({ maps: requiredMaps, leftOut: [] });
  });

  test("includes the other engine maps and every user map, each once", () => {
    const names = ["__jet.records", "__jet.results", "__jet.exportedSnapshot.a", "__sql.catalog", "orders"];
    expect(selectMaps(names).maps).toEqual({
      ...requiredMaps,
      "__jet.results": "results",
      "__jet.exportedSnapshot.a": "snapshot",
      "__sql.catalog": "sql",
      orders: "user",
    });
  });

  test("omits the leftover maps of a deleted job, which the engine would remove", () => {
    expect(selectMaps([`__jet.snapshot.${deletedJobId}.0`, `__jet.resources.${deletedJobId}`])).toEqual({
      maps: requiredMaps,
      leftOut: [],
    });
  });

  test.each([
    ["orders", ["orders"], ["orders-old", "old-orders"]],
    ["orders*", ["orders", "orders-old"], ["old-orders"]],
    ["*orders", ["orders", "old-orders"], ["orders-old"]],
    ["a*b*c", ["abc", "a.b.c", "abbc"], ["ab", "acb", "abcd"]],
    ["ab*ba", ["abba", "ab-ba"], ["aba", "ab"]],
    ["*", ["orders", ""], []],
    ["a.c", ["a.c"], ["abc"]],
  ])("omits and reports maps that match the exclude pattern %s", (pattern, out, kept) => {
    const { maps, leftOut } = selectMaps([...out, ...kept], { exclude: [pattern], mapStores: {} });
    expect(leftOut.map(({ name }) => name)).toEqual(out);
    expect(Object.keys(maps)).toEqual([...Object.keys(requiredMaps), ...kept]);
    for (const { reason } of leftOut) expect(reason).toContain("losslessRestart.archive.maps.exclude");
  });

  test("includes job state regardless of exclude patterns", () => {
    expect(selectMaps(["__jet.results"], { exclude: ["*"], mapStores: {} }).maps).toEqual({
      ...requiredMaps,
      "__jet.results": "results",
    });
  });

  test("omits and reports a map with a MapStore", () => {
    const { maps, leftOut } = selectMaps(["orders", "customers"], { exclude: [], mapStores: { "cust*": true } });
    expect(maps).toEqual({ ...requiredMaps, orders: "user" });
    expect(leftOut).toEqual([{ name: "customers", kind: "map", reason: expect.stringContaining("map-store") }]);
  });

  test("includes a map with a MapStore if the spec includes it", () => {
    const { maps } = selectMaps(["customers"], { exclude: [], include: ["cust*"], mapStores: { customers: true } });
    expect(maps).toEqual({ ...requiredMaps, customers: "user" });
  });

  test("includes queues, lists and sets, reports unreadable structures, and ignores those without content", () => {
    const objects = [
      { service: "hz:impl:queueService", name: "inbox" },
      { service: "hz:impl:listService", name: "inbox" },
      { service: "hz:impl:setService", name: "seen" },
      { service: "hz:impl:cardinalityEstimatorService", name: "visitors" },
      { service: "hz:impl:topicService", name: "alerts" },
      { service: "hz:impl:flakeIdGeneratorService", name: "__jet.ids" },
    ];
    const { structures, leftOut } = selectContents(objects, [], noExclusions);
    expect(structures).toEqual([
      { kind: "queue", name: "inbox" },
      { kind: "list", name: "inbox" },
      { kind: "set", name: "seen" },
    ]);
    expect(leftOut).toEqual([expect.objectContaining({ name: "visitors", kind: "cardinality estimator" })]);
  });
});
