import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { jetClusterSpec } from "../../../../../src/api/jetcluster/jet-cluster.ts";
import { finalizer } from "../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { Ledger } from "../../../../../src/jetcluster/core/ledger/ledger.ts";
import { readLedger, writeLedger } from "../../../../../src/jetcluster/core/ledger/ledger-annotation.ts";
import { recordTotalLoss } from "../../../../../src/jetcluster/core/ledger/loss-transitions.ts";
import {
  readStamp,
  toClaimRecord,
  writeStamp,
} from "../../../../../src/jetcluster/core/ledger/pvc-recovery-annotation.ts";
import { reopenLedger } from "../../../../../src/jetcluster/core/ledger/rebuild-transitions.ts";
import { abandonRestoreAsLost, beginStart } from "../../../../../src/jetcluster/core/ledger/start-transitions.ts";
import { enterHalting, finishStop } from "../../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import {
  finishOperation,
  openLedger,
  recordMembershipChange,
  resizeBootstrap,
} from "../../../../../src/jetcluster/core/ledger/transitions.ts";
import { plan } from "../../../../../src/jetcluster/core/plan/plan.ts";
import { archiveMode, claim } from "../archive-fixture.ts";
import { formedLedger, observe } from "../observation-fixture.ts";

const at = "2026-01-01T12:00:00.000Z";
const first = openLedger({ uid: "u", version: "5.7.0", size: 3, at });
const scalingUp = recordMembershipChange(formedLedger(3), { replicas: 5 }, at);
const revertedTo = (keep: number) => recordMembershipChange(scalingUp, { replicas: keep, to: keep }, at);

describe("reading a ledger", () => {
  test("returns the ledger that was written", () => {
    const many = Array.from({ length: 1_000 }, (_, index) => ({ id: `job-${index}`, refresh: false }));
    const large = recordMembershipChange(formedLedger(300), { to: 299, suspended: many }, at);
    const job = { id: "j", name: "jobs", by: "Minority" as const, size: 5, snapshots: ["3@17"], asked: ["uuid-0"] };
    const jobs = {
      waiting: [job, { id: "k", by: "MemberLoss" as const, size: 3, snapshots: [] }],
      unscaled: { members: ["uuid-0"], jobs: ["j"] },
      vanished: [{ id: "v", at }],
      stopped: [{ id: "s", name: "jobs" }, { id: "t" }],
      settled: { since: at, members: ["uuid-0"] },
    };
    for (const ledger of [first, formedLedger(3), formedLedger(5, { jobs }), scalingUp, large]) {
      expect(readLedger(writeLedger(ledger))).toEqual({ kind: "ledger", ledger });
    }
  });

  test.each([
    ["no annotation", undefined, "absent"],
    ["not JSON", "{", "damaged"],
    ["another shape", '{"v":1}', "damaged"],
    ["an epoch that is text", JSON.stringify({ v: 11, ...formedLedger(3), epoch: "4" }), "damaged"],
    ["a quorum base below one", JSON.stringify({ v: 11, ...formedLedger(3), quorumBase: 0 }), "damaged"],
    ["a newer version, regardless of its other fields", '{"v":12,"epoch":"x"}', "tooNew"],
    ["JSON null", "null", "damaged"],
    [
      "a stop in a step of a start",
      JSON.stringify({
        v: 1,
        ...formedLedger(3),
        operation: { kind: "Stop", step: "Loading", from: 3, to: 0, replicas: 3, startedAt: "" },
      }),
      "damaged",
    ],
  ])("reads %s (%s) as %s", (_, text, kind) => {
    expect(readLedger(text).kind).toBe(kind);
  });

  test("never throws, whatever the text", async () => {
    await fc.assert(fc.property(fc.oneof(fc.string(), fc.json()), (text) => void readLedger(text)));
  });
});

