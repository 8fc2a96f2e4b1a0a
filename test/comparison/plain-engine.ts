/** Three members without the operator, its agent or any probe. Only discovery, Jet and the REST API are configured. */

import { stringify } from "yaml";
import { label, port } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import { clusterHost } from "../cluster/cluster.ts";
import { submitSampleJob } from "../e2e/support/jobs/sample-job.ts";
import { importEngineImage, newestEngine } from "../e2e/support/members/engines.ts";
import { withLowCpuSettings } from "../e2e/support/members/jet-clusters.ts";
import { waitForOneCluster } from "./members.ts";
import { memberResources, type SharedProperties, sampleJob, type Variant } from "./variant.ts";

const replicas = 3;
const lowCpu = withLowCpuSettings({});

export const plainEngine = (properties: SharedProperties): Variant => ({
  name: "plain",
  replicas,
  async create(cluster) {
    const { name, namespace } = cluster;
    const items = objects(name, await importEngineImage(newestEngine), properties);
    const input = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    await clusterHost.kubectl(["apply", "-n", namespace, "-f", "-"], { input });
    // Members that start together may form separate clusters, which would merge only after five minutes.
    await waitForOneCluster(cluster, 1);
    await cluster.kubectl("scale", "statefulset", name, `--replicas=${replicas}`);
    await waitForOneCluster(cluster, replicas);
    const target = { namespace, version: newestEngine, clusterName: name, address: `${name}:${port.member}` };
    await submitSampleJob(clusterHost, target, sampleJob);
  },
  async remove({ kubectl, name }) {
    await kubectl("delete", "statefulset", name, "--ignore-not-found", "--wait=false");
  },
});

function objects(name: string, image: string, properties: SharedProperties) {
  const labels = { [label.cluster]: name };
  const service = { selector: labels, ports: [{ port: port.member }] };
  const serviceName = `${name}-members`;
  const headless = { ...service, clusterIP: "None", publishNotReadyAddresses: true };
  const template = { metadata: { labels }, spec: podSpec(name, image) };
  const spec = { replicas: 1, serviceName, selector: { matchLabels: labels }, template };
  return [
    {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name },
      data: { "hazelcast.yaml": config(name, serviceName, properties) },
    },
    { apiVersion: "v1", kind: "Service", metadata: { name }, spec: service },
    { apiVersion: "v1", kind: "Service", metadata: { name: serviceName }, spec: headless },
    { apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name }, spec },
  ];
}

function config(name: string, serviceName: string, properties: SharedProperties): string {
  const join = { "auto-detection": { enabled: false }, kubernetes: { enabled: true, "service-dns": serviceName } };
  return stringify({
    hazelcast: {
      "cluster-name": name,
      jet: { enabled: true, "resource-upload-enabled": true },
      network: { join, "rest-api": { enabled: true, "endpoint-groups": { HEALTH_CHECK: { enabled: true } } } },
      properties: { ...lowCpu.config?.properties, ...properties, "hazelcast.phone.home.enabled": "false" },
    },
  });
}

function podSpec(name: string, image: string) {
  const engine = {
    name: "engine",
    image,
    resources: memberResources,
    env: [
      { name: "HAZELCAST_CONFIG", value: "/config/hazelcast.yaml" },
      { name: "JAVA_OPTS", value: ["-XX:MaxRAMPercentage=60", ...(lowCpu.jvm?.options ?? [])].join(" ") },
    ],
    volumeMounts: [{ name: "config", mountPath: "/config" }],
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
  };
  return {
    containers: [engine],
    volumes: [{ name: "config", configMap: { name } }],
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    securityContext: { runAsNonRoot: true, runAsUser: 100, seccompProfile: { type: "RuntimeDefault" } },
  };
}
