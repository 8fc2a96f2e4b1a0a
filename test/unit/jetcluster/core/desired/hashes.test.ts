import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../../../src/api/jetcluster/jet-cluster.ts";
import { podTemplate, templateHash } from "../../../../../src/jetcluster/core/desired/pod/pod-template.ts";
import { restartHash, specHash } from "../../../../../src/jetcluster/core/desired/spec-and-restart-hashes.ts";
import { canonicalJson, contentHash } from "../../../../../src/lib/hash.ts";
import { desiredContext } from "./desired-fixture.ts";

describe("contentHash", () => {
  test("does not depend on key order and survives a JSON round trip", async () => {
    const reversed = (value: unknown): unknown =>
      typeof value === "object" && value !== null && !Array.isArray(value)
        ? Object.fromEntries(
            Object.entries(value)
              .reverse()
              .map(([key, inner]) => [key, reversed(inner)]),
          )
        : value;
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        expect(contentHash(reversed(value))).toBe(contentHash(value));
        expect(contentHash(JSON.parse(JSON.stringify(value)))).toBe(contentHash(value));
      }),
    );
  });

  test("differs for different data", async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), fc.jsonValue(), (one, other) => {
        expect(contentHash(one) === contentHash(other)).toBe(canonicalJson(one) === canonicalJson(other));
      }),
    );
  });

  test("treats an undefined field as absent, and depends on the order of lists", () => {
    expect(contentHash({ a: undefined, b: 1 })).toBe(contentHash({ b: 1 }));
    expect(contentHash([1, 2])).not.toBe(contentHash([2, 1]));
  });
});

