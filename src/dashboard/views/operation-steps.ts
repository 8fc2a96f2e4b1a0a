/** The status names only the current step of an operation or a rollout. These functions add the steps around it. */

import { findCondition } from "../../api/common/condition-and-blocker-entries.ts";
import type { JetCluster, JetClusterStatus } from "../../api/jetcluster/jet-cluster.ts";
import { keepsStateOnMemberVolumes, usesArchive } from "../../api/jetcluster/spec/lossless-restart.ts";
import type { JetJob, JetJobStatus } from "../../api/jetjob/jet-job.ts";
import type { OperationStep as StepName } from "../../jetcluster/core/ledger/current-operation.ts";
import type { OperationStep, OperationView, Progress } from "../api-types.ts";
import type { Presenter } from "./presenter.ts";

type Operation = NonNullable<JetClusterStatus["operation"]>;
type Rollout = NonNullable<JetJobStatus["rollout"]>;

const stepTitles: Readonly<Record<StepName, string>> = {
  Joining: "Start the members and wait until they hold their partitions",
  Withdrawing: "Remove the members that did not join",
  SuspendingJobs: "Suspend the jobs that need it",
  Leaving: "Remove the members",
  Replacing: "Replace the members one at a time",
  RefreshingQuorum: "Lower the quorum of protected jobs",
  Preparing: "Prepare the archive volume",
  Quiescing: "Stop all changes to the data",
  Saving: "Save and verify the archive",
  Halting: "Shut down the members",
  Reactivating: "Activate the cluster again",
  ResumingJobs: "Resume the jobs",
  Activating: "Activate the cluster",
  Loading: "Restore the archive",
  Loaded: "Confirm the restored data",
  Releasing: "Resume the jobs",
};

const rolloutStepTitles: Readonly<Record<string, string>> = {
  Preparing: "Prepare and check the revision",
  Copying: "Suspend the old job and copy its snapshot",
  Canceling: "Cancel the old job",
  Submitting: "Submit the new job",
  Verifying: "Verify that the new job runs",
};

const isAbortedStop = ({ kind, step }: Operation) => kind === "Stop" && ["Reactivating", "ResumingJobs"].includes(step);

export function operationTitle(operation: Operation): string {
  const { kind, from, to } = operation;
  if (kind === "Grow" || kind === "Shrink") return `Scaling from ${from} to ${to} members`;
  if (isAbortedStop(operation)) return "Aborting the stop";
  const titles = { Form: "Forming the cluster", Roll: "Rolling update", Stop: "Stopping", Start: "Starting" };
  return Object.entries(titles).find(([known]) => known === kind)?.[1] ?? kind;
}

export function operationView(cluster: JetCluster, operation: Operation, { mask }: Presenter): OperationView {
  const members = memberProgress(cluster.status ?? {}, operation);
  const { step: current, progress: archive, waitingFor, stepStartedAt: since, startedAt } = operation;
  // The restore pod already reads the archive while the members join.
  const progress = ["Joining", "Leaving", "Replacing"].includes(current)
    ? members
    : archive && {
        done: archive.entries,
        total: archive.entriesTotal,
        unit: "entries",
        secondsLeft: archive.secondsLeft,
      };
  const details = { state: currentState(cluster), detail: waitingFor && mask(waitingFor), since, progress };
  const steps = listSteps(plannedSteps(cluster, operation), current, stepTitles, details);
  return { title: operationTitle(operation), startedAt, steps };
}

function plannedSteps(cluster: JetCluster, operation: Operation): readonly StepName[] {
  const archives = usesArchive({ cluster });
  const persists = keepsStateOnMemberVolumes({ cluster });
  const refresh = operation.step === "RefreshingQuorum" ? (["RefreshingQuorum"] as const) : [];
  switch (operation.kind) {
    case "Form":
    case "Grow":
      return ["Joining"];
    case "Shrink":
      // Jobs that only need a lower quorum are suspended after the last member has left.
      if (operation.step === "SuspendingJobs" && cluster.status?.members?.length === operation.to)
        return ["Leaving", "SuspendingJobs", "RefreshingQuorum", "ResumingJobs"];
      return ["SuspendingJobs", "Leaving", ...refresh, "ResumingJobs"];
    case "Roll":
      return ["SuspendingJobs", "Replacing", ...refresh, "ResumingJobs"];
    case "Stop":
      if (isAbortedStop(operation)) return ["Reactivating", "ResumingJobs"];
      if (archives) return ["Preparing", "SuspendingJobs", "Quiescing", "Saving", "Halting"];
      return persists ? ["Quiescing", "Halting"] : ["Halting"];
    case "Start":
      if (archives) return ["Joining", "Loading", "Loaded", "Releasing"];
      return persists ? ["Joining", "Activating"] : ["Joining"];
    default:
      return [];
  }
}

const joinedCount = ({ members = [] }: JetClusterStatus) => members.filter(({ state }) => state === "Joined").length;

function memberProgress(status: JetClusterStatus, { kind, from = 0, to = 0 }: Operation): Progress {
  const progress = (done: number, total: number) => ({
    done: Math.max(0, Math.min(done, total)),
    total,
    unit: "members",
  });
  if (kind === "Shrink") return progress(from - (status.members?.length ?? 0), from - to);
  return progress(kind === "Roll" ? (status.updatedMembers ?? 0) : joinedCount(status), to);
}

export function rolloutTitle({ kind, revision }: Rollout): string {
  const verbs = { Deploy: "Deploying", Upgrade: "Upgrading to", Rollback: "Rolling back to", Resubmit: "Resubmitting" };
  return `${Object.entries(verbs).find(([known]) => known === kind)?.[1] ?? kind} revision ${revision}`;
}

export function rolloutView(job: JetJob, rollout: Rollout, { mask }: Presenter): OperationView {
  const { kind, step, startedAt, stepStartedAt: since, waitingFor } = rollout;
  // A rollback starts from the copy that the upgrade made. Otherwise, only an upgrade has an old job.
  const replacement = kind === "Upgrade" || step === "Copying" ? ["Copying", "Canceling"] : [];
  const middle = replacement.length === 0 && step === "Canceling" ? [step] : replacement;
  const planned = ["Preparing", ...middle, "Submitting", "Verifying"];
  const steps = listSteps(planned, step, rolloutStepTitles, {
    state: currentState(job),
    detail: waitingFor && mask(waitingFor),
    since,
  });
  return { title: rolloutTitle(rollout), startedAt, steps };
}

function currentState(object: JetCluster | JetJob): OperationStep["state"] {
  return findCondition(object, "Stalled")?.status === "True" ? "stalled" : "current";
}

/** A step that was not planned, such as one of a newer operator, is shown alone. */
function listSteps(
  planned: readonly string[],
  current: string,
  titles: Readonly<Record<string, string>>,
  details: Pick<OperationStep, "state" | "detail" | "since" | "progress">,
): OperationStep[] {
  const names = planned.includes(current) ? planned : [current];
  return names.map((name, index) => {
    const title = titles[name] ?? name;
    if (name === current) return { title, ...details };
    return { title, state: index < names.indexOf(current) ? "done" : "pending" };
  });
}
