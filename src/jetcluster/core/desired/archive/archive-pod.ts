import type { V1Container, V1PodSpec, V1PodTemplateSpec } from "@kubernetes/client-node";
import { archiveProgramPath, type TaskInput, taskArguments } from "../../../../api/archive/task.ts";
import { childNames, label, managedBy, port } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import type { ObjectStorage } from "../../../../api/jetcluster/spec/object-storage.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";
import { type HelperIdentity, hardened, helperPodAnnotations, helperPodSpec } from "../helper-pod.ts";
import { podAdmission } from "../pod/shared-scheduling-and-security.ts";
import { type HelperTls, helperTls } from "../tls/mount-tls-files.ts";
import { archiveResources } from "./archive-resources.ts";
import { chooseServiceAccount, storageFiles, storageLabels, withStorageEnv } from "./bucket-settings-and-mounts.ts";
import { keysMount, keysVolumes, secretOf } from "./encryption-keys.ts";

/** The mount path of the archive volume. */
export const archiveDirectory = "/archive";
/**
 * Holds the backups that are uploaded to or downloaded from a bucket. See `openBackups` in
 * src/archive/volume/volume-ownership.ts.
 */
export const backupDirectory = `${archiveDirectory}/backups`;
/**
 * The malloc mmap and trim threshold, which is larger than any buffer. With the image's small defaults, each buffer is
 * fetched from the kernel page by page, which halves the throughput.
 */
const mallocThreshold = `${32 * 2 ** 20}`;

type PodContext = Pick<
  DesiredContext,
  "cluster" | "archiveImage" | "archiveImagePullPolicy" | "archiveHasLegacyOwner" | "helpersUseTls"
>;

/** One invocation of the archive program, which runs as one container. */
export interface ArchiveStep {
  readonly name: string;
  readonly task: TaskInput;
  /** The bucket that the step accesses, if any. */
  readonly storage?: ObjectStorage | undefined;
}

/** Builds a pod that runs the steps in order on the archive volume. It uses the operator's own image. */
export function archivePod(context: PodContext, ...steps: readonly [...ArchiveStep[], ArchiveStep]): V1PodTemplateSpec {
  const metadata = archivePodMetadata(context);
  const labels = { ...metadata.labels, ...storageLabels(steps.find((step) => step.storage)?.storage) };
  return { metadata: { ...metadata, labels }, spec: podSpec(context, steps) };
}

export function archivePodMetadata({ cluster }: PodContext): NonNullable<V1PodTemplateSpec["metadata"]> {
  const { labels } = podAdmission(cluster.spec);
  return {
    annotations: helperPodAnnotations(cluster.spec),
    // Omit the cluster label, because every selector treats a pod with that label as a member.
    labels: {
      ...labels,
      [label.name]: "hazelcast-jet",
      [label.component]: "archive",
      [label.managedBy]: managedBy,
      [label.archiveOf]: cluster.metadata.name,
    },
  };
}

/**
 * Returns the identity (user, groups and ServiceAccount) that archive pods run as. It is the members' identity, unless
 * the PVC holds archives from an earlier operator version, whose pods used only `spec.podSecurityContext`. That earlier
 * identity is then kept, because it is known to be admitted, and another user could not read its files on volumes that
 * ignore `fsGroup`, such as NFS.
 */
export function archivePodIdentity(
  { cluster: { spec }, archiveHasLegacyOwner }: Pick<PodContext, "cluster" | "archiveHasLegacyOwner">,
  storage?: ObjectStorage,
): HelperIdentity {
  const { serviceAccountName: usual, ...identity } = archiveHasLegacyOwner
    ? {
        serviceAccountName: undefined,
        podSecurityContext: { ...spec.podSecurityContext },
        containerSecurityContext: {},
      }
    : podAdmission(spec).identity;
  const serviceAccountName = chooseServiceAccount(usual, storage);
  return hardened({ ...identity, ...(serviceAccountName !== undefined && { serviceAccountName }) });
}

