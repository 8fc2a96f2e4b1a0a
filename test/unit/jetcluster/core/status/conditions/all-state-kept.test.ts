import { describe, expect, test } from "vitest";
import {
  type JetClusterSpecInput,
  type JetClusterStatus,
  jetClusterStatus,
} from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import { beginStop } from "../../../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import type { Observation } from "../../../../../../src/jetcluster/core/model/observation.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../../../src/jetcluster/core/status/condition-inputs.ts";
import { buildStatus } from "../../../../../../src/jetcluster/core/status/status.ts";
import { archiveMode, claim } from "../../archive-fixture.ts";
import { type Case, formedLedger, now, observe } from "../../observation-fixture.ts";

const archive = { claim: { ...claim, capacity: "10G" }, work: undefined };
const cache = { kind: "cache", name: "sessions", amount: 1_200 };
const holding = (...notKept: (typeof cache)[]): NonNullable<Case["stateSize"]> => ({
  known: true,
  bytes: 1e6,
  users: true,
  lacking: [],
  notKept,
});
const jobs = [
  { id: "1", name: "clicks", keepsState: false },
  { id: "2", name: "orders", keepsState: true },
  { id: "3", name: "old", keepsState: false, status: "COMPLETED" as const },
];
const whole: Case = { size: 3, spec: archiveMode, archive, stateSize: holding(cache), jobs };

function statusAt(scenario: Case, seen: Partial<Observation> = {}): JetClusterStatus {
  const observation = { ...observe(scenario), ...seen };
  const status = buildStatus(assess(observation, plan(observation)));
  expect(jetClusterStatus.safeParse(JSON.parse(JSON.stringify(status))).error).toBeUndefined();
  return status;
}

const verdict = ({ conditions }: JetClusterStatus, type = "AllStateKept") => {
  const found = conditions?.find((condition) => condition.type === type);
  return `${found?.status} ${found?.reason}`;
};
const accepting = (...mayLose: string[]): JetClusterSpecInput => ({
  losslessRestart: { ...archiveMode.losslessRestart, mayLose },
});
const notKeptNames = ({ notKept = [] }: JetClusterStatus) => notKept.map(({ kind, name }) => `${kind}/${name}`);

