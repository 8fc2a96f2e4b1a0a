import type { V1Container, V1PodSpec, V1PodTemplateSpec } from "@kubernetes/client-node";
import { childNames, label, managedBy, port } from "../../api/names.ts";
import type { ObjectStorage } from "../../api/object-storage.ts";
import type { DesiredContext } from "./context.ts";
import { storageFiles, withStorageEnv } from "./object-storage.ts";
import { type PodIdentity, podAdmission } from "./pod-admission.ts";

/** Where the volume is mounted. */
export const archiveDirectory = "/archive";
/** What goes to a bucket or comes from one: see `openBackups` in src/archive/volume.ts. */
export const backupDirectory = `${archiveDirectory}/backups`;
/** Above every buffer: with the image's small thresholds each megabyte came from the system page by page, for half the speed. */
const mallocThreshold = `${32 * 2 ** 20}`;

/** One run of the archive's program. */
export interface ArchiveStep {
  readonly name: string;
  readonly args: readonly string[];
  /** The bucket that it needs. */
  readonly storage?: ObjectStorage;
}

/** The pod that works on the archive's volume, in the operator's own image, one step after the other. It has no rights in Kubernetes. */
export function archivePod(
  context: DesiredContext,
  ...steps: readonly [...ArchiveStep[], ArchiveStep]
): V1PodTemplateSpec {
  const { cluster } = context;
  const { labels, annotations } = podAdmission(cluster.spec);
  return {
    metadata: {
      annotations: { ...withoutContainerNames(annotations), ...undisturbed },
      // Not the label of members: every selector takes those for members.
      labels: {
        ...labels,
        [label.name]: "hazelcast-jet",
        [label.component]: "archive",
        [label.managedBy]: managedBy,
        [label.archiveOf]: cluster.metadata.name,
      },
    },
    spec: podSpec(context, steps),
  };
}

/** A save that is evicted begins again, and a deletion may have no time for that. Karpenter and Cluster Autoscaler wait for its end. */
const undisturbed = {
  "karpenter.sh/do-not-disrupt": "true",
  "cluster-autoscaler.kubernetes.io/safe-to-evict": "false",
};

/** These annotations name containers of member pods. Kubernetes rejects an AppArmor profile for a container that does not exist. */
const namesContainer =
  /^(container\.apparmor\.security\.beta\.kubernetes\.io\/|kubectl\.kubernetes\.io\/default-container$)/;

function withoutContainerNames(annotations: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(annotations).filter(([key]) => !namesContainer.test(key)));
}

/**
 * Helper pods run with the members' identity, unless the PVC holds archives that were written with the legacy one. That
 * identity is evidently admitted, and another user could not read its files on volumes that ignore `fsGroup`, such as NFS.
 */
function identityOf({ cluster: { spec }, archiveHasLegacyOwner }: DesiredContext): PodIdentity {
  if (!archiveHasLegacyOwner) return podAdmission(spec).identity;
  return { podSecurityContext: { ...spec.podSecurityContext }, containerSecurityContext: {} };
}

/** Without a credentials Secret, the ServiceAccount is the bucket's credential, even if that is the namespace's default one. */
function serviceAccountOf(identity: PodIdentity, storage: ObjectStorage | undefined): string | undefined {
  if (storage && !storage.credentialsSecretRef) return storage.serviceAccountName;
  return storage?.serviceAccountName ?? identity.serviceAccountName;
}

function podSpec(context: DesiredContext, steps: readonly ArchiveStep[]): V1PodSpec {
  const { spec, metadata } = context.cluster;
  const storage = steps.find((step) => step.storage)?.storage;
  const identity = identityOf(context);
  const serviceAccountName = serviceAccountOf(identity, storage);
  const before = steps.slice(0, -1).map((step) => container(context, step));
  return {
    restartPolicy: "Never",
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    // An entry that is being written is lost with the generation it belongs to: nothing is gained by waiting.
    terminationGracePeriodSeconds: 10,
    ...podAdmission(spec).podSpec,
    ...(serviceAccountName !== undefined && { serviceAccountName }),
    ...(identity.hostUsers !== undefined && { hostUsers: identity.hostUsers }),
    securityContext: {
      runAsNonRoot: true,
      runAsUser: 65_532,
      runAsGroup: 65_532,
      fsGroup: 65_532,
      fsGroupChangePolicy: "OnRootMismatch",
      seccompProfile: { type: "RuntimeDefault" },
      ...identity.podSecurityContext,
    },
    ...(before.length > 0 && { initContainers: before }),
    containers: steps.slice(-1).map((step) => ({ ...container(context, step), ...(!step.storage && readiness) })),
    volumes: [
      { name: "archive", persistentVolumeClaim: { claimName: childNames(metadata.name).archiveClaim } },
      { name: "tmp", emptyDir: {} },
      ...(storage ? storageFiles(storage).volumes : []),
    ],
  };
}

/** Uploads and downloads do not listen on the health port, and Kubernetes warns if two containers of a pod declare it. */
const readiness = {
  ports: [{ name: "health", containerPort: port.archiveHealth, protocol: "TCP" }],
  readinessProbe: {
    httpGet: { path: "/readyz", port: port.archiveHealth },
    periodSeconds: 2,
    failureThreshold: 1,
  },
};

function container(context: DesiredContext, { name, args, storage }: ArchiveStep): V1Container {
  const { archive } = context.cluster.spec.losslessRestart;
  return {
    name,
    ...(context.archiveImage !== undefined && { image: context.archiveImage }),
    imagePullPolicy: context.archiveImagePullPolicy,
    // Bounds of its own: with small values the heap would grow with what is copied, and while it is small V8 would collect
    // everything for each few megabytes of buffers (docs/decisions/0021).
    command: [
      "node",
      "--max-semi-space-size=2",
      "--max-old-space-size=96",
      "--initial-old-space-size=90",
      "/app/archive.mjs",
    ],
    // Kubernetes reads two dollars as one, as it puts variables in.
    args: args.map((argument) => argument.replaceAll("$", () => "$$")),
    env: withStorageEnv(
      [
        { name: "MALLOC_MMAP_THRESHOLD_", value: mallocThreshold },
        { name: "MALLOC_TRIM_THRESHOLD_", value: mallocThreshold },
      ],
      storage,
    ),
    resources: { ...archive.resources } as NonNullable<V1Container["resources"]>,
    securityContext: {
      ...identityOf(context).containerSecurityContext,
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ["ALL"] },
    },
    volumeMounts: [
      { name: "archive", mountPath: archiveDirectory },
      { name: "tmp", mountPath: "/tmp" },
      ...(storage ? storageFiles(storage).volumeMounts : []),
    ],
  };
}
