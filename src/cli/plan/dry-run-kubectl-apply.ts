import type { KubeClient } from "../../kube/client/client.ts";
import { NotFoundError } from "../../kube/errors.ts";
import type { KubeObject, Resource } from "../../kube/resource-types.ts";
import { Refused } from "../errors.ts";
import { isObject, type Manifest } from "./read-manifest-file.ts";

export interface FieldsManager {
  readonly manager?: string;
  readonly operation?: string;
  readonly subresource?: string;
  readonly fieldsV1?: object;
}

type Live = KubeObject & { readonly metadata: { readonly managedFields?: readonly FieldsManager[] } };

export interface DryRunResult<T> {
  /** The current object, or undefined if it does not exist yet. */
  readonly live: T | undefined;
  /** The object as it would be after the manifest is applied. */
  readonly applied: T;
}

const fieldManager = "kubectl-jet";
const dryRunOptions = { dryRun: "All", fieldValidation: "Strict" } as const;

/**
 * Returns what `kubectl apply` would make of the manifest. A server-side dry run applies defaults, validation rules and
 * admission, and writes nothing.
 * @throws the API server's error if it rejects the manifest
 */
export async function dryRunApply<T>(
  client: KubeClient,
  collection: { readonly resource: Resource; readonly namespace: string },
  manifest: Manifest,
): Promise<DryRunResult<T>> {
  const ref = { ...collection, name: manifest.metadata.name };
  const live = await getIfExists(client.get<T & Live>(ref));
  if (!live) return { live, applied: await client.create<T>(ref, manifest, { fieldManager, ...dryRunOptions }) };
  const applier = findApplyManager(live);
  if (applier !== undefined) {
    // Flux and Argo CD force conflicts, so they take over fields that another client has set.
    const applyOptions = { fieldManager: applier, force: applier !== "kubectl", ...dryRunOptions };
    return { live, applied: await client.apply<T>(ref, manifest, applyOptions) };
  }
  const applied = await client.replace<T>(ref, clientSideApply(live, manifest), {
    fieldManager,
    ...dryRunOptions,
  });
  return { live, applied };
}

/**
 * Returns the field manager that owns the spec through server-side apply. An apply under that manager's name removes
 * the fields that the manifest no longer contains.
 */
function findApplyManager({ metadata: { managedFields = [] } }: Live): string | undefined {
  return managedFields.find(
    ({ operation, subresource, fieldsV1 = {} }) =>
      operation === "Apply" && subresource === undefined && "f:spec" in fieldsV1,
  )?.manager;
}

/** @returns undefined if the object does not exist */
export async function getIfExists<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    // A 404 response without a Status object means that the API server does not serve this path.
    if (error instanceof NotFoundError && error.reason !== "") return undefined;
    throw error;
  }
}

export const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";

/**
 * Merges as client-side `kubectl apply` does. A field is removed if the last applied manifest had it and the new one
 * does not. Fields that other clients have set are kept.
 */
function clientSideApply(live: KubeObject, manifest: Manifest): object {
  // kubectl adds its own annotation to every manifest, so it never removes the annotations as a whole.
  const { annotations }: { readonly name: string; readonly annotations?: unknown } = manifest.metadata;
  const annotated = { ...manifest, metadata: { ...manifest.metadata, annotations: annotations ?? {} } };
  return threeWayMerge(live, annotated, lastAppliedConfiguration(live)) as object;
}

function lastAppliedConfiguration({ metadata }: KubeObject): unknown {
  try {
    return JSON.parse(metadata.annotations?.[lastApplied] ?? "{}");
  } catch {
    throw new Refused(`${metadata.name}: its annotation ${lastApplied} is not valid JSON; kubectl apply needs it, too`);
  }
}

function threeWayMerge(live: unknown, desired: unknown, previous: unknown): unknown {
  if (!isObject(desired)) return desired;
  const [liveFields, previousFields] = [live, previous].map((value) => (isObject(value) ? value : {}));
  const kept = Object.entries(liveFields ?? {}).filter(
    ([key]) => !(Object.hasOwn(previousFields ?? {}, key) && !Object.hasOwn(desired, key)),
  );
  const given = Object.entries(desired)
    .filter(([, value]) => value !== null)
    .map(([key, value]) => [key, threeWayMerge(liveFields?.[key], value, previousFields?.[key])]);
  const removed = Object.keys(desired).filter((key) => desired[key] === null);
  return Object.fromEntries([...kept.filter(([key]) => !removed.includes(key)), ...given]);
}