describe("AllStateKept", () => {
  test("is False and names everything that a stop would lose, while LosslessReady stays True and refers to it", () => {
    const status = statusAt(whole);
    expect(verdict(status)).toBe("False StateNotKept");
    expect(status.notKept).toEqual([{ kind: "job", name: "clicks" }, cache]);
    const message = status.conditions?.find(({ type }) => type === "AllStateKept")?.message;
    for (const named of ["clicks", "sessions", "1200"]) expect(message).toContain(named);
    expect(verdict(status, "LosslessReady")).toBe("True ArchiveVolume");
    expect(status.conditions?.find(({ type }) => type === "LosslessReady")?.message).toContain("AllStateKept");
  });

  test("names an event journal only if the partition count changes, the engine is unknown or the map has a store", () => {
    const spec = { ...archiveMode, config: { hazelcast: { map: { a: { "event-journal": { enabled: true } } } } } };
    const running = { declared: {}, loadsClientClasses: false };
    const named = (more: Case) => notKeptNames(statusAt({ ...whole, stateSize: holding(), jobs: [], spec, ...more }));
    expect(named({ config: { running, desired: { ...running, partitionCount: 271 } } })).toEqual([]);
    expect(named({ config: { running, desired: { ...running, partitionCount: 31 } } })).toEqual(["event journal/a"]);
    expect(named({ version: "5.8.0" })).toEqual(["event journal/a"]);
    const a = { ...spec.config.hazelcast.map.a, "map-store": { "class-name": "shop.Store" } };
    expect(named({ spec: { ...archiveMode, config: { hazelcast: { map: { a } } } } })).toContain("event journal/a");
  });

  test("does not claim that a map's store has its content, and names the field that archives the map", () => {
    const { conditions } = statusAt({ ...whole, stateSize: holding({ kind: "map", name: "prices", amount: 100 }) });
    const message = conditions?.find(({ type }) => type === "AllStateKept")?.message;
    for (const named of ["only what the store holds", "MapLoader", "spec.losslessRestart.archive.maps.include"]) {
      expect(message).toContain(named);
    }
  });

  test("stays Unknown for a job with an unreadable configuration while the job list is unavailable", () => {
    const unread = { ...whole, stateSize: holding(), jobs: [{ name: "clicks", keepsState: undefined }] };
    const status = statusAt(unread);
    expect(verdict(statusAt({ ...unread, status, jobs: "no answer" }))).toBe("Unknown LossUnknown");
    const message = status.conditions?.find(({ type }) => type === "AllStateKept")?.message;
    expect(message).toContain("clicks");
  });

  test.each<[string, Case, string, string[]]>([
    ["nothing is lost", { ...whole, stateSize: holding(), jobs: [] }, "True NothingLost", []],
    ["all of it is accepted", { ...whole, spec: accepting("job/*", "cache/ses*") }, "True NothingLost", []],
    ["a part of it is accepted", { ...whole, spec: accepting("job/*") }, "False StateNotKept", ["cache/sessions"]],
    [
      "a job's configuration cannot be read, and it has no snapshot",
      { ...whole, stateSize: holding(), jobs: [{ name: "clicks", keepsState: undefined }] },
      "Unknown LossUnknown",
      [],
    ],
    [
      "such a job is accepted",
      { ...whole, spec: accepting("job/*"), stateSize: holding(), jobs: [{ name: "clicks", keepsState: undefined }] },
      "True NothingLost",
      [],
    ],
    [
      "the spec has event journals and turns their restore off",
      {
        ...whole,
        stateSize: holding(),
        jobs: [],
        spec: {
          ...archiveMode,
          jvm: { options: ["-Djetoperator.journals=false"] },
          config: { hazelcast: { map: { a: { "event-journal": { enabled: true } }, b: {} } } },
        },
      },
      "False StateNotKept",
      ["event journal/a"],
    ],
    ["no member was queried yet", { ...whole, stateSize: undefined, jobs: [] }, "Unknown LossUnknown", []],
    [
      "no member responds, but the jobs are known",
      { ...whole, stateSize: { known: false, reason: "NoAnswer: x" } },
      "False StateNotKept",
      ["job/clicks"],
    ],
    ["the mode is Disabled", { size: 3, jobs }, "False Disabled", []],
  ])("has the expected status when %s", (_, scenario, expected, names) => {
    const status = statusAt(scenario);
    expect([verdict(status), notKeptNames(status)]).toEqual([expected, names]);
  });

  test("is unchanged after an operator restart and during a stop, and is otherwise Unknown while no member responds", () => {
    const status = statusAt(whole);
    expect(statusAt({ ...whole, status, jobs: "NoAnswer: x", stateSize: undefined }).notKept).toEqual(status.notKept);
    const kept = statusAt({ ...whole, stateSize: holding(), jobs: [] });
    const later: Case = { ...whole, status: kept, jobs: "x", stateSize: undefined };
    const unconfirmed = { clusterId: "cluster-id", jobs: [] };
    const restarted = statusAt(later, { jobs: { known: false, reason: "x", unconfirmed } });
    const stopping = statusAt({
      ...later,
      ledger: beginStop(formedLedger(3), 3, "Suspend", new Date(now).toISOString()),
    });
    expect([restarted, stopping, statusAt(later)].map((each) => verdict(each))).toEqual([
      ...["True NothingLost", "True NothingLost", "Unknown JobsUnknown"],
    ]);
  });

  test("uses the last reported contents once the jobs are known again, even if the contents cannot be queried now", () => {
    const kept = statusAt({ ...whole, stateSize: holding(), jobs: [] });
    const since = { ...whole, stateSize: undefined };
    const jobsUnknown = statusAt({ ...since, status: kept, jobs: "x" });
    expect(verdict(statusAt({ ...since, status: jobsUnknown, jobs: [] }))).toBe("True NothingLost");
    const stopping = beginStop(formedLedger(3), 3, "Suspend", new Date(now).toISOString());
    expect(verdict(statusAt({ ...since, status: jobsUnknown, jobs: "x", ledger: stopping }))).toBe(
      verdict(jobsUnknown),
    );
  });

  test("keeps reporting what a stopped cluster has lost", () => {
    const status = statusAt(whole);
    const stopped = { lossless: true, at: new Date(now).toISOString() };
    const spec = { ...archiveMode, suspend: true };
    const after = statusAt({ size: 0, spec, archive, status, ledger: formedLedger(3, { stopped }) });
    expect([verdict(after), after.notKept]).toEqual(["False StateNotKept", status.notKept]);
  });

  test("lists at most 100 items", () => {
    const many = Array.from({ length: 120 }, (_, index) => ({ ...cache, name: `c${index}` }));
    expect(statusAt({ ...whole, stateSize: holding(...many) }).notKept).toHaveLength(100);
  });
});

test("losslessRestart.mayLose requires a kind and a name, and its error lists the valid kinds", () => {
  expect(() => observe({ spec: accepting("everything") })).toThrow(/job\|light job/);
  expect(() => observe({ spec: accepting("PN counter/visits", "queue/*") })).not.toThrow();
});