describe("transitions", () => {
  const jobs = { waiting: [], unscaled: { members: ["uuid-0"], jobs: ["j"] }, vanished: [{ id: "v", at }] };

  test.each([
    ["a stop that keeps their state", true, jobs],
    ["a stop that gives it up", false, undefined],
  ])("keeps or drops the job records after %s", (_, lossless, kept) => {
    const halted = enterHalting(formedLedger(3, { jobs }), { size: 3, lossless, because: "Suspend" }, at);
    expect(finishStop(halted, at).jobs).toEqual(kept);
  });

  test("a total loss drops the job records and keeps only the job names", () => {
    const lost = recordTotalLoss(formedLedger(3, { jobs }), { members: ["n"], clusterId: "new", jobs: ["j"] }, at);
    expect(lost).toMatchObject({ loss: { kind: "Total", jobs: ["j"] } });
    expect(lost.jobs).toBeUndefined();
  });

  test("a total loss at the end of a restore drops the job records and an earlier partial loss", () => {
    const part = { at, findings: ["2 of 3 members were missing at once"], certain: false };
    const restoring = beginStart(formedLedger(3, { jobs, loss: { kind: "Partial", ...part } }), 3, at);
    const lost = abandonRestoreAsLost(restoring, { members: ["n"], clusterId: "new", jobs: ["j"] }, at);
    expect(lost).toMatchObject({ loss: { kind: "Total", jobs: ["j"] } });
    expect(lost).not.toHaveProperty("jobs");
    expect(lost).not.toHaveProperty("loss.findings");
  });

  test("each transition increments the epoch by one", () => {
    const chain = [formedLedger(3), scalingUp, revertedTo(4)];
    expect(chain.map((ledger) => ledger.epoch)).toEqual([4, 5, 6]);
    expect(finishOperation(chain[2] as Ledger, 4, at).epoch).toBe(7);
    expect(resizeBootstrap(first, 5, at).epoch).toBe(2);
  });

  test.each([
    ["a scale-up raises the quorum base in the same write", scalingUp, 5],
    ["a growth below Q leaves it", recordMembershipChange(formedLedger(3, { quorumBase: 7 }), { replicas: 5 }, at), 7],
    ["a finished growth keeps Q", finishOperation(scalingUp, 5, at), 5],
    ["taking back a pod keeps Q", revertedTo(4), 5],
    ["so does a member that leaves", recordMembershipChange(formedLedger(5), { replicas: 4, to: 3 }, at), 5],
    [
      "forming fewer keeps Q while the others may live",
      resizeBootstrap(openLedger({ uid: "u", version: "v", size: 5, at }), 3, at),
      5,
    ],
    ["forming more raises Q", resizeBootstrap(first, 5, at), 5],
    [
      "the end of the first bootstrap sets the quorum base to the observed members",
      finishOperation(resizeBootstrap(openLedger({ uid: "u", version: "v", size: 5, at }), 3, at), 3, at),
      3,
    ],
    [
      "the end of a reverted scale-up sets the quorum base to the remaining members",
      finishOperation(revertedTo(4), 4, at),
      4,
    ],
    [
      "a recreated cluster never has less than was recorded",
      reopenLedger({ size: 3, quorumBase: 7, epoch: 0, version: "5.7.0" }, { uid: "u", at }),
      7,
    ],
    [
      "a recreated cluster never has less than its size",
      reopenLedger({ size: 5, quorumBase: 3, epoch: 0, version: "5.7.0" }, { uid: "u", at }),
      5,
    ],
  ])("%s", (_, ledger, base) => {
    expect(ledger.quorumBase).toBe(base);
  });

  test("a recovered ledger has a higher epoch than any recovered one and counts as formed", () => {
    const reopened = reopenLedger({ size: 3, quorumBase: 3, epoch: 41, version: "5.5.0" }, { uid: "u", at });
    expect(reopened).toMatchObject({ epoch: 42, formedSize: 3, version: "5.5.0" });
  });

  test("a reverted scale-up is recorded as Abandoned", () => {
    expect(finishOperation(revertedTo(3), 3, at).lastOperation).toEqual({
      kind: "Grow",
      result: "Abandoned",
      finishedAt: at,
    });
  });
});

describe("records on PVCs", () => {
  test("contain what is needed to recover the cluster", () => {
    const record = toClaimRecord(formedLedger(5, { epoch: 9 }), "orders");
    expect(readStamp(writeStamp(record)).stamp).toEqual({
      uid: "cluster-uid",
      epoch: 9,
      clusterName: "orders",
      version: "5.7.0",
      quorumBase: 5,
      formedSize: 5,
    });
  });

  test("name the archive to restore as soon as the members are being stopped", () => {
    const archive = { generation: 2, nonce: "n", digest: "d", at, version: "5.7.0", entries: 1, bytes: 1, jobs: [] };
    const halting = enterHalting(formedLedger(3), { size: 3, lossless: true, because: "Suspend", archive }, at);
    expect(toClaimRecord(halting, "orders")).toMatchObject({ archive, stopped: true });
    expect(toClaimRecord(finishStop(halting, at), "orders")).toMatchObject({ archive, stopped: true });
    const losing = enterHalting(formedLedger(3, { archive }), { size: 3, lossless: false, because: "Suspend" }, at);
    expect(toClaimRecord(losing, "orders").stopped).toBeUndefined();
  });

  test("of a newer operator are recognized, regardless of their other fields", () => {
    expect(readStamp('{"v":99,"record":7}')).toEqual({ stamp: undefined, newerStampVersion: 99 });
  });

  test("look like the archive of another cluster to an operator that ignores their version", () => {
    const { v: _, ...asVersion1 } = JSON.parse(writeStamp(toClaimRecord(formedLedger(3), "orders")));
    const { stamp } = readStamp(JSON.stringify(asVersion1));
    expect(jetClusterSpec.safeParse({ clusterName: stamp?.clusterName }).success).toBe(false);
    const seen = observe({
      metadata: { finalizers: [finalizer] },
      spec: archiveMode,
      archive: { claim: { ...claim, stamp }, work: undefined },
    });
    expect(plan(seen)).toMatchObject({ kind: "blocked", by: [{ check: "ForeignVolumes" }] });
  });

  test.each([undefined, "", "{", "[]", '{"uid":1}', '{"v":2}'])("are not parsed from %j", (text) => {
    expect(readStamp(text).stamp).toBeUndefined();
  });
});
