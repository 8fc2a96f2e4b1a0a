import type {
  V1Container,
  V1PodSpec,
  V1PodTemplateSpec,
  V1ResourceRequirements,
  V1StatefulSet,
} from "@kubernetes/client-node";
import { annotation } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { annotationPath } from "../../../kube/client/annotation-json-pointer.ts";
import type { JsonPatchOperation } from "../../../kube/client/client.ts";
import { ownedFieldsDiffer } from "../../../kube/client/compare-owned-fields.ts";
import type { DesiredContext } from "../../core/desired/desired-state-inputs.ts";
import { statefulSet } from "../../core/desired/stateful-set.ts";

/** The patch that reverts drift, and the parts of the StatefulSet that it repairs. */
export interface Drift {
  readonly operations: readonly JsonPatchOperation[];
  readonly fields: readonly string[];
}

/** Returns the desired StatefulSet. Its replicas and ledger are placeholders and must not be used. */
export function desiredStatefulSet(context: DesiredContext): V1StatefulSet {
  return statefulSet(context, { replicas: 0, ledger: "" });
}

/**
 * Computes the patch that reverts manual changes to the StatefulSet, except for replicas and ledger, which the planner
 * owns. The patch is safe at any time, because it does not affect pods. A template written by another operator version
 * is unknown here and is left alone until it is replaced as a whole (see
 * docs/design/controller.md#statefulset-patches).
 * @param desired see `desiredStatefulSet`.
 * @returns undefined if there is no drift. API server defaults do not count as drift.
 */
export function detectStatefulSetDrift(live: V1StatefulSet, desired: V1StatefulSet): Drift | undefined {
  const parts = [
    ...ownerDrift(live, desired),
    ...hashAnnotationDrift(live, desired),
    ...settingsDrift(live, desired),
    ...templateDrift(live, desired),
  ];
  if (parts.length === 0) return undefined;
  const operations = [
    { op: "test" as const, path: "/metadata/uid", value: live.metadata?.uid ?? "" },
    ...parts.flatMap((part) => part.operations),
  ];
  return { operations, fields: parts.map((part) => part.field) };
}

/**
 * Serializes the fields that are compared for drift. Changes to replicas, ledger and status do not affect the result.
 */
export function serializeComparedFields({ metadata, spec }: V1StatefulSet): string {
  const { template: pods, updateStrategy, persistentVolumeClaimRetentionPolicy, ordinals } = spec ?? {};
  const hashValues = [...hashAnnotations, annotation.settings].map((name) => metadata?.annotations?.[name]);
  const owners = metadata?.ownerReferences;
  return JSON.stringify([owners, hashValues, pods, updateStrategy, persistentVolumeClaimRetentionPolicy, ordinals]);
}

interface DriftPart {
  readonly field: string;
  readonly operations: readonly JsonPatchOperation[];
}

/**
 * Restores a missing controller reference, without which the StatefulSet would not be deleted with the JetCluster. The
 * caller has verified that the StatefulSet belongs to the cluster.
 */
function ownerDrift({ metadata }: V1StatefulSet, desired: V1StatefulSet): DriftPart[] {
  const existing = metadata?.ownerReferences;
  if (existing?.some(({ controller }) => controller)) return [];
  const path = "/metadata/ownerReferences";
  const value = [...(existing ?? []), ...(desired.metadata?.ownerReferences ?? [])];
  return [
    {
      field: "metadata.ownerReferences",
      operations: [
        { op: "test", path, value: existing ?? null },
        { op: "add", path, value },
      ],
    },
  ];
}

const hashAnnotations = [
  annotation.specHash,
  annotation.restartHash,
  annotation.clusterName,
  annotation.mapStores,
  annotation.templateHash,
];

/**
 * Restores hash annotations that were removed. The template hash is recovered from the pod template. The spec from
 * which that template was built is unknown, so the other annotations are computed from the current spec, which avoids
 * an unrequested rolling update. If the template differs from the desired one, the update shows up as pending.
 */
