import * as z from "zod";
import { backup } from "./backup.ts";
import { classPath } from "./class-path.ts";
import { engineConfig, hotRestartKeeps, keysThatWork } from "./engine-config.ts";
import { externalAccess } from "./external-access.ts";
import { rules, text } from "./fields.ts";
import { engineVersion, image, imageNeedsVersion, jetConfigOfLine, licenseKeySecretRef, lineChange } from "./image.ts";
import { deletion, jobs, maintenanceWindows, persistentVolumeClaimRetentionPolicy, splitBrain } from "./lifecycle.ts";
import { maxBackupCount, maxReplicas } from "./limits.ts";
import { losslessRestart } from "./lossless-restart.ts";
import { monitoring, network, service } from "./network.ts";
import { restoreFrom } from "./object-storage.ts";
import {
  containerSecurityContext,
  env,
  imagePullSecrets,
  jvm,
  metadataOfPods,
  podSecurityContext,
  resources,
  scheduling,
} from "./pod.ts";
import { podTemplate, serviceAccount } from "./pod-template.ts";
import { zoneAware, zonesOrGroups } from "./zones.ts";

const oddReplicas = {
  rule: "self.replicas == 0 || self.replicas % 2 == 1 || self.evenReplicas == 'RoundUp'",
  message:
    "replicas must be odd (1 to 99), or 0 to stop the cluster: of an even number, a split can leave two halves on which no protected job may run; ask for one more or one less, or set evenReplicas to RoundUp",
  fieldPath: ".replicas",
};
const hotRestartNeedsLicense = {
  rule: "self.losslessRestart.mode != 'HotRestart' || has(self.licenseKeySecretRef)",
  message:
    "losslessRestart.mode HotRestart needs licenseKeySecretRef: only Hazelcast Enterprise persists, the open-source engine refuses to start",
  reason: "FieldValueRequired" as const,
  fieldPath: ".licenseKeySecretRef",
};
const backupNeedsVolume = {
  rule: "!has(self.backup) || self.losslessRestart.mode == 'Archive'",
  message: "backup needs losslessRestart.mode Archive, whose volume it is written to: set the mode, or remove backup",
  reason: "FieldValueForbidden" as const,
  fieldPath: ".backup",
};
const restoreAtCreation = {
  rule: "!has(self.restoreFrom) || has(oldSelf.restoreFrom)",
  message: "restoreFrom cannot be added to a cluster that is there: create another one with it",
  fieldPath: ".restoreFrom",
};
const restoreNeedsVolume = {
  rule: "oldSelf.hasValue() || !has(self.restoreFrom) || self.losslessRestart.mode == 'Archive'",
  optionalOldSelf: true as const,
  message:
    "restoreFrom needs losslessRestart.mode Archive, whose volume the backup is brought to: set the mode, or remove restoreFrom",
  reason: "FieldValueForbidden" as const,
  fieldPath: ".restoreFrom",
};
const restartsAll = "A change needs a restart of the whole cluster, because the engine fixes it when members form.";

export const spec = z
  .object({
    replicas: z
      .int()
      .min(0)
      .max(maxReplicas)
      .default(3)
      .describe(
        "Number of members: odd, 1 to 99. Members join all at once and leave one at a time, each step only while all data is safe. 0 stops the whole cluster and keeps its size in mind.",
      ),
    evenReplicas: z
      .enum(["Reject", "RoundUp"])
      .default("Reject")
      .describe(
        "What happens to an even number of replicas. Reject: refused. RoundUp: one more is taken, for autoscalers; status.replicas says what was taken.",
      ),
    suspend: z
      .boolean()
      .default(false)
      .describe("True stops the whole cluster without losing job state and keeps its size; false starts it again."),
    version: engineVersion.exactOptional(),
    image: image.exactOptional(),
    licenseKeySecretRef: licenseKeySecretRef.exactOptional(),
    clusterName: text(63, "^[A-Za-z0-9]([-._A-Za-z0-9]*[A-Za-z0-9])?$")
      .describe(
        `The engine's cluster name, which clients must give. Absent: the name of the JetCluster. ${restartsAll}`,
      )
      .exactOptional(),
    backupCount: z
      .int()
      .min(0)
      .max(maxBackupCount)
      .default(1)
      .describe(
        `Copies of job state on other members: how many members may be lost at once. With 0, as with one member, the cluster can lose none: a drain of its node waits until the cluster is stopped, and platforms that limit this wait (GKE: one hour) then end the member with all state. To survive every split of N members it must be (N - 1) / 2, which is possible up to 13 members. ${restartsAll}`,
      ),
    zoneAware: zoneAware.exactOptional(),
    losslessRestart: losslessRestart.prefault({}),
    backup: backup.exactOptional(),
    restoreFrom: restoreFrom.exactOptional(),
    jobs: jobs.prefault({}),
    splitBrain: splitBrain.prefault({}),
    network: network.prefault({}),
    deletion: deletion.prefault({}),
    maintenanceWindows: maintenanceWindows.exactOptional(),
    persistentVolumeClaimRetentionPolicy: persistentVolumeClaimRetentionPolicy.prefault({}),
    config: engineConfig.exactOptional(),
    jvm: jvm.prefault({}),
    resources: resources.exactOptional(),
    scheduling: scheduling.exactOptional(),
    podMetadata: metadataOfPods("podMetadata").exactOptional(),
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
    resourceUpload: z
      .boolean()
      .default(true)
      .describe("Whether a client may upload the classes of its job. A change restarts members one by one."),
  })
  .meta({
    description: "What the user asks for. The operator never writes it.",
    ...rules(
      oddReplicas,
      zonesOrGroups,
      hotRestartNeedsLicense,
      backupNeedsVolume,
      restoreAtCreation,
      restoreNeedsVolume,
      imageNeedsVersion,
      lineChange,
      ...jetConfigOfLine,
      ...hotRestartKeeps,
      ...keysThatWork,
    ),
  });
