import { expect, test } from "vitest";
import { annotation, finalizer } from "../../../../src/api/jetcluster/names.ts";
import { forecast } from "../../../../src/jetcluster/core/forecast/forecast.ts";
import type { Archive, Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import {
  beginArchiveStop,
  beginRestore,
  enterLoading,
  finishStop,
} from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { recordTotalLoss } from "../../../../src/jetcluster/core/ledger/transitions.ts";
import type { ArchiveJobFacts, ArchiveResult } from "../../../../src/jetcluster/core/model/archive/archive.ts";
import { backupSource } from "../../../../src/jetcluster/core/plan/archive/scheduled-backups.ts";
import { enoughMembersForArchive } from "../../../../src/jetcluster/core/plan/checks/archive-quorum.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { claim, saved } from "../archive-cases.ts";
import { at, backedUpCase, backups, ledgerAfter, result, running } from "../backup-cases.ts";
import { type Case, clusterUid, observe, uuidOf } from "../observation-fixture.ts";

/** A start from a backup, which does not say before which jobs it has. */
const members = [0, 1, 2].map(uuidOf);
const backup: Archive = { ...saved, at, jobs: [], live: { jobs: 2, quorum: 2 } };

const jobs = ["r", "s"].map((id) => ({ id, name: id, status: "SUSPENDED" as const, suspension: "", quorum: 2 }));
/** All of it is in the members. */
function restored(archive: Archive, said: Partial<ArchiveResult> | undefined): Case {
  const stopped = finishStop(beginArchiveStop(running, { size: 3, because: "Suspend", nonce: saved.nonce }, at), at);
  const started = beginRestore({ ...stopped, archive }, 3, { archive }, at);
  const work: ArchiveJobFacts = {
    ...{ name: "orders-archive", uid: "j1", run: `restore/${saved.nonce}`, phase: "Succeeded", deleting: false },
    ...{ address: undefined, endedAt: undefined, trouble: undefined },
    result: said && { ...result, jobs: 2, ...said },
  };
  const ledger = enterLoading(started, { members, clusterId: "cluster-id" }, at);
  return backedUpCase({ ledger, jobs, archive: { claim, work } });
}

test("all is restored again where nobody has heard which jobs ran: they would stay suspended", () => {
  const step = plan(observe(restored(backup, undefined)));
  expect(step).toMatchObject({ effect: { kind: "DeleteArchiveJob" } });
});

test("it is known for a backup although an earlier release, which does not know any, has written the ledger", () => {
  const { live: _, ...stripped } = backup;
  const ledger = ledgerAfter(restored(stripped, { rested: ["s"] }));
  expect(ledger).toMatchObject({ operation: { step: "Loaded", jobs: [{ id: "r" }] }, archive: { live: { jobs: 2 } } });
});

test("a job that waited for a lost member when it was copied goes on as it would have there", () => {
  const waiting = [{ id: "s", name: "s", by: "MemberLoss" as const, size: 3, snapshots: ["7@1"] }];
  const fixed = { ...jobs[1], autoScaling: false, snapshot: { id: 7, startedAt: 1, endedAt: 2 } };
  const settled = { since: at, members };
  const noted = ledgerAfter(
    backedUpCase({ ledger: { ...running, jobs: { waiting, vanished: [], settled } }, jobs: [fixed] }),
  );
  expect(noted?.archive?.live).toMatchObject({ waiting });
  const ledger = ledgerAfter(restored({ ...backup, live: { jobs: 2, quorum: 2, waiting } }, { rested: ["s"] }));
  expect(ledger?.jobs?.waiting).toEqual(waiting);
});

test("none is begun while the operator itself has suspended jobs: they would stay so", () => {
  const changing = { since: at, at, replicas: 3, to: 3, rollout: true as const };
  const sourceOf = (ledger: Ledger) => backupSource(observe(backedUpCase({ ledger })), ledger)?.clusterId;
  expect(sourceOf({ ...running, changing })).toBe("cluster-id");
  expect(sourceOf({ ...running, changing: { ...changing, suspended: [{ id: "r", refresh: false }] } })).toBeUndefined();
});

test("restored once with fewer members than its jobs need, it still needs them the next time", () => {
  const lowered = { ...backup, jobs: [{ id: "r", ran: true, quorum: 1 }] };
  expect(enoughMembersForArchive(lowered, 1)(observe(backedUpCase()))).toMatchObject({ check: "TooFewForJobs" });
});

test("a forecast of it comes to its end", () => {
  const before = { ...running, clusterId: "before", archive: backup };
  const ledger = recordTotalLoss(before, { members, clusterId: "cluster-id", jobs: [] }, at);
  const annotations = { [annotation.accept]: `${clusterUid}/7/restore-archive` };
  const metadata = { finalizers: [finalizer], generation: 7, annotations };
  expect(forecast(observe(backedUpCase({ ledger, metadata, archive: backups() })))).toMatchObject({ ends: "Done" });
});
