import { engineContainerName } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { resources } from "../../../src/kube/resource-types.ts";
import type { ApiServer, StoredObject } from "./api-server.ts";
import { isMemberPod } from "./archive-pods.ts";
import type { Engine } from "./engine.ts";
import { podEngineVersion } from "./engine-versions.ts";
import { isAlive, type Member } from "./member.ts";
import type { Random } from "./random.ts";
import { podOrdinal } from "./stateful-set-controller.ts";
import type { Timeline } from "./timeline.ts";

const author = "kubelet";
const shutdownNoticeMillis = 15_000;

/**
 * Models the scheduler and the kubelet. It assigns addresses to pods, and starts, probes, restarts and stops their
 * engine processes.
 */
export class Kubelet {
  /** Pods with this ordinal or a higher one are unschedulable and stay Pending. */
  noRoomFrom = Number.POSITIVE_INFINITY;
  noRoomFor: number | undefined;
  /** A pod stays Pending for as long as this returns true for its ordinal. */
  unschedulable: (ordinal: number) => boolean = () => false;
  /** Pods with this engine version never start. */
  unavailable: string | undefined;
  /** The process of this pod ends this long after each start. Unless it `joins`, it fails before the engine starts. */
  crashLoop: { readonly pod: string; readonly runMillis: number; readonly joins: boolean } | undefined;
  #crashes = 0;
  readonly #api: ApiServer;
  readonly #timeline: Timeline;
  readonly #random: Random;
  readonly #engine: Engine;
  /** Returns the address of a pod's node, or undefined if the test does not use node placement. */
  nodeOf: (ordinal: number) => string | undefined = () => undefined;
  /** UIDs of pods whose container was last terminated by the OOM killer. */
  readonly starved = new Set<string>();
  readonly #starving = new Set<string>();
  readonly #probed = new Set<string>();
  readonly #shuttingDown = new Set<string>();
  readonly #ending = new Set<string>();
  /** UIDs of pods on unreachable nodes. They cannot be stopped, and it is unknown whether they run. */
  readonly #lost = new Set<string>();
  /** The lost pods whose container restarts when the node returns. */
  readonly #down = new Set<string>();
  #address = 0;

  constructor(api: ApiServer, timeline: Timeline, random: Random, engine: Engine) {
    this.#api = api;
    this.#timeline = timeline;
    this.#random = random;
    this.#engine = engine;
    engine.onChange = (member) => this.#probeSoon(member.pod);
    api.listen((commit) => {
      if (commit.resource !== resources.pods || !isMemberPod(commit.object)) return;
      const { object, type } = commit;
      if (type === "ADDED") this.#schedule(object);
      if (type === "MODIFIED" && object.metadata.deletionTimestamp !== undefined) this.#stop(object);
    });
  }

  memberOf(pod: StoredObject): Member | undefined {
    return this.#engine.members.find((m) => m.podUid === pod.metadata.uid && isAlive(m));
  }

  /**
   * Simulates the loss of the pod's node and its process. The pod's status stays as last reported, except for
   * readiness.
   */
  loseNodeOf(pod: StoredObject): void {
    const member = this.memberOf(pod);
    if (!member || this.#shuttingDown.has(member.podUid) || pod.metadata.deletionTimestamp !== undefined) return;
    this.#lost.add(pod.metadata.uid ?? "");
    this.#engine.crash(member);
    const conditions = [
      { type: "Ready", status: "False" },
      { type: "ContainersReady", status: "True" },
    ];
    this.#timeline.after(5_000, () => {
      if (this.#lost.has(pod.metadata.uid ?? "")) this.#setStatus(pod, { ...pod.status, conditions });
    });
  }

  /** A kubelet that shuts down ends the pod without deleting it. The StatefulSet replaces the pod once it has ended. */
  shutDownNodeOf(pod: StoredObject): void {
    const member = this.memberOf(pod);
    if (!member) return;
    this.#shuttingDown.add(member.podUid);
    this.#engine.terminate(member);
    this.#timeline.after(shutdownNoticeMillis, () => this.#kill(pod));
  }

  /** Simulates the kernel's OOM killer. */
  killForMemory(pod: StoredObject): void {
    const member = this.memberOf(pod);
    if (!member) return;
    this.#starving.add(member.podUid);
    this.#engine.crash(member);
  }

