import { stringify } from "yaml";
import { shorterDelayOptions } from "../../../../src/jetcluster/core/desired/pod/shorten-engine-delays.ts";
import { desiredContext } from "../../../unit/jetcluster/core/desired/desired-fixture.ts";

/** The join timeouts to compare: Hazelcast's defaults, and the shorter ones that the operator sets. */
export const joinVariants = ["engine-defaults", "operator"] as const;
export type JoinVariant = (typeof joinVariants)[number];

export interface JoinCase {
  readonly namespace: string;
  readonly name: string;
  readonly image: string;
  readonly size: number;
  readonly variant: JoinVariant;
}

/** Returns a headless Service, a ConfigMap, and a StatefulSet whose pods all start at once. */
export function joinObjects(join: JoinCase): readonly { readonly path: string; readonly body: object }[] {
  const { namespace, name } = join;
  const metadata = { name, namespace };
  const selector = { run: name };
  return [
    {
      path: `/api/v1/namespaces/${namespace}/services`,
      body: {
        apiVersion: "v1",
        kind: "Service",
        metadata,
        spec: { clusterIP: "None", publishNotReadyAddresses: true, selector, ports: [{ name: "member", port: 5701 }] },
      },
    },
    {
      path: `/api/v1/namespaces/${namespace}/configmaps`,
      body: {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata,
        data: {
          "hazelcast.yaml": stringify({ hazelcast: engineConfig(join) }),
          "hazelcast-jet.yaml": stringify({ "hazelcast-jet": { instance: {} } }),
        },
      },
    },
    {
      path: `/apis/apps/v1/namespaces/${namespace}/statefulsets`,
      body: {
        apiVersion: "apps/v1",
        kind: "StatefulSet",
        metadata,
        spec: {
          serviceName: name,
          replicas: join.size,
          podManagementPolicy: "Parallel",
          selector: { matchLabels: selector },
          template: { metadata: { labels: selector }, spec: podSpec(join) },
        },
      },
    },
  ];
}

function engineConfig({ namespace, name, image }: JoinCase) {
  const domain = `${name}.${namespace}.svc.cluster.local`;
  const isPlatform = !image.includes("jet");
  return {
    "cluster-name": name,
    network: {
      port: { port: 5701, "auto-increment": false },
      "rest-api": {
        enabled: true,
        "endpoint-groups": { HEALTH_CHECK: { enabled: true }, CLUSTER_READ: { enabled: true } },
      },
      join: {
        ...(isPlatform && { "auto-detection": { enabled: false } }),
        multicast: { enabled: false },
        kubernetes: { enabled: true, "service-dns": domain, "service-dns-timeout": 30 },
      },
    },
    ...(isPlatform && { jet: { enabled: true } }),
  };
}

function podSpec({ name, image, variant }: JoinCase) {
  const timeouts = variant === "operator" ? shorterDelayOptions(desiredContext()) : [];
  const options = ["-Xms64m -Xmx200m -XX:TieredStopAtLevel=1", ...timeouts].join(" ");
  const files = "-Dhazelcast.config=/conf/hazelcast.yaml -Dhazelcast.jet.config=/conf/hazelcast-jet.yaml";
  return {
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    containers: [
      {
        name: "engine",
        image,
        imagePullPolicy: "IfNotPresent",
        env: image.includes("jet")
          ? [{ name: "JAVA_OPTS", value: `${options} ${files}` }]
          : [
              { name: "JAVA_OPTS", value: options },
              { name: "HAZELCAST_CONFIG", value: "/conf/hazelcast.yaml" },
            ],
        volumeMounts: [{ name: "conf", mountPath: "/conf", readOnly: true }],
      },
    ],
    volumes: [{ name: "conf", configMap: { name } }],
  };
}
