/**
 * Names that users and other programs depend on: the kind, labels, annotations, ports and derived object names.
 * Never rename or remove one.
 */

import { group, kindNames } from "../common/api-group-and-kind-names.ts";

export const jetClusterKind = kindNames({
  kind: "JetCluster",
  version: "v1beta1",
  plural: "jetclusters",
  shortNames: ["jet"],
});

/** Field managers of server-side apply. */
export const fieldManager = "jet-operator";
export const statusFieldManager = "jet-operator-status";

/**
 * The field manager of a user's edits with the plugin or with a suggested command. Flux takes over the fields of each
 * manager whose name begins with `kubectl`, and then removes those that its manifest lacks.
 */
export const userFieldManager = "jet-user";
export const asUserEdit = `--field-manager=${userFieldManager}`;

/**
 * A manifest always names a JetJob's program, so Flux sets that back in any case. It must then undo the whole edit,
 * because the edit's other fields, such as arguments, were meant for the other program.
 */
export function replacesProgram(specFields: readonly string[]): boolean {
  return specFields.includes("jar") || specFields.includes("sql");
}
export const programFieldManager = "kubectl-jet";

export const label = {
  /** The cluster's name. This is the only label that selectors use. */
  cluster: `${group}/cluster`,
  managedBy: "app.kubernetes.io/managed-by",
  name: "app.kubernetes.io/name",
  instance: "app.kubernetes.io/instance",
  component: "app.kubernetes.io/component",
  version: "app.kubernetes.io/version",
  /** On archive pods. They must not have the `cluster` label, which selects members. */
  archiveOf: `${group}/archive-of`,
  /** On the pod that tests the network while a new cluster is held. */
  networkTestOf: `${group}/network-test-of`,
  /** On nodes. Kubernetes 1.35 and later copies it to pods; on earlier versions the operator does. */
  zone: "topology.kubernetes.io/zone",
} as const;

/** The value of `app.kubernetes.io/managed-by` on every child object. */
export const managedBy = "jet-operator";

/** Selects all child objects. Controllers share an informer only if they watch with the same selector. */
export const managedBySelector = `${label.managedBy}=${managedBy}`;

export const annotation = {
  /** On the StatefulSet: the ledger (the operator's persistent state for the cluster) as JSON. */
  ledger: `${group}/ledger`,
  /** On the StatefulSet's pod template and on pods: hash of the desired template. */
  templateHash: `${group}/template-hash`,
  /** On the StatefulSet: hash of the spec fields that the template was built from. */
  specHash: `${group}/spec-hash`,
  /** On the StatefulSet: hash of the spec fields that must be the same on all members. */
  restartHash: `${group}/restart-hash`,
  /** On the StatefulSet: the record of the settings that can change in place, as JSON. */
  settings: `${group}/settings`,
  /** On pods whose member has an IPv6 address. */
  ipFamily: `${group}/ip-family`,
  /** On pods whose member has TLS. */
  tls: `${group}/tls`,
  /** On running pods: a change of it makes the kubelet update their mounted files at once. */
  filesChangedAt: `${group}/files-changed-at`,
  /** On the StatefulSet: the cluster name that the members use. It differs from the spec until a change is applied. */
  clusterName: `${group}/cluster-name`,
  /** On the StatefulSet: the maps that have a MapStore in the running members' configuration, as JSON. */
  mapStores: `${group}/map-stores`,
  /**
   * On pods: a comma-separated list of the details, such as its zone or public address, that the member needs before it
   * starts.
   */
  waitsFor: `${group}/waits-for`,
  /** On pods: the `host:port` for clients outside Kubernetes, and the source of that address. */
  publicAddress: `${group}/public-address`,
  addressSource: `${group}/address-source`,
  /** On pods: hashes of the Java classes that the operator injects and of the ServiceAccount's annotations. */
  classesHash: `${group}/classes-hash`,
  identityHash: `${group}/identity-hash`,
  /** On PVCs: the parts of the ledger that a later JetCluster with the same name needs, as JSON. */
  stamp: `${group}/stamp`,
  /** On the archive Job: identifies the attempt to save or restore that the Job was created for. */
  archiveRun: `${group}/archive-run`,
  /** On the Job that saves or restores: hash of the admission and scheduling settings that it was created with. */
  admissionHash: `${group}/admission-hash`,
  /** On the backup CronJob: hash of its spec, so that a field removed from the JetCluster is detected as a change. */
  backupHash: `${group}/backup-hash`,
  /** On the archive PVC: records that the pods that write to it run with the same identity as the members. */
  sharedIdentity: `${group}/shared-identity`,
  /** On Services and the ServiceAccount: hash of the annotations from the spec, used to detect that one was removed. */
  givenAnnotations: `${group}/given-annotations`,
  /** Set by users on the JetCluster. */
  paused: `${group}/paused`,
  restartAt: `${group}/restart-at`,
  accept: `${group}/accept`,
  /**
   * Set by `kubectl jet backup restore`. On the JetCluster, it is the backup or archive that the next start uses. On the Job
   * that restores one map or job, it is the ID of its copy.
   */
  restore: `${group}/restore`,
  /** Set by `kubectl jet submit` on a JetJob: the main class of the JAR that it has submitted last. */
  mainClass: `${group}/main-class`,
} as const;

export const finalizer = `${group}/graceful-stop`;

/** The Hazelcast container of a member pod. The pod may have other containers, including injected ones. */
export const engineContainerName = "engine";
/** Name prefix of the operator's other containers in a member pod, and of their volumes. */
export const operatorNamePrefix = "jet-operator-";
export const classesPrefix = `${operatorNamePrefix}classes-`;
export const secretsContainerName = `${operatorNamePrefix}secrets`;
/** The container of the archive pod that saves and restores. */
export const archiveContainerName = "archive";
/** The container of the archive pod that uploads a backup to object storage. */
export const uploadContainerName = "upload";

export const port = { member: 5701, ping: 7, metrics: 8080, archiveHealth: 8081 } as const;

/** Names of the objects that the operator creates for the cluster `name`. They are listed in docs/reference/jetcluster.md. */
export const childNames = (name: string) => ({
  statefulSet: name,
  clientService: name,
  headlessService: `${name}-members`,
  config: `${name}-config`,
  serviceAccount: name,
  podDisruptionBudget: name,
  networkPolicy: name,
  /** The StatefulSet names its PVCs `<template>-<pod>`. */
  dataClaimTemplate: "data",
  archiveClaim: `${name}-archive`,
  archivePolicy: `${name}-archive`,
  /** The fixed name acts as a lock, so that only one Job saves or restores at a time. */
  archiveJob: `${name}-archive`,
  /** `kubectl jet` creates it to restore one map or job. Its name is a lock too. */
  partialRestoreJob: `${name}-restore`,
  backupCronJob: `${name}-backup`,
  /** A Job and its NetworkPolicy. */
  networkTest: `${name}-network`,
  /** With TLS: a ConfigMap and two Secrets. */
  tlsConfig: `${name}-tls`,
  memberSecret: `${name}-member-tls`,
  helperSecret: `${name}-helper-tls`,
});

export const clientSecretName = (name: string, client: string) => `${name}-client-${client}-tls`;

/** The chart's admission policy lets the operator write only Secrets of this type whose names end in `-tls`. */
export const tlsSecretType = `${group}/tls`;

/** A member's Service for `externalAccess`. The pod name alone could collide with the name of another JetCluster. */
export const memberServiceName = (name: string, ordinal: number) => `${name}-${ordinal}-external`;
