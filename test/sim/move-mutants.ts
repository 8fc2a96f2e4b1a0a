import { annotation } from "../../src/api/names.ts";
import { requiredAcceptValue } from "../../src/core/evidence/accept.ts";
import { engineOf } from "../../src/core/evidence/capabilities.ts";
import { before, doing, ledgerChanged, type Mutant, seeing } from "./mutants.ts";

/** Mistakes about another minor version of the engine, and about a new cluster from a bucket. */
export const moveMutants: readonly Mutant[] = [
  {
    name: "an upgrade does not ask",
    caughtBy: "U1",
    plan: seeing((observation) => {
      const { cluster } = observation;
      if (before(observation)?.submitAgain !== undefined) return observation;
      const annotations = { [annotation.accept]: requiredAcceptValue(observation, "submit-again") };
      return { ...observation, cluster: { ...cluster, metadata: { ...cluster.metadata, annotations } } };
    }),
    workloads: ["upgrade: from 5.5"],
  },
  {
    name: "an upgrade forgets which jobs are to be submitted",
    caughtBy: "L3",
    plan: ledgerChanged(({ toSubmit: _, ...ledger }) => ledger),
    workloads: ["upgrade: from 5.5"],
  },
  {
    name: "an upgrade tells to submit jobs without their state",
    caughtBy: "A4",
    plan: ledgerChanged((ledger) => ({ ...ledger, withoutState: ledger.toSubmit })),
    workloads: ["upgrade: from 5.5"],
  },
  {
    name: "an upgrade tells to submit a job from state that it has not",
    caughtBy: "L3",
    plan: ledgerChanged(({ withoutState: _, ...ledger }) => ledger),
    workloads: ["upgrade: from 5.5"],
  },
  {
    name: "an upgrade ends before anything is restored: no job is missed",
    caughtBy: "A5",
    plan: ledgerChanged((ledger) =>
      ledger.operation?.step === "Loading" ? { ...ledger, operation: { ...ledger.operation, step: "Loaded" } } : ledger,
    ),
    workloads: ["upgrade: from 5.5"],
  },
  {
    name: "an upgrade that was taken back goes on",
    caughtBy: "L1",
    plan: seeing((observation) => {
      const { operation, version = "" } = before(observation) ?? {};
      const specHash = observation.statefulSet?.specHash ?? "";
      return operation?.asSnapshots
        ? { ...observation, specHash, engine: engineOf(version, "OpenSource") }
        : observation;
    }),
    workloads: ["upgrade: the new version does not come up"],
  },
  {
    name: "a cluster begins empty where its bucket refuses",
    caughtBy: "A5",
    plan: seeing((observation) => {
      const { restoreFrom: _, ...spec } = observation.cluster.spec;
      return observation.archive?.work?.phase === "Failed"
        ? { ...observation, cluster: { ...observation.cluster, spec } }
        : observation;
    }),
    workloads: ["bucket: it refuses"],
  },
  {
    name: "a cluster from a bucket takes the newest engine, not that of its backup",
    caughtBy: "L1",
    plan: doing((effect) =>
      effect.kind === "CreateStatefulSet" ? { ...effect, ledger: { ...effect.ledger, version: "5.7.0" } } : effect,
    ),
    workloads: ["bucket: a new cluster"],
  },
];