/** Nothing waits for the pod of an upload to go, so it may only read the volume, and must end at once. */
const givesWay = ({ task }: ArchiveStep) => task.kind === "catch-up";

/** The source of a migration is another cluster, without TLS. The plugin derives its Jobs from the container of a backup. */
const tasksWithMembers: readonly TaskInput["kind"][] = ["save", "backup", "restore", "copy-snapshot", "import"];

function tlsFor(
  { cluster, helpersUseTls = false }: PodContext,
  ...steps: readonly Pick<ArchiveStep, "task">[]
): HelperTls {
  return helperTls({
    cluster,
    helpersUseTls: helpersUseTls && steps.some(({ task }) => tasksWithMembers.includes(task.kind)),
  });
}

function podSpec(context: PodContext, steps: readonly ArchiveStep[]): V1PodSpec {
  const { spec, metadata } = context.cluster;
  const storage = steps.find((step) => step.storage)?.storage;
  return helperPodSpec(spec, {
    identity: archivePodIdentity(context, storage),
    terminationGracePeriodSeconds: steps.some(givesWay) ? 1 : 10,
    containers: steps.map((step) => ({
      ...archiveProgramContainer(context, step),
      ...(step === steps.at(-1) && "healthPort" in step.task && readiness),
      volumeMounts: [
        { name: "archive", mountPath: archiveDirectory, ...(givesWay(step) && { readOnly: true }) },
        { name: "tmp", mountPath: "/tmp" },
        ...(step.storage ? storageFiles(step.storage).volumeMounts : []),
        ...(secretOf(step.task) ? [keysMount] : []),
        ...tlsFor(context, step).mounts,
      ],
    })),
    volumes: [
      { name: "archive", persistentVolumeClaim: { claimName: childNames(metadata.name).archiveClaim } },
      { name: "tmp", emptyDir: {} },
      ...(storage ? storageFiles(storage).volumes : []),
      ...keysVolumes(steps.map(({ task }) => task)),
      ...tlsFor(context, ...steps).volumes,
    ],
  });
}

/**
 * Uploads and downloads do not listen on the health port, and Kubernetes warns if two containers of a pod declare it.
 */
const readiness = {
  ports: [{ name: "health", containerPort: port.archiveHealth, protocol: "TCP" }],
  readinessProbe: {
    httpGet: { path: "/readyz", port: port.archiveHealth },
    periodSeconds: 1,
    failureThreshold: 1,
  },
};

/** Builds a container of the operator's image, with the resources of archive pods. */
export function operatorImageContainer(context: PodContext, name: string, storage?: ObjectStorage): V1Container {
  const env = ["MALLOC_MMAP_THRESHOLD_", "MALLOC_TRIM_THRESHOLD_"].map((each) => ({
    name: each,
    value: mallocThreshold,
  }));
  return {
    name,
    ...(context.archiveImage !== undefined && { image: context.archiveImage }),
    imagePullPolicy: context.archiveImagePullPolicy,
    env: withStorageEnv(env, storage),
    resources: archiveResources(context.cluster.spec),
  };
}

/** Builds a container that runs the archive program. The caller adds the volume mounts. */
export function archiveProgramContainer(context: PodContext, { name, task, storage }: ArchiveStep): V1Container {
  const container = operatorImageContainer(context, name, storage);
  return {
    ...container,
    env: [...(container.env ?? []), ...tlsFor(context, { task }).env],
    // Limit the heap explicitly. When the copied values are small, the heap would otherwise grow with the amount
    // copied. While the heap is small, V8 would run a full garbage collection for every few megabytes of buffers
    // (docs/design/archives.md#copying).
    command: [
      "node",
      "--max-semi-space-size=2",
      "--max-old-space-size=96",
      "--initial-old-space-size=90",
      archiveProgramPath,
    ],
    args: taskArguments(task),
  };
}
