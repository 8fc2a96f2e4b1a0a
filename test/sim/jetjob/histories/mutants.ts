/** Each mutant takes back one rule that protects a user with second thoughts. */

import { annotation } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { nextLedger } from "../../../../src/jetjob/core/ledger/ledger.ts";
import { act } from "../../../../src/jetjob/core/plan/step/step.ts";
import { instead, seeing } from "../mutants.ts";
import type { PromiseName } from "./promises.ts";
import type { Mutation } from "./run-history.ts";

export interface HistoryMutant extends Mutation {
  readonly name: string;
  readonly only: PromiseName | "promisedSaveSucceeds" | "exactlyOnce";
  /** The seed at which the search begins, so that it is short. */
  readonly seed: number;
}

export const historyMutants: readonly HistoryMutant[] = [
  {
    name: "a new JetJob runs the program of a deleted one",
    only: "onlyNamedPrograms",
    seed: 9,
    planJob: seeing(({ ledger }) => ({ ledger: { ...ledger, inherited: undefined } })),
  },
  {
    name: "another program takes over retained state unasked",
    only: "onlyNamedPrograms",
    seed: 19,
    planJob: seeing(({ jetJob, ledger }) => {
      const annotations = { [annotation.accept]: `keep-state:${ledger.rollout?.revision.number}` };
      const isAsked = ledger.inherited !== undefined && ledger.rollout !== undefined;
      return isAsked ? { jetJob: { ...jetJob, metadata: { ...jetJob.metadata, annotations } } } : {};
    }),
  },
  {
    name: "a start resumes the program that an edit has replaced",
    only: "backlogGoesToEdit",
    seed: 5,
    plan: (plan) => (observation) => {
      const { jetJobs } = observation;
      if (!jetJobs?.known) return plan(observation);
      const jobs = jetJobs.jobs.map(({ mayBeOutdated: _, ...facts }) => facts);
      return plan({ ...observation, jetJobs: { ...jetJobs, jobs } });
    },
  },
  {
    name: "the copy of a failed revision displaces the one before it",
    only: "keptCanBeReturnedTo",
    seed: 6,
    planJob: instead(({ ledger }, step) => {
      const [older, ...newer] = ledger.copies ?? [];
      if (step.kind === "effect" || ledger.rollout || !ledger.job?.verified || !older || !newer[0]) return undefined;
      const next = nextLedger(ledger, { copies: newer });
      return act({ kind: "DeleteSnapshot", name: older.name, ledger: next }, "deleting the older copy");
    }),
  },
  {
    name: "a retained ledger reports a loss in a new, empty cluster",
    only: "deletedStartsClean",
    seed: 3,
    planJob: seeing(({ cluster }) => ({ cluster: cluster && { ...cluster, emptyAt: undefined } })),
  },
  {
    name: "an old default backup keeps the room that a stop needs",
    only: "promisedSaveSucceeds",
    seed: 29,
    program: { sparesNewestBackup: true },
  },
  {
    name: "the time of a replay does not reach the members",
    only: "exactlyOnce",
    seed: 1,
    planJob: instead((_, step) =>
      step.kind === "effect" && step.effect.kind === "Submit"
        ? { ...step, effect: { ...step.effect, ledger: { ...step.effect.ledger, replay: undefined } } }
        : step,
    ),
  },
  {
    name: "a question has no command",
    only: "endsRunning",
    seed: 6,
    planJob: instead((_, step) => (step.kind === "wait" ? { ...step, for: { ...step.for, remedies: [] } } : step)),
  },
];
