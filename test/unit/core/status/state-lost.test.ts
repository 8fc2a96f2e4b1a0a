import { describe, expect, test } from "vitest";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../src/jetcluster/core/status/assessment.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { type Case, formed, now, observe, uuidOf } from "../observation-fixture.ts";

const stateLost = (about: Case) => {
  const observation = observe(about);
  return buildStatus(assess(observation, plan(observation))).conditions?.find(({ type }) => type === "StateLost");
};

const away = { address: undefined, ready: false, startedAt: undefined };

describe("StateLost says that nobody knows", () => {
  const silent = { 0: "ECONNREFUSED", 1: "ECONNREFUSED", 2: "ECONNREFUSED" };
  const cases: [string, Case, string][] = [
    ["while no member answers", { size: 3, member: silent }, "MembersUnknown"],
    [
      "while more members are apart than there are backups",
      {
        size: 5,
        islands: [
          [0, 1, 2],
          [3, 4],
        ],
      },
      "ViewsDiffer",
    ],
    [
      "while nobody of the last whole cluster answers",
      { size: 3, ledger: formed(3, { members: ["a", "b", "c"] }), member: { 2: "ECONNREFUSED" }, islands: [[0, 1]] },
      "MembersReplaced",
    ],
  ];
  test.each(cases)("%s", (_, about, reason) => {
    expect(stateLost(about)).toMatchObject({ status: "Unknown", reason });
  });

  test("but not where backups are enough for those that are apart", () => {
    expect(stateLost({ size: 3, islands: [[0, 1], [2]] })).toMatchObject({ status: "False" });
  });

  test("while one is silent that may be apart, without backups", () => {
    const about: Case = { size: 3, spec: { backupCount: 0 }, islands: [[0, 1]], member: { 2: "ETIMEDOUT" } };
    expect(stateLost(about)).toMatchObject({ status: "Unknown", reason: "ViewsDiffer" });
  });

  test("but not while one restarts beside a pod that has long found no node, whose part the others hold", () => {
    const ledger = formed(5, { members: [0, 1, 2, 3].map(uuidOf) });
    const about: Case = { size: 5, ledger, pod: { 3: away, 4: away }, islands: [[0, 1, 2]] };
    expect(stateLost(about)).toMatchObject({ status: "False" });
  });

  test("but not while a whole group of members is away, which has one copy of each entry", () => {
    const groups = [["10.0.0.1-2"], ["10.0.0.3-4"]];
    const config = {
      hazelcast: { "partition-group": { enabled: true, "group-type": "CUSTOM", "member-group": groups } },
    };
    const ledger = formed(4, { groups: [0, 0, 1, 1] });
    const about: Case = { size: 4, spec: { config }, ledger, pod: { 2: away, 3: away }, islands: [[0, 1]] };
    expect(stateLost(about)).toMatchObject({ status: "False" });
  });

  test("until all are connected, once too many were apart", () => {
    const said = stateLost({
      size: 5,
      islands: [
        [0, 1, 2],
        [3, 4],
      ],
    });
    const next = (islands: number[][]) => stateLost({ size: 5, islands, status: { conditions: [said!] } });
    expect(next([[0, 1, 2, 3], [4]])).toMatchObject({ status: "Unknown", reason: "ViewsDiffer" });
    expect(next([[0, 1, 2, 3, 4]])).toMatchObject({ status: "False" });
  });
});

/** The first two are new since the last whole view. */
const replaced = (startedAt: readonly [number, number]): Case => ({
  size: 5,
  ledger: formed(5, { members: ["a", "b", "uuid-2", "uuid-3", "uuid-4"] }),
  pod: { 0: { startedAt: startedAt[0] }, 1: { startedAt: startedAt[1] } },
});

describe("members that are back before anybody saw them missing", () => {
  test("have taken along what had fewer backups, when they were replaced together", () => {
    const step = plan(observe(replaced([now - 60_000, now - 52_000])));
    expect(step).toMatchObject({ effect: { kind: "WriteLedger", ledger: { partLost: { certain: false } } } });
  });

  test("have so, too, when one of them finds no node any more", () => {
    const about = replaced([now - 60_000, now - 52_000]);
    const pending = { ...away, createdAt: now - 58_000 };
    const step = plan(observe({ ...about, pod: { ...about.pod, 0: pending }, islands: [[1, 2, 3, 4]] }));
    expect(step).toMatchObject({ effect: { kind: "WriteLedger", ledger: { partLost: { certain: false } } } });
  });

  test("have lost nothing, when they were replaced one after the other", () => {
    const step = plan(observe(replaced([now - 60_000, now - 30_000])));
    expect(step).not.toMatchObject({ effect: { ledger: { partLost: expect.anything() } } });
  });

  test("have lost nothing beside pods by which the cluster is to grow, and which wait for nodes together", () => {
    const about = replaced([now - 600_000, now - 60_000]);
    const at = new Date(now - 900_000).toISOString();
    const ledger = { ...formed(5), ...about.ledger, changing: { since: at, at, replicas: 8, to: 8 } };
    const pod = { ...about.pod, 5: away, 6: away, 7: away };
    const step = plan(observe({ size: 8, ledger, pod, islands: [[0, 1, 2, 3, 4]] }));
    expect(step).not.toMatchObject({ effect: { ledger: { partLost: expect.anything() } } });
  });
});
