/** A cluster as teams run it without an operator: a StatefulSet with no agent and no REST API. */

import { clusterHost } from "../cluster/cluster.ts";
import { until } from "../cluster/run.ts";
import { cachedImage } from "../images/image-cache.ts";
import { contentKey, copyInto } from "../images/image-writer.ts";
import { javaBaseLayer, javaBaseLayerKey, javaHome } from "../images/java-root.ts";
import { mavenArtifact } from "../images/maven.ts";
import { plainEngineJar } from "./shop.ts";

export const plainVersion = "5.3.8";
const image = `jet.local/plain-hazelcast:${plainVersion}`;

/** Maven Central does not have the connector of 5.3.8. */
export const plainKafkaConnector = () =>
  mavenArtifact("com.hazelcast.jet:hazelcast-jet-kafka:5.3.6:jar:jar-with-dependencies", console.log);

async function importImage(): Promise<void> {
  const jars = [await plainEngineJar(plainVersion), await plainKafkaConnector()];
  const key = contentKey([await javaBaseLayerKey(), ...jars]);
  const build = async (root: string) => {
    for (const [index, jar] of jars.entries()) copyInto(jar, root, `/opt/lib/${index}.jar`);
    return { base: await javaBaseLayer(console.log), config: { User: "65534:65534" } };
  };
  await clusterHost.importImage((await cachedImage({ reference: image, key, build }, console.log)).tar);
}

const properties = [
  "hz.cluster-name=shop",
  "hz.jet.enabled=true",
  "hz.jet.resource-upload-enabled=true",
  "hz.network.join.auto-detection.enabled=false",
  "hz.network.join.tcp-ip.enabled=true",
  "hz.network.join.tcp-ip.members=hazelcast-0.members:5701",
  "hazelcast.phone.home.enabled=false",
  "jet.idle.cooperative.max.microseconds=20000",
  "jet.idle.noncooperative.max.microseconds=50000",
  "java.util.concurrent.ForkJoinPool.common.parallelism=2",
];

/** Starts three members behind the Service `hazelcast`. They end with the namespace. */
export async function startPlainStatefulSet(namespace: string): Promise<void> {
  await importImage();
  const labels = { app: "hazelcast" };
  const options = ["-Xmx400m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", ...properties.map((each) => `-D${each}`)];
  const container = {
    name: "hazelcast",
    image,
    command: [`${javaHome}/bin/java`, ...options, "-Dhazelcast.local.localAddress=$(POD_IP)", "-cp", "/opt/lib/*"],
    args: ["com.hazelcast.core.server.HazelcastMemberStarter"],
    env: [{ name: "POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } }],
    resources: { requests: { cpu: "50m" } },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
    readinessProbe: { tcpSocket: { port: 5701 }, periodSeconds: 2, failureThreshold: 30 },
  };
  const pod = {
    containers: [container],
    enableServiceLinks: false,
    terminationGracePeriodSeconds: 0,
    securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
  };
  const service = (name: string, more = {}) => ({
    ...{ apiVersion: "v1", kind: "Service", metadata: { name } },
    spec: { selector: labels, ports: [{ port: 5701 }], ...more },
  });
  const members = {
    ...{ apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "hazelcast" } },
    spec: {
      replicas: 3,
      serviceName: "members",
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: pod },
    },
  };
  const items = [
    service("hazelcast"),
    service("members", { clusterIP: "None", publishNotReadyAddresses: true }),
    members,
  ];
  await clusterHost.kubectl(["apply", "-n", namespace, "-f", "-"], {
    input: JSON.stringify({ apiVersion: "v1", kind: "List", items }),
  });
  const hasFormed = async () =>
    (await clusterHost.kubectl(["logs", "-n", namespace, "hazelcast-0"])).includes("Members {size:3") || undefined;
  await until("three plain members", hasFormed, { timeoutMillis: 480_000, everyMillis: 3_000 });
}
