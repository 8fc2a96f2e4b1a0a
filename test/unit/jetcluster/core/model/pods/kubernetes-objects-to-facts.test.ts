import type { V1PodCondition } from "@kubernetes/client-node";
import { expect, test } from "vitest";
import {
  engineContainerName,
  secretsContainerName,
} from "../../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { podFacts } from "../../../../../../src/jetcluster/core/model/pods/kubernetes-objects-to-facts.ts";
import { observe } from "../../observation-fixture.ts";

const crashing = { waiting: { reason: "CrashLoopBackOff" } };
const running = { running: {} };

test.each<[string, Record<string, object>, boolean]>([
  ["waits to be started again", { engine: crashing }, true],
  ["is being made", { engine: { waiting: { reason: "ContainerCreating" } } }, false],
  ["runs beside one that does not", { mesh: crashing, engine: running }, false],
])("decides from the engine container alone whether a member is down: it %s", (_, states, expected) => {
  const containerStatuses = Object.entries(states).map(([name, state]) => ({
    name,
    state,
    image: "",
    imageID: "",
    ready: false,
    restartCount: 3,
  }));
  const pod = { metadata: { name: "orders-0" }, status: { phase: "Running", containerStatuses } };
  expect(podFacts(observe().cluster, [pod])).toMatchObject([{ name: "orders-0", down: expected }]);
});

test.each<[string, object, boolean]>([
  ["the node stopped reporting", { status: "False" }, true],
  ["the kubelet reports an unmet readiness gate", { status: "False", reason: "ReadinessGatesNotReady" }, false],
])("detects a lost node from an unready pod whose containers are ready: %s", (_, ready, nodeLost) => {
  const conditions = [
    { type: "Ready", ...ready },
    { type: "ContainersReady", status: "True" },
  ] as V1PodCondition[];
  const pod = { metadata: { name: "orders-0" }, status: { phase: "Running", conditions } };
  expect(podFacts(observe().cluster, [pod])).toMatchObject([{ nodeLost }]);
});

test.each<[string, string | undefined]>([
  ["Running", "10.0.0.1"],
  ["Pending", undefined],
  ["Succeeded", undefined],
  ["Failed", undefined],
])(
  "a pod in phase %s has the address %s, because the IP of a terminated pod may belong to another pod by now",
  (phase, address) => {
    const pod = { metadata: { name: "orders-0" }, status: { phase, podIP: "10.0.0.1" } };
    expect(podFacts(observe().cluster, [pod])).toMatchObject([{ address }]);
  },
);

const killed = { terminated: { reason: "OOMKilled", exitCode: 137 } };
const refused = { terminated: { reason: "Error", exitCode: 1, message: "java.lang.Error: no\n\tat a.b(C.java:1)" } };

/** The number is the second at which the pod's readiness last changed. The running container started at second 20. */
test.each<[string, object, number | undefined, object]>([
  ["waits for its next start", { state: { waiting: { reason: "CrashLoopBackOff" } }, lastState: killed }, 10, {}],
  ["starts again", { state: { running: { startedAt: "2026-01-01T12:00:20Z" } }, lastState: killed }, 10, {}],
  [
    "was ready again since",
    { state: { running: { startedAt: "2026-01-01T12:00:20Z" } }, lastState: killed },
    50,
    { recovered: true },
  ],
  [
    "has just ended",
    { state: refused, lastState: killed },
    10,
    { exitCode: 1, reason: "Error", terminationMessage: "Error: no" },
  ],
])("reports the last termination of an engine container that %s", (_, states, changedAt, expected) => {
  const containerStatuses = [
    { name: "mesh", image: "", imageID: "", ready: true, restartCount: 9, lastState: refused },
    { name: "engine", image: "", imageID: "", ready: false, restartCount: 1, ...states },
  ];
  const conditions = [{ type: "Ready", status: "False", lastTransitionTime: `2026-01-01T12:00:${changedAt}Z` }];
  const pod = { metadata: { name: "orders-0" }, status: { phase: "Running", containerStatuses, conditions } };
  const ended = { reason: "OOMKilled", exitCode: 137, terminationMessage: undefined, recovered: false, ...expected };
  expect(podFacts(observe().cluster, [pod as never])).toMatchObject([{ ended }]);
});

test.each<[string, object, object, boolean]>([
  ["the kubelet reports one", {}, { resources: { limits: { memory: "1Gi" } } }, true],
  [
    "a LimitRange has set one",
    {
      "kubernetes.io/limit-ranger":
        "LimitRanger plugin set: cpu, memory request for container engine; memory limit for container engine",
    },
    {},
    true,
  ],
  [
    "a LimitRange has set that of another container",
    {
      "kubernetes.io/limit-ranger":
        "LimitRanger plugin set: memory request for container engine; memory limit for container mesh",
    },
    {},
    false,
  ],
  ["none is set", {}, { resources: { limits: { cpu: "1" } } }, false],
])("detects a memory limit that the spec does not set: %s", (_, annotations, more, limitedElsewhere) => {
  const engine = { name: "engine", image: "", imageID: "", ready: true, restartCount: 0, ...more };
  const pod = { metadata: { name: "orders-0", annotations }, status: { containerStatuses: [engine] } };
  expect(podFacts(observe().cluster, [pod as never])).toMatchObject([{ limitedElsewhere }]);
});

test.each([
  [["fd00::1", "10.0.0.1"], "10.0.0.1"],
  [["10.0.0.1", "fd00::1"], "10.0.0.1"],
  [["fd00::1"], "fd00::1"],
])("a member whose pod has the addresses %s is queried at %s", (addresses, address) => {
  const podIPs = addresses.map((ip) => ({ ip }));
  const pod = { metadata: { name: "orders-0" }, status: { phase: "Running", podIP: addresses[0] ?? "", podIPs } };
  expect(podFacts(observe().cluster, [pod])).toMatchObject([{ address }]);
});

test.each([
  ["containerStatuses", "proxy", "running", true],
  ["initContainerStatuses", "proxy", "running", true],
  ["initContainerStatuses", "setup", "terminated", undefined],
  ["containerStatuses", engineContainerName, "running", undefined],
  ["containerStatuses", secretsContainerName, "running", undefined],
])("in %s, %s that is %s counts as a sidecar: %s", (list, name, state, expected) => {
  const pod = {
    metadata: { name: "orders-0" },
    status: { phase: "Running", [list]: [{ name, state: { [state]: {} } }] },
  };
  expect(podFacts(observe().cluster, [pod])[0]?.hasSidecar).toBe(expected);
});
