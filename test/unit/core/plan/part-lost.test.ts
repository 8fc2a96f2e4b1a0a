import { describe, expect, test } from "vitest";
import { annotation, finalizer } from "../../../../src/api/jetcluster/names.ts";
import type { Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import {
  beginArchiveStop,
  beginReleasing,
  beginRestore,
  beginStopAbort,
  enterLoading,
} from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { finishOperation } from "../../../../src/jetcluster/core/ledger/transitions.ts";
import type { ArchiveJobFacts } from "../../../../src/jetcluster/core/model/archive/archive.ts";
import type { KnownMember } from "../../../../src/jetcluster/core/model/observation.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../src/jetcluster/core/status/assessment.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { naming } from "../../../naming.ts";
import { archiveMode, claim, saved } from "../archive-cases.ts";
import { beginGrow, beginRoll, enterStep } from "../first-release.ts";
import { type Case, clusterUid, formed, now, observe, uuidOf } from "../observation-fixture.ts";
import { told } from "./told.ts";

/** More members than there are backups went at once, others lived on, in a cluster that has an archive of an earlier stop. */
const before = "2026-01-01T11:00:00.000Z";
const since = "2026-01-01T11:59:30.000Z";
const accepting = (action: string) => ({
  finalizers: [finalizer],
  generation: 7,
  annotations: { [annotation.accept]: `${clusterUid}/7/${action}` },
});
const vanished = (at: string): Partial<Ledger> => ({
  jobs: { waiting: [], vanished: [{ id: "r", name: "payments", at }] },
});
const missed: Partial<Ledger> = {
  partLost: { at: since, says: "2 of 3 members were missing at once", certain: false },
};
/** What a copy lacked twice, before there was any archive. */
const lacking: Partial<Ledger> = {
  archive: undefined,
  partLost: { at: since, says: "SnapshotIncomplete: snapshot 7 of job payments", certain: true },
};
const damaged = [
  { id: "r", name: "payments", status: "SUSPENDED" as const, suspension: "State for job 'x' is damaged" },
];
const having = (loss: Partial<Ledger>, more: Case = {}): Case => ({
  ...{ size: 3, ledger: formed(3, { archive: saved, ...loss }), archive: { claim, work: undefined } },
  ...{ spec: archiveMode, metadata: { finalizers: [finalizer], generation: 7 } },
  ...more,
});
const stops = { spec: { ...archiveMode, replicas: 3, suspend: true } };
const back = { metadata: accepting("restore-archive") };
const checking = (work: Partial<ArchiveJobFacts>): Case => ({
  archive: {
    claim,
    work: {
      ...{ name: "orders-archive", uid: "j1", run: `check/${saved.nonce}`, phase: "Succeeded", deleting: false },
      ...{ address: undefined, endedAt: now, trouble: undefined, result: undefined },
      ...work,
    },
  },
});
/** All of the archive has been read. */
const read = { ...back, ...checking({}) };
const onward = { metadata: accepting("lose-data") };
const deleted = {
  metadata: { finalizers: [finalizer], deletionTimestamp: new Date(now - 1_000).toISOString() },
};

const losing = formed(3, { archive: saved, ...missed });
const rolling = beginRoll(losing, { size: 3, version: "5.7.0", jobs: [] }, since);
const preparing = beginArchiveStop(losing, { size: 3, because: "Suspend", nonce: "n" }, since);
const joining = beginRestore(losing, 3, { archive: saved }, since);
const without = (ledger: Ledger): Case => ({ ledger, member: { 2: "x" }, spec: { ...archiveMode, replicas: 3 } });

const rows: [string, Case, string][] = [
  ["goes on at work", having(vanished(since)), "done"],
  [
    "is not tried again and again, each time with its jobs suspended, where all had been lost before",
    having({ ...lacking, stateLost: { at: before, jobs: [] } }, stops),
    "blocked StatePartlyLost",
  ],
  ["is not saved over its archive without a job of it", having(vanished(since), stops), "blocked StatePartlyLost"],
  ["nor with a damaged one", having({}, { ...stops, jobs: damaged }), "blocked StatePartlyLost"],
  ["nor where members were missing", having(missed, stops), "blocked StatePartlyLost"],
  ["nor for a restart", having(missed, { specHash: "new", restartHash: "new" }), "blocked StatePartlyLost"],
  [
    "is saved where the archive is newer than the loss",
    having(vanished(before), stops),
    "WriteLedger Stop/Preparing Q3",
  ],
  [
    "is saved where no archive could be lost by it",
    having({ ...vanished(since), archive: undefined }, stops),
    "WriteLedger Stop/Preparing Q3",
  ],
  [
    "is not stopped again and again for a first archive that lacks the same each time",
    having(lacking, stops),
    "blocked StatePartlyLost",
  ],
  ["but once more where somebody has seen to it", having(lacking, { ...stops, ...onward }), "WriteLedger rest 3 Q3"],
  ["is saved beside it when it is deleted", having(vanished(since), deleted), "WriteLedger Stop/Preparing Q3"],
  [
    "reads the archive first where going back to it is accepted",
    having(vanished(since), back),
    "CreateArchiveJob check",
  ],
  [
    "keeps its members while that goes on",
    having(vanished(since), { ...back, ...checking({ phase: "Starting" }) }),
    "wait ArchiveNotReady",
  ],
  [
    "and where the archive is damaged, or no node can have its volume",
    having(vanished(since), { ...back, ...checking({ phase: "Failed", endedAt: now, trouble: "damaged at byte 7" }) }),
    "blocked RestoreFailed",
  ],
  [
    "and reads it again after a minute",
    having(vanished(since), { ...back, ...checking({ phase: "Failed", endedAt: now - 61_000 }) }),
    "DeleteArchiveJob",
  ],
  [
    "is not held by what was read for somebody who wants it no more",
    having(vanished(since), checking({})),
    "DeleteArchiveJob",
  ],
  ["goes back to an archive that is whole", having(vanished(since), read), "Scale 3→0 Stop/Halting Q3"],
  ["with a damaged job, too", having({}, { ...read, jobs: damaged }), "Scale 3→0 Stop/Halting Q3"],
  ["also when it is to stop", having(missed, { ...stops, ...read }), "Scale 3→0 Stop/Halting Q3"],
  [
    "also while a member does not come back",
    having(missed, { ...read, member: { 2: "x" } }),
    "Scale 3→0 Stop/Halting Q3",
  ],
  ["also in a roll that waits for one", having({}, { ...read, ...without(rolling) }), "Scale 3→0 Stop/Halting Q3"],
  ["also in a stop that does", having({}, { ...read, ...without(preparing) }), "Scale 3→0 Stop/Halting Q3"],
  ["not before what is being restored is there", having({}, { ...back, ...without(joining) }), "wait MembersUnknown"],
  [
    "not while it is deleted",
    having(missed, { metadata: { ...back.metadata, ...deleted.metadata } }),
    "WriteLedger Stop/Preparing Q3",
  ],
  ["not where nothing is lost", having({}, back), "done"],
  [
    "not while an eviction may come between",
    having(missed, { ...read, budget: { maxUnavailable: 1 } }),
    "wait BudgetOpen",
  ],
  [
    "not to the archive of another minor version",
    having({ ...missed, archive: { ...saved, version: "5.5.0" } }, back),
    "blocked ArchiveOfOtherVersion",
  ],
  [
    "not without the volume",
    having(missed, { ...back, archive: { claim: undefined, work: undefined } }),
    "blocked ArchiveVolumeMissing",
  ],
  [
    "goes on without what is lost where that is accepted",
    having(missed, { ...stops, ...onward }),
    "WriteLedger rest 3 Q3",
  ],
];

describe("a cluster that has lost a part of its memory", () => {
  test.each(rows)("%s", (_, about, expected) => {
    expect(told(plan(observe(about)))).toBe(expected);
  });
});

function ledgerAfter(about: Case): Ledger {
  const step = plan(observe(about));
  if (step.kind !== "effect" || !("ledger" in step.effect)) throw new Error(`${told(step)} writes no ledger`);
  return step.effect.ledger;
}

test("what was accepted is used up in the one write that lets all members go, and the archive stays named", () => {
  const halting = ledgerAfter(having({ ...missed, ...vanished(since) }, read));
  expect(halting).toMatchObject({ accepted: `${clusterUid}/7/restore-archive`, archive: saved });
  expect(halting).not.toHaveProperty("partLost");
  expect(halting).not.toHaveProperty("jobs");
  const stopped = ledgerAfter(having({}, { size: 0, ledger: halting }));
  expect(stopped.stopped).toMatchObject({ lossless: true });
  const starting = having({}, { size: 0, ledger: stopped, spec: { ...archiveMode, replicas: 3 } });
  expect(ledgerAfter(starting).operation).toMatchObject({ kind: "Start", archive: saved.nonce });
});

test("who goes back for what was missed goes back from what is missed since, and not for the first news of a loss", () => {
  const status = { jobs: [{ id: "v", name: "billing", status: "RUNNING" }] };
  const more = ledgerAfter(having(missed, { ...read, status }));
  expect(more.jobs?.vanished).toMatchObject([{ id: "v" }]);
  expect(more.accepted).toBeUndefined();
  const first = ledgerAfter(having({}, { ...back, status }));
  expect(first.accepted).toBe(`${clusterUid}/7/restore-archive`);
});

test("a word to go back is used up where nothing is lost any more, and does not wait for the next loss", () => {
  expect(ledgerAfter(having({}, read)).accepted).toBe(`${clusterUid}/7/restore-archive`);
  expect(told(plan(observe(having({}, { ...read, jobs: "asked once" }))))).not.toMatch(/WriteLedger/);
});

test("who goes back from a part of the loss goes back from all of it, when the last members go meanwhile", () => {
  const strangers = { members: ["a", "b", "c"], clusterId: "another" };
  const lost = ledgerAfter(having({ ...missed, ...strangers }, read));
  expect(lost.stateLost).toBeDefined();
  expect(lost.accepted).toBeUndefined();
  expect(ledgerAfter(having({ ...strangers }, back)).accepted).toBe(`${clusterUid}/7/restore-archive`);
});

test("an acceptance of the loss is used up, and then the stop begins", () => {
  const next = ledgerAfter(having({ ...missed, ...vanished(since) }, { ...stops, ...onward }));
  expect(next.accepted).toBe(`${clusterUid}/7/lose-data`);
  expect(told(plan(observe(having({}, { ...stops, ...onward, ledger: next }))))).toBe("WriteLedger Stop/Preparing Q3");
});

describe("members that are missing at once", () => {
  const down = { ready: false };
  const onlyJobs = { known: true, bytes: 1, users: false, lacking: [] } as const;
  const gone: Case = { islands: [[2]], pod: { 0: down, 1: down }, member: { 0: "ECONNREFUSED", 1: "ECONNREFUSED" } };
  const writes = (about: Case) => {
    const step = plan(observe(about));
    return step.kind === "effect" && step.effect.kind === "WriteLedger" ? step.effect.ledger.partLost : undefined;
  };

  test("are written down while it lasts, when there are fewer backups", () => {
    expect(writes(having({}, gone))).toMatchObject({ certain: false, says: naming(/\b2\b.*\b3\b/) });
    const preparing = beginArchiveStop(
      formed(3, { archive: saved }),
      { size: 3, because: "Suspend", nonce: "n" },
      since,
    );
    expect(writes(having({}, { ...gone, ...stops, ledger: preparing }))).toBeDefined();
  });

  test("are written down in a growth, too, and in a roll beside the one that was sent away", () => {
    const growing = beginGrow(formed(3, { archive: saved }), { from: 3, to: 5 }, since);
    const silent = { 0: "ECONNREFUSED", 1: "ECONNREFUSED", 3: "ECONNREFUSED", 4: "ECONNREFUSED" };
    const young = { size: 5, pod: { 0: down, 1: down, 3: down, 4: down }, member: silent };
    expect(writes(having({}, { ...gone, ...young, ledger: growing }))).toMatchObject({ certain: false });
    const rolling = beginRoll(formed(5, { archive: saved }), { size: 5, version: "5.7.0", jobs: [] }, since);
    const two = { size: 5, islands: [[2, 3, 4]], ledger: rolling };
    expect(writes(having({}, { ...gone, ...two }))).toBeUndefined();
    const member = { ...gone.member, 2: "ECONNREFUSED" };
    const three = { ...two, islands: [[3, 4]], pod: { ...gone.pod, 2: down }, member };
    expect(writes(having({}, three))).toMatchObject({ certain: false });
  });

  test("are written down where more were started than had stopped", () => {
    const who = { members: [0, 1, 2, 3, 4].map(uuidOf), clusterId: "cluster-id" };
    const five = beginRestore(formed(3, { archive: saved }), 5, { archive: saved }, since);
    const ledger = beginReleasing(enterLoading(five, who, since), who, since);
    const about = { ...gone, size: 5, islands: [[2, 3, 4]], spec: { ...archiveMode, replicas: 5 }, ledger };
    expect(writes(having({}, about))).toMatchObject({ says: naming(/\b2\b.*\b5\b/) });
  });

  test("are written down where maps of users have fewer backups than jobs", () => {
    const two = { ...archiveMode, backupCount: 2 };
    const users = { known: true, bytes: 1, users: true, lacking: [] } as const;
    expect(writes(having({}, { ...gone, spec: two, stateSize: users }))).toBeDefined();
    const config = { hazelcast: { map: { default: { "backup-count": 2 } } } };
    expect(writes(having({}, { ...gone, spec: { ...two, config }, stateSize: users }))).toBeUndefined();
    const named = { hazelcast: { map: { ...config.hazelcast.map, "orders*": { "backup-count": 1 } } } };
    expect(writes(having({}, { ...gone, spec: { ...two, config: named }, stateSize: users }))).toBeDefined();
  });

  test("are written down where the engine keeps fewer backups than it is asked for, since members cannot tell their zones", () => {
    const config = { hazelcast: { "partition-group": { enabled: true, "group-type": "ZONE_AWARE" } } };
    const about = { ...gone, spec: { ...archiveMode, backupCount: 2, config }, stateSize: onlyJobs };
    expect(writes(having({}, about))).toMatchObject({ certain: false });
  });

  describe("where groups of members keep copies apart", () => {
    const groups = [["10.0.0.1-2"], ["10.0.0.*"], ["10.1.*.*"]];
    const config = {
      hazelcast: { "partition-group": { enabled: true, "group-type": "CUSTOM", "member-group": groups } },
    };
    const spec = { ...archiveMode, replicas: 5, backupCount: 2, config };
    const without = (...gone: number[]): Case => {
      const ledger = formed(5, { archive: saved, groups: [0, 0, 1, 1, 1] });
      const silent = Object.fromEntries(gone.map((ordinal) => [ordinal, "ECONNREFUSED"]));
      const pod = Object.fromEntries(gone.map((ordinal) => [ordinal, down]));
      const islands = [[0, 1, 2, 3, 4].filter((ordinal) => !gone.includes(ordinal))];
      return { size: 5, spec, ledger, islands, pod, member: silent, stateSize: onlyJobs };
    };

    test("are written down when they were of more groups than there are backups, though not more than was asked for", () => {
      expect(writes(having({}, without(1, 2)))).toMatchObject({ says: naming(/\b2\b.*\b5\b.*\b1\b/) });
    });

    test("are nothing to note when they were of one group", () => {
      expect(writes(having({}, without(0, 1)))).toBeUndefined();
      expect(writes(having({}, without(2, 3, 4)))).toBeUndefined();
    });

    test("stay known by their groups where one is replaced while a change waits that all must restart for", () => {
      const groupsAfter = (groups: number[]) => {
        const ledger = formed(5, { archive: saved, groups, members: ["gone", ...[1, 2, 3, 4].map(uuidOf)] });
        const step = plan(observe(having({}, { size: 5, spec, ledger, specHash: "new", restartHash: "new" })));
        return step.kind === "effect" && step.effect.kind === "WriteLedger"
          ? step.effect.ledger.groups
          : "none written";
      };
      expect(groupsAfter([1, 0, 1, 1, 1])).toEqual([0, 0, 1, 1, 1]);
      // The change is one of the groups: those of the new member are not known.
      expect(groupsAfter([1, 0, 0, 1, 1])).toBeUndefined();
    });

    test("are written down in a roll, too: only one of them was sent away, and took no copy of another's", () => {
      const before = formed(5, { archive: saved, groups: [0, 0, 1, 1, 1] });
      const ledger = beginRoll(before, { size: 5, version: "5.7.0", jobs: [] }, since);
      const rolling = (about: Case): Case => ({ ...about, ledger });
      expect(writes(having({}, rolling(without(0, 1, 2))))).toMatchObject({ certain: false });
      expect(writes(having({}, rolling(without(1, 2))))).toBeUndefined();
      expect(writes(having({}, rolling(without(2, 3, 4))))).toBeUndefined();
    });

    test("are known by their groups from the first whole view on, also where a release did not write these down", () => {
      const step = plan(observe(having({}, { size: 5, spec, ledger: formed(5, { archive: saved }) })));
      expect(step).toMatchObject({ effect: { kind: "WriteLedger", ledger: { groups: [0, 0, 1, 1, 1] } } });
      const edited = { size: 5, spec, ledger: formed(5), specHash: "new", restartHash: "new" };
      expect(plan(observe(having({}, edited)))).not.toMatchObject({
        effect: { ledger: { groups: expect.anything() } },
      });
    });
  });

  test("are nothing to note where the only one missing had what its user wants no copy of", () => {
    const users = { known: true, bytes: 1, users: true, lacking: [] } as const;
    const config = { hazelcast: { map: { cache: { "backup-count": 0 } } } };
    const one: Case = { islands: [[1, 2]], pod: { 0: down }, member: { 0: "ECONNREFUSED" } };
    expect(writes(having({}, { ...one, spec: { ...archiveMode, config }, stateSize: users }))).toBeUndefined();
  });

  const harmless: [string, Case][] = [
    ["with enough backups", having({}, { ...gone, spec: { ...archiveMode, backupCount: 2 }, stateSize: onlyJobs })],
    ["one alone", having({}, { islands: [[1, 2]], pod: { 0: down }, member: { 0: "ECONNREFUSED" } })],
    ["with a pod that is ready and silent", having({}, { ...gone, pod: { 0: down } })],
    ["when all are new", having({ members: ["a", "b", "c"] }, gone)],
    ["where each has its volume", having({}, { ...gone, spec: { losslessRestart: { mode: "HotRestart" } } })],
  ];
  const seenByOthers: Case = { islands: [[1, 2]], pod: { 0: down }, member: { 0: "ECONNREFUSED", 1: "no answer" } };
  const disabled: Case = { spec: { losslessRestart: { mode: "Disabled" } }, metadata: { generation: 7 } };
  const unarchived: [string, Case][] = [
    ["before the first archive", having({ archive: undefined }, gone)],
    ["where nothing is archived", having({}, { ...gone, ...disabled })],
    [
      "while another, which the others see, does not answer us",
      having({}, { ...seenByOthers, spec: { ...archiveMode, backupCount: 0 }, stateSize: onlyJobs }),
    ],
  ];
  test.each(unarchived)("are written down %s, too", (_, about) => {
    expect(writes(about)).toMatchObject({ certain: false });
  });

  test.each(harmless)("are nothing to note %s", (_, about) => {
    expect(writes(about)).toBeUndefined();
  });
});

describe("a member that came back while the cluster was PASSIVE", () => {
  const passive = { clusterState: "PASSIVE" as const };
  const saving = (members: string[]) =>
    enterStep(
      beginArchiveStop(formed(3, { members }), { size: 3, because: "Suspend", nonce: "n" }, since),
      "Saving",
      since,
    );
  const noted = (members: string[], state: Partial<KnownMember>) => {
    const step = plan(
      observe(having({}, { ...stops, ledger: saving(members), member: { 0: state, 1: state, 2: state } })),
    );
    return step.kind === "effect" && "ledger" in step.effect ? step.effect.ledger.partLost : undefined;
  };

  test("has taken what it held with it, which is written down also without an archive", () => {
    expect(noted(["uuid-0", "uuid-1", "dead"], passive)).toMatchObject({
      certain: true,
      says: expect.stringMatching(/^orders-2 /),
    });
  });

  test("is not one of those that were there, nor one that came back to an ACTIVE cluster", () => {
    expect(noted(["uuid-0", "uuid-1", "uuid-2"], passive)).toBeUndefined();
    expect(noted(["uuid-0", "uuid-1", "dead"], {})).toBeUndefined();
  });
});

test("a copy that lacks the same of a job twice tells of a loss; once, or of two jobs, does not", () => {
  const refused = {
    failure: "snapshot 7 of job payments is not whole",
    refusal: "SnapshotIncomplete",
    refusedJob: "a",
  };
  const attempt = (ledger: Ledger, why: { failure: string; refusal?: string; refusedJob?: string }): Ledger => {
    const saving = enterStep(
      beginArchiveStop(ledger, { size: 3, because: "Suspend", nonce: "n" }, since),
      "Saving",
      since,
    );
    return finishOperation(beginStopAbort(saving, { step: "Reactivating", ...why }, since), 3, since);
  };
  const once = attempt(formed(3, { archive: saved }), refused);
  expect(once.partLost).toBeUndefined();
  expect(attempt(once, { ...refused, refusedJob: "b" }).partLost).toBeUndefined();
  const again = "snapshot 8 of job payments is not whole";
  expect(attempt(once, { ...refused, failure: again }).partLost).toMatchObject({ certain: true, says: again });
  const unnamed = { failure: "the cluster has records of 5 jobs and lists 4", refusal: "JobRecordsIncomplete" };
  expect(attempt(attempt(formed(3, { archive: saved }), unnamed), unnamed).partLost).toBeUndefined();
  const full = { failure: "no room" };
  expect(attempt(attempt(once, full), full).partLost).toBeUndefined();
});

test.each<[string, Partial<Ledger>, Case, "Any" | undefined]>([
  ["a job is damaged", {}, { ...deleted, jobs: damaged }, "Any"],
  ["members were lost", missed, deleted, "Any"],
  [
    "the last attempt was refused for it",
    {
      lastOperation: {
        ...{ kind: "Stop", result: "Abandoned", finishedAt: before },
        ...{ message: "snapshot 7 of job payments is not whole", refusal: "SnapshotIncomplete" },
      },
    },
    deleted,
    "Any",
  ],
  ["nothing is known to be", {}, deleted, undefined],
  ["somebody can still decide", {}, { ...stops, jobs: damaged }, undefined],
])("a deletion saves all others beside a damaged snapshot: %s", (_, loss, more, snapshots) => {
  const ledger = beginArchiveStop(formed(3, loss), { size: 3, because: "Remove", nonce: "n" }, since);
  const step = plan(observe(having({}, { ledger, ...more })));
  expect(step).toMatchObject({ effect: { kind: "CreateArchiveJob", task: { does: "save" } } });
  const task = step.kind === "effect" && step.effect.kind === "CreateArchiveJob" ? step.effect.task : undefined;
  expect(task?.snapshots).toBe(snapshots);
});

describe("status", () => {
  const conditions = (about: Case) => {
    const observation = observe(about);
    const { conditions: all = [] } = buildStatus(assess(observation, plan(observation)));
    const of = (type: string) => all.find((condition) => condition.type === type);
    return { lost: of("StateLost"), jobs: of("JobsHealthy") };
  };

  test("says that a part is lost, and both ways on", () => {
    const { lost, jobs } = conditions(having(vanished(since)));
    expect(lost).toMatchObject({ status: "True", reason: "StatePartlyLost" });
    const accepting = (what: string) => `jet-operator.io/accept=${clusterUid}/7/${what}`;
    expect(lost?.message).toEqual(
      naming("payments (r)", saved.at, accepting("restore-archive"), accepting("acknowledge-loss")),
    );
    expect(jobs).toMatchObject({ status: "False", reason: "JobsVanished" });
  });

  test("goes on saying that the archive cannot be read while that is tried again", () => {
    const statusAt = (about: Case) => {
      const observation = observe(about);
      return buildStatus(assess(observation, plan(observation)));
    };
    const failed = checking({ phase: "Failed", endedAt: now, trouble: "damaged at byte 7" });
    const first = statusAt(having(missed, { ...back, ...failed }));
    const again = statusAt(having(missed, { ...back, ...checking({ phase: "Starting" }), status: first }));
    for (const { conditions } of [first, again]) {
      expect(conditions?.find(({ type }) => type === "Stalled")).toMatchObject({
        ...{ status: "True", reason: "RestoreFailed" },
        message: expect.stringContaining("damaged at byte 7"),
      });
    }
  });

  test("offers no archive where there is none", () => {
    const { lost } = conditions(having(lacking, stops));
    expect(lost).toMatchObject({ status: "True", reason: "StatePartlyLost" });
    expect(lost?.message).toMatch(/snapshot 7 of job payments.*acknowledge-loss/);
    expect(lost?.message).not.toContain("archive");
  });

  test("says that nobody knows where only members were missing, and calls no job healthy", () => {
    const { lost, jobs } = conditions(having(missed));
    expect(lost).toMatchObject({ status: "Unknown", reason: "StatePartlyLost" });
    expect(jobs).toMatchObject({ status: "Unknown", reason: "StatePartlyLost" });
  });

  test.each([
    ["before the first archive", having({ ...missed, archive: undefined })],
    ["where nothing is archived", having(missed, { spec: { losslessRestart: { mode: "Disabled" } } })],
  ])("tells of it %s, and holds nothing up", (_, about) => {
    const { lost, jobs } = conditions(about);
    expect(lost).toMatchObject({ status: "Unknown", reason: "StatePartlyLost" });
    expect(lost?.message).toContain("acknowledge-loss");
    expect(jobs).toMatchObject({ status: "True" });
    const { spec } = about;
    expect(plan(observe({ ...about, spec: { ...spec, suspend: true } })).kind).toBe("effect");
  });
});
