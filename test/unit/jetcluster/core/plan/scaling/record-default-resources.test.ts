import { describe, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import type { DefaultResources } from "../../../../../../src/jetcluster/core/ledger/ledger.ts";
import { openLedger } from "../../../../../../src/jetcluster/core/ledger/transitions.ts";
import { clusterContext } from "../../../../../../src/jetcluster/core/model/cluster-context.ts";
import { withDefaultResources } from "../../../../../../src/jetcluster/core/model/memory/default-resources.ts";
import type { Observation } from "../../../../../../src/jetcluster/core/model/observation.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { withDefaultResourcesRecorded } from "../../../../../../src/jetcluster/core/plan/scaling/record-default-resources.ts";
import { planEffect } from "../../../../../../src/jetcluster/core/plan/step/build-effect-step.ts";
import { savedArchive } from "../../archive-fixture.ts";
import { type Case, observe } from "../../observation-fixture.ts";

const both = { memory: "2Gi", cpu: "100m" };
const defaulted = { requests: both, limits: { memory: "2Gi" } };
const engine = (container: object) => ({ podTemplate: { spec: { containers: [{ name: "engine", ...container }] } } });

function recorded(scenario: Case, facts: Partial<Observation> = {}): DefaultResources | undefined {
  const spec = { deletion: { graceful: false }, ...scenario.spec };
  const step = plan({ ...observe({ ...scenario, spec }), ...facts });
  if (step.kind !== "effect" || !("ledger" in step.effect)) throw new Error(`no ledger in ${JSON.stringify(step)}`);
  return step.effect.ledger.defaultResources;
}

describe("a cluster that starts empty", () => {
  test.each<[string, JetClusterSpecInput, DefaultResources | undefined]>([
    ["nothing", {}, both],
    ["a memory limit", { resources: { limits: { memory: "8Gi" } } }, { cpu: "100m" }],
    ["a memory request", { resources: { requests: { memory: "8Gi" } } }, { cpu: "100m" }],
    ["a CPU limit", { resources: { limits: { cpu: "50m" } } }, { memory: "2Gi" }],
    ["limits of the whole pod", { podTemplate: { spec: { resources: { limits: both } } } }, undefined],
    ["an initial heap size", { jvm: { options: ["-Xms4g"] } }, { cpu: "100m" }],
    ["envFrom", engine({ envFrom: [{ configMapRef: { name: "jvm" } }] }), { cpu: "100m" }],
    ["its own image", { image: { repository: "example.com/engine" } }, { cpu: "100m" }],
  ])("and sets %s", (_, spec, expected) => {
    expect(recorded({ spec })).toEqual(expected);
  });

  test("leaves a resource to the LimitRange that names it", () => {
    expect(recorded({}, { limitedResources: ["memory"] })).toEqual({ cpu: "100m" });
  });
});

test.each([
  [{ bytes: 300e6, entries: 1e6 }, both],
  [{ bytes: 500e6, entries: 1 }, undefined],
  [{ bytes: 40e6, entries: 4e6 }, undefined],
  [{ bytes: 1, entries: 1, journalHeapBytes: 500e6 }, undefined],
])("a cluster that starts from a copy with %j gets %j", (size, expected) => {
  const ledger = {
    ...openLedger({ uid: "u", at: savedArchive.at, version: "5.7.0", size: 3 }),
    archive: { ...savedArchive, ...size },
  };
  const create = withDefaultResourcesRecorded((context) =>
    planEffect(context, { kind: "CreateStatefulSet", replicas: 0, ledger }, ""),
  );
  expect(create(clusterContext(observe({})))).toHaveProperty("effect.ledger", {
    ...ledger,
    defaultResources: expected,
  });
});

describe("an existing cluster", () => {
  const lost = { kind: "absent" } as const;
  const quorum = { base: 3, needed: 2, live: 0 };

  test.each<[string, Case]>([
    ["ledger", { size: 3, ledger: lost }],
    ["StatefulSet", { status: { replicas: 3, quorum } }],
    ["StatefulSet and status", { pods: [0, 1, 2] }],
  ])("gets no defaults when it loses its %s", (_, scenario) => {
    expect(recorded(scenario)).toBeUndefined();
  });

  test.each<[string, Case]>([
    ["ledger", { size: 3, ledger: lost, statefulSet: { resources: defaulted } }],
    ["StatefulSet", { status: { replicas: 3, quorum, inEffect: { resources: defaulted } } }],
  ])("keeps its defaults when it loses its %s", (_, scenario) => {
    expect(recorded(scenario)).toEqual(both);
  });
});

test.each<[string, JetClusterSpecInput, object]>([
  ["nothing", {}, defaulted],
  [
    "a CPU limit",
    { resources: { limits: { cpu: "1" } } },
    { requests: { memory: "2Gi" }, limits: { cpu: "1", memory: "2Gi" } },
  ],
  [
    "a memory limit",
    { resources: { limits: { memory: "1Gi" } } },
    { requests: { cpu: "100m" }, limits: { memory: "1Gi" } },
  ],
  ["an initial heap size", { jvm: { options: ["-Xms4g"] } }, { requests: { cpu: "100m" } }],
])("the resources in effect after an edit that sets %s", (_, spec, expected) => {
  const { cluster } = observe({ spec });
  const resolved = withDefaultResources(cluster, both);
  expect(resolved.spec.resources).toEqual(expected);
  expect(withDefaultResources(cluster, both).spec).toBe(resolved.spec);
  expect(withDefaultResources(resolved, both)).toBe(resolved);
});
