import { jetClusterResource } from "../../../src/api/jetcluster/group-version-resource.ts";
import { label } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { PortProbe } from "../../../src/jetcluster/controller/network/probe-port.ts";
import { testPodPorts } from "../../../src/jetcluster/core/desired/network-test-job.ts";
import { resources } from "../../../src/kube/resource-types.ts";
import { clusterName } from "../stored-cluster.ts";
import type { World } from "../world.ts";
import type { StoredObject } from "./api-server.ts";

/**
 * What happens to a connection that a NetworkPolicy forbids.
 * - `proxied`: a mesh's proxy accepts it, and nothing answers.
 * - `late`: it is dropped, but only once the pod is `lateMillis` old.
 * - `overruled`: a rule of the plugin's own kind opens the members' metrics port.
 */
export type PluginBehavior = "ignores" | "drops" | "rejects" | "proxied" | "late" | "overruled";

const lateMillis = 28_000;
const failureMillis: Partial<Record<PluginBehavior, number>> = { rejects: 5, proxied: 4_000 };

/** Models the enforcement of NetworkPolicies against the operator, and runs the pod of the network test. */
export class NetworkPlugin {
  behavior: PluginBehavior;
  /** If set, the pod of the network test stays Pending. */
  lacksRoom = false;
  /** True once the policy was enforced, or the user has declined it. */
  wasSafeOrAccepted = false;
  readonly #world: World;
  readonly #createdAt = new Map<string | undefined, number>();

  constructor(world: World, behavior: PluginBehavior) {
    this.#world = world;
    this.behavior = behavior;
    // The simulated operator writes only the children that change.
    world.api.create("person", resources.networkPolicies, { metadata: { name: clusterName } });
    world.api.listen(({ resource, type, object }) => {
      if (resource === jetClusterResource)
        this.wasSafeOrAccepted ||= this.behavior !== "ignores" || world.cluster?.spec.network.policy === "None";
      if (resource !== resources.pods) return;
      if (type === "ADDED") this.#createdAt.set(object.metadata.uid, world.timeline.now);
      if (isTestPod(object) && type !== "DELETED") world.timeline.after(1_000, () => this.#runTestPod(object));
    });
  }

  get testPods(): StoredObject[] {
    return this.#world.api.list(resources.pods).filter(isTestPod);
  }

  readonly probe: PortProbe = async ({ host, port }) => {
    const { api, timeline } = this.#world;
    const pod = api.list(resources.pods).find(({ status }) => status?.podIP === host);
    const answers = pod !== undefined && this.#answers(pod, port);
    const millis = answers ? 5 : (failureMillis[this.behavior] ?? 2_000);
    // The timeline lets promises continue only while work is registered, and the operator lists policies afterwards.
    timeline.beside(timeline.sleep(millis + 1_000));
    await timeline.sleep(millis);
    return answers ? "Answered" : "NoAnswer";
  };

  #answers(pod: StoredObject, port: number): boolean {
    if (isTestPod(pod) && port === testPodPorts.open) return true;
    const age = this.#world.timeline.now - (this.#createdAt.get(pod.metadata.uid) ?? 0);
    if (this.behavior === "late") return age < lateMillis;
    return this.behavior === "ignores" || (this.behavior === "overruled" && !isTestPod(pod));
  }

  #runTestPod({ metadata: { name, uid } }: StoredObject): void {
    const { api } = this.#world;
    const pod = api.get(resources.pods, name);
    if (!pod || pod.metadata.uid !== uid) return;
    if (pod.metadata.deletionTimestamp !== undefined) return void api.remove("kubelet", resources.pods, name);
    if (this.lacksRoom || pod.status?.podIP !== undefined) return;
    const status = { phase: "Running", podIP: `10.9.0.${this.#createdAt.size}` };
    api.change("kubelet", resources.pods, name, (object) => ({ ...object, status }));
  }
}

function isTestPod({ metadata }: StoredObject): boolean {
  return metadata.labels?.[label.networkTestOf] !== undefined;
}
