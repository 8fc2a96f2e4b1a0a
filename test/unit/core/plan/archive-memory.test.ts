import { describe, expect, test } from "vitest";
import { finalizer } from "../../../../src/api/jetcluster/names.ts";
import { type ClaimRecord, toClaimRecord } from "../../../../src/jetcluster/core/ledger/claim-record.ts";
import type { Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import {
  beginArchiveStop,
  beginReleasing,
  beginRestore,
  beginStart,
  enterHalting,
  enterLoading,
  finishStop,
  suspendForArchive,
} from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { reopenFromVolumes } from "../../../../src/jetcluster/core/ledger/transitions.ts";
import type { ArchiveFacts } from "../../../../src/jetcluster/core/model/archive/archive.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { archiveMode, claim, saved } from "../archive-cases.ts";
import { type Case, clusterUid, formed, observe } from "../observation-fixture.ts";
import { told } from "./told.ts";

/** What the claim of archives says of a cluster whose ledger is gone, and what comes of it. */
const at = "2026-01-01T11:00:00.000Z";
const kept = { metadata: { finalizers: [finalizer] } };
const status = { replicas: 3, clusterId: "cluster-id", quorum: { base: 3 } } as NonNullable<Case["status"]>;
const made = { spec: { ...archiveMode, replicas: 3 }, ...kept };
const running = formed(3, { archive: saved });
const ofFive = formed(5, { archive: saved });
const withOneLeft = { pods: [4], pod: { 4: { terminating: true } } };
const halting = enterHalting(formed(3), { size: 3, lossless: true, because: "Remove", archive: saved }, at);
const stopped = finishStop(halting, at);
const joining = beginRestore(stopped, 3, { archive: saved }, at);
const who = { members: ["a"], clusterId: "new" };
const lossy = enterHalting(running, { size: 3, lossless: false, because: "Remove" }, at);

const stampedBy = (ledger: Ledger, clusterName = "orders"): ArchiveFacts =>
  stampedWith(toClaimRecord(ledger, clusterName));
const stampedWith = (stamp: ClaimRecord): ArchiveFacts => ({ claim: { ...claim, stamp }, work: undefined });

test.each<[string, Ledger, true | undefined]>([
  ["while it runs", running, undefined],
  ["from the write on by which all members go", halting, true],
  ["while nobody runs", stopped, true],
  ["while its members hold nothing that the archive has not", enterLoading(joining, who, at), true],
  ["no longer when jobs go on", beginReleasing(enterLoading(joining, who, at), who, at), undefined],
  ["not where its state was given up", lossy, undefined],
  ["nor when it starts without it", beginStart(finishStop(lossy, at), 3, at), undefined],
])("a cluster comes back from its archive: %s", (_, ledger, comesBack) => {
  expect(toClaimRecord(ledger, "orders").stopped).toBe(comesBack);
});

const foreign = { ...toClaimRecord(stopped, "other"), uid: "old" };
const predecessor = { ...toClaimRecord(stopped, "orders"), uid: "old" };
const { archive: _, stopped: __, ...empty } = foreign;
const stopIt = { size: 3, spec: { ...archiveMode, suspend: true }, ...kept };

describe("an archive of another JetCluster on the claim of this name", () => {
  test.each<[string, Case, string]>([
    ["keeps a new one from being formed over it", { ...made, archive: stampedWith(foreign) }, "blocked ForeignVolumes"],
    [
      "not one that does not use the claim",
      { spec: { replicas: 3 }, archive: stampedWith(foreign) },
      "Create 3 Form/Joining Q3",
    ],
    ["nor where nothing was ever saved", { ...made, archive: stampedWith(empty) }, "Create 3 Form/Joining Q3"],
    [
      "is not pushed out by the next stop, where the mode became Archive later",
      { ...stopIt, archive: stampedWith(foreign) },
      "blocked ForeignVolumes",
    ],
    [
      "nor is that of a predecessor that was stopped with it",
      { ...stopIt, archive: stampedWith(predecessor) },
      "blocked ForeignVolumes",
    ],
    [
      "which is no other one's where this cluster was made from it",
      { ...stopIt, ledger: running, archive: stampedWith(predecessor) },
      "WriteLedger Stop/Preparing Q3",
    ],
    [
      "nor is what this very cluster saved before its mode was another",
      { ...stopIt, archive: stampedBy(stopped) },
      "WriteLedger Stop/Preparing Q3",
    ],
    ["is gone with its claim", { ...stopIt, archive: { claim, work: undefined } }, "WriteLedger Stop/Preparing Q3"],
  ])("%s", (_, about, expected) => {
    expect(told(plan(observe(about)))).toBe(expected);
  });
});

function ledgerAfter(about: Case): Ledger {
  const step = plan(observe(about));
  if (step.kind !== "effect" || !("ledger" in step.effect)) throw new Error(`${told(step)} writes no ledger`);
  return step.effect.ledger;
}

/** The step, the archive that the new ledger names, and whether the state is taken for kept. */
function after(about: Case): string {
  const step = plan(observe(about));
  const ledger = step.kind === "effect" && "ledger" in step.effect ? step.effect.ledger : undefined;
  return `${told(step)}, archive ${ledger?.archive?.generation}, of ${ledger?.clusterId ?? "any cluster"}`;
}

describe("a cluster whose ledger is gone still has its archive", () => {
  test.each<[string, Case, string]>([
    [
      "deleted too late, and made again from the same manifest: it is the stopped one",
      { ...made, metadata: { ...kept.metadata, uid: "new" }, archive: stampedBy(halting) },
      "Create 0 stopped Q3, archive 4, of any cluster",
    ],
    [
      "deleted without a save, and made again with another size: what was lost is known, the size is the new one",
      { ...made, metadata: { ...kept.metadata, uid: "new" }, archive: stampedBy(ofFive) },
      "Create 3 Form/Joining Q3, archive 4, of cluster-id",
    ],
    [
      "the same while a member of it is still there, which may know jobs that need all of them",
      { ...made, metadata: { ...kept.metadata, uid: "new" }, archive: stampedBy(ofFive), ...withOneLeft },
      "Create 5 Form/Joining Q5, archive 4, of cluster-id",
    ],
    [
      "the ledger taken away while it was stopped, and its mode is Disabled by now",
      { spec: { replicas: 3 }, status, size: 0, ledger: { kind: "absent" }, archive: stampedBy(stopped) },
      "WriteLedger stopped Q3, archive 4, of any cluster",
    ],
    [
      "the StatefulSet deleted while it ran: whether the members are others the cluster's id will tell",
      { ...made, status, archive: stampedBy(running) },
      "Create 3 Form/Joining Q3, archive 4, of cluster-id",
    ],
    [
      "the ledger taken away while it ran",
      { ...made, status, size: 3, ledger: { kind: "absent" }, archive: stampedBy(running) },
      "WriteLedger Start/Activating Q3, archive 4, of cluster-id",
    ],
    [
      "the ledger taken away while it was stopped",
      { ...made, status, size: 0, ledger: { kind: "absent" }, archive: stampedBy(stopped) },
      "WriteLedger stopped Q3, archive 4, of any cluster",
    ],
    [
      "the ledger taken away while its members were filled: they hold only a part of the archive",
      { ...made, status, size: 3, ledger: { kind: "absent" }, archive: stampedBy(enterLoading(joining, who, at)) },
      "WriteLedger stopped Q3, archive 4, of any cluster",
    ],
    [
      "the ledger taken away and all members with it: a loss, and no stop with this archive",
      { ...made, status, size: 0, ledger: { kind: "absent" }, archive: stampedBy(running) },
      "WriteLedger stopped Q3, archive 4, of cluster-id",
    ],
  ])("%s", (_, about, expected) => {
    expect(after(about)).toBe(expected);
  });

  test("after such a loss it starts empty, not from an archive that is older than what was lost", () => {
    const step = plan(observe({ ...made, status, size: 0, ledger: { kind: "absent" }, archive: stampedBy(running) }));
    const ledger = step.kind === "effect" && step.effect.kind === "WriteLedger" ? step.effect.ledger : undefined;
    const next = plan(observe({ ...made, status, size: 0, ledger: ledger!, archive: stampedBy(running) }));
    expect(next).toMatchObject({ effect: { kind: "Scale", to: 3, ledger: { operation: { lossless: false } } } });
    expect(next).not.toHaveProperty("effect.ledger.operation.archive");
  });

  test("members that were filled when the ledger went are let go, and the archive is restored into new ones", () => {
    const archive = stampedBy(enterLoading(joining, who, at));
    const step = plan(observe({ ...made, status, size: 3, ledger: { kind: "absent" }, archive }));
    const ledger = step.kind === "effect" && step.effect.kind === "WriteLedger" ? step.effect.ledger : undefined;
    expect(told(plan(observe({ ...made, size: 3, ledger: ledger!, archive })))).toBe("Scale 3→0 stopped Q3");
    expect(plan(observe({ ...made, size: 0, ledger: ledger!, archive }))).toMatchObject({
      effect: { kind: "Scale", to: 3, ledger: { operation: { kind: "Start", archive: saved.nonce } } },
    });
  });

  const filled = enterLoading(joining, who, at);
  const preparing = beginArchiveStop(formed(3), { size: 3, because: "Suspend", nonce: "n" }, at);
  const suspending = suspendForArchive(preparing, [{ id: "r", refresh: false }], at);
  const leaving = { 0: { terminating: true }, 1: { terminating: true }, 2: { terminating: true } };
  const ledgerGone: Case = { size: 3, ledger: { kind: "absent" } };
  test.each<[string, Ledger, Case]>([
    ["a stop had suspended when the ledger went", suspending, ledgerGone],
    ["a restore had not yet let go on when the ledger went", beginReleasing(filled, who, at), ledgerGone],
    ["a stop had suspended when the StatefulSet alone went", suspending, { pods: [0, 1, 2] }],
    [
      "a stop had suspended when all went, and members hand over to new ones",
      suspending,
      { pods: [0, 1, 2], pod: leaving },
    ],
  ])("jobs that %s go on, and no others", (_, ledger, gone) => {
    const archive = stampedBy(ledger);
    const jobs = ["mine", "r"].map((id) => ({ id, status: "SUSPENDED" as const, suspension: "" }));
    const step = plan(observe({ ...made, status, ...gone, archive, jobs }));
    const again = step.kind === "effect" && "ledger" in step.effect ? step.effect.ledger : undefined;
    const next = { ...made, size: 3, ledger: again!, archive };
    expect(told(plan(observe({ ...next, jobs })))).toBe("ResumeJob r");
    const goesOn = jobs.map((job) => (job.id === "r" ? { id: "r" } : job));
    expect(told(plan(observe({ ...next, jobs: goesOn })))).toBe("WriteLedger rest 3 Q3");
  });

  test.each<[string, Case]>([
    ["the StatefulSet alone, in the middle of a stop", { pods: [0, 1, 2] }],
    ["the ledger", ledgerGone],
  ])("all members lost in the very minutes in which somebody deletes %s are missed", (_, gone) => {
    const archive = stampedBy({ ...suspending, archive: saved });
    const about = {
      ...made,
      archive,
      status: { ...status, clusterId: "before", jobs: [{ id: "r", status: "UNKNOWN" }] },
    };
    const ledgers = [ledgerAfter({ ...about, ...gone })];
    for (const ledger of ledgers) if (ledger.operation) ledgers.push(ledgerAfter({ ...about, size: 3, ledger }));
    expect(ledgerAfter({ ...about, size: 3, ledger: ledgers.at(-1)! })).toMatchObject({
      ...{ clusterId: "cluster-id", archive: saved },
      stateLost: { jobs: ["r"] },
    });
  });

  test("members that fell apart while PASSIVE are not stopped for it: there is nothing but their memory", () => {
    const ledger = reopenFromVolumes(
      { size: 3, quorumBase: 3, epoch: 4, version: "5.7.0", archive: saved },
      { uid: clusterUid, at, alive: true },
    );
    const passive = { clusterState: "PASSIVE" as const };
    const member = { 0: passive, 1: passive, 2: passive };
    expect(told(plan(observe({ ...made, size: 3, ledger, member, islands: [[0], [1, 2]] })))).toBe("ACTIVE");
  });
});

test("the Job that saves is told which archive the ledger names, so that it stays until the stop has gone through", () => {
  const ledger = beginArchiveStop(running, { size: 3, because: "Suspend", nonce: "n" }, at);
  const step = plan(observe({ ...stopIt, ledger, archive: { claim, work: undefined } }));
  expect(step).toMatchObject({ effect: { kind: "CreateArchiveJob", task: { does: "save", noted: saved.nonce } } });
});