function hashAnnotationDrift(live: V1StatefulSet, desired: V1StatefulSet): DriftPart[] {
  const existing = live.metadata?.annotations;
  const missing = hashAnnotations.filter((name) => existing?.[name] === undefined);
  if (missing.length === 0) return [];
  const liveTemplateHash = live.spec?.template.metadata?.annotations?.[annotation.templateHash] ?? "unknown";
  const restored: Record<string, string> = {
    ...desired.metadata?.annotations,
    [annotation.templateHash]: liveTemplateHash,
  };
  return [
    {
      field: "annotations",
      operations: [
        ...(existing ? [] : createAnnotationsPatch),
        ...missing.flatMap((name): JsonPatchOperation[] => [
          { op: "test", path: annotationPath(name), value: null },
          { op: "add", path: annotationPath(name), value: restored[name] },
        ]),
      ],
    },
  ];
}

/** Creates the annotations map, because a JSON patch cannot test or add a path whose parent is missing. */
const createAnnotationsPatch: readonly JsonPatchOperation[] = [
  { op: "test", path: "/metadata/annotations", value: null },
  { op: "add", path: "/metadata/annotations", value: {} },
];

/**
 * Reverts the settings that would make the StatefulSet controller replace pods, delete PVCs or start at another
 * ordinal.
 */
function settingsDrift(live: V1StatefulSet, desired: V1StatefulSet): DriftPart[] {
  const fixed = (["updateStrategy", "persistentVolumeClaimRetentionPolicy"] as const).flatMap((field): DriftPart[] => {
    const value = desired.spec?.[field];
    if (!ownedFieldsDiffer(value ?? {}, live.spec?.[field] ?? {})) return [];
    return [{ field: `spec.${field}`, operations: [{ op: "add", path: `/spec/${field}`, value }] }];
  });
  if (live.spec?.ordinals === undefined) return fixed;
  return [...fixed, { field: "spec.ordinals", operations: [{ op: "remove", path: "/spec/ordinals" }] }];
}

function templateDrift(live: V1StatefulSet, desired: V1StatefulSet): DriftPart[] {
  const hash = desired.metadata?.annotations?.[annotation.templateHash];
  const written = desired.spec?.template;
  const found = live.spec?.template;
  if (!written || !found || live.metadata?.annotations?.[annotation.templateHash] !== hash) return [];
  if (!ownedFieldsDiffer(written, found) && !hasExtraEntries(found, written)) return [];
  return [
    {
      field: "spec.template",
      operations: [
        // The operator always writes a template together with its hash.
        { op: "test", path: annotationPath(annotation.templateHash), value: hash },
        { op: "replace", path: "/spec/template", value: written },
      ],
    },
  ];
}

const podLists: readonly (keyof V1PodSpec)[] = [
  "containers",
  "initContainers",
  "volumes",
  "imagePullSecrets",
  "tolerations",
  "topologySpreadConstraints",
  "nodeSelector",
  "affinity",
];
const containerLists: readonly (keyof V1Container)[] = ["command", "args", "env", "envFrom", "ports", "volumeMounts"];

/**
 * Returns whether a user has added entries to lists that the template specifies in full. The API server adds no
 * defaults to these lists.
 */
function hasExtraEntries(live: V1PodTemplateSpec, written: V1PodTemplateSpec): boolean {
  const found = live.spec?.containers[0];
  const ours = written.spec?.containers[0];
  return (
    podLists.some((field) => countEntries(live.spec?.[field]) > countEntries(written.spec?.[field])) ||
    containerLists.some((field) => countEntries(found?.[field]) > countEntries(ours?.[field])) ||
    hasExtraResources(found?.resources ?? {}, ours?.resources ?? {})
  );
}

/**
 * Returns whether requests or limits were added. A resource with a limit and no request gets an equal request by
 * default.
 */
function hasExtraResources(found: V1ResourceRequirements, ours: V1ResourceRequirements): boolean {
  const more = countEntries(found.limits) > countEntries(ours.limits);
  return more || countEntries(found.requests) > countEntries({ ...ours.limits, ...ours.requests });
}

function countEntries(value: unknown): number {
  return typeof value === "object" && value !== null ? Object.keys(value).length : 0;
}
