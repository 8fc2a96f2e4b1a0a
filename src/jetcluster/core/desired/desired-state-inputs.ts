import type { V1NetworkPolicyPeer } from "@kubernetes/client-node";
import type { IncompleteMap } from "../../../api/jetcluster/incomplete-map-schema.ts";
import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import type { MapStores } from "../../../api/jetcluster/maps/detect-map-stores.ts";
import { usesArchive } from "../../../api/jetcluster/spec/lossless-restart.ts";
import type { IpFamily } from "../../../api/jetcluster/spec/network-service-and-metrics.ts";
import { helpersUseTls } from "../../../api/jetcluster/tls-status.ts";
import type { DeclaredNames } from "../../../hazelcast/data-structure-config.ts";
import type { SettingsRecord } from "../model/settings/settings-record.ts";
import { desiredEdition, type Engine, engineCapabilities } from "../model/spec/engine-capabilities.ts";

/** All inputs from which the child objects of a cluster are built. Equal contexts produce byte-identical objects. */
export interface DesiredContext {
  readonly cluster: JetCluster;
  /** The engine's version and capabilities. If `spec.version` is absent, the version comes from the ledger. */
  readonly engine: Engine;
  readonly operator: {
    readonly namespace: string;
    /** Labels that select the operator's pods and no other pod in its namespace. */
    readonly podLabels: Readonly<Record<string, string>>;
  };
  /** Pods that may read the engine's metrics. */
  readonly metricsClients: readonly V1NetworkPolicyPeer[];
  /** The default image repositories, without tags. They are used when `spec.image.repository` is absent. */
  readonly images: EngineImages;
  /**
   * The operator's own image, whose `archive` command saves and restores. If it is undefined, the planner starts no
   * archive pod.
   */
  readonly archiveImage: string | undefined;
  readonly archiveImagePullPolicy: "Always" | "IfNotPresent" | "Never";
  /** The IP family of the running members, which keep it until all of them stop. Undefined if no member is running. */
  readonly runningFamily?: IpFamily | undefined;
  /** The record on the StatefulSet. */
  readonly settingsRecord?: SettingsRecord | undefined;
  /** Whether clients may connect. */
  readonly clientAccess: "open" | "closed";
  /** Set once every member has TLS. It differs from the spec while TLS is turned on or off. */
  readonly helpersUseTls?: boolean;
  /** Whether a pod has TLS, even if the spec no longer asks for it. */
  readonly hasTlsPods?: boolean;
  /** Whether the current operation saves or restores an archive. */
  readonly worksOnArchive: boolean;
  /**
   * True if the archive PVC holds archives from an operator version whose archive pods took their identity only from
   * `spec.podSecurityContext`.
   */
  readonly archiveHasLegacyOwner?: boolean | undefined;
  /** The number of pods that may currently be evicted, one after another. */
  readonly disruptionsAllowed: number;
  /** Whether a pod is not ready because of a sidecar or a readiness gate, although its member is working. */
  readonly hasUnreadySidecar?: boolean;
  /** With `externalAccess`: the number of members that have their own Service. */
  readonly memberServices?: number;
  /** Set if the spec enables backups of the running cluster. */
  readonly backups?: BackupSource | undefined;
}

/** The current state of the members from which backups are taken. */
export interface BackupSource {
  /** The Hazelcast cluster name that the members use. */
  readonly clusterName: string;
  /** The MapStores in the running members' configuration. The spec may have changed since they started. */
  readonly mapStores: MapStores;
  readonly declared?: DeclaredNames;
  /**
   * The Hazelcast cluster ID. It is undefined while the cluster is stopped, during an operation, while the operator
   * has suspended jobs or a JetJob replaces its job, and after the loss of state that earlier backups contain.
   * Scheduled backups are then suspended.
   */
  readonly clusterId: string | undefined;
  /** No volume will be provisioned, so the pod of a default backup would only stay Pending. */
  readonly lacksVolume?: true;
  /** Backups are not uploaded during a possible loss, or while the cluster may be a drill. */
  readonly staysOnVolume?: true;
  readonly incompleteMaps?: readonly IncompleteMap[];
  /** The ledger's `jobsOnHold`. */
  readonly held?: readonly string[];
  /** Lets uploads take over the prefix of the backup with this nonce, once its owner has been silent for this long. */
  readonly takeOver?: { readonly nonce: string; readonly afterSeconds: number };
  /**
   * The nonce of the archive or backup that the user may want to restore. If it is a backup, it is retained regardless
   * of `keep`.
   */
  readonly noted?: string | undefined;
  /** A new copy is dated after this time. */
  readonly notedAt?: string | undefined;
  /** The nonces of the copies that the restores of single maps or jobs need. They are retained too. */
  readonly pinned?: readonly string[];
  /** A loss is unresolved, so new backups are marked and displace no unmarked one. */
  readonly doubtful?: boolean;
}

/** The part of the context that the operator's own configuration supplies. Optional per-cluster fields stay unset. */
export type OperatorSettings = Omit<
  DesiredContext,
  "cluster" | "engine" | "runningFamily" | "clientAccess" | "worksOnArchive" | "disruptionsAllowed" | "backups"
>;

/**
 * Returns the context from which a JetJob's helper pods are built. They need the engine that the members run, which may
 * not be the one in the spec. The fields that describe an operation affect only the cluster's own children.
 */
export function helperPodContext(cluster: JetCluster, version: string, settings: OperatorSettings): DesiredContext {
  const engine = engineCapabilities(version, desiredEdition(cluster.spec));
  const steadyState = { clientAccess: "open", worksOnArchive: false, disruptionsAllowed: 0 } as const;
  return { ...settings, cluster, engine, ...steadyState, helpersUseTls: helpersUseTls(cluster.status?.tls?.stage) };
}

interface EngineImages {
  readonly platform: string;
  readonly platformEnterprise: string;
  readonly jet: string;
  readonly jetEnterprise: string;
}

/**
 * Whether the cluster needs the archive volume: either the mode is Archive, or a save or restore is in progress, even
 * if the mode has changed since it began.
 */
export function needsArchiveVolume(context: DesiredContext): boolean {
  return context.worksOnArchive || usesArchive(context);
}

/** Returns the Hazelcast cluster name, which both members and clients must use. */
export function desiredClusterName({ cluster }: Pick<DesiredContext, "cluster">): string {
  return cluster.spec.clusterName ?? cluster.metadata.name;
}
