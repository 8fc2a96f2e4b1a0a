/**
 * Models what the real TLS source talks to: the Secrets, a CA without keys, and members that apply the settings of the
 * ConfigMap `NAME-tls` when the kubelet delivers them. Only that ConfigMap goes through the faulty API server.
 */

import type { V1ConfigMap } from "@kubernetes/client-node";
import { jetClusterResource } from "../../../src/api/jetcluster/group-version-resource.ts";
import { annotation, childNames } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { JetClusterControllerDependencies } from "../../../src/jetcluster/controller/controller.ts";
import type { Authority } from "../../../src/jetcluster/controller/tls/certificate-authority.ts";
import { createTlsSource, type TlsDependencies } from "../../../src/jetcluster/controller/tls/tls-source.ts";
import { validityMillis } from "../../../src/jetcluster/core/model/tls/certificate-holders.ts";
import type { KubeClient, ObjectRef } from "../../../src/kube/client/client.ts";
import { apiError } from "../../../src/kube/errors.ts";
import { resources } from "../../../src/kube/resource-types.ts";
import { clusterName } from "../stored-cluster.ts";
import type { World } from "../world.ts";
import type { StoredObject } from "./api-server.ts";
import { OperatorCrash } from "./client.ts";
import { isAlive, type Member } from "./member.ts";

export type TlsMutation = Partial<Pick<TlsDependencies, "testsNetwork">>;
export type TlsParts = Pick<JetClusterControllerDependencies, "tls" | "tryDefaultTls">;

interface Settings {
  readonly writtenAt: number;
  readonly generation: number;
  readonly admitsPlainClients: boolean;
  readonly admitsNamedClients: boolean;
  /** If set, clients are admitted only to the cluster with this ID. No cluster has the ID `Closed`. */
  readonly gate: string | undefined;
}

/** The kubelet updates a pod's files after this time, or sooner once the pod has changed. */
const syncMillis = 75_000;
const promptMillis = 1_000;

const authority: Authority = { certificate: "ca", issue: async () => ({ certificate: "", key: "" }) };

/** The models have no connections. */
const credentials = { set: () => {}, expectMembers: () => {} };

export const hasTls = (object: StoredObject | undefined) =>
  object?.metadata.annotations?.[annotation.tls] !== undefined;

export class TlsModel {
  /** If set, Kubernetes refuses the Secrets of a new cluster with this message. */
  refusal: string | undefined;
  /** If false, the operator may not annotate pods. */
  allowsPrompts = true;
  #hadTls = false;
  #wasChosen = false;
  readonly #world: World;
  readonly #secrets = new Set<string>();
  readonly #history: Settings[] = [];
  readonly #prompts: { readonly pod: string; readonly at: number }[] = [];

  constructor(world: World) {
    this.#world = world;
    world.api.listen(({ resource, type, object }) => {
      if (resource === jetClusterResource) this.#wasChosen ||= world.cluster?.spec.tls !== undefined;
      if (resource === resources.statefulSets) this.#hadTls ||= hasTls(object.spec?.template);
      if (resource !== resources.configMaps || type === "DELETED") return;
      const file = (object as Pick<V1ConfigMap, "data">).data?.["tls.properties"];
      if (!file || object.metadata.name !== childNames(clusterName).tlsConfig) return;
      const generation = Number(/^generation=(\d+)$/m.exec(file)?.[1]);
      if (generation === this.#history.at(-1)?.generation) return;
      const admitsPlainClients = /^plainClients=true$/m.test(file);
      const admitsNamedClients = /^clients=.*\/client\//m.test(file);
      const gate = /^gate=(.+)$/m.exec(file)?.[1];
      this.#history.push({ writtenAt: world.timeline.now, generation, admitsPlainClients, admitsNamedClients, gate });
    });
  }

  /** Whether the members' template has had TLS, although no spec has ever mentioned it. */
  get wasDefaulted(): boolean {
    return this.#hadTls && !this.#wasChosen;
  }

  /** The running members that a client without TLS can connect to. */
  get membersAdmittingPlainText(): Member[] {
    return this.#world.engine.members.filter(
      (member) => isAlive(member) && (!this.#hasTls(member) || this.#applied(member)?.admitsPlainClients),
    );
  }

  /** Whether a member with TLS admits some client of the user, with or without a certificate. */
  admitsClients(member: Member): boolean {
    const { admitsPlainClients, admitsNamedClients, gate } = (this.#hasTls(member) && this.#applied(member)) || {};
    return (
      Boolean(admitsPlainClients || admitsNamedClients) && [undefined, member.subcluster?.clusterId].includes(gate)
    );
  }

  /** @param onCrash The source takes every failed write for a problem to report, so it would survive an injected crash. */
  connect(client: KubeClient, configMaps: TlsDependencies["configMaps"], onCrash: () => void): TlsParts {
    const { timeline, plugin, options } = this.#world;
    const tls = createTlsSource({
      client: this.#client(client, onCrash),
      configMaps,
      log: { info: () => {} },
      rootKey: async () => new Uint8Array(),
      openAuthority: async () => authority,
      credentials,
      readReport: async ({ address }) => this.#report(address.host),
      testsNetwork: plugin !== undefined,
      elapsed: () => timeline.now,
      ...options.tls,
    });
    return { tls, tryDefaultTls: async () => this.refusal };
  }

  #hasTls({ pod, podUid }: Member): boolean {
    const object = this.#world.api.get(resources.pods, pod);
    return object?.metadata.uid !== podUid || hasTls(object);
  }

  #applied({ pod, startedAt }: Member): Settings | undefined {
    const { now } = this.#world.timeline;
    const prompt = this.#prompts.findLast((each) => each.pod === pod && each.at + promptMillis <= now);
    const syncedAt = Math.max(startedAt, now - syncMillis, prompt?.at ?? 0);
    return this.#history.findLast(({ writtenAt }) => writtenAt <= syncedAt);
  }

  #report(host: string) {
    const { engine, timeline } = this.#world;
    const member = engine.members.findLast((each) => each.address === host && isAlive(each));
    const settings = member && this.#applied(member);
    const usual = { expiresAt: timeline.now + validityMillis, rejectsFiles: false, plainClients: [], refusals: 0 };
    return settings && { ...usual, generation: settings.generation };
  }

  #client(client: KubeClient, onCrash: () => void): KubeClient {
    const requireSecret = async ({ name }: ObjectRef) => {
      if (!this.#secrets.has(name)) throw apiError(name, 404, { reason: "NotFound" });
    };
    const prompt = async ({ name }: ObjectRef) => {
      if (!this.allowsPrompts) throw apiError(name, 403, { reason: "Forbidden" });
      this.#prompts.push({ pod: name, at: this.#world.timeline.now });
    };
    const apply: KubeClient["apply"] = <T>(...request: Parameters<KubeClient["apply"]>) =>
      client.apply<T>(...request).catch((error: unknown) => {
        if (error instanceof OperatorCrash) onCrash();
        throw error;
      });
    const secrets = {
      create: async ({ name }: ObjectRef) => void this.#secrets.add(name),
      replace: requireSecret,
      delete: async ({ name }: ObjectRef) => void this.#secrets.delete(name),
    };
    return { ...client, apply, ...secrets, jsonPatch: prompt } as KubeClient;
  }
}
