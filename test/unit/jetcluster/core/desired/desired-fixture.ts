import { type JetClusterSpecInput, jetClusterSpec } from "../../../../../src/api/jetcluster/jet-cluster.ts";
import { jetClusterKind } from "../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { DesiredContext } from "../../../../../src/jetcluster/core/desired/desired-state-inputs.ts";
import { nonDisruptiveChildren } from "../../../../../src/jetcluster/core/desired/list-child-objects.ts";
import { statefulSet } from "../../../../../src/jetcluster/core/desired/stateful-set.ts";
import { engineCapabilities } from "../../../../../src/jetcluster/core/model/spec/engine-capabilities.ts";

interface Case extends Partial<Omit<DesiredContext, "cluster" | "engine">> {
  readonly spec?: JetClusterSpecInput;
  readonly version?: string;
}

/**
 * Builds a context for the cluster `orders` in the namespace `shop`. It has the schema's defaults, except that the mode
 * is Disabled, so a test passes only what it is about.
 */
export function desiredContext({ spec = {}, version = "5.7.0", ...rest }: Case = {}): DesiredContext {
  return {
    cluster: {
      apiVersion: jetClusterKind.apiVersion,
      kind: jetClusterKind.kind,
      metadata: { name: "orders", namespace: "shop", uid: "uid-of-orders", resourceVersion: "7", generation: 1 },
      spec: jetClusterSpec.parse({ losslessRestart: { mode: "Disabled" }, ...spec }),
    },
    engine: engineCapabilities(version, spec.licenseKeySecretRef ? "Enterprise" : "OpenSource"),
    operator: { namespace: "jet-system", podLabels: { "app.kubernetes.io/name": "jet-operator" } },
    metricsClients: [
      { namespaceSelector: {}, podSelector: { matchLabels: { "app.kubernetes.io/name": "prometheus" } } },
    ],
    images: {
      platform: "example/hazelcast",
      platformEnterprise: "example/hazelcast-enterprise",
      jet: "example/hazelcast-jet",
      jetEnterprise: "example/hazelcast-jet-enterprise",
    },
    archiveImage: "example/jet-operator:1.2.3",
    archiveImagePullPolicy: "IfNotPresent",
    clientAccess: "open",
    worksOnArchive: false,
    disruptionsAllowed: 1,
    ...rest,
  };
}

/** A spec in HotRestart mode, with the license and the storage that this mode requires. */
export const hotRestart: JetClusterSpecInput = {
  licenseKeySecretRef: { name: "license", key: "key" },
  losslessRestart: { mode: "HotRestart", hotRestart: { storage: { size: "10Gi", storageClassName: "fast" } } },
};

/** One context for each variant of pod that the builders produce, for rules that apply to all of them. */
export const podVariants: readonly (readonly [string, DesiredContext])[] = [
  ["5.7.0", desiredContext()],
  ["5.2.5", desiredContext({ version: "5.2.5" })],
  ["4.5.4", desiredContext({ version: "4.5.4" })],
  ["5.7.0 with HotRestart", desiredContext({ spec: hotRestart })],
  ["4.5.4 with HotRestart", desiredContext({ spec: hotRestart, version: "4.5.4" })],
  ["5.7.0 with every field of a pod", desiredContext({ spec: specWithAllPodFields() })],
];

function specWithAllPodFields(): JetClusterSpecInput {
  return {
    image: { repository: "registry.example/hazelcast", digest: `sha256:${"a".repeat(64)}` },
    config: {
      hazelcast: { map: { orders: { "backup-count": 2 } } },
      properties: { "hazelcast.partition.count": "31" },
    },
    jvm: { heapPercent: 70, options: ["-XX:+UseZGC"] },
    resources: { requests: { cpu: "1", memory: "2Gi" }, limits: { memory: "2Gi" } },
    scheduling: { nodeSelector: { pool: "jet" }, priorityClassName: "high" },
    podMetadata: { labels: { team: "data" }, annotations: { note: "x" } },
    env: [{ name: "REGION", value: "north" }],
    imagePullSecrets: [{ name: "pull" }],
    podSecurityContext: { runAsUser: 2000, fsGroup: 3000 },
    containerSecurityContext: { runAsUser: 2001 },
    monitoring: { engineMetricsPort: 9404 },
  };
}

/** Returns all child objects of a new cluster. */
export function childObjects(context: DesiredContext) {
  return [
    ...nonDisruptiveChildren(context, undefined).map(({ object }) => object),
    statefulSet(context, { replicas: 3, ledger: '{"v":1}' }),
  ];
}
