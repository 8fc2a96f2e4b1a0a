import type { V1Pod } from "@kubernetes/client-node";
import { annotation, label, managedBy } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { createInformer } from "../../../src/kube/cache/informer.ts";
import type { KubeClient } from "../../../src/kube/client/client.ts";
import { NotFoundError } from "../../../src/kube/errors.ts";
import { type KubeObject, resources } from "../../../src/kube/resource-types.ts";
import { PermanentFailure } from "../../../test/cluster/run.ts";
import { finishedBackup } from "./scale-backups.ts";
import { FakeEngines } from "./scale-members.ts";
import { readTlsFiles } from "./scale-tls.ts";

/** The address range of the members. The whole range is routed to this machine. */
export const podRange = "10.78.0.0/16";
const podAddressAt = (index: number) => `10.78.${Math.floor(index / 250)}.${(index % 250) + 1}`;
const writeOptions = { fieldManager: "stand-in-node" };

type Pod = V1Pod & KubeObject;

/**
 * Replaces the scheduler, the kubelet and the engines. A pod becomes Ready as soon as it is created, and disappears as
 * soon as it is deleted.
 */
export class FakeNode {
  readonly #client: KubeClient;
  readonly #engines: FakeEngines;
  readonly #addresses = new Map<string, string>();
  /** By cluster. The version is the annotation with which the operator asks for current files. */
  readonly #mounts = new Map<string, { readonly version: string; readonly done: Promise<void> }>();
  #used = 0;
  #lost: (pod: string) => boolean = () => false;
  #failure: unknown;

  constructor(client: KubeClient, jobs: number) {
    this.#engines = new FakeEngines(jobs);
    this.#client = client;
  }

  /** Runs until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const pods = createInformer<Pod>({
      client: this.#client,
      resource: resources.pods,
      labelSelector: `${label.managedBy}=${managedBy}`,
      onChange: ({ object }) => {
        if (object) this.#follow(object).catch((error: unknown) => this.#fail(error));
      },
    });
    await pods.run(signal);
  }

  /** @throws PermanentFailure with the first error that occurred for any pod */
  check(): void {
    if (this.#failure) throw new PermanentFailure("the fake node has failed", { cause: this.#failure });
  }

  /** Makes the members of the matching pods stop responding, and marks the pods as not ready. */
  async lose(isLost: (pod: string) => boolean): Promise<number> {
    this.#lost = isLost;
    const { items } = await this.#client.list<Pod>(resources.pods, {
      labelSelector: `${label.managedBy}=${managedBy}`,
    });
    const lost = items.filter(({ metadata }) => isLost(metadata.name ?? ""));
    for (const pod of lost) {
      this.#engines.leave(pod.metadata.labels?.[label.cluster] ?? "", pod.status?.podIP ?? "");
      await this.#tell(pod, pod.status?.podIP ?? "", false);
    }
    return lost.length;
  }

  /** Records the first error. A pod that was deleted in the meantime is not an error. */
  #fail(error: unknown): void {
    if (!(error instanceof NotFoundError)) this.#failure ??= error;
  }

  async #follow(pod: Pod): Promise<void> {
    const { uid = "", name = "", namespace = "", labels, deletionTimestamp } = pod.metadata;
    const cluster = labels?.[label.cluster] ?? "";
    const address = this.#addresses.get(uid);
    if (deletionTimestamp !== undefined) {
      if (address !== undefined) this.#engines.leave(cluster, address);
      this.#addresses.delete(uid);
      return this.#client.delete({ resource: resources.pods, namespace, name }, { gracePeriodSeconds: 0 });
    }
    if (address !== undefined) return this.#mountTlsFiles(pod, cluster);
    if (this.#lost(name)) return;
    const next = podAddressAt(this.#used++);
    this.#addresses.set(uid, next);
    const target = { apiVersion: "v1", kind: "Node", name: "stand-in" };
    const binding = { apiVersion: "v1", kind: "Binding", metadata: { name, namespace }, target };
    await this.#client.create({ resource: resources.pods, namespace, name }, binding, {
      ...writeOptions,
      subresource: "binding",
    });
    if (labels?.[label.archiveOf]) return this.#setStatus(pod, finishedBackup(pod, next));
    await this.#mountTlsFiles(pod, cluster);
    this.#engines.join(cluster, next);
    await this.#tell(pod, next, true);
  }

  async #mountTlsFiles({ metadata: { namespace = "", annotations = {} } }: Pod, cluster: string): Promise<void> {
    if (annotations[annotation.tls] === undefined) return;
    const version = annotations[annotation.filesChangedAt] ?? "";
    const last = this.#mounts.get(cluster);
    if (last && (version === "" || version === last.version)) return last.done;
    const done = readTlsFiles(this.#client, namespace, cluster).then((files) =>
      this.#engines.applyTlsFiles(cluster, files),
    );
    this.#mounts.set(cluster, { version, done });
    return done;
  }

  async #tell(pod: Pod, podIP: string, ready: boolean): Promise<void> {
    const now = new Date().toISOString();
    const readyStatus = ready ? "True" : "False";
    const conditions = ["Initialized", "ContainersReady", "Ready", "PodScheduled"].map((type) => ({
      type,
      status: type.endsWith("Ready") ? readyStatus : "True",
      lastTransitionTime: now,
    }));
    const containerStatuses = (pod.spec?.containers ?? []).map(({ name: container, image = "" }) => ({
      name: container,
      image,
      imageID: image,
      ready,
      started: true,
      restartCount: 0,
      state: { running: { startedAt: now } },
    }));
    const status = { phase: "Running", podIP, podIPs: [{ ip: podIP }], startTime: now, conditions, containerStatuses };
    await this.#setStatus(pod, status);
  }

  async #setStatus({ metadata: { namespace = "", name = "" } }: Pod, status: object): Promise<void> {
    const body = { apiVersion: "v1", kind: "Pod", metadata: { name, namespace }, status };
    await this.#client.apply({ resource: resources.pods, namespace, name }, body, {
      ...writeOptions,
      force: true,
      subresource: "status",
    });
  }
}
