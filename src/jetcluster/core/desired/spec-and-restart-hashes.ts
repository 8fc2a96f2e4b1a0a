import { annotation } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { keepsStateOnMemberVolumes } from "../../../api/jetcluster/spec/lossless-restart.ts";
import { wantsTls } from "../../../api/jetcluster/spec/tls.ts";
import { contentHash } from "../../../lib/hash.ts";
import type { DesiredContext } from "./desired-state-inputs.ts";
import { usesIpv6 } from "./engine-config/ip-family-settings.ts";
import { usesPings } from "./engine-config/ping-detector.ts";
import { addressSource } from "./pod/wait-for-zone-and-address.ts";

/**
 * Returns the hash of the spec fields from which pods and their configuration are built. If this hash matches the
 * StatefulSet's but the template differs, the difference comes from another operator version and not from the user, so
 * the template stays pending.
 *
 * A field that is added later must affect the hash only when it has a non-default value. Otherwise an operator upgrade
 * would look like a change to every spec.
 */
export function specHash(context: DesiredContext): string {
  const { cluster, engine } = context;
  const { spec } = cluster;
  return contentHash({
    version: engine.version,
    edition: engine.edition,
    image: spec.image,
    licenseKeySecretRef: spec.licenseKeySecretRef,
    clusterName: spec.clusterName,
    backupCount: spec.backupCount,
    mode: memberPersistenceMode(context),
    config: spec.config,
    jvm: spec.jvm,
    resources: spec.resources,
    scheduling: spec.scheduling,
    podMetadata: spec.podMetadata,
    env: spec.env,
    imagePullSecrets: spec.imagePullSecrets,
    podSecurityContext: spec.podSecurityContext,
    containerSecurityContext: spec.containerSecurityContext,
    engineMetricsPort: spec.monitoring.engineMetricsPort,
    resourceUpload: spec.resourceUpload,
    restartAt: cluster.metadata.annotations?.[annotation.restartAt],
    pings: usesPings(spec) || undefined,
    logLevel: spec.logLevel,
    podTemplate: spec.podTemplate,
    serviceAccount: spec.serviceAccount,
    classPath: spec.classPath,
    secrets: spec.config?.secrets,
    zoneAware: spec.zoneAware || undefined,
    addressSource: addressSource(spec),
    ipFamily: spec.network.ipFamily,
    tls: wantsTls(spec) || undefined,
    tlsSecret: wantsTls(spec) ? spec.tls?.secretName : undefined,
  });
}

/**
 * Returns the hash of the settings that all members must share. A change requires a full restart, for these reasons:
 * - A map's partition backup count is fixed when the map is created.
 * - The cluster name, partition count and partition groups are checked when a member joins (the engine's ConfigCheck).
 * - Job records are tied to the minor version (observed on real engines).
 */
export function restartHash(context: DesiredContext): string {
  const { cluster, engine } = context;
  const { spec } = cluster;
  return contentHash({
    minor: engine.version.split(".").slice(0, 2).join("."),
    edition: engine.edition,
    clusterName: spec.clusterName,
    backupCount: spec.backupCount,
    mode: memberPersistenceMode(context),
    ipv6: usesIpv6(context) || undefined,
    partitions: spec.config?.properties?.["hazelcast.partition.count"],
    partitionGroup: spec.config?.hazelcast?.["partition-group"],
    zoneAware: spec.zoneAware || undefined,
  });
}

/**
 * Returns the lossless restart mode as far as it affects members. Archive mode needs no member settings, so turning it
 * on or off needs no restart.
 */
function memberPersistenceMode(context: DesiredContext): "HotRestart" | undefined {
  return keepsStateOnMemberVolumes(context) ? "HotRestart" : undefined;
}
