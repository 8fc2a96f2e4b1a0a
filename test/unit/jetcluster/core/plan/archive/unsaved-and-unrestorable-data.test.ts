import { describe, expect, test } from "vitest";
import { annotation, finalizer } from "../../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { Ledger } from "../../../../../../src/jetcluster/core/ledger/ledger.ts";
import { beginReleasing, beginRestore } from "../../../../../../src/jetcluster/core/ledger/start-transitions.ts";
import { enterHalting, finishStop } from "../../../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { finishOperation } from "../../../../../../src/jetcluster/core/ledger/transitions.ts";
import {
  archivedJobs,
  archiveRunId,
} from "../../../../../../src/jetcluster/core/model/archive/build-archive-record.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../../../src/jetcluster/core/status/condition-inputs.ts";
import { eventForEffect } from "../../../../../../src/jetcluster/core/status/events-for-effects.ts";
import { buildStatus } from "../../../../../../src/jetcluster/core/status/status.ts";
import { naming } from "../../../../../naming.ts";
import { archiveMode, claim, loadingCase, savedArchive, savingCase } from "../../archive-fixture.ts";
import { at, ledgerAfter, result } from "../../backup-fixture.ts";
import { type Case, clusterUid, formedLedger, now, observe } from "../../observation-fixture.ts";
import { summarizeStep } from "../summarize-step.ts";

const next = (scenario: Case) => summarizeStep(plan(observe(scenario)));
const status = (scenario: Case) => buildStatus(assess(observe(scenario), plan(observe(scenario))));
const accepting = (action: string) => ({
  finalizers: [finalizer],
  annotations: { [annotation.accept]: `${clusterUid}/1/${action}` },
});
const running: Case = {
  size: 3,
  spec: { ...archiveMode, replicas: 3 },
  archive: { claim, work: undefined },
  metadata: { finalizers: [finalizer] },
};
const stoppedWith = (archive = savedArchive) =>
  finishStop(enterHalting(formedLedger(3), { size: 3, lossless: true, because: "Suspend", archive }, at), at);

describe("a restore that the members reject", () => {
  const failed = { phase: "Failed", refusal: "DataNotRestorable", problem: "map orders cannot be restored" } as const;
  const rejected = loadingCase({ ...failed, endedAt: now - 3_600_000 });

  test("is not retried, and offers a start without the data", () => {
    expect(next(rejected)).toBe("blocked RestoreFailed");
    expect(status(rejected).acceptances).toMatchObject([{ action: "lose-data", explainedBy: "RestoreFailed" }]);
  });

  test("suggests correcting the spec, and never the loss", () => {
    expect(status(rejected).blockedBy?.[0]?.command).toMatch(/^kubectl edit jetcluster /);
  });

  test("starts over with a corrected spec, as any failed restore does", () => {
    expect(next({ ...rejected, specHash: "other" })).toMatch(/^Scale 3→0/);
    expect(next({ ...loadingCase({ phase: "Failed" }), specHash: "other" })).toMatch(/^Scale 3→0/);
    expect(next({ ...loadingCase(), specHash: "other" })).toBe("wait Restoring");
  });

  test("is repeated without that data once the user has accepted it", () => {
    const ledger = ledgerAfter({ ...rejected, metadata: accepting("lose-data") })!;
    expect(next({ ...rejected, ledger })).toBe("DeleteArchiveJob");
    const step = plan(observe({ ...rejected, ledger, archive: { claim, work: undefined } }));
    expect(step).toMatchObject({ effect: { task: { kind: "restore", skipsUnrestorable: true } } });
  });

  test("is repeated if the result that lists the skipped data is lost", () => {
    const ledger = ledgerAfter({ ...rejected, metadata: accepting("lose-data") })!;
    const started = plan(observe({ ...rejected, ledger, archive: { claim, work: undefined } }));
    if (started.kind !== "effect" || started.effect.kind !== "CreateArchiveJob") throw new Error("no restore");
    const succeeded = loadingCase({
      phase: "Succeeded",
      run: archiveRunId("restore", started.effect.run.nonce),
      result: undefined,
    });
    expect(plan(observe({ ...succeeded, ledger }))).toMatchObject({ message: naming("restoring again", "result") });
  });
});

