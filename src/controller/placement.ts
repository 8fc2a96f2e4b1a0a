import type { V1Node } from "@kubernetes/client-node";
import { annotation, fieldManager, label } from "../api/names.ts";
import { addressSource, placementWanted } from "../core/desired/placement.ts";
import type { Observation, Placement, PodFacts } from "../core/evidence/observation.ts";
import { addressText, placementOf, reachedAt, untold } from "../core/evidence/placement.ts";
import { annotationPath } from "../kube/annotation-path.ts";
import type { KubeClient } from "../kube/client.ts";
import { NotFoundError } from "../kube/errors.ts";
import { type KubeObject, resources } from "../kube/objects.ts";
import { CannotBeWritten, type Writes } from "./refusals.ts";

interface Work {
  readonly client: KubeClient;
  readonly observation: Observation;
  readonly signal: AbortSignal;
}

const paths: Record<Placement, string> = {
  zone: `/metadata/labels/${label.zone.replace("/", "~1")}`,
  "public-address": annotationPath(annotation.publicAddress),
};

/**
 * Writes the zone label and the public address annotation of each pod. Each is written only once, so that the pod
 * records what its member was started with.
 * @returns the updated pods.
 */
export async function placePods(work: Work, writes: Writes): Promise<KubeObject[]> {
  const { cluster, pods } = work.observation;
  const wanted = placementWanted(cluster.spec);
  const written: KubeObject[] = [];
  for (const pod of pods.filter(({ terminating }) => !terminating)) {
    for (const what of new Set([...untold(pod.place), ...untold(pod.place, wanted)])) {
      const told = await writes.attempt({ object: placementOf(pod.name, what) }, () => tell(work, pod, what));
      if (told) written.push(told);
    }
  }
  return written;
}

async function tell(work: Work, pod: PodFacts, what: Placement): Promise<KubeObject | undefined> {
  const { client, observation, signal } = work;
  try {
    const value = what === "zone" ? await zoneOf(work, pod) : await publicAddressOf(work, pod);
    if (value === undefined) return undefined;
    const ref = { resource: resources.pods, namespace: observation.cluster.metadata.namespace, name: pod.name };
    const operations = [
      { op: "test", path: "/metadata/uid", value: pod.uid },
      { op: "add", path: paths[what], value },
    ] as const;
    return await client.jsonPatch<KubeObject>(ref, operations, { fieldManager }, { signal });
  } catch (error) {
    // The pod is gone, or its node is gone and the pod will follow.
    if (error instanceof NotFoundError) return undefined;
    throw error;
  }
}

function nodeOf({ client, signal }: Work, { place }: PodFacts): Promise<V1Node> {
  return client.get<V1Node>({ resource: resources.nodes, name: place?.nodeName ?? "" }, { signal });
}

async function zoneOf(work: Work, pod: PodFacts): Promise<string> {
  const zone = (await nodeOf(work, pod)).metadata?.labels?.[label.zone];
  if (!zone) throw new CannotBeWritten(`node ${pod.place?.nodeName} has no label ${label.zone}`);
  return zone;
}

async function publicAddressOf(work: Work, pod: PodFacts): Promise<string | undefined> {
  const reached = reachedAt(work.observation, pod.ordinal);
  const host = reached && (reached.host ?? (await nodeAddressOf(work, pod)));
  return reached && host && addressText(host, reached.port);
}

async function nodeAddressOf(work: Work, pod: PodFacts): Promise<string | undefined> {
  if (addressSource(work.observation.cluster.spec) !== "ExternalIP") return pod.node;
  const found = (await nodeOf(work, pod)).status?.addresses?.find(({ type }) => type === "ExternalIP");
  if (!found) throw new CannotBeWritten(`node ${pod.place?.nodeName} has no ExternalIP`);
  return found.address;
}
