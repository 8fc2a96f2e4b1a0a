/** What an observation contains about the cluster's StatefulSet, PodDisruptionBudget, Services and PVCs. */

import type { MemberResources } from "../../../api/jetcluster/in-effect-status.ts";
import type { MapStores } from "../../../api/jetcluster/maps/detect-map-stores.ts";
import type { IpFamily } from "../../../api/jetcluster/spec/network-service-and-metrics.ts";
import type { LedgerReading } from "../ledger/ledger-annotation.ts";
import type { StampFacts } from "../ledger/pvc-recovery-annotation.ts";
import type { SettingsRecord } from "./settings/settings-record.ts";

export interface StatefulSetFacts {
  readonly uid: string;
  readonly replicas: number;
  readonly deleting: boolean;
  readonly ledger: LedgerReading;
  /** The unparsed ledger annotation, for the `test` operation of the next patch. */
  readonly ledgerText: string | undefined;
  readonly specHash: string | undefined;
  readonly restartHash: string | undefined;
  /** The value of the restart annotation in the pod template. */
  readonly restartAt?: string | undefined;
  /** The IP family of the members that the template creates. */
  readonly ipFamily?: IpFamily;
  /** Set if the members that the template creates have TLS. */
  readonly hasTls?: true;
  /** The Hazelcast cluster name that the members use. */
  readonly clusterName: string | undefined;
  /** The map stores in the members' configuration. */
  readonly mapStores: MapStores | undefined;
  readonly templateHash: string | undefined;
  readonly settings?: SettingsRecord | undefined;
  readonly engineImage?: string | undefined;
  /** The requests and limits of the engine container. Undefined if it has none. */
  readonly resources?: MemberResources | undefined;
}

export interface BudgetFacts {
  readonly maxUnavailable: number;
  /**
   * True if the disruption controller has observed this generation of the budget, so evictions are checked against it.
   */
  readonly observedByController: boolean;
}

/** The Service through which clients outside Kubernetes reach one member. */
export interface MemberService {
  readonly name: string;
  readonly ordinal: number;
  readonly type: string | undefined;
  /**
   * The external address. Without a host, the port is on the member's node. Undefined while the load balancer has no
   * address.
   */
  readonly externalAddress: { readonly host?: string; readonly port: number } | undefined;
}

export interface ClaimFacts extends StampFacts {
  readonly name: string;
  readonly uid: string;
  readonly ordinal: number;
  readonly bound: boolean;
  /**
   * True if the PVC was created from a snapshot or another volume, so it will have data even if it is not bound yet.
   */
  readonly restored: boolean;
  readonly deleting: boolean;
  /** The requested storage, as a Kubernetes quantity. */
  readonly requested: string | undefined;
  /** True if an owner reference makes the garbage collector delete the PVC with the JetCluster. */
  readonly deletedWithCluster: boolean;
}
