import { hash } from "node:crypto";
import type { V1StatefulSet } from "@kubernetes/client-node";
import { fieldManager } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { KubeClient } from "../../../kube/client/client.ts";
import { type KubeObject, resources } from "../../../kube/resource-types.ts";
import type { DesiredContext } from "../../core/desired/desired-state-inputs.ts";
import { belongsTo } from "../../core/model/pods/belongs-to-jetcluster.ts";
import type { Caches } from "../informer-caches.ts";
import { hashKey } from "../observe/desired-hashes-cache.ts";
import { desiredStatefulSet, detectStatefulSetDrift, serializeComparedFields } from "./detect-stateful-set-drift.ts";

/** Remembers StatefulSet comparisons, because rendering and comparing takes longer than the rest of a reconcile. */
interface DriftCache {
  /** Maps each cached StatefulSet that needed no repair to the hash key of the spec that it was compared with. */
  readonly checkedObjects: WeakMap<object, string>;
  /**
   * Maps each cached spec to a digest of the compared inputs when they had no drift. The digest stays valid across
   * status and ledger changes.
   */
  readonly checkedSpecs: WeakMap<object, string>;
  /** The result of the last repair, by StatefulSet UID, if the API server or an admission webhook rewrote it. */
  readonly rewrittenByWebhook: Map<string, string>;
}

/** Far more than the number of StatefulSets that a webhook is likely to rewrite. */
const maxRewrittenEntries = 10_000;

export function newDriftCache(): DriftCache {
  return { checkedObjects: new WeakMap(), checkedSpecs: new WeakMap(), rewrittenByWebhook: new Map() };
}

/**
 * Reverts manual changes to the StatefulSet, as computed by `detectStatefulSetDrift`. The writes that the planner
 * requests are separate and use different preconditions. A patch that an admission webhook rewrites, for example to
 * change the image registry, is not retried, because the result would always differ from the desired StatefulSet.
 */
export async function revertManualChanges(
  client: KubeClient,
  caches: Pick<Caches, "statefulSets">,
  context: DesiredContext,
  { checkedObjects, checkedSpecs, rewrittenByWebhook }: DriftCache,
  signal: AbortSignal,
): Promise<{ readonly written: readonly KubeObject[]; readonly fields: readonly string[] }> {
  const { namespace, name } = context.cluster.metadata;
  const live = caches.statefulSets.get(namespace, name);
  const ours = live && belongsTo(context.cluster.metadata, live as object as KubeObject);
  const specKey = hashKey(context.cluster, context.engine);
  if (!live || !ours || live.metadata?.deletionTimestamp || checkedObjects.get(live) === specKey)
    return { written: [], fields: [] };
  const digest = hash("sha256", `${specKey} ${serializeComparedFields(live)}`, "base64");
  const desired = checkedSpecs.get(context.cluster.spec) === digest ? undefined : desiredStatefulSet(context);
  const drift = desired && detectStatefulSetDrift(live, desired);
  if (!drift) checkedSpecs.set(context.cluster.spec, digest);
  const liveUid = live.metadata?.uid ?? "";
  if (!drift || rewrittenByWebhook.get(liveUid) === `${specKey} ${serializeComparedFields(live)}`) {
    checkedObjects.set(live, specKey);
    return { written: [], fields: [] };
  }
  const ref = { resource: resources.statefulSets, namespace, name };
  const response = await client.jsonPatch<object>(ref, drift.operations, { fieldManager }, { signal });
  const written: V1StatefulSet = response;
  const remainingDrift = detectStatefulSetDrift(written, desired)?.fields ?? [];
  rewrittenByWebhook.delete(liveUid);
  if (remainingDrift.length > 0) rewrittenByWebhook.set(liveUid, `${specKey} ${serializeComparedFields(written)}`);
  const [oldest] = rewrittenByWebhook.keys();
  if (rewrittenByWebhook.size > maxRewrittenEntries && oldest !== undefined) rewrittenByWebhook.delete(oldest);
  return { written: [response as KubeObject], fields: drift.fields.filter((part) => !remainingDrift.includes(part)) };
}
