import type { BlockingProblem } from "../reason-types.ts";

/** The block reasons about pods and the cluster's other Kubernetes objects. */
export const kubernetesReasons = {
  AddressPending: {
    resolution: "Transient",
    meaning: "A member's external Service has no address yet.",
    advice: "Check the Service's events and your load balancer controller.",
  },
  BudgetOpen: {
    resolution: "Transient",
    meaning: "The operator is closing the PodDisruptionBudget before it removes a member.",
    advice: "Check that the PodDisruptionBudget exists and that no policy changes it.",
  },
  CertificatesUnavailable: {
    resolution: "RefusedEdit",
    meaning:
      "The operator cannot issue or renew the certificates for [TLS](security.md#tls), or a member cannot use them or your own. Yours never prevent a start.",
    advice: "Fix the cause in the message. The chart values `rbac.tls` and `admissionPolicy.create` must be true.",
  },
  ChildRefused: {
    resolution: "NeedsUser",
    meaning:
      "The API server rejected an object that the operator manages, for example because of a quota, a policy or " +
      "RBAC. No new pods are created meanwhile.",
    advice:
      "Fix the cause in the message. If a PVC may not be deleted, set the chart value `persistentVolumeClaims.allowDelete`.",
  },
  IPFamilyUnavailable: {
    resolution: "RefusedEdit",
    meaning: "Kubernetes provides no addresses of the family in `spec.network.ipFamily`.",
    advice: "Revert the field. If the family was enabled recently, stop and start the cluster.",
  },
  LedgerTooNew: {
    resolution: "StatusOnly",
    meaning: "A newer operator has managed this cluster, and this one cannot handle it.",
    advice: "Run the newer operator again. The operator [cannot be downgraded](install.md#compatibility).",
  },
  NameTaken: {
    resolution: "NeedsUser",
    meaning: "An unrelated object has a name that the operator needs.",
    advice: "Remove that object, or give the JetCluster another name.",
  },
  NodeUnreachable: {
    resolution: "NeedsUser",
    meaning:
      "A member's node has stopped reporting, or its pod has outlived its grace period. The member may still be running.",
    advice: "Bring the node back, or [mark it out of service](incidents.md#a-node-fails) if it is permanently off.",
  },
  Paused: {
    resolution: "StatusOnly",
    meaning: "The annotation `jet-operator.io/paused` is set.",
    advice: "[Remove the annotation](../reference/annotations.md#paused). Do not drain nodes until then.",
  },
  PlacementPending: {
    resolution: "Transient",
    meaning: "A new pod is waiting for its zone or public address.",
    advice: "Check that the pod is scheduled, and read the operator's log.",
  },
  PlacementUnknown: {
    resolution: "NeedsUser",
    meaning: "The operator cannot determine a pod's zone or public address.",
    advice: "Follow the message. Usually a node lacks its zone label or address, or the chart needs `rbac.nodes`.",
  },
  PodsLeaving: {
    resolution: "Transient",
    meaning:
      "Pods are terminating. Members hand over their partitions or wait for a save first, within their grace period. An automatic restore " +
      "also waits for the members of deleted pods.",
    advice:
      "Read the log of the terminating pod, and check its node. " +
      "You can [end a member that hangs](../reference/failure-handling.md#ending-a-member-that-hangs).",
  },
  PodsNotReady: {
    resolution: "Transient",
    meaning: "A pod is missing, starting or failing.",
    advice: "Fix the error in the message. See [PodsNotReady](#podsnotready).",
  },
  PolicyNotEnforced: {
    resolution: "NeedsUser",
    meaning:
      "The network ignores the cluster's NetworkPolicy, so any pod can read the data and run code on the members. " +
      "A new cluster without TLS is held. Any other stays `Ready`, with this reason.",
    advice:
      "[Turn on the enforcement](install.md#supported-versions), [require TLS](security.md#tls), or set `spec.network.policy` to `None` to run unprotected. " +
      "See [Security](security.md#if-the-network-ignores-policies).",
  },
  PolicyUnchecked: {
    resolution: "Transient",
    meaning: "The operator is testing whether the network enforces the NetworkPolicy of a new cluster.",
    advice: "Wait. The test takes a few seconds, and at most about a minute.",
  },
  StatefulSetDeleting: {
    resolution: "Transient",
    meaning: "The StatefulSet is being deleted. The operator recreates it with the same size.",
    advice: "Check for a finalizer or a terminating pod that holds up the deletion.",
  },
  TlsChanging: {
    resolution: "Transient",
    meaning: "The members are [moving to new TLS settings](security.md#turning-tls-on-in-a-running-cluster).",
    advice: "Wait. Each step normally takes ten seconds, and needs a report from every running member.",
  },
  TlsUnsupported: {
    resolution: "RefusedEdit",
    meaning:
      "The cluster has TLS by default, which works with neither Hazelcast Enterprise nor `config.hazelcast.tpc`.",
    advice: "Revert the edit, or [turn TLS off](security.md#turning-tls-on-in-a-running-cluster).",
  },
} satisfies Record<string, BlockingProblem>;