describe("a restore of included maps with jobs on hold", () => {
  const refused = loadingCase({
    phase: "Failed",
    refusal: "MapStoreAdded",
    problem: "prices has a store",
    endedAt: now - 3_600_000,
  });
  const pendingRestore = { nonce: savedArchive.nonce };
  const ledger = { ...(refused.ledger as Ledger), jobsOnHold: [], pendingRestore };
  const spec = { losslessRestart: { archive: { maps: { include: ["prices"] } } } };
  const drill: Case = { ...refused, spec, ledger };
  const withoutJob: Case = { ...drill, archive: { claim, work: undefined } };
  const askedIn = (scenario: Case): Case => ({ ...scenario, ledger: ledgerAfter(scenario)! });
  const isProtected = (given: Ledger) => {
    const step = plan(observe({ ...withoutJob, ledger: given }));
    if (step.kind !== "effect" || step.effect.kind !== "CreateArchiveJob") throw new Error("no restore");
    return step.effect.task.kind === "restore" && step.effect.task.protectsStores;
  };

  test("asks before it writes to a store, unlike other starts", () => {
    expect(isProtected(ledger)).toBe(true);
    expect(status(askedIn(drill)).acceptances).toContainEqual(
      expect.objectContaining({ action: "lose-data", explainedBy: "RestoreFailed" }),
    );
    expect(isProtected({ ...ledger, jobsOnHold: undefined })).toBe(false);
    expect(isProtected({ ...ledger, pendingRestore: undefined })).toBe(false);
    expect(isProtected({ ...ledger, pendingRestore: { ...pendingRestore, automatic: true } })).toBe(false);
  });

  test("starts over with another store, for which it asks again", () => {
    const halting = ledgerAfter({ ...drill, specHash: "other" })!;
    expect(halting.operation?.step).toBe("Halting");
    expect(beginRestore(finishStop(halting, at), 3, { archive: savedArchive }, at)).toMatchObject({
      jobsOnHold: [],
      pendingRestore,
    });
  });

  test("does not use an acceptance from before its question", () => {
    const metadata = accepting("lose-data");
    expect(next({ ...withoutJob, metadata })).toMatch(/^CreateArchiveJob/);
    const asked = askedIn({ ...drill, metadata });
    expect(next(asked)).toBe("blocked RestoreFailed");
    expect(status(asked).acceptances).toContainEqual(expect.objectContaining({ value: `${clusterUid}/1/lose-data/2` }));
  });

  test("writes once the user has accepted that", () => {
    const metadata = accepting("lose-data");
    const answered = { ...askedIn(drill), metadata };
    expect(next(answered)).toBe("DeleteArchiveJob");
    const accepted = ledgerAfter({ ...answered, archive: { claim, work: undefined } })!;
    expect([accepted.accepted, isProtected(accepted)]).toEqual([`${clusterUid}/1/lose-data`, false]);
  });
});

test("the stop and the start after a restore that clients have disturbed both report their writes", () => {
  const failed = loadingCase({ phase: "Failed", refusal: "NotAllWritten", endedAt: now });
  const recorded = ledgerAfter(failed)!;
  expect(next({ ...failed, ledger: recorded })).toBe("blocked RestoreFailed");
  const spec = { ...archiveMode, suspend: true };
  const halting: Case = {
    ...running,
    spec,
    size: 0,
    ledger: ledgerAfter({ ...loadingCase(), spec, ledger: recorded })!,
  };
  const started = beginRestore(ledgerAfter(halting)!, 3, { archive: { ...savedArchive, jobs: [] } }, at);
  const identity = { members: recorded.members!, clusterId: recorded.clusterId };
  const releasing: Case = { ...running, ledger: beginReleasing(started, identity, at) };
  const reported = { warning: "DataDropped", effect: { ledger: { lastOperation: { message: naming("clients") } } } };
  expect([plan(observe(halting)), plan(observe(releasing))]).toMatchObject([reported, reported]);
  expect(ledgerAfter(releasing)).not.toHaveProperty("restoreDisturbedAt");
});

describe("a stop that found unwritten entries of a write-behind store", () => {
  const abortedAt = (finishedAt: number): Case => ({
    ...running,
    spec: { ...archiveMode, suspend: true },
    ledger: formedLedger(3, {
      lastOperation: {
        kind: "Stop",
        result: "Abandoned",
        finishedAt: new Date(finishedAt).toISOString(),
        refusal: { reason: "UnwrittenEntries", generation: 1 },
        message: "UnwrittenEntries: map queued has 100 entries",
      },
    }),
  });

  test("names the map, and is tried again after five minutes without dropping anything", () => {
    expect(status(abortedAt(now - 120_000)).blockedBy).toMatchObject([
      { check: "UnwrittenEntries", observed: naming("queued") },
    ]);
    expect(ledgerAfter(abortedAt(now - 301_000))?.operation).toEqual(
      expect.not.objectContaining({ dropsUnwritten: true }),
    );
  });

  test("is tried again without that wait after a new request", () => {
    const metadata = { ...running.metadata, generation: 3 };
    expect(ledgerAfter({ ...abortedAt(now - 61_000), metadata })?.operation?.kind).toBe("Stop");
  });

  test("drops them once the user has accepted that, and consumes the acceptance", () => {
    const ledger = ledgerAfter({ ...abortedAt(now - 1_000), metadata: accepting("lose-data") })!;
    expect(ledger.accepted).toBe(`${clusterUid}/1/lose-data`);
    expect(plan(observe({ ...abortedAt(now), ledger }))).toMatchObject({ effect: { task: { dropsUnwritten: true } } });
  });
});

