/** Adds, removes and replaces members. Only one member leaves at a time, and only while its jobs are running. */

import type { V1PodDisruptionBudget } from "@kubernetes/client-node";
import { childNames } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { configMap } from "../../../../src/jetcluster/core/desired/config-map.ts";
import { podTemplate } from "../../../../src/jetcluster/core/desired/pod/pod-template.ts";
import { poll } from "../../job-upgrade/engine-control.ts";
import { type Member, pollMillis } from "../engine-watcher.ts";
import { mergePatch } from "../measured-cluster.ts";
import { type Baseline, desiredContext } from "./baseline-context.ts";

export async function scale(baseline: Baseline, members: readonly Member[]): Promise<void> {
  const { cluster, engine } = baseline;
  const { replicas } = cluster.requested().spec;
  if (replicas > members.length) {
    await setReplicas(baseline, replicas);
    baseline.begin("add members");
    await engine.waitForMembers(replicas);
    return;
  }
  await withEvictionsBlocked(baseline, async () => {
    for (let size = members.length - 1; size >= replicas; size--) {
      await engine.waitForJobs("RUNNING");
      await setReplicas(baseline, size);
      baseline.begin("remove member");
      await engine.waitForMembers(size);
    }
  });
}

/** Replaces the pods in the operator's order: from the highest ordinal down, and the master last. */
export function rollOutTemplate(baseline: Baseline, members: readonly Member[]): Promise<void> {
  const { cluster, engine } = baseline;
  return withEvictionsBlocked(baseline, async () => {
    await writeTemplate(baseline);
    baseline.begin("write template");
    for (const { pod, uuid } of members.toReversed().sort((a, b) => Number(a.isMaster) - Number(b.isMaster))) {
      await engine.waitForJobs("RUNNING");
      await cluster.handle.api.request("DELETE", cluster.handle.at("pods", pod.metadata.name));
      baseline.begin("replace member");
      await engine.waitForMembers(members.length, uuid);
    }
  });
}

export async function setReplicas({ cluster: { handle } }: Baseline, replicas: number): Promise<void> {
  const statefulSet = handle.at("apps/statefulsets", childNames(handle.name).statefulSet);
  // The chart's admission policy rejects a scale-down without this field manager.
  await mergePatch(handle, `${statefulSet}?fieldManager=accept-data-loss`, { spec: { replicas } });
}

export async function writeTemplate(baseline: Baseline): Promise<void> {
  const { handle } = baseline.cluster;
  const names = childNames(handle.name);
  const context = desiredContext(baseline);
  await mergePatch(handle, handle.at("configmaps", names.config), { data: configMap(context).data });
  const patch = [{ op: "replace", path: "/spec/template", value: podTemplate(context) }];
  const statefulSet = handle.at("apps/statefulsets", names.statefulSet);
  await handle.api.request("PATCH", statefulSet, patch, "application/json-patch+json");
}

/** Keeps a node drain from removing another member during the change. */
export async function withEvictionsBlocked(baseline: Baseline, change: () => Promise<void>): Promise<void> {
  const { cluster, signal } = baseline;
  const { handle } = cluster;
  const path = handle.at("policy/poddisruptionbudgets", childNames(handle.name).podDisruptionBudget);
  await mergePatch(handle, path, { spec: { maxUnavailable: 0 } });
  await poll("the PodDisruptionBudget to take effect", { everyMillis: pollMillis.short, signal }, async () => {
    const { metadata, status } = (await handle.api.request("GET", path)) as V1PodDisruptionBudget;
    return status?.observedGeneration === metadata?.generation || undefined;
  });
  await change();
  await mergePatch(handle, path, { spec: { maxUnavailable: 1 } });
}
