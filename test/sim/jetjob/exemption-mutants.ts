/** For each exemption of a JetJob invariant, bugs that occur after its cause has passed, or without its effect. */

import type { JetJob } from "../../../src/api/jetjob/jet-job.ts";
import { jetJobResource } from "../../../src/api/jetjob/labels-annotations-and-names.ts";
import type { JobExemption } from "../exemptions.ts";
import { crash } from "../user-actions.ts";
import { isReady } from "./invariants.ts";
import { type JobMutant, jetJobMutants, seeing } from "./mutants.ts";
import { after, cancelByHand, deleteLedger, type JobAction, onCluster, upgrade, whenReady } from "./user-actions.ts";
import { type JobWorkload, jobWorkloadNamed, story } from "./workloads.ts";

/** Runs one of the ordinary mutants in another workload. */
function again(name: string, workload: JobWorkload, faults: JobMutant["faults"] = []): JobMutant {
  const mutant = jetJobMutants.find((each) => each.name === name);
  if (!mutant) throw new RangeError(`no JetJob mutant is named "${name}"`);
  return { ...mutant, name: `${name}, ${workload.name}`, workload, faults };
}

const later = (action: JobAction) => whenReady("a", after(60, action));
const restore = jobWorkloadNamed("restore of an earlier revision");
const scaling = jobWorkloadNamed("scaling during an upgrade").acts.slice(1);
const afterLedgerLoss = (...acts: JobAction[]) =>
  story("after the ledger was deleted", "Ready", [deleteLedger("a"), ...acts.map(later)]);

const lateCheck = "the vertices are checked only after the job has been suspended";
const emptyRestart = "a lost job restarts from nothing";

export const jobExemptionMutants: Record<JobExemption, readonly [JobMutant, ...JobMutant[]]> = {
  firstSnapshotMissed: (["runningJobUntouched", "converges"] as const).map(
    (caughtBy): JobMutant => ({
      name: "a job is rolled back before its deadline while writes fail",
      workload: "upgrade",
      faults: ["writes fail"],
      caughtBy,
      planJob: seeing(({ ledger: { rollout }, now }) =>
        rollout?.kind === "Upgrade" && rollout.step === "Verifying" ? { now: now + 60_000 } : undefined,
      ),
    }),
  ) as [JobMutant, JobMutant],
  verticesChanged: [
    again(
      lateCheck,
      story("after a stage was renamed", "StateWouldBeDropped", [
        upgrade("a", "renamed", { dropStateOf: ["count"] }),
        later(upgrade("a", "healthy")),
      ]),
    ),
  ],
  clusterNeedsRepair: [
    again(
      "the cluster begins an operation although the lock is held",
      story("after a member has crashed and returned", "Ready", [onCluster(crash(1)), ...scaling.map(later)]),
      ["caches lag"],
    ),
  ],
  operatorDisturbed: [
    {
      name: "Ready is never taken back, although the operator has long recovered from its failed writes",
      workload: "cancellation by hand",
      faults: ["responses get lost"],
      caughtBy: "readyIsAccurate",
      client: (client) => ({
        ...client,
        async apply<T>(...call: Parameters<typeof client.apply>) {
          const current = call[0].resource === jetJobResource ? await client.get<JetJob>(call[0]) : undefined;
          return current && isReady(current) ? (current as T) : client.apply<T>(...call);
        },
      }),
    },
  ],
  submissionForgotten: [again(emptyRestart, afterLedgerLoss(cancelByHand("a")))],
  stateSetBack: [
    again("the old job is canceled without comparing its snapshot with the copied one", {
      ...restore,
      name: "after a restore",
      acts: [
        ...restore.acts.slice(0, -1),
        after(60, restore.acts.at(-1)!),
        ...jobWorkloadNamed("resume by hand after the copy").acts.slice(1).map(later),
      ],
    }),
  ],
  recordsLost: [
    again("a rollback is not remembered", afterLedgerLoss(upgrade("a", "healthy"), upgrade("a", "incompatible"))),
    {
      name: "a running job is reported as lost, long after the ledger was deleted",
      workload: afterLedgerLoss(upgrade("a", "healthy")),
      caughtBy: "stateKept",
      planJob: seeing(({ ledger: { job }, engine }) =>
        job?.verified && job.revision.number === 2 ? { engine: { ...engine, jobs: [] } } : undefined,
      ),
    },
  ],
};
