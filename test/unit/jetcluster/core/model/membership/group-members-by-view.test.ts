import { describe, expect, test } from "vitest";
import {
  inSomeView,
  memberIp,
  membershipViews,
  minoritySides,
  undividedView,
} from "../../../../../../src/jetcluster/core/model/membership/group-members-by-view.ts";
import { type Case, formedLedger, now, observe, uuidAt, viewWith } from "../../observation-fixture.ts";

describe("membership views", () => {
  test("members that agree have one view", () => {
    const views = membershipViews(observe({ size: 3 }));
    expect(views.views).toHaveLength(1);
    expect(undividedView(views)).toMatchObject({ master: "uuid-0", heldBy: ["orders-0", "orders-1", "orders-2"] });
  });

  test("views differ by their master but not by the order of the other members", () => {
    const order = membershipViews(observe({ size: 3, member: { 1: { view: viewWith(0, 2, 1) } } }));
    expect(order.views).toHaveLength(1);
    const master = membershipViews(observe({ size: 3, member: { 1: { view: viewWith(1, 0, 2) } } }));
    expect(master.views).toHaveLength(2);
  });

  test("are sorted by size, largest first, with a stable order for equal sizes", () => {
    const sizes = (subclusters: number[][]) =>
      membershipViews(observe({ size: 5, subclusters })).views.map((v) => v.members.length);
    expect(sizes([[0], [1, 2, 3, 4]])).toEqual([4, 1]);
    const even = (subclusters: number[][]) =>
      membershipViews(observe({ size: 4, subclusters })).views.map((v) => v.heldBy);
    expect(
      even([
        [0, 1],
        [2, 3],
      ]),
    ).toEqual(
      even([
        [2, 3],
        [0, 1],
      ]),
    );
  });

  test("a joining or unresponsive member does not form a view", () => {
    const views = membershipViews(
      observe({ size: 3, subclusters: [[0], [1], [2]], member: { 1: { reportsJoined: false }, 2: "timeout" } }),
    );
    expect(views).toMatchObject({ joining: ["orders-1"], unknown: ["orders-2"] });
    expect(views.views).toHaveLength(1);
  });

  test("a new 4.x member that sees only itself is joining, unless it was in the last complete view and is now cut off", () => {
    const member = { 0: { reportsJoined: undefined }, 1: { reportsJoined: undefined } };
    const young = { pod: { 0: { createdAt: now - 60_000 }, 1: { createdAt: now - 60_000 } }, member };
    const joiningPods = (members: string[], mode: "Archive" | "HotRestart") => {
      const scenario = {
        size: 2,
        version: "4.5.4",
        subclusters: [[0], [1]],
        ledger: { ...formedLedger(2), members },
        ...young,
      };
      return membershipViews(observe({ ...scenario, spec: { losslessRestart: { mode } } })).joining;
    };
    expect(joiningPods([uuidAt(0)], "Archive")).toEqual(["orders-1"]);
    expect(joiningPods([uuidAt(0), uuidAt(1)], "Archive")).toEqual([]);
    // In HotRestart mode, a restarted member keeps its UUID, which is stored on its volume.
    expect(joiningPods([uuidAt(0), uuidAt(1)], "HotRestart")).toEqual(["orders-0", "orders-1"]);
  });

  test("a cluster without members has no view", () => {
    expect(undividedView(membershipViews(observe({})))).toBeUndefined();
  });

  test("a pod is matched to a view by its address", () => {
    const observation = observe({ size: 3, pods: [0, 1, 2], subclusters: [[0, 1]], member: { 2: "timeout" } });
    const views = membershipViews(observation);
    expect(observation.pods.map((pod) => inSomeView(pod, views))).toEqual([true, true, false]);
  });
});

describe("the minority side of a split", () => {
  const minorityPods = (scenario: Case, size = 5) =>
    minoritySides(membershipViews(observe({ size: 5, ...scenario })), size).map((view) => view.heldBy.join(" "));
  const split = [
    [0, 1],
    [2, 3, 4],
  ];

  test("has fewer than half of the members, all of which respond", () => {
    expect(minorityPods({ subclusters: split })).toEqual(["orders-0 orders-1"]);
    expect(minorityPods({ subclusters: [[0], [1, 2], [3, 4]] })).toHaveLength(3);
  });

  test.each<[string, Case, number?]>([
    ["one of its members is silent", { subclusters: split, member: { 1: "timeout" } }],
    ["another side is unreachable", { subclusters: split, member: { 2: "x", 3: "x", 4: "x" } }],
    ["it is half", { subclusters: split }, 4],
    ["members have not all learned of a change yet", { member: { 0: { view: viewWith(0) } } }],
    ["one has only just left its view", { subclusters: split, member: { 2: { view: viewWith(0, 1, 2) } } }],
    ["there is one view", {}],
  ])("is not reported when %s", (_, scenario, size) => {
    expect(minorityPods(scenario, size)).toEqual([]);
  });
});

test.each([
  ["[10.244.0.5]:5701", "10.244.0.5"],
  ["[fd00::5]:5701", "fd00::5"],
  ["odd", "odd"],
])("the IP of the member address %s is %s", (address, host) => {
  expect(memberIp(address)).toBe(host);
});
