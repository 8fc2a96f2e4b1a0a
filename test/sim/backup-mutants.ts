import type { PlannedTask } from "../../src/jetcluster/core/desired/archive/fields-from-spec.ts";
import { totalLoss } from "../../src/jetcluster/core/ledger/loss-record.ts";
import type { ArchiveFacts } from "../../src/jetcluster/core/model/archive/archive-pvc-and-job-types.ts";
import type { Observation } from "../../src/jetcluster/core/model/observation.ts";
import { namespace } from "./model/api-server.ts";
import { type Mutant, mutateEffect, mutateLedger, mutateObservation, observedLedger } from "./mutants.ts";
import { stopsAfterDefaultBackup, stopsAfterRequestedBackup } from "./small-volume-workloads.ts";
import { clusterName } from "./stored-cluster.ts";

const takeArchiveForUploaded = mutateLedger(({ archive, uploadDue: _, ...ledger }) => {
  const location = `s3://backups/${namespace}/${clusterName}/_stops/generation-9`;
  return { ...ledger, ...(archive && { archive: archive.live ? archive : { location, ...archive } }) };
});

/** Mutants for backups of running clusters. */
export const backupMutants: readonly Mutant[] = [
  {
    name: "a backup of the empty cluster that formed after a loss is recorded",
    caughtBy: "newestBackupIsRestored",
    plan: mutateObservation(attributeBackupsToLostCluster),
    workloads: ["backup: the cluster that formed after a loss"],
  },
  {
    name: "a recorded backup of the empty cluster displaces the good ones",
    caughtBy: "newestBackupIsRetained",
    plan: mutateObservation(attributeBackupsToLostCluster),
    program: { ignoresDoubt: true },
    workloads: ["backup: the cluster that formed after a loss"],
  },
  {
    name: "retention deletes the backup that the ledger names",
    caughtBy: "archiveIsRetained",
    program: { ignoresNoted: true },
    workloads: ["backup: the cluster that formed after a loss"],
  },
  {
    name: "the newest default backup keeps its room behind newer archives",
    caughtBy: "promisedSaveSucceeds",
    program: { sparesNewestBackup: true },
    workloads: [stopsAfterDefaultBackup],
  },
  {
    name: "LosslessReady does not count a requested backup",
    caughtBy: "promisedSaveSucceeds",
    program: { hidesOtherCopies: true },
    workloads: [stopsAfterRequestedBackup],
  },
  ...["running", "stopped"].map((state) => ({
    name: `the exported ledger of a ${state} cluster decides which copy is restored`,
    caughtBy: "newestBackupIsRestored",
    program: { trustsLedger: true },
    workloads: [`export: ${state}, all objects, a snapshot`],
  })),
  {
    name: "the search for a newer copy takes one that a restore has discarded",
    caughtBy: "newestBackupIsRestored",
    plan: searchWith({ after: new Date(0).toISOString() }),
    workloads: ["export: newer backups were discarded"],
  },
  {
    name: "the search for a newer copy takes that of a second writer",
    caughtBy: "newestBackupIsRestored",
    plan: searchWith({ writers: ["another"] }),
    workloads: ["export: a second writer"],
  },
  ...["after a restore and a stop", "after a deletion"].map((history) => ({
    name: `the archive counts as uploaded ${history}`,
    caughtBy: "recoveryReturnsNewestContent",
    plan: takeArchiveForUploaded,
    workloads: [`bucket alone: ${history}`],
  })),
  {
    name: "a bucket that is added after a stop counts as having its archive",
    caughtBy: "bucketIsCurrentOrReported",
    plan: takeArchiveForUploaded,
    workloads: ["bucket alone: added after a stop"],
  },
  {
    name: "a deletion takes its archive for uploaded, and gives up the PVC",
    caughtBy: "removedPvcHasNothingNewer",
    plan: takeArchiveForUploaded,
    workloads: ["disposable PVC: an outage"],
  },
  {
    name: "a restore leaves the copies that it abandons unmarked in the bucket, and does not report them",
    caughtBy: "bucketIsCurrentOrReported",
    plan: mutateLedger((ledger) => ({
      ...ledger,
      uploadDue: ledger.uploadDue && { ...ledger.uploadDue, abandoned: undefined },
      inBucket: ledger.archive?.chosenAt ? undefined : ledger.inBucket,
    })),
    workloads: ["bucket alone: after a stop and then a restore"],
  },
  {
    name: "the archive that a restore is about to replace is uploaded",
    caughtBy: "onlyWantedStateIsUploaded",
    plan: mutateObservation((observation) => {
      const { cluster } = observation;
      const { stopped, archive } = observedLedger(observation) ?? {};
      return stopped && archive && !archive.live
        ? { ...observation, cluster: { ...cluster, metadata: { ...cluster.metadata, annotations: {} } } }
        : observation;
    }),
    workloads: ["bucket alone: after a restore"],
  },
  {
    name: "a stop does not cancel a running backup",
    caughtBy: "oneProgramPerVolume",
    plan: mutateObservation((observation) =>
      withBackups(observation, (all) => all.filter(({ phase }) => phase === "Succeeded")),
    ),
    workloads: ["backup: stop during a backup"],
  },
  {
    name: "all jobs of a backup are resumed, including those that their users had suspended",
    caughtBy: "endStateIsCorrect",
    plan: mutateLedger(({ operation, ...ledger }) => {
      const isLoaded = operation?.kind === "Start" && operation.step === "Loaded";
      const jobs = ledger.archive?.jobs.map(({ id }) => ({ id, refresh: false })) ?? [];
      return { ...ledger, ...(operation && { operation: isLoaded ? { ...operation, jobs } : operation }) };
    }),
    workloads: ["backup: total loss at any time"],
  },
  {
    name: "an automatic restore takes a deleted pod as proof that its member has ended",
    caughtBy: "oldMembersHaveEnded",
    plan: mutateObservation((observation) => ({
      ...observation,
      deletedMembers: observation.deletedMembers?.map(({ podUid }) => ({ podUid, answers: false, node: "Gone" })),
    })),
    workloads: ["policy: the old members outlive their pods"],
  },
  {
    name: "an automatic restore is forgotten, so that the next loss repeats it",
    caughtBy: "automaticRestoreWithinPolicy",
    plan: mutateLedger(({ restored, ...ledger }) => ({
      ...ledger,
      ...(restored && { restored: { ...restored, automatic: undefined } }),
    })),
    workloads: ["policy: the restored cluster dies again"],
  },
];

function searchWith(criteria: Partial<PlannedTask<"search-newer">>) {
  return mutateEffect((effect) =>
    effect.kind === "CreateArchiveJob" && effect.task.kind === "search-newer"
      ? { ...effect, task: { ...effect.task, ...criteria } }
      : effect,
  );
}

function withBackups(
  observation: Observation,
  change: (backups: NonNullable<ArchiveFacts["backups"]>) => NonNullable<ArchiveFacts["backups"]>,
): Observation {
  const { archive } = observation;
  return archive ? { ...observation, archive: { ...archive, backups: change(archive.backups ?? []) } } : observation;
}

/** Attributes every backup to the lost cluster that the user wants to restore. */
function attributeBackupsToLostCluster(observation: Observation): Observation {
  const clusterId = totalLoss(observedLedger(observation))?.clusterId;
  if (clusterId === undefined) return observation;
  return withBackups(observation, (all) =>
    all.map((backup) => ({ ...backup, result: backup.result && { ...backup.result, clusterId } })),
  );
}
