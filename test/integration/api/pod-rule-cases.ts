/** Specs that exercise the CRD's validation rules for `podTemplate`, `classPath`, `zoneAware` and `externalAccess`. */

import { ownedEngineFields, ownedPodFields } from "../../../src/api/jetcluster/spec/pod-template.ts";
import type { Json } from "./jet-cluster-server.ts";
import type { RejectedCase } from "./rule-cases.ts";

const pod = (spec: Json) => ({ podTemplate: { spec } });
const engine = (more: Json) => pod({ containers: [{ name: "engine", ...more }] });
const withMountAt = (mountPath: string) => engine({ volumeMounts: [{ name: "own", mountPath }] });
const atPod = "spec.podTemplate.spec";
const atContainer = "spec.podTemplate.spec.containers[]";
const sampleFor = ([schema]: (typeof ownedPodFields)[string]) =>
  ["x", true, 1, [], {}].find((value) => schema.safeParse(value).success);
const download = { name: "driver", url: "https://example.com/driver.jar", sha256: "ab".repeat(32) };

export const rejectedPodCases: readonly RejectedCase[] = [
  ...Object.entries(ownedPodFields).map(([field, owned]) => ({
    at: atPod,
    message: `podTemplate.spec.${field} belongs`,
    spec: pod({ [field]: sampleFor(owned) }),
  })),
  ...Object.entries(ownedEngineFields).map(([field, owned]) => ({
    at: atContainer,
    message: `${field} of the container engine`,
    spec: engine({ [field]: sampleFor(owned) }),
  })),
  ...["startupProbe", "livenessProbe", "readinessProbe"].map((field) => ({
    at: atContainer,
    message: `${field} of the container engine`,
    spec: engine({ [field]: { exec: { command: ["true"] } } }),
  })),
  ...["containers", "initContainers", "volumes"].map((list) => ({
    at: `${atPod}.${list}[]`,
    message: "names that begin with jet-operator-",
    spec: pod({ [list]: [{ name: "jet-operator-secrets", image: "x" }] }),
  })),
  ...[
    "/",
    "/etc",
    "/tmp/",
    "/etc/hazelcast/hazelcast.yaml",
    "/var/hazelcast",
    "/opt/hazelcast/lib",
    "/opt/hazelcast-jet",
    "/opt/jet-operator/x",
  ].map((path) => ({
    at: atContainer,
    message: ` at ${path}:`,
    spec: withMountAt(path),
  })),
  { at: atContainer, message: "a mount would hide", spec: withMountAt("/opt") },
  { at: atContainer, message: "a sidecar needs an image", spec: pod({ containers: [{ name: "hazelcast" }] }) },
  { at: `${atContainer}.ports[]`, message: "port 5701", spec: engine({ ports: [{ containerPort: 5701 }] }) },
  {
    at: `${atContainer}.ports[]`,
    message: "port 5701",
    spec: engine({ ports: [{ name: "metrics", containerPort: 9 }] }),
  },
  {
    at: `${atPod}.initContainers[]`,
    message: "engine is the name",
    spec: pod({ initContainers: [{ name: "engine", image: "x" }] }),
  },
  { at: `${atPod}.volumes[]`, message: "the volumes config", spec: pod({ volumes: [{ name: "config" }] }) },
  ...["labels", "annotations"].map((kind) => ({
    at: `spec.podTemplate.metadata.${kind}`,
    message: `podTemplate.metadata.${kind}: keys below`,
    spec: { podTemplate: { metadata: { [kind]: { "jet-operator.io/cluster": "x" } } } },
  })),
  { at: "spec.classPath[]", message: "exactly one of image", spec: { classPath: [{ name: "none" }] } },
  {
    at: "spec.classPath[]",
    message: "exactly one of image",
    spec: { classPath: [{ ...download, configMap: { name: "x" } }] },
  },
  {
    at: "spec.classPath[]",
    message: "sha256 must be given",
    spec: { classPath: [{ ...download, sha256: undefined }] },
  },
  {
    at: "spec",
    message: "zoneAware groups members",
    spec: { zoneAware: true, config: { hazelcast: { "partition-group": { enabled: false } } } },
  },
  {
    at: "spec.externalAccess",
    message: "nodeAddress requires",
    spec: { externalAccess: { type: "LoadBalancer", nodeAddress: "ExternalIP" } },
  },
];

export const acceptedPodSpecs: readonly Json[] = [
  ...[
    "/etc/kafka",
    "/tmp/spill",
    "/opt/hazelcast/bin/user-lib",
    "/opt/hazelcast/config/log4j2.properties",
    "/home/x/.aws",
  ].map(withMountAt),
  engine({ livenessProbe: { failureThreshold: 30 }, envFrom: [{ secretRef: { name: "x" } }] }),
  pod({ containers: [{ name: "logs", image: "x", args: ["-f"], volumeMounts: [{ name: "tmp", mountPath: "/tmp" }] }] }),
  pod({ schedulerName: "other", hostAliases: [{ ip: "192.0.2.1", hostnames: ["db"] }], dnsPolicy: "ClusterFirst" }),
  { classPath: [download], zoneAware: true, externalAccess: { type: "NodePort" } },
];
