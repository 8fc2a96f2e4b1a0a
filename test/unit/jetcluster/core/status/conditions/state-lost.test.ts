import { describe, expect, test } from "vitest";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../../../src/jetcluster/core/status/condition-inputs.ts";
import { buildStatus } from "../../../../../../src/jetcluster/core/status/status.ts";
import { type Case, formedLedger, now, observe, uuidAt } from "../../observation-fixture.ts";

const stateLost = (scenario: Case) => {
  const observation = observe(scenario);
  return buildStatus(assess(observation, plan(observation))).conditions?.find(({ type }) => type === "StateLost");
};

const notStarted = { address: undefined, ready: false, startedAt: undefined };

describe("StateLost is Unknown", () => {
  const silent = { 0: "ECONNREFUSED", 1: "ECONNREFUSED", 2: "ECONNREFUSED" };
  const cases: [string, Case, string][] = [
    ["while no member answers", { size: 3, member: silent }, "MembersUnknown"],
    [
      "while more members are apart than there are backups",
      {
        size: 5,
        subclusters: [
          [0, 1, 2],
          [3, 4],
        ],
      },
      "ViewsDiffer",
    ],
    [
      "while no side of a split has a majority, although each has a copy of everything",
      { size: 3, spec: { backupCount: 2 }, subclusters: [[0], [1], [2]] },
      "ViewsDiffer",
    ],
    [
      "while no member of the last complete cluster responds",
      {
        size: 3,
        ledger: formedLedger(3, { members: ["a", "b", "c"] }),
        member: { 2: "ECONNREFUSED" },
        subclusters: [[0, 1]],
      },
      "MembersReplaced",
    ],
  ];
  test.each(cases)("%s", (_, scenario, reason) => {
    expect(stateLost(scenario)).toMatchObject({ status: "Unknown", reason });
  });

  test("even if the partition backups cover the separated members, because both sides accept writes", () => {
    expect(stateLost({ size: 3, subclusters: [[0, 1], [2]] })).toMatchObject({
      status: "Unknown",
      reason: "StatePartlyLost",
    });
  });

  test("while an unresponsive member may be separated and there are no partition backups", () => {
    const scenario: Case = { size: 3, spec: { backupCount: 0 }, subclusters: [[0, 1]], member: { 2: "ETIMEDOUT" } };
    expect(stateLost(scenario)).toMatchObject({ status: "Unknown", reason: "ViewsDiffer" });
  });

  test("but not while one member restarts and the data of a long-unschedulable pod is already on the others", () => {
    const ledger = formedLedger(5, { members: [0, 1, 2, 3].map(uuidAt) });
    const scenario: Case = { size: 5, ledger, pod: { 3: notStarted, 4: notStarted }, subclusters: [[0, 1, 2]] };
    expect(stateLost(scenario)).toMatchObject({ status: "False" });
  });

  test("but not while one whole member group is missing, because it holds only one replica of each entry", () => {
    const groups = [["10.0.0.1-2"], ["10.0.0.3-4"]];
    const config = {
      hazelcast: { "partition-group": { enabled: true, "group-type": "CUSTOM", "member-group": groups } },
    };
    const ledger = formedLedger(4, { groups: [0, 0, 1, 1] });
    const scenario: Case = {
      size: 4,
      spec: { config },
      ledger,
      pod: { 2: notStarted, 3: notStarted },
      subclusters: [[0, 1]],
    };
    expect(stateLost(scenario)).toMatchObject({ status: "False" });
  });

  test("until all members have rejoined, once too many were separated", () => {
    const previous = stateLost({
      size: 5,
      subclusters: [
        [0, 1, 2],
        [3, 4],
      ],
    });
    const next = (subclusters: number[][]) => stateLost({ size: 5, subclusters, status: { conditions: [previous!] } });
    expect(next([[0, 1, 2, 3], [4]])).toMatchObject({ status: "Unknown", reason: "ViewsDiffer" });
    expect(next([[0, 1, 2, 3, 4]])).toMatchObject({ status: "False" });
  });
});

/** Returns a cluster whose first two members were replaced after the last complete view. */
const replaced = (startedAt: readonly [number, number]): Case => ({
  size: 5,
  ledger: formedLedger(5, { members: ["a", "b", "uuid-2", "uuid-3", "uuid-4"] }),
  pod: { 0: { startedAt: startedAt[0] }, 1: { startedAt: startedAt[1] } },
});

describe("members that were replaced before the operator saw them missing", () => {
  test("cause a possible partial loss if they were replaced at the same time", () => {
    const step = plan(observe(replaced([now - 60_000, now - 52_000])));
    expect(step).toMatchObject({
      effect: { kind: "WriteLedger", ledger: { loss: { kind: "Partial", certain: false } } },
    });
  });

  test("also cause one if one of them has become unschedulable", () => {
    const scenario = replaced([now - 60_000, now - 52_000]);
    const pending = { ...notStarted, createdAt: now - 58_000 };
    const step = plan(observe({ ...scenario, pod: { ...scenario.pod, 0: pending }, subclusters: [[1, 2, 3, 4]] }));
    expect(step).toMatchObject({
      effect: { kind: "WriteLedger", ledger: { loss: { kind: "Partial", certain: false } } },
    });
  });

  test("cause no loss if they were replaced one after the other", () => {
    const step = plan(observe(replaced([now - 60_000, now - 30_000])));
    expect(step).not.toMatchObject({ effect: { ledger: { loss: expect.anything() } } });
  });

  test("cause no loss because of scale-up pods that are pending at the same time", () => {
    const scenario = replaced([now - 600_000, now - 60_000]);
    const at = new Date(now - 900_000).toISOString();
    const ledger = { ...formedLedger(5), ...scenario.ledger, changing: { since: at, at, replicas: 8, to: 8 } };
    const pod = { ...scenario.pod, 5: notStarted, 6: notStarted, 7: notStarted };
    const step = plan(observe({ size: 8, ledger, pod, subclusters: [[0, 1, 2, 3, 4]] }));
    expect(step).not.toMatchObject({ effect: { ledger: { loss: expect.anything() } } });
  });
});

test("a missing pod does not hide a total loss in the reason of Ready", () => {
  const stateLost = { at: new Date(now).toISOString(), jobs: [] };
  const ledger = formedLedger(3, { members: [0, 1].map(uuidAt), loss: { kind: "Total", ...stateLost } });
  const observation = observe({ size: 3, ledger, pod: { 2: notStarted }, subclusters: [[0, 1]] });
  const { conditions } = buildStatus(assess(observation, plan(observation)));
  expect(conditions?.find(({ type }) => type === "Ready")).toMatchObject({ status: "False", reason: "StateLost" });
});
