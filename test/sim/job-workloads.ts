import {
  allJobsRun,
  crash,
  deletePod,
  edit,
  heal,
  isSplit,
  isSteady,
  isStopped,
  ledgerListsUnscaledJob,
  loseRecord,
  split,
  statusListsRunningJob,
  submit,
  suspendJob,
} from "./user-actions.ts";
import type { Workload } from "./workloads.ts";

const whenJobsRun = { when: allJobsRun, pause: [0, 5_000] } as const;
const jobs = [submit("protected", { protected: true }, { when: isSteady }), submit("plain", { protected: false })];
/** A job without auto-scaling, which the engine does not restart on its own after a member loss. */
const submitFixedJob = submit("fixed", { protected: false, autoScaling: false }, { when: isSteady });
const whenFixedJobRecorded = { when: ledgerListsUnscaledJob("fixed"), pause: [0, 40_000] } as const;
const suspendMinoritySpec = { splitBrain: { minority: "SuspendJobs" as const } };
const pauseSeconds = (least: number, most: number) => ({ pause: [least * 1_000, most * 1_000] }) as const;

const submitUnsavedJob = submit(
  "unsaved",
  { protected: false, guaranteed: false, isStateful: true },
  { when: isSteady },
);
const acceptUnsavedJob = edit({ losslessRestart: { mayLose: ["job/unsaved"] } }, pauseSeconds(60, 120));
const plannedChanges = {
  roll: { jvm: { heapPercent: 50 } },
  grow: { replicas: 5 },
  shrink: { replicas: 1 },
  stop: { suspend: true },
};
const unsavedStateWorkloads = Object.entries(plannedChanges).map(([name, change]) => ({
  name: `unsaved job state, then ${name}`,
  spec: { replicas: 3 },
  acts: [submitUnsavedJob, edit(change, { when: allJobsRun, ...pauseSeconds(60, 90) }), acceptUnsavedJob],
}));

/** Workloads in which a member loss or a split suspends jobs, or a job's record is lost. */
export const jobWorkloads: readonly Workload[] = [
  ...unsavedStateWorkloads,
  {
    name: "unsaved job state holds up a change for good, but no deleted pod",
    spec: { replicas: 3 },
    acts: [submitUnsavedJob, edit(plannedChanges.grow, whenJobsRun), deletePod(1, pauseSeconds(60, 90))],
  },
  {
    name: "a member lost right after a job without auto-scaling began",
    spec: { replicas: 3 },
    acts: [submitFixedJob, crash(2, { when: allJobsRun, pause: [0, 25_000] })],
  },
  {
    name: "a lost member, job without auto-scaling",
    spec: { replicas: 3 },
    acts: [submitFixedJob, crash(2, whenFixedJobRecorded)],
  },
  {
    name: "a lost master, job without auto-scaling",
    spec: { replicas: 3 },
    acts: [submitFixedJob, crash(0, whenFixedJobRecorded)],
  },
  {
    name: "lost members one after the other, job without auto-scaling",
    spec: { replicas: 3, splitBrain: { settleSeconds: 20 } },
    acts: [
      submitFixedJob,
      crash(2, whenFixedJobRecorded),
      crash(0, pauseSeconds(5, 60)),
      crash(1, pauseSeconds(5, 60)),
    ],
  },
  {
    name: "a lost member right after its user suspended a job",
    spec: { replicas: 3 },
    acts: [submitFixedJob, suspendJob("fixed", whenFixedJobRecorded), crash(1, pauseSeconds(1, 40))],
  },
  {
    name: "a lost member, jobs are resumed manually",
    spec: { replicas: 3, jobs: { resume: "Manual" } },
    acts: [submitFixedJob, crash(1, whenFixedJobRecorded)],
  },
  {
    name: "a lost member and a shrink below half of the earlier size",
    spec: { replicas: 5, splitBrain: { settleSeconds: 300 } },
    acts: [submitFixedJob, crash(4, whenFixedJobRecorded), edit({ replicas: 1 }, pauseSeconds(20, 40))],
  },
  {
    name: "a lost member of stand-alone Jet, job without auto-scaling",
    spec: { replicas: 3, version: "4.5.4" },
    acts: [submitFixedJob, crash(2, whenFixedJobRecorded)],
  },
  {
    name: "roll with a job without auto-scaling",
    spec: { replicas: 3 },
    acts: [submitFixedJob, edit({ jvm: { heapPercent: 50 } }, whenJobsRun)],
  },
  {
    name: "shrink with a job without auto-scaling",
    spec: { replicas: 5 },
    acts: [submitFixedJob, edit({ replicas: 3 }, whenJobsRun)],
  },
  {
    name: "shrink and then roll with a job without auto-scaling",
    spec: { replicas: 5 },
    acts: [submitFixedJob, edit({ replicas: 3, jvm: { heapPercent: 50 } }, whenJobsRun)],
  },
  {
    name: "stop and start with a job without auto-scaling",
    spec: {
      replicas: 3,
      licenseKeySecretRef: { name: "licence", key: "key" },
      losslessRestart: { mode: "HotRestart", hotRestart: { storage: { size: "10Gi" } } },
    },
    acts: [
      submitFixedJob,
      edit({ suspend: true }, whenFixedJobRecorded),
      edit({ suspend: false }, { when: isStopped }),
    ],
  },
  {
    name: "split, jobs of the smaller side suspended",
    spec: { replicas: 5, backupCount: 2, ...suspendMinoritySpec },
    acts: [...jobs, split([[0, 1]], whenJobsRun), heal({ when: isSplit, pause: [20_000, 90_000] })],
  },
  {
    name: "split into three, all of them smaller sides",
    spec: { replicas: 5, backupCount: 4, ...suspendMinoritySpec },
    acts: [...jobs, split([[0, 1], [2]], whenJobsRun), heal({ when: isSplit, pause: [20_000, 90_000] })],
  },
  {
    name: "split that heals soon, all sides smaller",
    spec: { replicas: 5, backupCount: 4, ...suspendMinoritySpec },
    acts: [...jobs, split([[0, 1], [2]], whenJobsRun), heal({ when: isSplit, pause: [0, 8_000] })],
  },
  {
    name: "split and a job without auto-scaling",
    spec: { replicas: 5, backupCount: 2, ...suspendMinoritySpec },
    acts: [submitFixedJob, split([[0, 1]], whenFixedJobRecorded), heal({ when: isSplit, pause: [5_000, 90_000] })],
  },
  {
    name: "a job's record vanishes",
    spec: { replicas: 3 },
    acts: [...jobs, loseRecord("plain", { when: statusListsRunningJob("plain") })],
  },
];
