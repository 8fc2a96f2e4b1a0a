import type { Json } from "./jet-cluster-server.ts";

const automatic = (more: Json = {}): Json => ({
  autoscaling: { mode: "Automatic", maxReplicas: 5 },
  resources: { limits: { cpu: "1", memory: "1Gi" } },
  ...more,
});

const lacks = (field: string, more: Json) => ({
  at: "spec",
  message: `autoscaling.mode Automatic needs ${field}`,
  spec: automatic(more),
});

export const rejectedAutoscalingCases = [
  {
    at: "spec.autoscaling.maxReplicas",
    message: "autoscaling.maxReplicas must be odd",
    spec: { autoscaling: { maxReplicas: 6 } },
  },
  { at: "spec", message: "autoscaling.maxReplicas must be at least replicas", spec: automatic({ replicas: 7 }) },
  lacks("replicas", { replicas: 1 }),
  lacks("jobs.quorumRefresh", { jobs: { quorumRefresh: "Refuse" } }),
  lacks("version", { version: "5.2.5" }),
  lacks("version", { version: "4.5.4" }),
  lacks("resources.limits", { resources: {} }),
  lacks("resources.limits", { resources: { limits: { memory: "1Gi" } } }),
];

export const acceptedAutoscalingSpecs: readonly Json[] = [
  automatic(),
  automatic({ replicas: 0, version: "5.3.0" }),
  { replicas: 1, version: "4.5.4", autoscaling: { maxReplicas: 3 } },
];
