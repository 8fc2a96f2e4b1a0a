/**
 * The resources of members whose spec sets none. They cannot be defaults of the CRD, which would restart every existing
 * cluster with a smaller heap. They are chosen once, when a cluster is created, and recorded in the ledger.
 */

import type { MemberResources } from "../../../../api/jetcluster/in-effect-status.ts";
import type { JetCluster, JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import { heapBytesPerEntry } from "../../../../hazelcast/heap-capacity.ts";
import { engineOverrides, podOverrides } from "../../desired/pod/user-pod-template-overrides.ts";
import type { Archive } from "../../ledger/archive-record-schema.ts";
import type { DefaultResources } from "../../ledger/ledger.ts";
import type { StatefulSetFacts } from "../child-object-facts.ts";
import { observedLedger } from "../observed-ledger.ts";

export type ResourceName = keyof DefaultResources;
export const resourceNames: readonly ResourceName[] = ["memory", "cpu"];

const defaultMemoryGibibytes = 2;
const defaults = { memory: `${defaultMemoryGibibytes}Gi`, cpu: "100m" } as const;

/** The schema rejects the options for the maximum heap, but these can exceed a limit too. */
const memoryOption = /^-(Xms|XX:(MinHeap|InitialHeap|MaxDirectMemory)Size=)/;

/** Whether the user has decided on the resource, so that no default applies to it. */
export function isSetInSpec(spec: JetClusterSpec, name: ResourceName): boolean {
  const lists = [spec.resources, podOverrides(spec).resources].flatMap((each) => [each?.requests, each?.limits]);
  if (lists.some((list) => list?.[name] !== undefined)) return true;
  return name === "memory" && spec.jvm.options.some((option) => memoryOption.test(option));
}

/**
 * Chooses the defaults of a cluster that starts empty or from a small copy.
 * @param limited the resources for which the namespace has a LimitRange
 */
export function chooseDefaultResources(spec: JetClusterSpec, limited: readonly ResourceName[]): DefaultResources {
  const isOpen = (name: ResourceName) => !isSetInSpec(spec, name) && !limited.includes(name);
  // These can size the heap where the operator cannot see it, and a smaller limit would get the members killed.
  const mayHaveOwnHeap = spec.image?.repository !== undefined || engineOverrides(spec).envFrom !== undefined;
  return {
    ...(isOpen("memory") && !mayHaveOwnHeap && { memory: defaults.memory }),
    ...(isOpen("cpu") && { cpu: defaults.cpu }),
  };
}

/**
 * A copy says nothing about indexes, the working state of jobs or the members that held it, so it counts as small only if
 * all of it takes a third of one default heap.
 */
export function isSmallCopy({ jvm }: JetClusterSpec, { bytes, entries, journalHeapBytes = 0 }: Archive): boolean {
  const heapBytes = (defaultMemoryGibibytes * 2 ** 30 * jvm.heapPercent) / 100;
  return bytes + entries * heapBytesPerEntry + journalHeapBytes <= heapBytes / 3;
}

/** Recovers the record from the members' resources. Taking the user's equal values for defaults changes no pod. */
export function inferDefaultResources({ requests, limits }: MemberResources = {}): DefaultResources {
  const { memory, cpu } = defaults;
  return {
    ...(requests?.["memory"] === memory && limits?.["memory"] === memory && { memory }),
    ...(requests?.["cpu"] === cpu && limits?.["cpu"] === undefined && { cpu }),
  };
}

/** Returns the defaults of the cluster that the StatefulSet belongs to, even if its ledger is lost. */
export function recordedDefaultResources(statefulSet: StatefulSetFacts | undefined): DefaultResources | undefined {
  const ledger = observedLedger({ statefulSet });
  return ledger ? ledger.defaultResources : inferDefaultResources(statefulSet?.resources);
}

/** Other caches use the spec as their key, so equal inputs must return the same object. */
const resolvedSpecs = new WeakMap<JetClusterSpec, { readonly key: string; readonly spec: JetClusterSpec }>();

/** Returns the cluster with the defaults in `spec.resources`, so that no other code has to know about them. */
export function withDefaultResources(cluster: JetCluster, recorded: DefaultResources = {}): JetCluster {
  const { spec } = cluster;
  const [memory, cpu] = resourceNames.map((name) => (recorded[name] && !isSetInSpec(spec, name) ? recorded[name] : ""));
  if (!memory && !cpu) return cluster;
  const key = `${memory} ${cpu}`;
  const known = resolvedSpecs.get(spec);
  if (known?.key === key) return { ...cluster, spec: known.spec };
  const resources = {
    ...spec.resources,
    requests: { ...spec.resources?.requests, ...(memory && { memory }), ...(cpu && { cpu }) },
    ...(memory && { limits: { ...spec.resources?.limits, memory } }),
  };
  const resolved = { ...spec, resources };
  resolvedSpecs.set(spec, { key, spec: resolved });
  return { ...cluster, spec: resolved };
}
