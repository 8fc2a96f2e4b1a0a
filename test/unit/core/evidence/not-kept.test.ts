import { describe, expect, test } from "vitest";
import { structures } from "../../../../src/api/jetcluster/data-structures.ts";
import { type JetClusterSpecInput, jetClusterSpec } from "../../../../src/api/jetcluster/jet-cluster.ts";
import {
  type ClusterContents,
  hasUnsavedStateChanged,
  unsavedStructures,
} from "../../../../src/jetcluster/core/model/archive/unsaved-state.ts";

const nothing: ClusterContents = { maps: [], objects: [], lightJobs: [], configs: [], stores: {} };
const lossOf = (held: Partial<ClusterContents>, map: Record<string, object> = {}) => {
  const config: JetClusterSpecInput["config"] = { hazelcast: { map } };
  return unsavedStructures({ ...nothing, ...held }, jetClusterSpec.parse({ config })).map(
    ({ kind, name, amount }) => `${kind}/${name} ${amount ?? "?"}`,
  );
};

describe("what a stop does not keep", () => {
  test("is each structure that the archive does not save, by the table", () => {
    const services = Object.keys(structures);
    const objects = services.map((service) => ({ service, name: "x", amount: 7 }));
    const left = services.filter((service) => !structures[service]?.archived);
    expect(lossOf({ objects })).toEqual(left.map((service) => `${structures[service]?.kind}/x 7`).sort());
    expect(lossOf({ objects: [{ service: "hz:impl:topicService", name: "x", amount: undefined }] })).toEqual([]);
  });

  test.each([
    [undefined, "?"],
    [99, "99"],
    [1_234, "1200"],
    [-1_270, "-1300"],
  ])("has an amount of %s to two digits", (amount, says) => {
    const objects = [{ service: "hz:impl:PNCounterService", name: "x", amount }];
    expect(lossOf({ objects })).toEqual([`PN counter/x ${says}`]);
  });

  test("is nothing where nothing is in it", () => {
    expect(lossOf({ objects: [{ service: "hz:impl:cacheService", name: "x", amount: 0 }] })).toEqual([]);
  });

  test("is a queue whose content is in a store, and no other", () => {
    const objects = ["kept", "stored-1"].map((name) => ({ service: "hz:impl:queueService", name, amount: 7 }));
    expect(lossOf({ objects, stores: { queue: { default: false, "stored-*": true } } })).toEqual(["queue/stored-1 7"]);
  });

  test("is a light job that lasts", () => {
    const lightJobs = [
      { name: "quick", runsMillis: 59_000 },
      { name: "lasting", runsMillis: 60_000 },
    ];
    expect(lossOf({ lightJobs })).toEqual(["light job/lasting ?"]);
  });

  test("is a map that has its content in a store", () => {
    const maps = ["stock", "orders"].map((name) => ({ name, entries: 10, ownedBytes: 10 }));
    const map = { stock: { "map-store": { enabled: true } }, "old-*": {} };
    expect(lossOf({ maps }, map)).toEqual(["map/stock 10"]);
  });

  test("is told anew when something else, or markedly more or less, is lost", () => {
    const cache = (amount?: number, name = "x") => [{ kind: "cache", name, ...(amount !== undefined && { amount }) }];
    const cases: [now: ReturnType<typeof cache>, isNews: boolean][] = [
      [cache(100), false],
      [cache(125), false],
      [cache(75), false],
      [cache(130), true],
      [cache(70), true],
      [cache(), true],
      [cache(100, "y"), true],
      [[], true],
    ];
    for (const [now, isNews] of cases) expect([now, hasUnsavedStateChanged(cache(100), now)]).toEqual([now, isNews]);
    expect(hasUnsavedStateChanged(cache(1), cache(11))).toBe(false);
  });
});
