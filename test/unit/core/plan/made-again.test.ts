import { describe, expect, test } from "vitest";
import { annotation, finalizer } from "../../../../src/api/jetcluster/names.ts";
import { type ClaimRecord, toClaimRecord } from "../../../../src/jetcluster/core/ledger/claim-record.ts";
import type { Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import { enterHalting, finishStop } from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { recordTotalLoss } from "../../../../src/jetcluster/core/ledger/transitions.ts";
import type { ArchiveFacts } from "../../../../src/jetcluster/core/model/archive/archive.ts";
import { ownedPvcs } from "../../../../src/jetcluster/core/model/pods/owned-pvcs.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { naming } from "../../../naming.ts";
import { archiveMode, claim, saved } from "../archive-cases.ts";
import { type Case, clusterUid, formed, observe } from "../observation-fixture.ts";
import { told } from "./told.ts";

/** A JetCluster is deleted and made again with the same name: what the one before it has left on its claims. */
const at = "2026-01-01T11:00:00.000Z";
const kept = { metadata: { finalizers: [finalizer] } };
const hotRestart = {
  licenseKeySecretRef: { name: "licence", key: "key" },
  losslessRestart: { mode: "HotRestart" as const, hotRestart: { storage: { size: "1Gi" } } },
};
const archiving: Case = { spec: { ...archiveMode, replicas: 3 }, ...kept };
const persisting: Case = { spec: { ...hotRestart, replicas: 3 }, ...kept };
const accepting = (action: string) => ({
  metadata: { ...kept.metadata, annotations: { [annotation.accept]: `${clusterUid}/1/${action}` } },
});

const left = (ledger: Ledger): ClaimRecord => ({ ...toClaimRecord(ledger, "orders"), uid: "old" });
const archiveLeft = (ledger: Ledger): ArchiveFacts => ({ claim: { ...claim, stamp: left(ledger) }, work: undefined });
const volumesLeft = (size = 3) => Array.from({ length: size }, () => ({ stamp: left(formed(3)) }));

const running = formed(3, { archive: saved, clusterId: "before" });
const unsaved = { size: 3, lossless: false, because: "Remove" as const };
const lost = recordTotalLoss(running, { members: ["new"], clusterId: "cluster-id", jobs: ["payments"] }, at);
const stopped = finishStop(
  enterHalting(running, { size: 3, lossless: true, because: "Remove", archive: saved }, at),
  at,
);

function ledgerAfter(about: Case): Ledger {
  const step = plan(observe(about));
  if (step.kind !== "effect" || !("ledger" in step.effect)) throw new Error(`${told(step)} writes no ledger`);
  return step.effect.ledger;
}

/** Its members are there, in one view, and the cluster is at rest. */
function atRest(about: Case): Case {
  const ledgers = [ledgerAfter(about)];
  for (const ledger of ledgers) {
    const next = { ...about, size: 3, ledger };
    if (ledger.operation || !ledger.members) ledgers.push(ledgerAfter(next));
    else return next;
  }
  throw new Error("never at rest");
}

describe("the one before it went without saving, and its archive is older than what was lost", () => {
  const { clusterId: _, ...withoutId } = running;
  const unsavedOnes: [string, Ledger][] = [
    ["while it ran", running],
    ["while it ran, by a stamp of an older operator", withoutId],
    ["after it had lost everything, before anybody had decided", lost],
    ["the same, stopped by its deletion", finishStop(enterHalting(lost, unsaved, at), at)],
  ];

  test.each(unsavedOnes)("%s: a person is told, and can have the archive", (_, before) => {
    const about = { ...archiving, archive: archiveLeft(before) };
    const there = atRest(about);
    expect(told(plan(observe(there)))).toBe("blocked StateLost");
    expect(told(plan(observe({ ...there, ...accepting("restore-archive") })))).toBe("Scale 3→0 Stop/Halting Q3");
    const suspended = { ...there, spec: { ...archiveMode, replicas: 3, suspend: true } };
    expect(told(plan(observe(suspended))), "nothing is saved over it").toBe("blocked StateLost");
  });

  test("is told once", () => {
    const there = atRest({ ...archiving, archive: archiveLeft(running) });
    const ledger = ledgerAfter({ ...there, ...accepting("lose-data") });
    expect(told(plan(observe({ ...there, ledger })))).toBe("done");
    const status = { replicas: 3, clusterId: "cluster-id", quorum: { base: 3 } } as NonNullable<Case["status"]>;
    const own = { claim: { ...claim, stamp: toClaimRecord(ledger, "orders") }, work: undefined };
    expect(ledgerAfter({ ...archiving, status, archive: own }), "its StatefulSet is deleted").not.toHaveProperty(
      "stateLost",
    );
  });

  test.each(unsavedOnes)("%s: told also if the StatefulSet is deleted before it has formed", (_, before) => {
    const ledger = ledgerAfter({ ...archiving, archive: archiveLeft(before) });
    const own = { claim: { ...claim, stamp: toClaimRecord(ledger, "orders") }, work: undefined };
    expect(told(plan(observe(atRest({ ...archiving, archive: own }))))).toBe("blocked StateLost");
  });

  test("nothing is lost where it was stopped with its archive: it starts from there", () => {
    const archive = archiveLeft(stopped);
    const ledger = ledgerAfter({ ...archiving, archive });
    expect(ledgerAfter({ ...archiving, archive, size: 0, ledger }).operation).toMatchObject({ archive: saved.nonce });
  });

  test("an archive of the engine's version before the operator's upgrade does not fit the new members", () => {
    const older = { ...running, version: "5.5.0", archive: { ...saved, version: "5.5.0" } };
    const there = atRest({ ...archiving, archive: archiveLeft(older) });
    expect(there.ledger).toMatchObject({ version: "5.7.0" });
    expect(told(plan(observe({ ...there, ...accepting("restore-archive") })))).toBe("blocked ArchiveOfOtherVersion");
  });

  test("nothing is said where it never had an archive: there is nothing to go back to", () => {
    const archive = archiveLeft(formed(3, { clusterId: "before" }));
    expect(told(plan(observe(atRest({ ...archiving, archive }))))).toBe("done");
  });

  test("nothing is lost where its last members hand over to the first new ones: it is the same cluster", () => {
    const archive = archiveLeft({ ...running, clusterId: "cluster-id" });
    expect(told(plan(observe(atRest({ ...archiving, archive }))))).toBe("done");
  });

  test("is not pushed out by one that took the mode Archive later", () => {
    const about = { ...archiving, size: 3, archive: archiveLeft(running) };
    expect(told(plan(observe({ ...about, spec: { ...archiveMode, suspend: true } })))).toBe("blocked ForeignVolumes");
  });
});

describe("the one before it had another lossless mode", () => {
  const unmetOf = (about: Case) => {
    const step = plan(observe(about));
    return step.kind === "blocked" ? step.by[0] : undefined;
  };

  test("its archive is not taken for members' volumes that are missing", () => {
    const unmet = unmetOf({ ...persisting, archive: archiveLeft(stopped) });
    expect(unmet).toMatchObject({ check: "ForeignVolumes", observed: naming("Archive") });
    expect(unmet?.remedy).toMatch(/kubectl delete pvc orders-archive.* Archive/);
  });

  test("its members' volumes are not passed over", () => {
    const unmet = unmetOf({ ...archiving, claims: volumesLeft() });
    expect(unmet).toMatchObject({ check: "ForeignVolumes", observed: naming("HotRestart") });
    expect(unmet?.remedy).toContain("HotRestart");
  });

  test.each<[string, Case, string]>([
    [
      "a claim that never had an archive",
      { ...persisting, archive: archiveLeft(formed(3)) },
      "Create 3 Form/Joining Q3",
    ],
    [
      "an archive beside the members' own volumes",
      { ...persisting, archive: archiveLeft(stopped), claims: volumesLeft() },
      "Create 3 Start/Joining Q3",
    ],
  ])("%s holds nothing up", (_, about, expected) => {
    expect(told(plan(observe(about)))).toBe(expected);
  });

  test("members' volumes are neither stamped nor deleted by a cluster that has none", () => {
    const whenScaled = { persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" as const } };
    const about = {
      ...archiving,
      size: 3,
      spec: { ...archiveMode, ...whenScaled },
      archive: { claim, work: undefined },
    };
    expect(told(plan(observe({ ...about, claims: volumesLeft(5) })))).toBe("done");
    expect(ownedPvcs(observe({ ...about, claims: volumesLeft(5) })).map(({ name }) => name)).toEqual([claim.name]);
    const stampedByIt = Array.from({ length: 5 }, () => ({ stamp: toClaimRecord(formed(3), "orders") }));
    expect(told(plan(observe({ ...about, claims: stampedByIt })))).toBe("done");
  });
});
