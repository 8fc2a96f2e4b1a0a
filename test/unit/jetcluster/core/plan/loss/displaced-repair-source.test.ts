import { expect, test } from "vitest";
import { finalizer } from "../../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { archiveJob } from "../../../../../../src/jetcluster/core/desired/archive/archive-job.ts";
import { clusterContext } from "../../../../../../src/jetcluster/core/model/cluster-context.ts";
import { backupSource } from "../../../../../../src/jetcluster/core/plan/archive/configure-and-record-backups.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { archiveMode, claim, savedArchive } from "../../archive-fixture.ts";
import { ledgerAfter } from "../../backup-fixture.ts";
import { desiredContext } from "../../desired/desired-fixture.ts";
import { type Case, formedLedger, now, observe } from "../../observation-fixture.ts";

const repairSource = { id: "archive-1-a", nonce: "a".repeat(16), at: savedArchive.at, jetJobs: ["fraud"] };
const deletedAt = now - 30_000;
const stopping: Case = {
  size: 3,
  spec: { ...archiveMode, replicas: 3, suspend: true, backup: {} },
  archive: { claim, work: undefined },
  metadata: { finalizers: [finalizer] },
  ledger: formedLedger(3, { archive: savedArchive }),
};

interface Attempt {
  readonly deletedPods?: number;
  readonly deletionSeenAt?: number;
  readonly refusal?: string;
  readonly failedAt?: number;
}

function saveArguments({ deletedPods = 0, deletionSeenAt, refusal = "VolumeFull", failedAt = now - 25_000 }: Attempt) {
  const finishedAt = new Date(failedAt).toISOString();
  const lastOperation = { kind: "Stop", result: "Abandoned", finishedAt, refusal } as const;
  const ledger = { ...ledgerAfter(stopping)!, lastOperation, archive: { ...savedArchive, repairSource } };
  const seen = observe({ ...stopping, ledger });
  const deleted = { terminating: true, deletionDeadline: deletedAt + 600_000, graceMillis: 600_000 };
  const pods = seen.pods.map((pod, index) => (index < deletedPods ? { ...pod, ...deleted } : pod));
  const heldPods = pods.slice(0, deletedPods).map(({ uid }) => uid);
  const observation = { ...seen, pods, heldPods, ...(deletionSeenAt !== undefined && { deletionSeenAt }) };
  const step = plan(observation);
  if (step.kind !== "effect" || step.effect.kind !== "CreateArchiveJob") throw new Error(JSON.stringify(step));
  const context = { ...desiredContext(), cluster: seen.cluster, backups: backupSource(clusterContext(observation)) };
  return archiveJob(context, step.effect.task).spec?.template.spec?.containers[0]?.args ?? [];
}

test.each<[string, Attempt]>([
  ["all pods are deleted", { deletedPods: 3 }],
  ["the JetCluster is deleted", { deletionSeenAt: deletedAt }],
])("on a full volume, the archive for a repair gives way to the next save if %s", (_, attempt) => {
  expect(saveArguments(attempt).join()).not.toContain(repairSource.nonce);
});

test.each<[string, Attempt]>([
  ["the stop has no deadline", {}],
  ["the deleted pods can hand their data over", { deletedPods: 2 }],
  ["the save has failed for another reason", { deletedPods: 3, refusal: "NoAnswer" }],
  ["the volume was full only before the deletion", { deletedPods: 3, failedAt: deletedAt - 1 }],
])("the archive for a repair stays if %s", (_, attempt) => {
  expect(saveArguments(attempt)).toContain(`--pinned=${repairSource.nonce}`);
});
