/** Every name that users and other programs meet: API group, labels, annotations, ports, derived object names. None is ever changed or taken away. */
export const group = "jet-operator.io";
export const version = "v1beta1";
export const apiVersion = `${group}/${version}`;
export const kind = "JetCluster";
export const plural = "jetclusters";

/** Field managers of server-side apply. */
export const fieldManager = "jet-operator";
export const statusFieldManager = "jet-operator-status";

export const label = {
  /** The only label of every selector: the cluster's name. */
  cluster: `${group}/cluster`,
  managedBy: "app.kubernetes.io/managed-by",
  name: "app.kubernetes.io/name",
  instance: "app.kubernetes.io/instance",
  component: "app.kubernetes.io/component",
  version: "app.kubernetes.io/version",
  /** On the pods that save and restore: never `cluster`, by which members are selected. */
  archiveOf: `${group}/archive-of`,
  /** Of nodes. From 1.35 on Kubernetes copies it to their pods; before, the operator does. */
  zone: "topology.kubernetes.io/zone",
} as const;

/** Value of `app.kubernetes.io/managed-by` on every child; the operator's watches select by it. */
export const managedBy = "jet-operator";

export const annotation = {
  /** On the StatefulSet: the ledger, JSON. */
  ledger: `${group}/ledger`,
  /** On the StatefulSet's pod template and on pods: hash of the template that the spec asks for. */
  templateHash: `${group}/template-hash`,
  /** On the StatefulSet: the template a newer operator would write, not applied (principle 9), as a hash. */
  pendingTemplateHash: `${group}/pending-template-hash`,
  /** On the StatefulSet: hash of the part of the spec that the template was made from. */
  specHash: `${group}/spec-hash`,
  /** On the StatefulSet: hash of the part of it that all members must share. */
  restartHash: `${group}/restart-hash`,
  /** On pods whose member has an IPv6 address. */
  ipFamily: `${group}/ip-family`,
  /** On the StatefulSet: what its members call their cluster, until a change of the spec has been taken up. */
  clusterName: `${group}/cluster-name`,
  /** On the StatefulSet: the maps that have a MapStore by its members' configuration, JSON. */
  mapStores: `${group}/map-stores`,
  /** On pods: what the member is told of its place before it starts, with commas between. */
  waitsFor: `${group}/waits-for`,
  /** On pods: `host:port` for clients outside Kubernetes, and where such an address comes from. */
  publicAddress: `${group}/public-address`,
  addressSource: `${group}/address-source`,
  /** On pods: hashes of the operator's own classes in the member, and of the annotations of its ServiceAccount. */
  classesHash: `${group}/classes-hash`,
  identityHash: `${group}/identity-hash`,
  /** On claims: stamp of the ledger, JSON. */
  stamp: `${group}/stamp`,
  /** On the Job that saves or restores: the attempt that it was made for. */
  archiveRun: `${group}/archive-run`,
  /** On the Job that saves or restores: hash of the admission and scheduling settings that it was created with. */
  admissionHash: `${group}/admission-hash`,
  /** On the backup CronJob: hash of its spec, so that a field removed from the JetCluster is detected as a change. */
  backupHash: `${group}/backup-hash`,
  /** On the archive PVC: the pods that write to it run with the identity that the spec gives the members. */
  sharedIdentity: `${group}/shared-identity`,
  /** On Services and the ServiceAccount: hash of the annotations that the spec gives it, by which one that was taken out is missed. */
  givenAnnotations: `${group}/given-annotations`,
  /** For people. */
  paused: `${group}/paused`,
  restartAt: `${group}/restart-at`,
  accept: `${group}/accept`,
} as const;

export const finalizer = `${group}/graceful-stop`;

/** Of a member's pod; others may have been added to it from outside. */
export const engineContainerName = "engine";
/** How the names of the operator's other containers in a member's pod begin, and those of their volumes. */
export const ownPrefix = "jet-operator-";
export const classesPrefix = `${ownPrefix}classes-`;
export const secretsContainerName = `${ownPrefix}secrets`;
/** Of the pod that saves and restores. */
export const archiveContainerName = "archive";
/** Of the same pod, where a backup goes on to object storage. */
export const uploadContainerName = "upload";

export const port = { member: 5701, metrics: 8080, archiveHealth: 8081 } as const;

/** Names of the children of the cluster `name`; see docs/api.md. */
export const childNames = (name: string) => ({
  statefulSet: name,
  clientService: name,
  headlessService: `${name}-members`,
  config: `${name}-config`,
  serviceAccount: name,
  podDisruptionBudget: name,
  networkPolicy: name,
  /** Claims of the StatefulSet are `<template>-<pod>`. */
  dataClaimTemplate: "data",
  archiveClaim: `${name}-archive`,
  archivePolicy: `${name}-archive`,
  /** At most one at a time saves or restores: the name is the lock. */
  archiveJob: `${name}-archive`,
  backupCronJob: `${name}-backup`,
});

/** With `externalAccess`. Not the name of the pod, which another JetCluster may have. */
export const memberServiceName = (name: string, ordinal: number) => `${name}-${ordinal}-external`;
