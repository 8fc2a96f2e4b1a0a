import type { V1Node } from "@kubernetes/client-node";
import { annotation, fieldManager, label } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { annotationPath } from "../../../kube/client/annotation-json-pointer.ts";
import type { KubeClient } from "../../../kube/client/client.ts";
import { NotFoundError } from "../../../kube/errors.ts";
import { type KubeObject, resources } from "../../../kube/resource-types.ts";
import { WriteRejectedError, type WriteTracker } from "../../../runtime/rejected-write-backoff.ts";
import { addressSource, requiredPlacements } from "../../core/desired/pod/wait-for-zone-and-address.ts";
import type { Observation } from "../../core/model/observation.ts";
import type { Placement, PodFacts } from "../../core/model/pods/pod-facts.ts";
import {
  formatAddress,
  missingPlacement,
  placementRejectionKey,
  reachedAt,
} from "../../core/model/pods/pod-zone-and-public-address.ts";

/** The node has no zone label or no external address, so the pod cannot be updated until the user fixes that. */
class ValueUnavailableError extends WriteRejectedError {}

interface PlacementContext {
  readonly client: KubeClient;
  readonly observation: Observation;
  readonly signal: AbortSignal;
}

const placementPatchPaths: Record<Placement, string> = {
  zone: `/metadata/labels/${label.zone.replace("/", "~1")}`,
  "public-address": annotationPath(annotation.publicAddress),
};

/**
 * Writes the zone label and the public address annotation of each pod. Each is written only once, so that the pod
 * records what its member was started with.
 * @returns the updated pods.
 */
export async function writePodPlacements(work: PlacementContext, writes: WriteTracker): Promise<KubeObject[]> {
  const { cluster, pods } = work.observation;
  const desired = requiredPlacements(cluster.spec);
  const written: KubeObject[] = [];
  for (const pod of pods.filter(({ terminating }) => !terminating)) {
    for (const what of new Set([...missingPlacement(pod.place), ...missingPlacement(pod.place, desired)])) {
      const patched = await writes.attempt({ object: placementRejectionKey(pod.name, what) }, () =>
        patchPlacement(work, pod, what),
      );
      if (patched) written.push(patched);
    }
  }
  return written;
}

async function patchPlacement(work: PlacementContext, pod: PodFacts, what: Placement): Promise<KubeObject | undefined> {
  const { client, observation, signal } = work;
  try {
    const value = what === "zone" ? await readNodeZone(work, pod) : await resolvePublicAddress(work, pod);
    if (value === undefined) return undefined;
    const ref = { resource: resources.pods, namespace: observation.cluster.metadata.namespace, name: pod.name };
    const operations = [
      { op: "test", path: "/metadata/uid", value: pod.uid },
      { op: "add", path: placementPatchPaths[what], value },
    ] as const;
    return await client.jsonPatch<KubeObject>(ref, operations, { fieldManager }, { signal });
  } catch (error) {
    // Either the pod was deleted, or its node was deleted and the pod will be deleted too.
    if (error instanceof NotFoundError) return undefined;
    throw error;
  }
}

function getPodNode({ client, signal }: PlacementContext, { place }: PodFacts): Promise<V1Node> {
  return client.get<V1Node>({ resource: resources.nodes, name: place?.nodeName ?? "" }, { signal });
}

async function readNodeZone(work: PlacementContext, pod: PodFacts): Promise<string> {
  const zone = (await getPodNode(work, pod)).metadata?.labels?.[label.zone];
  if (!zone) throw new ValueUnavailableError(`node ${pod.place?.nodeName} has no label ${label.zone}`);
  return zone;
}

async function resolvePublicAddress(work: PlacementContext, pod: PodFacts): Promise<string | undefined> {
  const reached = reachedAt(work.observation, pod.ordinal);
  const host = reached && (reached.host ?? (await resolveNodeAddress(work, pod)));
  return reached && host && formatAddress(host, reached.port);
}

async function resolveNodeAddress(work: PlacementContext, pod: PodFacts): Promise<string | undefined> {
  if (addressSource(work.observation.cluster.spec) !== "ExternalIP") return pod.node;
  const found = (await getPodNode(work, pod)).status?.addresses?.find(({ type }) => type === "ExternalIP");
  if (!found) throw new ValueUnavailableError(`node ${pod.place?.nodeName} has no ExternalIP`);
  return found.address;
}
