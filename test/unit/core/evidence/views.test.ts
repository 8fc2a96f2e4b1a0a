import { describe, expect, test } from "vitest";
import {
  inSomeView,
  memberIp,
  membershipViews,
  minoritySides,
  undividedView,
} from "../../../../src/jetcluster/core/model/membership/views.ts";
import { type Case, formed, now, observe, seen, uuidOf } from "../observation-fixture.ts";

describe("views", () => {
  test("members that agree hold one view", () => {
    const views = membershipViews(observe({ size: 3 }));
    expect(views.views).toHaveLength(1);
    expect(undividedView(views)).toMatchObject({ master: "uuid-0", heldBy: ["orders-0", "orders-1", "orders-2"] });
  });

  test("the order after the master does not matter, the master does", () => {
    const order = membershipViews(observe({ size: 3, member: { 1: { view: seen(0, 2, 1) } } }));
    expect(order.views).toHaveLength(1);
    const master = membershipViews(observe({ size: 3, member: { 1: { view: seen(1, 0, 2) } } }));
    expect(master.views).toHaveLength(2);
  });

  test("the largest comes first, and two of a size in an order that stays", () => {
    const sizes = (islands: number[][]) =>
      membershipViews(observe({ size: 5, islands })).views.map((v) => v.members.length);
    expect(sizes([[0], [1, 2, 3, 4]])).toEqual([4, 1]);
    const even = (islands: number[][]) => membershipViews(observe({ size: 4, islands })).views.map((v) => v.heldBy);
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

  test("neither a joining nor a silent member makes a view", () => {
    const views = membershipViews(
      observe({ size: 3, islands: [[0], [1], [2]], member: { 1: { joinedByOwnWord: false }, 2: "timeout" } }),
    );
    expect(views).toMatchObject({ joining: ["orders-1"], unknown: ["orders-2"] });
    expect(views.views).toHaveLength(1);
  });

  test("a young member of 4.x that sees only itself joins, unless it was in the last whole view: then it is cut off", () => {
    const member = { 0: { joinedByOwnWord: undefined }, 1: { joinedByOwnWord: undefined } };
    const young = { pod: { 0: { createdAt: now - 60_000 }, 1: { createdAt: now - 60_000 } }, member };
    const joiningOf = (members: string[], mode: "Archive" | "HotRestart") => {
      const about = { size: 2, version: "4.5.4", islands: [[0], [1]], ledger: { ...formed(2), members }, ...young };
      return membershipViews(observe({ ...about, spec: { losslessRestart: { mode } } })).joining;
    };
    expect(joiningOf([uuidOf(0)], "Archive")).toEqual(["orders-1"]);
    expect(joiningOf([uuidOf(0), uuidOf(1)], "Archive")).toEqual([]);
    // Its volume keeps its id.
    expect(joiningOf([uuidOf(0), uuidOf(1)], "HotRestart")).toEqual(["orders-0", "orders-1"]);
  });

  test("no member, no view", () => {
    expect(undividedView(membershipViews(observe({})))).toBeUndefined();
  });

  test("a pod is in a view by its address", () => {
    const observation = observe({ size: 3, pods: [0, 1, 2], islands: [[0, 1]], member: { 2: "timeout" } });
    const views = membershipViews(observation);
    expect(observation.pods.map((pod) => inSomeView(pod, views))).toEqual([true, true, false]);
  });
});

describe("a smaller side of a split", () => {
  const sidesOf = (about: Case, size = 5) =>
    minoritySides(membershipViews(observe({ size: 5, ...about })), size).map((view) => view.heldBy.join(" "));
  const split = [
    [0, 1],
    [2, 3, 4],
  ];

  test("is less than half, and all of it is heard", () => {
    expect(sidesOf({ islands: split })).toEqual(["orders-0 orders-1"]);
    expect(sidesOf({ islands: [[0], [1, 2], [3, 4]] })).toHaveLength(3);
  });

  test.each<[string, Case, number?]>([
    ["one of its members is silent", { islands: split, member: { 1: "timeout" } }],
    ["another side is not heard at all", { islands: split, member: { 2: "x", 3: "x", 4: "x" } }],
    ["it is half", { islands: split }, 4],
    ["members have not all heard of a change yet", { member: { 0: { view: seen(0) } } }],
    ["one has only just left its view", { islands: split, member: { 2: { view: seen(0, 1, 2) } } }],
    ["there is one view", {}],
  ])("is not certain when %s", (_, about, size) => {
    expect(sidesOf(about, size)).toEqual([]);
  });
});

test.each([
  ["[10.244.0.5]:5701", "10.244.0.5"],
  ["[fd00::5]:5701", "fd00::5"],
  ["odd", "odd"],
])("host of %s is %s", (address, host) => {
  expect(memberIp(address)).toBe(host);
});
