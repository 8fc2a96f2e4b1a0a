/** Connects the JetCluster controller to the rule that reports a lack of progress. */

import { jetClusterResource } from "../../api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { statusFieldManager } from "../../api/jetcluster/labels-annotations-and-names.ts";
import type { TrackedStep } from "../../runtime/progress-tracker.ts";
import { trackFailures } from "../../runtime/report-no-progress.ts";
import type { Step } from "../core/plan/step/step.ts";
import type { ClusterReconcileResult } from "./health-poller.ts";
import type { PerClusterState } from "./per-cluster-state.ts";
import type { ReconcilerDependencies } from "./reconcile-context.ts";

export function trackedStep(step: Step): TrackedStep {
  if (step.kind === "effect") return { kind: "Effect", name: step.message };
  return step.kind === "wait" ? { kind: "Wait", name: step.for.check } : { kind: "Rest" };
}

export function trackClusterFailures(
  { client, events }: ReconcilerDependencies,
  { state, cluster, signal }: { state: PerClusterState; cluster: JetCluster; signal: AbortSignal },
  reconcile: () => Promise<ClusterReconcileResult>,
): Promise<ClusterReconcileResult> {
  return trackFailures(
    {
      object: cluster,
      resource: jetClusterResource,
      client,
      events,
      signal,
      fieldManager: statusFieldManager,
      cache: state.statusCache,
      progress: state.progressTracker,
      rejectedWrites: state.rejectedWrites,
      onWritten: (written) => state.expectations.expect(written),
    },
    reconcile,
  );
}
