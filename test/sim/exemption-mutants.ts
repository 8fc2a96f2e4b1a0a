/** For each exemption of a cluster invariant, a bug in a situation that resembles the excused one. */

import { jetClusterResource } from "../../src/api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../src/api/jetcluster/jet-cluster.ts";
import { waitFor } from "../../src/jetcluster/core/plan/step/step.ts";
import type { ClusterExemption } from "./exemptions.ts";
import { withoutJobsInStatus } from "./job-mutants.ts";
import { deleteClaim } from "./model/volumes.ts";
import {
  effectStep,
  type Mutant,
  mutateObservation,
  observedLedger,
  revertScaleUpAtOnce,
  stopAtOnce,
} from "./mutants.ts";
import type { Planner } from "./operator.ts";
import { clusterName } from "./stored-cluster.ts";
import {
  allJobsRun,
  crash,
  edit,
  isSteady,
  ledgerListsUnscaledJob,
  makeUnschedulable,
  makeUnschedulableFrom,
  setState,
  submit,
  type UserAction,
} from "./user-actions.ts";

const whenSteady = { when: isSteady };
const later = { pause: [150_000, 200_000] } as const;

const takeQuorum: UserAction = {
  message: "leaves a job without its quorum",
  when: allJobsRun,
  pause: [30_000, 40_000],
  act: ({ engine }) =>
    void Object.assign(engine.largest?.jobs.get("stranded") ?? {}, { status: "NOT_RUNNING", quorum: 4 }),
};

const deleteWithClaim: UserAction = {
  message: "deletes the JetCluster and its PVC",
  when: allJobsRun,
  pause: [30_000, 40_000],
  act(world) {
    world.api.delete("person", jetClusterResource, clusterName);
    deleteClaim(world, `${clusterName}-archive`);
  },
};

export const exemptionMutants: Record<ClusterExemption, Mutant> = {
  scaleUpUndone: {
    name: "an undone scale-up also resumes a job that waits for a majority of its earlier members",
    caughtBy: "resumeOnQuorum",
    plan: resumeAllAfterUndoneScaleUp,
    faults: [],
    workloads: [
      {
        name: "a scale-up is undone while a job waits for members",
        spec: { replicas: 7, splitBrain: { settleSeconds: 600 }, jobs: { duringDisruption: "Suspend" } },
        acts: [
          submit("fixed", { protected: false, autoScaling: false }, whenSteady),
          crash(6, { when: ledgerListsUnscaledJob("fixed") }),
          edit({ replicas: 3 }, { pause: [20_000, 40_000] }),
          makeUnschedulable(3, { when: (world) => isSteady(world) && world.pods.length === 3 }),
          submit("plain", { protected: false }),
          edit({ replicas: 5 }),
          edit({ replicas: 3 }, later),
        ],
      },
    ],
  },
  heldPodsTakenBack: {
    name: "the revert of a manual scale-down with held pods also adds members",
    caughtBy: "scaleUpOnlyWhenComplete",
    plan: (plan) => (observation) => {
      const step = plan(observation);
      if (!observation.heldPods?.length || step.kind !== "effect" || step.effect.kind !== "Scale") return step;
      return { ...step, effect: { ...step.effect, to: step.effect.to + 2 } };
    },
    faults: [],
    workloads: ["scaled down manually"],
  },
  deletedWithoutState: {
    name: "a deleted cluster without a volume is stopped unsaved, although it has a job",
    caughtBy: "stopOnlyWhenPassive",
    plan: (plan) => (seen) => {
      const { cluster } = seen;
      if (cluster.metadata.deletionTimestamp === undefined) return plan(seen);
      return stopAtOnce(plan)({ ...seen, cluster: { ...cluster, spec: { ...cluster.spec, suspend: true } } });
    },
    faults: [],
    workloads: [
      {
        name: "a cluster with a job is deleted together with its PVC",
        spec: { replicas: 3, losslessRestart: { mode: "Archive" } },
        acts: [submit("plain", { protected: false }, whenSteady), deleteWithClaim],
      },
    ],
  },
  jobIsStuck: {
    name: "a job without its quorum makes a stop skip the suspension of the other jobs",
    caughtBy: "stopOnlyWhenPassive",
    plan: mutateObservation((seen) => {
      const stuck = seen.jobs?.known && seen.jobs.jobs.find(({ id }) => id === "stranded");
      if (!seen.jobs?.known || !stuck) return seen;
      return { ...seen, jobs: { ...seen.jobs, jobs: seen.jobs.jobs.map(({ id }) => ({ ...stuck, id })) } };
    }),
    faults: [],
    workloads: [
      {
        name: "stop with a job that lacks its quorum",
        spec: { replicas: 3, losslessRestart: { mode: "Archive", archive: { jobTimeoutSeconds: 30 } } },
        acts: [
          submit("stranded", { protected: true }, whenSteady),
          submit("plain", { protected: false }),
          takeQuorum,
          edit({ suspend: true }, later),
        ],
      },
    ],
  },
  rejectionEnded: {
    name: "a rejection that the operator has observed is left out of the status",
    caughtBy: "rejectionsAreReported",
    client: (client) => ({
      ...client,
      apply(ref, body, ...rest) {
        const { status } = body as Partial<JetCluster>;
        const blockedBy = status?.blockedBy?.filter(({ check }) => check !== "ChildRefused");
        return client.apply(ref, blockedBy ? { ...body, status: { ...status, blockedBy } } : body, ...rest);
      },
    }),
    faults: ["writes fail"],
    workloads: ["grow", "stop and"],
  },
  newPodInOtherCluster: {
    name: "new pods that have joined are removed like those that have formed their own cluster",
    caughtBy: "backupsCoverGroup",
    plan: revertScaleUpAtOnce,
    faults: ["start-up splits"],
    workloads: [
      {
        name: "a scale-up is undone after most new pods have joined",
        spec: { replicas: 3 },
        acts: [makeUnschedulableFrom(6, whenSteady), edit({ replicas: 7 }), edit({ replicas: 3 }, later)],
      },
    ],
  },
  staleStatusWritten: {
    name: "a lost job is not reported while requests can be delayed",
    caughtBy: "endStateIsCorrect",
    plan: mutateObservation(withoutJobsInStatus),
    faults: ["requests get stuck"],
    workloads: ["record vanishes"],
  },
  membersCannotRejoin: {
    name: "the operator only waits for a complete cluster that the user has made PASSIVE",
    caughtBy: "converges",
    plan: (plan) => (observation) => {
      const step = plan(observation);
      const blocker = step.kind === "blocked" && step.by.find(({ check }) => check === "ForeignClusterState");
      return blocker ? waitFor(blocker) : step;
    },
    faults: ["operator crashes"],
    workloads: [
      {
        name: "the user makes it PASSIVE",
        spec: { replicas: 3 },
        acts: [setState("PASSIVE", { ...whenSteady, ...later })],
      },
    ],
  },
};

/** The operation's own resume is put off until the members have been stable for a while, and then gets the wrong job. */
function resumeAllAfterUndoneScaleUp(plan: Planner): Planner {
  let firstResumeAt: number | undefined;
  return (observation) => {
    const { operation } = observedLedger(observation) ?? {};
    const step = plan(observation);
    const isUndone = operation?.kind === "Roll" && operation.from > operation.to;
    if (!isUndone || step.kind !== "effect" || step.effect.kind !== "ResumeJob") return step;
    firstResumeAt ??= observation.now;
    if (observation.now - firstResumeAt < 20_000) return { kind: "done" };
    return effectStep(observation, { kind: "ResumeJob", job: "fixed" });
  };
}
