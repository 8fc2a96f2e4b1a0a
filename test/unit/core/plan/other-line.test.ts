import { expect, test } from "vitest";
import { annotation, finalizer } from "../../../../src/api/jetcluster/names.ts";
import { forecast } from "../../../../src/jetcluster/core/forecast/forecast.ts";
import type { Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import {
  beginReleasing,
  beginRestore,
  enterHalting,
  enterLoading,
  finishStop,
} from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import {
  finishOperation,
  recordLossAcknowledged,
  recordTotalLoss,
} from "../../../../src/jetcluster/core/ledger/transitions.ts";
import { ledgerFitsAnnotation } from "../../../../src/jetcluster/core/plan/archive/ledger-size.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { runningEngine } from "../../../../src/jetcluster/core/plan/step/effect.ts";
import { assess } from "../../../../src/jetcluster/core/status/assessment.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { archiveMode, claim, saved } from "../archive-cases.ts";
import { backups, ledgerAfter } from "../backup-cases.ts";
import { type Case, clusterUid, formed, observe, uuidOf } from "../observation-fixture.ts";

/** From 5.7 to 5.8: jobs are submitted again, each from its state. */
const at = "2026-01-01T11:00:00.000Z";
const volume = { claim, work: undefined };
const jobs = [{ id: "r", name: "payments" }];
const accepting = (action: string, generation = 7) => ({
  ...{ finalizers: [finalizer], generation },
  annotations: { [annotation.accept]: `${clusterUid}/${generation}/${action}` },
});
const upgrading: Case = {
  ...{ size: 3, spec: { ...archiveMode, replicas: 3 }, archive: volume, version: "5.8.0", jobs },
  ...{ specHash: "other", restartHash: "other", metadata: accepting("submit-again") },
};
const stoppedWith = (ledger: Ledger, archive = saved) =>
  finishStop(enterHalting(ledger, { size: 3, lossless: true, because: "Restart", archive }, at), at);
const stopped = stoppedWith(formed(3));
const who = { members: [0, 1, 2].map(uuidOf), clusterId: "cluster-id" };
const begun = beginRestore(stopped, 3, { archive: saved, asSnapshots: true }, at);
const loading = enterLoading(begun, who, at);
const upgraded = { ...finishOperation(loading, 3, at), version: "5.8.0" };
const idle: Case = {
  ...upgrading,
  specHash: "spec",
  templateHash: "template",
  restartHash: "restart",
  jobs: [],
  metadata: accepting(""),
};

/** Does what is planned as long as that is written to the ledger alone. */
function written(about: Case, ledger: Ledger): Ledger {
  const step = plan(observe({ ...about, ledger }));
  const isWritten = step.kind === "effect" && step.effect.kind === "WriteLedger";
  return isWritten ? step.effect.ledger : ledger;
}

const healthOf = (about: Case) => {
  const seen = observe(about);
  return buildStatus(assess(seen, plan(seen))).conditions?.find(({ type }) => type === "JobsHealthy");
};

test("one that also loses what a snapshot lacks can be accepted: an annotation says one thing at a time", () => {
  const completeness = { kind: "Incomplete" as const, chunks: 1, emitted: 10, stored: 5 };
  const lossy: Case = { ...upgrading, jobs: [{ ...jobs[0], completeness }] };
  const first = written(lossy, formed(3));
  const step = plan(observe({ ...lossy, ledger: first, metadata: accepting("lose-data") }));
  expect(step).toMatchObject({ effect: { ledger: { operation: { kind: "Stop" } } } });
});

test("what was accepted before the stop holds after an edit of the spec, while nobody runs", () => {
  const ledger = stoppedWith(written(upgrading, formed(3)));
  const metadata = { finalizers: [finalizer], generation: 8 };
  const step = plan(observe({ ...idle, jobs, size: 0, ledger, metadata }));
  expect(step).toMatchObject({ effect: { kind: "Scale", to: 3 } });
});

test("it does not hold for a later change, where the edit was taken back", () => {
  const accepted = written(upgrading, formed(3));
  const back = written({ ...idle, version: "5.7.0", jobs }, accepted);
  const step = plan(observe({ ...upgrading, ledger: back, metadata: { finalizers: [finalizer], generation: 9 } }));
  expect(step).toMatchObject({ kind: "blocked", by: [{ check: "MinorVersionChanged" }] });
});

test("a start that goes back down needs no second word", () => {
  const ledger = ledgerAfter({ ...idle, size: 0, ledger: stopped, metadata: accepting("submit-again") });
  const down = finishStop(enterHalting(ledger ?? stopped, { size: 3, lossless: true, because: "Suspend" }, at), at);
  const step = plan(observe({ ...idle, size: 0, ledger: down }));
  expect(step).toMatchObject({ effect: { kind: "Scale", to: 3 } });
});

test("jobs that still wait to be submitted are told of after another stop, too", () => {
  const again = stoppedWith(upgraded, { ...saved, version: "5.8.0", jobs: [] });
  expect(ledgerAfter({ ...idle, size: 0, ledger: again })).toMatchObject({ toSubmit: ["payments"] });
});

test("going back to the archive of the old version, which has them, they are not", () => {
  const down = finishStop(enterHalting(loading, { size: 3, lossless: true, because: "Suspend" }, at), at);
  const ledger = ledgerAfter({ ...idle, size: 0, version: "5.7.0", ledger: down });
  expect(ledger).toMatchObject({ operation: { jobs: [{ id: "r" }] } });
  expect(ledger).not.toHaveProperty("toSubmit");
});

test("while it is being restored the old version is gone back to at once: its archive has the jobs", () => {
  const back: Case = { ...upgrading, version: "5.7.0", ledger: { ...loading, version: "5.8.0" }, jobs: [] };
  expect(plan(observe(back))).toMatchObject({ effect: { kind: "Scale", to: 0 } });
});

test("nobody is asked to submit jobs whose state is still being written", () => {
  expect(healthOf({ ...idle, ledger: loading })?.message ?? "").not.toContain("submit -s");
  expect(healthOf({ ...idle, ledger: upgraded })).toMatchObject({ reason: "JobsToSubmit" });
});

test("state that was lost before the jobs were submitted is not offered any more", () => {
  const lost = recordTotalLoss(upgraded, { members: ["x"], clusterId: "new", jobs: [] }, at);
  expect(lost.stateLost?.jobs).toEqual(["payments"]);
  expect(recordLossAcknowledged(lost, "it")).not.toHaveProperty("toSubmit");
});

test("a job that failed at once, with a jar of the old version say, is still to be submitted", () => {
  const failed = [{ id: "n", name: "payments", status: "FAILED" as const }];
  expect(healthOf({ ...idle, ledger: written({ ...idle, jobs: failed }, upgraded), jobs: failed })).toMatchObject({
    reason: "JobsToSubmit",
  });
  expect(written({ ...idle, jobs }, upgraded)).not.toHaveProperty("toSubmit");
});

test("a member that is lost when a job was submitted already does not begin the restore again, which would be refused", () => {
  const releasing = { ...beginReleasing(loading, who, at), members: ["gone", uuidOf(1), uuidOf(2)] };
  expect(ledgerAfter({ ...idle, ledger: releasing })).toMatchObject({ operation: { step: "Loading" } });
  expect(ledgerAfter({ ...idle, ledger: releasing, jobs })).not.toHaveProperty("operation");
});

test("no members are started for an archive that stand-alone Jet cannot read", () => {
  const older: Case = { ...idle, size: 0, ledger: stopped, version: "4.5.4", metadata: accepting("submit-again") };
  const step = plan(observe(older));
  expect(step).toMatchObject({ kind: "blocked", by: [{ check: "ArchiveOfOtherVersion" }] });
  expect(step).not.toMatchObject({ by: [{ accepts: ["submit-again"] }] });
});

test("the ledger has room for the jobs once more, which it lists when all members have stopped", () => {
  const many = Array.from({ length: 800 }, (_, index) => ({ id: `job-${index}`, name: `${index}`.padEnd(140, "x") }));
  expect(ledgerFitsAnnotation(observe({ ...upgrading, version: "5.7.1", jobs: many }))).toBeUndefined();
  expect(ledgerFitsAnnotation(observe({ ...upgrading, jobs: many }))).toMatchObject({ check: "TooManyJobs" });
});

test("jobs of a backup that nobody has named are not passed over: the cluster lists their state", () => {
  const archive = { ...saved, jobs: [], live: { jobs: 3, quorum: 0, names: ["payments"] } };
  const ledger = finishOperation(beginRestore(stopped, 3, { archive, asSnapshots: true }, at), 3, at);
  const left = written({ ...idle, jobs }, ledger);
  expect(healthOf({ ...idle, ledger: left, jobs })).toMatchObject({
    reason: "JobsToSubmit",
    message: expect.stringMatching(/\b2 more\b.*list-snapshots/),
  });
});

test("after a loss of all members the old version brings back the archive from before the upgrade", () => {
  const ledger = recordTotalLoss({ ...upgraded, clusterId: "before" }, { ...who, jobs: [] }, at);
  const step = plan(observe({ ...idle, version: "5.7.0", ledger, metadata: accepting("restore-archive") }));
  expect(step).toMatchObject({ effect: { kind: "Scale", to: 0, ledger: { archive: { version: "5.7.0" } } } });
});

test("a forecast of it comes to its end", () => {
  expect(forecast(observe(upgrading))).toMatchObject({ ends: "Done" });
});

const listedIn = (ledger: Ledger) => {
  const seen = observe({ ...idle, ledger });
  return buildStatus(assess(seen, plan(seen))).jobsToSubmit;
};

test("status lists each job with its command once all is restored, one without state without a snapshot", () => {
  const [done] = backups({ withoutState: ["it's $HOME"] }).backups ?? [];
  const archive = { claim, work: { ...done!, run: `restore/${saved.nonce}` } };
  const loaded = written({ ...idle, archive }, { ...loading, toSubmit: ["payments", "it's $HOME"] });
  expect(listedIn(loaded)).toBeUndefined();
  const submit = "hz-cli submit --targets=orders@orders.shop:5701";
  expect(listedIn(finishOperation(loaded, 3, at))).toEqual([
    { name: "payments", snapshot: "payments", command: `${submit} --name=payments --snapshot=payments JAR` },
    { name: "it's $HOME", command: `${submit} '--name=it'\\''s $HOME' JAR` },
  ]);
});

test("jobs to submit are dropped by a word for them alone, not by one for another loss", () => {
  const acknowledging = { ...idle, metadata: accepting("acknowledge-loss") };
  const partLost = { at, says: "two members went at once", certain: false };
  expect(written(acknowledging, written(acknowledging, { ...upgraded, partLost }))).toHaveProperty("toSubmit");
  expect(written({ ...idle, metadata: accepting("lose-data") }, upgraded)).toHaveProperty("toSubmit");
  expect(written(acknowledging, upgraded)).not.toHaveProperty("toSubmit");
});

test.each([[jobs], [[]]])("5.x is not stopped for 4.5, which could not read what it saves (jobs: %j)", (running) => {
  const step = plan(observe({ ...upgrading, version: "4.5.4", jobs: running }));
  expect(step).toMatchObject({ kind: "blocked", by: [{ check: "MinorVersionChanged" }] });
  expect(step).not.toMatchObject({ by: [{ accepts: ["submit-again"] }] });
});

test("while 5.x is asked for, members of 4.5 are asked only what 4.5 can do", () => {
  const seen = observe({ ...upgrading, ledger: formed(3, { version: "4.5.4" }) });
  expect(runningEngine(seen)).toMatchObject({ line: "jet", jobConfigUpdate: false });
});

test("a JetCluster that was made again with another version is known to run that one", () => {
  const ledger = ledgerAfter({ ...idle, size: 0, ledger: stopped, metadata: accepting("submit-again") });
  expect(ledger).toMatchObject({ version: "5.8.0", operation: { asSnapshots: true } });
});

test("a start whose ledger an earlier release has written meanwhile begins again, for no restore would succeed", () => {
  const { asSnapshots: _, ...operation } = loading.operation!;
  const ledger = { ...loading, version: "5.8.0", operation };
  expect(plan(observe({ ...idle, ledger }))).toMatchObject({ effect: { kind: "Scale", to: 0 } });
});
