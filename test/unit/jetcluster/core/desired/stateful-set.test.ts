import { describe, expect, test } from "vitest";
import { archivePvc } from "../../../../../src/jetcluster/core/desired/archive/archive-pvc.ts";
import { statefulSet } from "../../../../../src/jetcluster/core/desired/stateful-set.ts";
import { desiredContext, hotRestart, podVariants } from "./desired-fixture.ts";

const start = { replicas: 5, ledger: '{"v":1}' };

describe("the StatefulSet", () => {
  test("is created with its size, its ledger, and the spec and template hashes", () => {
    const { metadata, spec } = statefulSet(desiredContext(), start);
    expect(spec?.replicas).toBe(5);
    expect(metadata?.annotations?.["jet-operator.io/ledger"]).toBe('{"v":1}');
    expect(metadata?.annotations?.["jet-operator.io/spec-hash"]).toMatch(/^[0-9a-f]{20}$/);
    expect(metadata?.annotations?.["jet-operator.io/template-hash"]).toBe(
      spec?.template.metadata?.annotations?.["jet-operator.io/template-hash"],
    );
  });

  test.each(podVariants)(
    "of %s starts pods in parallel, never replaces them by itself and retains all PVCs",
    (_, context) => {
      expect(statefulSet(context, start).spec).toMatchObject({
        serviceName: "orders-members",
        podManagementPolicy: "Parallel",
        updateStrategy: { type: "OnDelete" },
        persistentVolumeClaimRetentionPolicy: { whenDeleted: "Retain", whenScaled: "Retain" },
        selector: { matchLabels: { "jet-operator.io/cluster": "orders" } },
      });
    },
  );

  test("omits the instance label from PVCs, because Argo CD would treat the ownerless PVCs as its own and delete them", () => {
    const archive = archivePvc(desiredContext({ spec: { losslessRestart: { mode: "Archive" } } }));
    const data = statefulSet(desiredContext({ spec: hotRestart }), start).spec?.volumeClaimTemplates?.[0];
    for (const claim of [archive, data]) {
      expect(claim?.metadata?.labels).toMatchObject({ "jet-operator.io/cluster": "orders" });
      expect(claim?.metadata?.labels).not.toHaveProperty(["app.kubernetes.io/instance"]);
    }
  });

  test("retains all PVCs even if the spec allows the operator to delete them", () => {
    const spec = {
      ...hotRestart,
      persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete", whenScaled: "Delete" } as const,
    };
    expect(statefulSet(desiredContext({ spec }), start).spec?.persistentVolumeClaimRetentionPolicy).toEqual({
      whenDeleted: "Retain",
      whenScaled: "Retain",
    });
  });

  test.each(podVariants)("of %s selects the pods of its own template", (_, context) => {
    const { selector, template } = statefulSet(context, start).spec ?? {};
    expect(template?.metadata?.labels).toMatchObject(selector?.matchLabels ?? { none: "" });
  });

  test("has a volume claim template only in HotRestart mode", () => {
    expect(statefulSet(desiredContext(), start).spec?.volumeClaimTemplates).toEqual([]);
    const [claim, ...others] =
      statefulSet(desiredContext({ spec: hotRestart }), start).spec?.volumeClaimTemplates ?? [];
    expect(others).toEqual([]);
    expect(claim?.metadata).toMatchObject({
      name: "data",
      labels: { "app.kubernetes.io/managed-by": "jet-operator", "jet-operator.io/cluster": "orders" },
    });
    expect(claim?.spec).toEqual({
      accessModes: ["ReadWriteOnce"],
      volumeMode: "Filesystem",
      storageClassName: "fast",
      resources: { requests: { storage: "10Gi" } },
    });
  });

  test("uses the default storage class if the spec names none", () => {
    const losslessRestart = { mode: "HotRestart", hotRestart: { storage: { size: 1073741824 } } } as const;
    const context = desiredContext({ spec: { ...hotRestart, losslessRestart } });
    const [claim] = statefulSet(context, start).spec?.volumeClaimTemplates ?? [];
    expect(claim?.spec).not.toHaveProperty("storageClassName");
    expect(claim?.spec?.resources).toEqual({ requests: { storage: "1073741824" } });
  });
});
