/** Connects the JetJob controller to the rule that reports a lack of progress. */

import { statusFieldManager } from "../../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { jetJobResource } from "../../api/jetjob/labels-annotations-and-names.ts";
import { jobBlockReasons } from "../../api/reasons/job-reasons.ts";
import type { ReconcileResult } from "../../kube/queue/reconcile-workers.ts";
import type { TrackedStep } from "../../runtime/progress-tracker.ts";
import { trackFailures } from "../../runtime/report-no-progress.ts";
import type { JobStep } from "../core/plan/step/step.ts";
import type { JobControllerDependencies } from "./dependencies.ts";
import { type JobState, rememberPatch } from "./per-job-state.ts";

export function trackedStep(step: JobStep): TrackedStep {
  if (step.kind === "effect") return { kind: "Effect", name: step.message };
  if (step.kind === "done") return { kind: "Rest" };
  const { check } = step.for;
  return check === "ClusterStopped" || jobBlockReasons[check].resolution === "NeedsUser"
    ? { kind: "Rest" }
    : { kind: "Wait", name: check };
}

export function trackJobFailures(
  { client, events }: JobControllerDependencies,
  { state, found, signal }: { state: JobState; found: JetJob; signal: AbortSignal },
  reconcile: () => Promise<ReconcileResult>,
): Promise<ReconcileResult> {
  return trackFailures(
    {
      object: found,
      resource: jetJobResource,
      client,
      events,
      signal,
      fieldManager: statusFieldManager,
      cache: state.statusCache,
      progress: state.progressTracker,
      rejectedWrites: state.rejectedWrites,
      onWritten: (written) => rememberPatch(state, found, written),
    },
    reconcile,
  );
}
