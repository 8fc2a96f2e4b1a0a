import { describe, expect, test } from "vitest";
import type { PersistentVolume, PersistentVolumeClaim } from "../../cluster/volumes.ts";
import { isReleased, pendingExpansion, quantityToBytes, volumeDirectory, volumeFor } from "../../cluster/volumes.ts";

interface PvcOptions {
  node?: string;
  storageClassName?: string;
  volumeName?: string;
  wanted?: string;
  capacity?: string;
}

function pvc(options: PvcOptions = {}): PersistentVolumeClaim {
  const { node, storageClassName = "standard", volumeName, wanted = "1Gi", capacity } = options;
  return {
    metadata: {
      name: "data-orders-0",
      namespace: "shop",
      uid: "u1",
      resourceVersion: "1",
      annotations: node === undefined ? {} : { "volume.kubernetes.io/selected-node": node },
    },
    spec: {
      storageClassName,
      ...(volumeName !== undefined && { volumeName }),
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: wanted } },
    },
    status: capacity === undefined ? { phase: "Pending" } : { phase: "Bound", capacity: { storage: capacity } },
  };
}

function volume(options: { phase?: string; by?: string; policy?: string; capacity?: string } = {}): PersistentVolume {
  const { phase = "Bound", by = "jet.local/directory", policy = "Delete", capacity = "1Gi" } = options;
  const annotations = { "pv.kubernetes.io/provisioned-by": by };
  return {
    metadata: { name: "pvc-u1", uid: "v1", resourceVersion: "1", annotations },
    spec: { capacity: { storage: capacity }, local: { path: "/etc" }, persistentVolumeReclaimPolicy: policy },
    status: { phase },
  };
}

describe("a volume is provisioned", () => {
  test("on the node that the scheduler selected, reserved for its PVC", () => {
    const provisioned = volumeFor(pvc({ node: "jet-node2", wanted: "2Gi" }), "/volumes");
    expect(provisioned?.spec.local.path).toBe("/volumes/pvc-u1");
    expect(provisioned?.spec.capacity.storage).toBe("2Gi");
    expect(provisioned?.spec.claimRef).toMatchObject({ namespace: "shop", name: "data-orders-0", uid: "u1" });
    expect(provisioned?.spec.nodeAffinity.required.nodeSelectorTerms[0]?.matchExpressions[0]?.values).toEqual([
      "jet-node2",
    ]);
  });

  test.each([
    ["no pod uses the PVC yet", pvc()],
    ["the PVC is bound", pvc({ node: "jet-node", volumeName: "pvc-u1" })],
    ["the PVC has another StorageClass", pvc({ node: "jet-node", storageClassName: "fast" })],
  ])("not when %s", (_, pendingPvc) => {
    expect(volumeFor(pendingPvc, "/volumes")).toBeUndefined();
  });
});

describe("a volume is deleted with its PVC", () => {
  test.each([
    ["its PVC was deleted", volume({ phase: "Released" }), true],
    ["it is in use", volume(), false],
    ["it is to be retained", volume({ phase: "Released", policy: "Retain" }), false],
    ["another provisioner created it", volume({ phase: "Released", by: "other" }), false],
  ])("when %s: %#", (_, candidate, released) => {
    expect(isReleased(candidate)).toBe(released);
  });

  test("and only the provisioner's own directory is removed, whatever path the volume specifies", () => {
    expect(volumeDirectory(volume(), "/volumes")).toBe("/volumes/pvc-u1");
  });
});

describe("PVC expansion", () => {
  test.each([
    ["the PVC requests more", pvc({ wanted: "2Gi", capacity: "1Gi" }), volume(), "2Gi"],
    ["only the volume was updated", pvc({ wanted: "2Gi", capacity: "1Gi" }), volume({ capacity: "2Gi" }), "2Gi"],
    ["both already have the requested size", pvc({ wanted: "1024Mi", capacity: "1Gi" }), volume(), undefined],
    ["the PVC is not bound", pvc({ wanted: "2Gi" }), volume(), undefined],
    [
      "the volume belongs to another provisioner",
      pvc({ wanted: "2Gi", capacity: "1Gi" }),
      volume({ by: "other" }),
      undefined,
    ],
  ])("%s", (_, requestingPvc, existingVolume, expected) => {
    expect(pendingExpansion(requestingPvc, existingVolume)).toBe(expected);
  });

  test("parses Kubernetes quantities and reports an invalid one", () => {
    expect(quantityToBytes("1Gi")).toBe(1_073_741_824);
    expect(quantityToBytes("1.5G")).toBe(1_500_000_000);
    expect(() => quantityToBytes("1Gb")).toThrow('volume size "1Gb"');
  });
});
