import type { V1NetworkPolicyPeer } from "@kubernetes/client-node";
import type { JetCluster } from "../../api/jet-cluster.ts";
import { usesArchive } from "../../api/lossless-restart.ts";
import type { MapStores } from "../../api/map-stores.ts";
import type { IpFamily } from "../../api/network.ts";
import type { DeclaredNames } from "../../hazelcast/structure-config.ts";
import type { Engine } from "../evidence/capabilities.ts";

/** All that the children of one cluster are made from. Equal contexts give equal objects, byte for byte. */
export interface DesiredContext {
  readonly cluster: JetCluster;
  /** By the version in the ledger, which outlives an absent `spec.version`. */
  readonly engine: Engine;
  readonly operator: {
    readonly namespace: string;
    /** Labels that every pod of the operator has and no other pod of its namespace. */
    readonly podLabels: Readonly<Record<string, string>>;
  };
  /** Pods that may read the engine's metrics. */
  readonly metricsClients: readonly V1NetworkPolicyPeer[];
  /** Repositories, without tag, taken where `spec.image.repository` is absent. */
  readonly images: EngineImages;
  /** The operator's own image, whose `archive` command saves and restores. Without it the planner starts no such pod. */
  readonly archiveImage: string | undefined;
  readonly archiveImagePullPolicy: "Always" | "IfNotPresent" | "Never";
  /** Of the members that run, which keep it until all of them stop. Undefined: none runs. */
  readonly runningFamily?: IpFamily | undefined;
  /** Clients are let in only when open. */
  readonly clientAccess: "open" | "closed";
  /** The operation that is under way saves an archive or restores one. */
  readonly worksOnArchive: boolean;
  /** See `hasLegacyOwner` of the archive PVC. */
  readonly archiveHasLegacyOwner?: boolean | undefined;
  /** Pods that an eviction may take away now, one after the other. */
  readonly disruptionsAllowed: number;
  /** A member works in a pod that is not ready. */
  readonly hasUnreadySidecar?: boolean;
  /** With `externalAccess`: how many members have a Service of their own. */
  readonly memberServices?: number;
  /** Where backups of the running cluster are asked for. */
  readonly backups?: BackupSource | undefined;
}

/** The members that backups are made of, as they are now. */
export interface BackupSource {
  /** What they call their cluster. */
  readonly clusterName: string;
  /** By their own configuration: the spec may have been edited since. */
  readonly mapStores: MapStores;
  readonly declared?: DeclaredNames;
  /** The engine's id of their cluster. Undefined: there is none, or it has lost what earlier backups have, so that none is made by itself. */
  readonly clusterId: string | undefined;
  /** Nonce of what a person may want to go back to: where it is a backup it stays whatever `keep` says. */
  readonly noted: string | undefined;
}

/** What the operator itself brings to the children of every cluster. */
export type OperatorsPart = Omit<
  DesiredContext,
  "cluster" | "engine" | "runningFamily" | "clientAccess" | "worksOnArchive" | "disruptionsAllowed" | "backups"
>;

interface EngineImages {
  readonly platform: string;
  readonly platformEnterprise: string;
  readonly jet: string;
  readonly jetEnterprise: string;
}

/** The state is saved to a volume of the cluster when it stops, or is being restored from there whatever the mode is by now. */
export function needsArchiveVolume(context: DesiredContext): boolean {
  return context.worksOnArchive || usesArchive(context);
}

/** What the members call their cluster, and clients must too. */
export function clusterNameOf({ cluster }: DesiredContext): string {
  return cluster.spec.clusterName ?? cluster.metadata.name;
}
