import * as z from "zod";
import { rules, text } from "../../common/reusable-field-schemas.ts";
import { maxBackupCount, maxReplicas } from "../../common/validation-limits.ts";
import { autoscaling, autoscalingRules } from "./autoscaling.ts";
import { backup } from "./backup.ts";
import { classPath } from "./class-path.ts";
import { engineConfig, engineKeyRules, hotRestartImmutableRules } from "./engine-config.ts";
import { externalAccess } from "./external-access.ts";
import {
  allowUntestedVersion,
  engineVersion,
  image,
  imageNeedsVersion,
  jetConfigVersionRules,
  licenseKeySecretRef,
  majorVersionChangeRule,
} from "./image-version-and-license.ts";
import {
  deletion,
  jobs,
  maintenanceWindows,
  persistentVolumeClaimRetentionPolicy,
  splitBrain,
} from "./lifecycle-policies.ts";
import { losslessRestart } from "./lossless-restart.ts";
import {
  containerSecurityContext,
  env,
  imagePullSecrets,
  jvm,
  podMetadataSchema,
  podSecurityContext,
  resources,
  scheduling,
} from "./member-pod-fields.ts";
import { monitoring, network, service } from "./network-service-and-metrics.ts";
import { restoreFrom } from "./object-storage.ts";
import { podTemplate, serviceAccount } from "./pod-template.ts";
import { tls, tlsRules } from "./tls.ts";
import { zoneAware, zoneAwareExcludesPartitionGroup } from "./zone-awareness.ts";

const oddReplicas = {
  rule: "self.replicas == 0 || self.replicas % 2 == 1 || self.evenReplicas == 'RoundUp'",
  message:
    "replicas must be odd (1 to 99), or 0 to stop the cluster: an even cluster can split into two " +
    "halves on which no protected job can run; use an odd number, or set evenReplicas to RoundUp",
  fieldPath: ".replicas",
};
const hotRestartNeedsLicense = {
  rule: "self.losslessRestart.mode != 'HotRestart' || has(self.licenseKeySecretRef)",
  message:
    "losslessRestart.mode HotRestart needs licenseKeySecretRef, because persistence is an Enterprise feature: add a license, or use mode Archive",
  reason: "FieldValueRequired" as const,
  fieldPath: ".licenseKeySecretRef",
};
const backupNeedsVolume = {
  rule: "!has(self.backup) || self.losslessRestart.mode == 'Archive'",
  message:
    "backup needs losslessRestart.mode Archive, because backups are stored on the archive volume: set the mode, or remove backup",
  reason: "FieldValueForbidden" as const,
  fieldPath: ".backup",
};
const restoreAtCreation = {
  rule: "!has(self.restoreFrom) || has(oldSelf.restoreFrom)",
  message:
    "restoreFrom cannot be added to an existing cluster: create a new cluster, or use kubectl jet backup restore",
  fieldPath: ".restoreFrom",
};
const restoreNeedsVolume = {
  rule: "oldSelf.hasValue() || !has(self.restoreFrom) || self.losslessRestart.mode == 'Archive'",
  optionalOldSelf: true as const,
  message:
    "restoreFrom needs losslessRestart.mode Archive, because it downloads to the archive volume: set the mode, or remove restoreFrom",
  reason: "FieldValueForbidden" as const,
  fieldPath: ".restoreFrom",
};
const fullRestartNote = "Changing it restarts all members together.";