test("reports the data that a stop dropped in its result and in a warning, unless the spec allows the loss", () => {
  const dropped = ["PN counter/visits", "cache/sessions", "unchecked times to live/large"];
  const work = {
    ...savingCase.archive!.work!,
    phase: "Succeeded",
    result: { ...result, nonce: savedArchive.nonce, jobs: 0, dropped },
  } as const;
  const spec = { losslessRestart: { ...archiveMode.losslessRestart, mayLose: ["cache/*"] }, suspend: true };
  const known = { notKept: [{ kind: "CP lock", name: "leader" }] };
  const halting = ledgerAfter({ ...savingCase, spec, status: known, archive: { claim, work } })!;
  const step = plan(observe({ ...running, spec, size: 0, ledger: halting }));
  const message = expect.stringMatching(
    /dropped by the stop: CP lock\/leader, PN counter\/visits; possibly .*large; .*restart the Java clients/,
  );
  expect(step).toMatchObject({ message, effect: { ledger: { lastOperation: { kind: "Stop", message } } } });
  expect(step.kind === "effect" && eventForEffect(step, halting)).toMatchObject({
    type: "Warning",
    reason: "DataDropped",
  });
});

test("a possible loss from before the stop can be acknowledged while the cluster is suspended", () => {
  const ledger = {
    ...stoppedWith(),
    loss: { kind: "BeforeStop" as const, findings: ["two members were missing"], certain: false },
  };
  const suspended: Case = { ...running, size: 0, ledger, spec: { ...archiveMode, suspend: true } };
  expect(next(suspended)).toBe("done");
  expect(ledgerAfter({ ...suspended, metadata: accepting("acknowledge-loss") })).not.toHaveProperty("loss");
});

test("a stopped cluster starts with the template of a newer operator", () => {
  const stopped: Case = { ...running, size: 0, ledger: stoppedWith() };
  expect(next({ ...stopped, templateHash: "newer" })).toMatch(/^WriteTemplate/);
  expect(next(stopped)).toMatch(/^Scale 0→3/);
});

describe("an upgrade with SQL objects", () => {
  const size = { known: true, bytes: 0, lacking: [], users: false, notKept: [], sqlObjects: 2 } as const;
  const from = (version: string, more: Case = {}): Case => ({
    ...running,
    ledger: formedLedger(3, { version }),
    specHash: "other",
    restartHash: "other",
    stateSize: size,
    ...more,
  });

  test("proceeds if the catalog is known to be compatible, and requires an acceptance otherwise", () => {
    expect(next(from("5.5.0"))).toMatch(/^WriteLedger Stop/);
    expect(status(from("5.4.0"))).toMatchObject({
      blockedBy: [{ check: "MinorVersionChanged", observed: naming("SQL catalog", "2 objects") }],
      notKept: [{ kind: "SQL catalog", amount: 2 }],
      acceptances: [{ action: "submit-again" }],
    });
  });

  test("waits until the catalog has been read after the edit", () => {
    expect(next(from("5.4.0", { stateSize: { ...size, sqlObjects: 0, outdated: true } }))).toBe("wait CatalogUnknown");
  });

  test("requires an acceptance before a stopped cluster starts without its catalog", () => {
    const ledger = stoppedWith({ ...savedArchive, version: "5.4.0", jobs: [], sqlObjects: 1 });
    expect(next({ ...running, size: 0, ledger })).toBe("blocked ArchiveOfOtherVersion");
  });

  test("gives the statement of an SQL job instead of a command that needs a JAR", () => {
    const statement = "CREATE JOB feed AS SINK INTO t SELECT * FROM s";
    const jobs = archivedJobs([{ id: "r", name: "feed", quorum: 0, statement }], { ran: ["r"] });
    const archive = { ...savedArchive, version: "5.5.0", jobs };
    const ledger: Ledger = finishOperation(
      beginRestore(stoppedWith(archive), 3, { archive, asSnapshots: true }, at),
      3,
      at,
    );
    expect(status({ ...running, ledger }).jobsToSubmit).toEqual([
      {
        name: "feed",
        snapshot: "feed",
        statement: "CREATE JOB feed OPTIONS ('initialSnapshotName'='feed') AS SINK INTO t SELECT * FROM s",
      },
    ]);
  });
});

test("a save with a deadline may copy event journals for the first half of its time", () => {
  const stopping: Case = { ...running, spec: { ...archiveMode, suspend: true, deletion: { timeoutSeconds: 600 } } };
  const seen = observe({ ...stopping, ledger: ledgerAfter(stopping)! });
  const until = (millis: number) => ({ effect: { task: { journalsUntil: new Date(now + millis).toISOString() } } });
  expect(plan(seen)).not.toHaveProperty("effect.task.journalsUntil");
  expect(plan({ ...seen, deletionSeenAt: now })).toMatchObject(until(300_000));
  const pods = seen.pods.map((pod) => ({
    ...pod,
    terminating: true,
    deletionDeadline: now + 110_000,
    graceMillis: 120_000,
  }));
  expect(plan({ ...seen, pods, heldPods: pods.map(({ uid }) => uid) })).toMatchObject(until(50_000));
});
