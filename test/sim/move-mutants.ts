import { annotation } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import { engineCapabilities } from "../../src/jetcluster/core/model/spec/engine-capabilities.ts";
import { requiredAcceptValue } from "../../src/jetcluster/core/model/spec/risk-acceptance-annotation.ts";
import { type Mutant, mutateEffect, mutateLedger, mutateObservation, observedLedger } from "./mutants.ts";

/** Mutants for upgrades to another minor version of the engine, and for new clusters restored from a bucket. */
export const moveMutants: readonly Mutant[] = [
  {
    name: "an upgrade does not wait for the user's acceptance",
    caughtBy: "upgradeAccepted",
    plan: mutateObservation((observation) => {
      const { cluster } = observation;
      if (observedLedger(observation)?.submitAgain !== undefined) return observation;
      const annotations = { [annotation.accept]: requiredAcceptValue(observation, "submit-again") };
      return { ...observation, cluster: { ...cluster, metadata: { ...cluster.metadata, annotations } } };
    }),
    workloads: ["upgrade: from 5.5"],
  },
  {
    name: "an upgrade forgets which jobs are to be submitted",
    caughtBy: "endStateIsCorrect",
    plan: mutateLedger(({ toSubmit: _, ...ledger }) => ledger),
    workloads: ["upgrade: from 5.5"],
  },
  {
    name: "an upgrade advises submitting jobs without their state",
    caughtBy: "jobsResumeFromLastSnapshot",
    plan: mutateLedger((ledger) => ({ ...ledger, withoutState: ledger.toSubmit })),
    workloads: ["upgrade: from 5.5"],
  },
  {
    name: "an upgrade advises submitting a job from a snapshot that does not exist",
    caughtBy: "endStateIsCorrect",
    plan: mutateLedger(({ withoutState: _, ...ledger }) => ledger),
    workloads: ["upgrade: from 5.5"],
  },
  {
    name: "an upgrade ends before anything is restored: no job is missed",
    caughtBy: "restoreIsComplete",
    plan: mutateLedger((ledger) =>
      ledger.operation?.step === "Loading" ? { ...ledger, operation: { ...ledger.operation, step: "Loaded" } } : ledger,
    ),
    workloads: ["upgrade: from 5.5"],
  },
  {
    name: "a reverted upgrade continues",
    caughtBy: "converges",
    plan: mutateObservation((observation) => {
      const { operation, version = "" } = observedLedger(observation) ?? {};
      const specHash = observation.statefulSet?.specHash ?? "";
      return operation?.asSnapshots
        ? { ...observation, specHash, engine: engineCapabilities(version, "OpenSource") }
        : observation;
    }),
    workloads: ["upgrade: the new version does not start"],
  },
  {
    name: "a restore resumes jobs that were to stay suspended",
    caughtBy: "resumeOnQuorum",
    plan: mutateEffect((effect) =>
      effect.kind === "CreateStatefulSet" ? { ...effect, ledger: { ...effect.ledger, jobsOnHold: undefined } } : effect,
    ),
    workloads: ["bucket: jobs stay suspended"],
  },
  {
    name: "a restore from another cluster's prefix resumes its jobs unasked",
    caughtBy: "resumeOnQuorum",
    plan: mutateLedger(({ jobsOnHold: _, ...ledger }) => ledger),
    workloads: ["bucket: a new cluster"],
  },
  {
    name: "a migration resumes the jobs of a rehearsal",
    caughtBy: "resumeOnQuorum",
    plan: mutateLedger(({ jobsOnHold: _, ...ledger }) => ledger),
    workloads: ["migration: jobs stay suspended"],
  },
  {
    name: "a cluster starts empty when its bucket denies access",
    caughtBy: "restoreIsComplete",
    plan: mutateObservation((observation) => {
      const { restoreFrom: _, ...spec } = observation.cluster.spec;
      return observation.archive?.work?.phase === "Failed"
        ? { ...observation, cluster: { ...observation.cluster, spec } }
        : observation;
    }),
    workloads: ["bucket: access is denied"],
  },
  {
    name: "a cluster from a bucket uses the newest engine version instead of its backup's",
    caughtBy: "converges",
    plan: mutateEffect((effect) =>
      effect.kind === "CreateStatefulSet" ? { ...effect, ledger: { ...effect.ledger, version: "5.7.0" } } : effect,
    ),
    workloads: ["bucket: a new cluster"],
  },
];
