import { label } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { resources } from "../../../src/kube/resource-types.ts";
import type { ApiServer, StoredObject } from "./api-server.ts";
import { isMemberPod } from "./archive-pods.ts";
import { controllerReference } from "./controller-reference.ts";
import { podImage } from "./engine-versions.ts";
import type { Random } from "./random.ts";
import type { Timeline } from "./timeline.ts";

const author = "stateful-set-controller";

/**
 * Models the StatefulSet controller with Parallel pod management and the OnDelete strategy. It creates all missing pods
 * at once, deletes all surplus pods at once, adopts orphans with matching names, and never replaces a pod before it is
 * gone.
 */
export class StatefulSetController {
  /** The number of member pods that the namespace admits. */
  quota = Number.POSITIVE_INFINITY;
  dropsEvents = false;
  /** Gives each pod a node of its own. No such Node object exists, so the node of a deleted pod counts as gone. */
  namesNodes = false;
  readonly #api: ApiServer;
  readonly #timeline: Timeline;
  readonly #random: Random;
  #scheduled = false;

  constructor(api: ApiServer, timeline: Timeline, random: Random) {
    this.#api = api;
    this.#timeline = timeline;
    this.#random = random;
    api.listen(({ resource }) => {
      if (resource === resources.statefulSets || resource === resources.pods) this.#soon();
    });
  }

  #soon(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    this.#timeline.after(this.#random.between(20, 1_500), () => {
      this.#scheduled = false;
      for (const statefulSet of this.#api.list(resources.statefulSets)) this.#sync(statefulSet);
    });
  }

  #sync(statefulSet: StoredObject): void {
    if (statefulSet.metadata.deletionTimestamp !== undefined) return;
    const { name } = statefulSet.metadata;
    const replicas = specReplicas(statefulSet);
    for (let ordinal = 0; ordinal < replicas; ordinal += 1) {
      const pod = this.#api.get(resources.pods, `${name}-${ordinal}`);
      if (!pod && this.#api.list(resources.pods).filter(isMemberPod).length >= this.quota) {
        if (!this.dropsEvents) this.#reportQuota(name, `${name}-${ordinal}`);
        break;
      }
      if (!pod) this.#create(statefulSet, ordinal);
      else if (!pod.metadata.ownerReferences?.length) this.#adopt(statefulSet, pod);
    }
    for (const pod of this.#api.list(resources.pods)) {
      const ours = pod.metadata.ownerReferences?.some((owner) => owner.uid === statefulSet.metadata.uid);
      if (ours && podOrdinal(pod) >= replicas) this.#api.delete(author, resources.pods, pod.metadata.name);
    }
    this.#api.change(author, resources.statefulSets, name, (object) => ({ ...object, status: this.#status(object) }));
  }

  #reportQuota(statefulSet: string, name: string): void {
    const message = `create Pod ${name} in StatefulSet ${statefulSet} failed error: pods "${name}" is forbidden: exceeded quota`;
    const event = { metadata: { name }, type: "Warning", reason: "FailedCreate", message };
    if (!this.#api.get(resources.events, name)) this.#api.create(author, resources.events, event);
  }

  #create(statefulSet: StoredObject, ordinal: number): void {
    const template = statefulSet.spec?.template;
    const name = `${statefulSet.metadata.name}-${ordinal}`;
    for (const claim of claimTemplates(statefulSet)) {
      const claimName = `${claim.metadata.name}-${name}`;
      if (this.#api.get(resources.persistentVolumeClaims, claimName)) continue;
      this.#api.create(author, resources.persistentVolumeClaims, { metadata: { ...claim.metadata, name: claimName } });
    }
    if (this.#api.get(resources.events, name)) this.#api.remove(author, resources.events, name);
    this.#api.create(author, resources.pods, {
      metadata: {
        name,
        labels: { ...template?.metadata.labels, [label.cluster]: statefulSet.metadata.name },
        annotations: { ...template?.metadata.annotations },
        ownerReferences: [controllerReference(resources.statefulSets, statefulSet)],
      },
      // Copy only the template fields that the models read.
      spec: {
        containers: [{ image: podImage(template) }],
        ...(this.namesNodes && { nodeName: `node-${this.#api.version}` }),
      } as NonNullable<StoredObject["spec"]>,
      status: { phase: "Pending" },
    });
  }

  #adopt(statefulSet: StoredObject, pod: StoredObject): void {
    if (pod.metadata.deletionTimestamp !== undefined) return;
    this.#api.change(author, resources.pods, pod.metadata.name, (object) => ({
      ...object,
      metadata: { ...object.metadata, ownerReferences: [controllerReference(resources.statefulSets, statefulSet)] },
    }));
  }

  #status(statefulSet: StoredObject): Record<string, unknown> {
    const pods = this.#api
      .list(resources.pods)
      .filter((pod) => pod.metadata.ownerReferences?.some((owner) => owner.uid === statefulSet.metadata.uid));
    return { replicas: pods.length, observedGeneration: statefulSet.metadata.generation };
  }
}

export function specReplicas(statefulSet: StoredObject | undefined): number {
  return statefulSet?.spec?.replicas ?? 0;
}

export function podOrdinal(pod: StoredObject): number {
  return Number(/-(\d+)$/.exec(pod.metadata.name)?.[1] ?? -1);
}

function claimTemplates(statefulSet: StoredObject): StoredObject[] {
  return [...(statefulSet.spec?.volumeClaimTemplates ?? [])];
}
