import type { ArchiveFacts } from "../../src/core/evidence/archive.ts";
import type { Observation } from "../../src/core/evidence/observation.ts";
import { before, ledgerChanged, type Mutant, seeing } from "./mutants.ts";

/** Mistakes about backups of running clusters. */
export const backupMutants: readonly Mutant[] = [
  {
    name: "a backup of the empty cluster that came after a loss is noted",
    caughtBy: "B2",
    plan: seeing(ofLostCluster),
    workloads: ["backup: what came after a loss"],
  },
  {
    name: "the backup that the ledger names goes when there are enough newer ones",
    caughtBy: "A2",
    program: { ignoresNoted: true },
    workloads: ["backup: what came after a loss"],
  },
  {
    name: "a backup is not ended for a stop",
    caughtBy: "A3",
    plan: seeing((observation) => withBackups(observation, (all) => all.filter(({ phase }) => phase === "Succeeded"))),
    workloads: ["backup: stop during one"],
  },
  {
    name: "all jobs of a backup go on, also those that their users had suspended",
    caughtBy: "L3",
    plan: ledgerChanged(({ operation, ...ledger }) => {
      const isLoaded = operation?.kind === "Start" && operation.step === "Loaded";
      const jobs = ledger.archive?.jobs.map(({ id }) => ({ id, refresh: false })) ?? [];
      return { ...ledger, ...(operation && { operation: isLoaded ? { ...operation, jobs } : operation }) };
    }),
    workloads: ["backup: all is lost at any time"],
  },
];

function withBackups(
  observation: Observation,
  change: (backups: NonNullable<ArchiveFacts["backups"]>) => NonNullable<ArchiveFacts["backups"]>,
): Observation {
  const { archive } = observation;
  return archive ? { ...observation, archive: { ...archive, backups: change(archive.backups ?? []) } } : observation;
}

/** As if each were one of the cluster that somebody wants back. */
function ofLostCluster(observation: Observation): Observation {
  const clusterId = before(observation)?.stateLost?.clusterId;
  if (clusterId === undefined) return observation;
  return withBackups(observation, (all) =>
    all.map((backup) => ({ ...backup, result: backup.result && { ...backup.result, clusterId } })),
  );
}
