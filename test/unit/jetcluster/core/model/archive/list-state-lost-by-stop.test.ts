import { describe, expect, test } from "vitest";
import { structures } from "../../../../../../src/api/jetcluster/archivable-data-structures.ts";
import { type JetClusterSpecInput, jetClusterSpec } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import {
  type ClusterContents,
  hasUnsavedStateChanged,
  unsavedStructures,
} from "../../../../../../src/jetcluster/core/model/archive/list-state-lost-by-stop.ts";

const emptyContents: ClusterContents = { maps: [], objects: [], lightJobs: [], configs: [], stores: {} };
const unsavedItems = (contents: Partial<ClusterContents>, map: Record<string, object> = {}) => {
  const config: JetClusterSpecInput["config"] = { hazelcast: { map } };
  return unsavedStructures({ ...emptyContents, ...contents }, jetClusterSpec.parse({ config })).map(
    ({ kind, name, amount }) => `${kind}/${name} ${amount ?? "?"}`,
  );
};

describe("the state that a stop does not save", () => {
  test("includes each kind of structure that is not marked as archived", () => {
    const services = Object.keys(structures);
    const objects = services.map((service) => ({ service, name: "x", amount: 7 }));
    const unarchived = services.filter((service) => !structures[service]?.archived);
    expect(unsavedItems({ objects })).toEqual(unarchived.map((service) => `${structures[service]?.kind}/x 7`).sort());
    expect(unsavedItems({ objects: [{ service: "hz:impl:topicService", name: "x", amount: undefined }] })).toEqual([]);
  });

  test.each([
    [undefined, "?"],
    [99, "99"],
    [1_234, "1200"],
    [-1_270, "-1300"],
  ])("rounds an amount of %s to two significant digits", (amount, expected) => {
    const objects = [{ service: "hz:impl:PNCounterService", name: "x", amount }];
    expect(unsavedItems({ objects })).toEqual([`PN counter/x ${expected}`]);
  });

  test("excludes empty structures", () => {
    expect(unsavedItems({ objects: [{ service: "hz:impl:cacheService", name: "x", amount: 0 }] })).toEqual([]);
  });

  test("includes a queue only if it has a store", () => {
    const objects = ["kept", "stored-1"].map((name) => ({ service: "hz:impl:queueService", name, amount: 7 }));
    expect(unsavedItems({ objects, stores: { queue: { default: false, "stored-*": true } } })).toEqual([
      "queue/stored-1 7",
    ]);
  });

  test("includes a light job that has run for at least a minute", () => {
    const lightJobs = [
      { name: "quick", runsMillis: 59_000 },
      { name: "lasting", runsMillis: 60_000 },
    ];
    expect(unsavedItems({ lightJobs })).toEqual(["light job/lasting ?"]);
  });

  test("includes a map that has a MapStore", () => {
    const maps = ["stock", "orders"].map((name) => ({ name, entries: 10, ownedBytes: 10 }));
    const map = { stock: { "map-store": { enabled: true } }, "old-*": {} };
    expect(unsavedItems({ maps }, map)).toEqual(["map/stock 10"]);
  });

  test("counts as changed if the structures differ or an amount changes significantly", () => {
    const cache = (amount?: number, name = "x") => [{ kind: "cache", name, ...(amount !== undefined && { amount }) }];
    const cases: [now: ReturnType<typeof cache>, hasChanged: boolean][] = [
      [cache(100), false],
      [cache(125), false],
      [cache(75), false],
      [cache(130), true],
      [cache(70), true],
      [cache(), true],
      [cache(100, "y"), true],
      [[], true],
    ];
    for (const [now, hasChanged] of cases)
      expect([now, hasUnsavedStateChanged(cache(100), now)]).toEqual([now, hasChanged]);
    expect(hasUnsavedStateChanged(cache(1), cache(11))).toBe(false);
  });
});
