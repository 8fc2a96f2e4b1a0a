/**
 * The phase of a reconcile that updates the children, which are the Kubernetes objects that a JetCluster owns. It also
 * decides whether the effect, which is the one action that the planner chose, may run.
 */
import { finalizer } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { EventReason } from "../../../api/reasons/cluster-events.ts";
import { waitsForChildren } from "../../core/plan/step/block-on-rejected-writes.ts";
import type { Step } from "../../core/plan/step/step.ts";
import { rejectionFacts } from "../observe/observe-from-informer-caches.ts";
import { beginWrites, type ReconcileContext, type ReconcilerDependencies } from "../reconcile-context.ts";
import { buildDesiredContext } from "./collect-desired-state-inputs.ts";

/**
 * The result of reconciling the children.
 * `Changed`: the effect waits for a fresh observation, because a child was written, a name conflict appeared or
 * cleared, or the rejected writes changed.
 * `Rejected`: the effect waits for a child that the API server rejects.
 * `InSync`: the effect can run.
 */
type ChildrenState = "Changed" | "Rejected" | "InSync";

export async function ensureChildren(
  deps: ReconcilerDependencies,
  reconcile: ReconcileContext,
  step: Step,
): Promise<ChildrenState> {
  // A cluster that is being deleted keeps the children that it needs to stop. Without the finalizer, the operator does
  // not stop the cluster, and the garbage collector is already deleting the children.
  const { deletionTimestamp, finalizers } = reconcile.observation.cluster.metadata;
  if (deletionTimestamp !== undefined && !finalizers?.includes(finalizer)) return "InSync";
  const writes = beginWrites(reconcile, "children");
  const ensuring = deps.children.ensure(
    buildDesiredContext(deps.settings, reconcile.observation, step),
    reconcile.observation,
    writes,
    reconcile.signal,
  );
  const done = await ensuring.catch((error: unknown) => {
    writes.interrupt();
    throw error;
  });
  for (const object of done.written) reconcile.state.expectations.expect(object);
  for (const object of done.deleted) reconcile.state.expectations.expectGone(object);
  if (done.reverted.length > 0) {
    deps.events.record({
      involved: reconcile.observation.cluster,
      type: "Warning",
      reason: "StatefulSetMended" satisfies EventReason,
      message: `Reverted manual changes to the StatefulSet: ${done.reverted.join(", ")}. Change the JetCluster instead.`,
    });
  }
  const known = reconcile.state.nameConflicts;
  reconcile.state.nameConflicts = done.taken;
  const nameConflictsChanged = done.taken.length !== known.length || done.taken.some((name) => !known.includes(name));
  const rejectionsChanged = writes.end();
  if (done.written.length > 0 || done.deleted.length > 0 || nameConflictsChanged || rejectionsChanged) return "Changed";
  return step.kind === "effect" && waitsForChildren(step.effect, rejectionFacts(writes.rejected()))
    ? "Rejected"
    : "InSync";
}