const base: JetClusterSpecInput = {};
/** Spec fields that affect the pods or the engine configuration. */
const podFields: [string, JetClusterSpecInput][] = [
  ["image", { image: { tag: "5.7.0-slim" } }],
  ["clusterName", { clusterName: "prod" }],
  ["backupCount", { backupCount: 2 }],
  ["config", { config: { hazelcast: { map: { a: {} } } } }],
  ["config.properties", { config: { properties: { "hazelcast.partition.count": "31" } } }],
  ["partition groups", { config: { hazelcast: { "partition-group": { enabled: true } } } }],
  ["jvm", { jvm: { options: ["-XX:+UseZGC"] } }],
  ["resources", { resources: { limits: { memory: "2Gi" } } }],
  ["scheduling", { scheduling: { nodeSelector: { a: "b" } } }],
  ["podMetadata", { podMetadata: { labels: { team: "x" } } }],
  ["env", { env: [{ name: "A", value: "b" }] }],
  ["imagePullSecrets", { imagePullSecrets: [{ name: "pull" }] }],
  ["podSecurityContext", { podSecurityContext: { runAsUser: 2000 } }],
  ["containerSecurityContext", { containerSecurityContext: { runAsUser: 2000 } }],
  ["engineMetricsPort", { monitoring: { engineMetricsPort: 9404 } }],
  ["resourceUpload", { resourceUpload: false }],
];
/** Spec fields that do not affect any pod. */
const nonPodFields: [string, JetClusterSpecInput][] = [
  ["replicas", { replicas: 7 }],
  ["suspend", { suspend: true }],
  ["jobs", { jobs: { resume: "Manual" } }],
  ["splitBrain", { splitBrain: { settleSeconds: 90 } }],
  ["deletion", { deletion: { timeoutSeconds: 60 } }],
  ["network", { network: { policy: "None" } }],
  ["service", { service: { type: "NodePort" } }],
  ["claim retention", { persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" } }],
  ["an explicit default", { backupCount: 1, jvm: { heapPercent: 60 } }],
];

describe("the spec and template hashes", () => {
  const at = (spec: JetClusterSpecInput) => desiredContext({ spec });

  test.each(podFields)("both change with %s", (_, spec) => {
    expect(specHash(at(spec))).not.toBe(specHash(at(base)));
    expect(templateHash(at(spec))).not.toBe(templateHash(at(base)));
  });

  test.each(nonPodFields)("do not change with %s", (_, spec) => {
    expect(specHash(at(spec))).toBe(specHash(at(base)));
    expect(templateHash(at(spec))).toBe(templateHash(at(base)));
  });

  test("both change with the engine version", () => {
    const older = desiredContext({ version: "5.5.0" });
    expect(specHash(older)).not.toBe(specHash(at(base)));
    expect(templateHash(older)).not.toBe(templateHash(at(base)));
  });

  test("do not change when Archive mode is switched on or off, because members are unaware of it", () => {
    const losslessRestart = { mode: "Archive" as const, archive: { storage: { size: "1Gi" } } };
    const archived = at({ ...base, losslessRestart });
    for (const hash of [specHash, restartHash, templateHash]) expect(hash(archived)).toBe(hash(at(base)));
  });

  test("both change with restart-at, so that the user can request a restart without changing the spec", () => {
    const context = at(base);
    const annotations = { "jet-operator.io/restart-at": "2026-01-01T00:00:00Z" };
    const { cluster } = context;
    const restartRequested = { ...context, cluster: { ...cluster, metadata: { ...cluster.metadata, annotations } } };
    expect(specHash(restartRequested)).not.toBe(specHash(context));
    expect(templateHash(restartRequested)).not.toBe(templateHash(context));
    expect(restartHash(restartRequested)).toBe(restartHash(context));
  });

  test.each<[string, boolean, JetClusterSpecInput]>([
    ["clusterName", true, { clusterName: "prod" }],
    ["backupCount", true, { backupCount: 2 }],
    ["the partition count", true, { config: { properties: { "hazelcast.partition.count": "31" } } }],
    ["another property", false, { config: { properties: { "hazelcast.logging.type": "none" } } }],
    ["jvm", false, { jvm: { heapPercent: 70 } }],
    ["image", false, { image: { tag: "5.7.0-slim" } }],
  ])("the restart hash changes with %s: %s", (_, changes, spec) => {
    expect(restartHash(at(spec)) !== restartHash(at(base))).toBe(changes);
  });

  test("the restart hash changes with the minor version but not with the patch version", () => {
    expect(restartHash(desiredContext({ version: "5.7.3" }))).toBe(restartHash(at(base)));
    expect(restartHash(desiredContext({ version: "5.6.0" }))).not.toBe(restartHash(at(base)));
  });

  test("other default images change only the template hash, so the new template stays pending", () => {
    const moved = desiredContext({
      images: { platform: "mirror/hz", platformEnterprise: "", jet: "", jetEnterprise: "" },
    });
    expect(specHash(moved)).toBe(specHash(at(base)));
    expect(templateHash(moved)).not.toBe(templateHash(at(base)));
  });

  test("do not change with client access, allowed evictions, the operator's namespace or the object's metadata", () => {
    const context = at(base);
    const { cluster } = context;
    const metadata = { ...cluster.metadata, resourceVersion: "99", generation: 9, labels: { a: "b" } };
    const moved = {
      ...context,
      clientAccess: "closed" as const,
      disruptionsAllowed: 0,
      operator: { namespace: "elsewhere", podLabels: { a: "b" } },
      cluster: { ...cluster, metadata },
    };
    expect(specHash(moved)).toBe(specHash(context));
    expect(templateHash(moved)).toBe(templateHash(context));
  });

  // These hashes were recorded from the first release, f63df2d. If they changed, its clusters would appear to have been
  // edited.
  test.each<[string, string, string, JetClusterSpecInput]>([
    ["nothing", "513f0f111e975e29188c", "e6f32157f4e6d88c5118", {}],
    [
      ...(["some of everything", "fbada6d4adb65242522c", "fa552fb80aba1bc28a07"] as const),
      { clusterName: "prod", backupCount: 2, jvm: { options: ["-XX:+UseZGC"] } },
    ],
    [
      ...(["groups that are refused today", "a4569cd1f27911946d55", "b369ae2db486c165fcd5"] as const),
      {
        config: {
          hazelcast: {
            "partition-group": { enabled: true, "group-type": "ZONE_AWARE" },
            map: { a: { "backup-count": 2 } },
          },
        },
      },
    ],
    [
      ...(["misspelt and empty keys", "d77f192ea5001753e7df", "0ecf7f92a5fbb152b3c8"] as const),
      {
        config: {
          hazelcast: {
            partitionGroup: { enabled: true },
            serialization: { "enable-compression": true },
            metrics: null,
          },
          properties: { "hazelcast.partition.count": "31" },
        },
      },
    ],
  ])("of a spec with %s match those of the first release", (_, expectedSpecHash, expectedRestartHash, spec) => {
    expect([specHash(at(spec)), restartHash(at(spec))]).toEqual([expectedSpecHash, expectedRestartHash]);
  });

  test("the pod template carries its own hash in an annotation", () => {
    const context = at(base);
    expect(podTemplate(context).metadata?.annotations?.["jet-operator.io/template-hash"]).toBe(templateHash(context));
  });
});
