import type { ReferencePage } from "../common/kind-descriptor-types.ts";
import { childNames, clientSecretName, memberServiceName, port } from "./labels-annotations-and-names.ts";

const names = childNames("<name>");

export const referencePage: ReferencePage = {
  file: "docs/reference/jetcluster.md",
  introduction:
    "Its name can have at most 40 characters. Fields are optional unless they are marked " +
    "as required, and an empty `spec` creates three members. " +
    "The API server rejects an invalid object with a message that names the field. " +
    "For complete manifests, see the [examples](../../examples/README.md).",
  example: `metadata:
  name: orders
spec:
  replicas: 3
  resources:
    requests: {cpu: 500m, memory: 2Gi}
    limits: {cpu: "2", memory: 2Gi}`,
  children: {
    title: "Objects of a cluster",
    introduction:
      "The operator creates these objects, and their names never change. " +
      "They are deleted with the JetCluster, except for the PVCs, which are kept unless " +
      "`persistentVolumeClaimRetentionPolicy.whenDeleted` is `Delete`. If an object with one of these names " +
      "already exists and does not belong to this JetCluster, the operator leaves it alone and reports the " +
      "conflict in status. An object that has no owner but has the operator's labels for this cluster is adopted.",
    objects: [
      ["StatefulSet", names.statefulSet],
      [`Service for clients (port ${port.member})`, names.clientService],
      ["Headless Service for member discovery", names.headlessService],
      ["Service for each member (with `externalAccess`)", memberServiceName("<name>", 0).replace("0", "<ordinal>")],
      ["ConfigMap with the Hazelcast configuration", names.config],
      ["ConfigMap with the TLS settings (with TLS)", names.tlsConfig],
      ["Secret with the members' certificate (with TLS)", names.memberSecret],
      ["Secret with the certificate of helper pods (with TLS)", names.helperSecret],
      ["Secret for each of `tls.clients`", clientSecretName("<name>", "<client>")],
      ["ServiceAccount of the members", names.serviceAccount],
      ["PodDisruptionBudget", names.podDisruptionBudget],
      ["NetworkPolicy for the members", names.networkPolicy],
      ["NetworkPolicy for the archive pods (Archive mode)", names.archivePolicy],
      ["Job that saves or restores an archive (Archive mode, while it runs)", names.archiveJob],
      ["CronJob for scheduled backups (in the mode `Archive`)", names.backupCronJob],
      ["Job with which `kubectl jet` restores one map or job", names.partialRestoreJob],
      ["PVC for archives and backups (Archive mode)", names.archiveClaim],
      ["PVC for each member (HotRestart mode)", `${names.dataClaimTemplate}-<name>-<ordinal>`],
    ],
  },
};