  /** Brings all nodes back. Terminating pods are removed, and the others are restarted. */
  nodesBack(): void {
    const back = this.#api.list(resources.pods).filter((pod) => this.#lost.has(pod.metadata.uid ?? ""));
    this.#lost.clear();
    for (const pod of back) {
      if (pod.metadata.deletionTimestamp !== undefined) this.#removeIfSame(pod);
      else if (this.#down.delete(pod.metadata.uid ?? "")) this.#startContainer(pod, pod.status?.podIP ?? "");
    }
  }

  #schedule(pod: StoredObject): void {
    this.#timeline.after(this.#random.between(300, 4_000), () => {
      const now = this.#api.get(resources.pods, pod.metadata.name);
      if (now?.metadata.uid !== pod.metadata.uid || now?.metadata.deletionTimestamp !== undefined) return;
      const ordinal = podOrdinal(pod);
      const isUnavailable = podEngineVersion(pod) === this.unavailable;
      if (isUnavailable || ordinal >= this.noRoomFrom || ordinal === this.noRoomFor || this.unschedulable(ordinal)) {
        this.#setStatus(pod, {
          phase: "Pending",
          conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }],
        });
        return this.#schedule(pod);
      }
      const address = this.#freeAddress();
      const hostIP = this.nodeOf(ordinal);
      const conditions = [{ type: "Ready", status: "False" }];
      this.#setStatus(pod, { phase: "Running", podIP: address, ...(hostIP && { hostIP }), conditions });
      this.#startContainer(pod, address);
    });
  }

  #startContainer(pod: StoredObject, address: string): void {
    this.#tellStart(pod);
    if (this.crashLoop?.pod === pod.metadata.name) {
      const { runMillis, joins } = this.crashLoop;
      this.#timeline.after(runMillis, () => (joins ? this.killForMemory(pod) : this.#exited(pod, address)));
      if (!joins) return;
    }
    const claimUid = this.#api.get(resources.persistentVolumeClaims, `data-${pod.metadata.name}`)?.metadata.uid;
    this.#engine.start({
      pod: pod.metadata.name,
      podUid: pod.metadata.uid ?? "",
      ordinal: podOrdinal(pod),
      address,
      claimUid,
      demotes: claimUid === undefined && !/^(4\.|5\.[0-3]\.)/.test(podEngineVersion(pod)),
      restartsJobsEarly: podEngineVersion(pod).startsWith("5.7."),
      onExit: () => this.#exited(pod, address),
    });
  }

  #tellStart({ metadata: { name, uid = "" } }: StoredObject): void {
    const running = { startedAt: new Date(this.#timeline.now).toISOString() };
    const lastState = this.starved.has(uid) && { terminated: { reason: "OOMKilled", exitCode: 137 } };
    const containerStatuses = [{ name: engineContainerName, state: { running }, ...(lastState && { lastState }) }];
    const pod = this.#api.get(resources.pods, name);
    if (pod) this.#setStatus(pod, { ...pod.status, containerStatuses });
  }

  /** Restarts the container in place with the same address, unless the pod is terminating. */
  #exited(pod: StoredObject, address: string): void {
    const { uid = "" } = pod.metadata;
    const isLooping = this.crashLoop?.pod === pod.metadata.name;
    if (this.#starving.delete(uid) || isLooping) this.starved.add(uid);
    else this.starved.delete(uid);
    this.#probeSoon(pod.metadata.name);
    this.#timeline.after(isLooping ? this.#backOff(pod) : this.#random.between(300, 6_000), () => {
      const now = this.#api.get(resources.pods, pod.metadata.name);
      if (now?.metadata.uid !== pod.metadata.uid) return;
      if (this.#lost.has(pod.metadata.uid ?? "")) {
        this.#down.add(pod.metadata.uid ?? "");
        return;
      }
      if (now?.metadata.deletionTimestamp === undefined && !this.#shuttingDown.has(uid))
        this.#startContainer(pod, address);
      else this.#api.remove(author, resources.pods, pod.metadata.name);
    });
  }

  /** Reports the back-off, and returns its length. */
  #backOff(pod: StoredObject): number {
    const state = { waiting: { reason: "CrashLoopBackOff" } };
    const lastState = { terminated: { reason: "OOMKilled", exitCode: 137 } };
    const { status } = this.#api.get(resources.pods, pod.metadata.name) ?? {};
    this.#setStatus(pod, { ...status, containerStatuses: [{ name: engineContainerName, state, lastState }] });
    return Math.min(300_000, 10_000 * 2 ** this.#crashes++);
  }

  #stop(pod: StoredObject): void {
    const uid = pod.metadata.uid ?? "";
    if (this.#ending.has(uid)) return;
    this.#ending.add(uid);
    this.#timeline.after(this.#random.between(50, 1_200), () => {
      if (this.#lost.has(uid)) return;
      const member = this.memberOf(pod);
      if (!member) return this.#removeIfSame(pod);
      this.#engine.terminate(member);
      this.#timeline.after((pod.metadata.deletionGracePeriodSeconds ?? 0) * 1_000, () => this.#kill(pod));
    });
  }

  #kill(pod: StoredObject): void {
    const member = this.memberOf(pod);
    if (!member) return;
    member.killedAt = this.#timeline.now;
    this.#engine.crash(member);
  }

  #removeIfSame(pod: StoredObject): void {
    const now = this.#api.get(resources.pods, pod.metadata.name);
    if (now?.metadata.uid === pod.metadata.uid) this.#api.remove(author, resources.pods, pod.metadata.name);
  }

  #probeSoon(name: string): void {
    if (this.#probed.has(name)) return;
    this.#probed.add(name);
    this.#timeline.after(this.#random.between(100, 5_000), () => {
      this.#probed.delete(name);
      const pod = this.#api.get(resources.pods, name);
      if (pod?.status?.phase !== "Running" || this.#lost.has(pod.metadata.uid ?? "")) return;
      const status = this.#answers(pod) ? "True" : "False";
      this.#setStatus(pod, { ...pod.status, conditions: [{ type: "Ready", status }] });
    });
  }

  /** The readiness probe succeeds once the member has joined. Version 4.x counts as ready as soon as it responds. */
  #answers(pod: StoredObject): boolean {
    const member = this.memberOf(pod);
    if (!member) return false;
    return member.phase === "joined" || (podEngineVersion(pod).startsWith("4.") && member.phase === "looking");
  }

  #setStatus(pod: StoredObject, status: Record<string, unknown>): void {
    this.#api.change(author, resources.pods, pod.metadata.name, (object) =>
      object.metadata.uid === pod.metadata.uid ? { ...object, status } : object,
    );
  }

  /** Addresses are reused, as they are on real nodes. */
  #freeAddress(): string {
    const used = new Set(this.#api.list(resources.pods).map((pod) => pod.status?.podIP));
    for (;;) {
      this.#address = (this.#address + 1) % 24;
      const address = `10.1.0.${this.#address + 10}`;
      if (!used.has(address)) return address;
    }
  }
}