export const spec = z
  .object({
    replicas: z
      .int()
      .min(0)
      .max(maxReplicas)
      .default(3)
      .describe(
        "Number of members: an odd number from 1 to 99, or 0 to stop the cluster. " +
          "New members join all at once. Members leave only when all partition backups are in place. The operator remembers the size of a stopped cluster.",
      ),
    evenReplicas: z
      .enum(["Reject", "RoundUp"])
      .default("Reject")
      .describe(
        "How an even number of replicas is handled. Reject refuses it. RoundUp runs one more member, " +
          "which is useful with autoscalers; status.replicas shows the resulting number.",
      ),
    maxMembersLeaving: z
      .int()
      .min(1)
      .max(maxReplicas)
      .describe(
        "The most members that leave together in a scale-down. A group is also limited by the backup count or to one zone.",
      )
      .exactOptional(),
    autoscaling: autoscaling.exactOptional(),
    suspend: z
      .boolean()
      .default(false)
      .describe(
        "Set to true to stop the cluster, and back to false to start it with the same size. Job state is kept as losslessRestart.mode specifies.",
      ),
    version: engineVersion.exactOptional(),
    allowUntestedVersion: allowUntestedVersion.exactOptional(),
    image: image.exactOptional(),
    licenseKeySecretRef: licenseKeySecretRef.exactOptional(),
    clusterName: text(63, "^[A-Za-z0-9]([-._A-Za-z0-9]*[A-Za-z0-9])?$")
      .describe(
        `Hazelcast cluster name that clients must use. Defaults to the name of the JetCluster. ${fullRestartNote}`,
      )
      .exactOptional(),
    backupCount: z
      .int()
      .min(0)
      .max(maxBackupCount)
      .default(1)
      .describe(
        "Number of partition backups (in-memory copies on other members) of job state, " +
          "and therefore the number of members that can fail at once. To survive any network split, " +
          "N members need (N - 1) / 2, which is possible up to 13 members. " +
          "With 0, or with a single member, a node drain waits until you stop the cluster; " +
          "platforms that limit the wait (GKE: " +
          `one hour) then kill the member and its state is lost. ${fullRestartNote}`,
      ),
    zoneAware: zoneAware.exactOptional(),
    losslessRestart: losslessRestart.prefault({}),
    backup: backup.exactOptional(),
    restoreFrom: restoreFrom.exactOptional(),
    jobs: jobs.prefault({}),
    splitBrain: splitBrain.prefault({}),
    network: network.prefault({}),
    tls: tls.exactOptional(),
    deletion: deletion.prefault({}),
    maintenanceWindows: maintenanceWindows.exactOptional(),
    persistentVolumeClaimRetentionPolicy: persistentVolumeClaimRetentionPolicy.prefault({}),
    config: engineConfig.exactOptional(),
    jvm: jvm.prefault({}),
    resources: resources.exactOptional(),
    scheduling: scheduling.exactOptional(),
    podMetadata: podMetadataSchema("podMetadata").exactOptional(),
    env: env.exactOptional(),
    imagePullSecrets: imagePullSecrets.exactOptional(),
    podSecurityContext: podSecurityContext.exactOptional(),
    containerSecurityContext: containerSecurityContext.exactOptional(),
    podTemplate: podTemplate.exactOptional(),
    serviceAccount: serviceAccount.exactOptional(),
    classPath: classPath.exactOptional(),
    service: service.prefault({}),
    externalAccess: externalAccess.exactOptional(),
    monitoring: monitoring.prefault({}),
    logLevel: z
      .enum(["ERROR", "WARN", "INFO", "DEBUG", "TRACE"])
      .describe("Log level of the members. It changes without a restart.")
      .exactOptional(),
    resourceUpload: z
      .boolean()
      .default(true)
      .describe("Whether clients may upload the classes of their jobs. Changing it triggers a rolling update."),
  })
  .meta({
    description: "Desired state of the cluster. The operator never modifies it.",
    ...rules(
      oddReplicas,
      zoneAwareExcludesPartitionGroup,
      hotRestartNeedsLicense,
      backupNeedsVolume,
      restoreAtCreation,
      restoreNeedsVolume,
      imageNeedsVersion,
      majorVersionChangeRule,
      ...tlsRules,
      ...autoscalingRules,
      ...jetConfigVersionRules,
      ...hotRestartImmutableRules,
      ...engineKeyRules,
    ),
  });
