import type { V1PersistentVolumeClaim } from "@kubernetes/client-node";
import { expect, test } from "vitest";
import { annotation } from "../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { ensurePvcs } from "../../../../../src/jetcluster/controller/apply/reconcile-pvcs.ts";
import type { DesiredContext } from "../../../../../src/jetcluster/core/desired/desired-state-inputs.ts";
import {
  type ClaimRecord,
  readStamp,
  toClaimRecord,
  writeStamp,
} from "../../../../../src/jetcluster/core/ledger/pvc-recovery-annotation.ts";
import type { ArchiveFacts } from "../../../../../src/jetcluster/core/model/archive/archive-pvc-and-job-types.ts";
import { archiveClaimFacts } from "../../../../../src/jetcluster/core/model/archive/read-archive-pvc-and-jobs.ts";
import type { KubeClient } from "../../../../../src/kube/client/client.ts";
import { ForbiddenError } from "../../../../../src/kube/errors.ts";
import { createRejectedWrites } from "../../../../../src/runtime/rejected-write-backoff.ts";
import { archiveMode, claim, savedArchive } from "../../core/archive-fixture.ts";
import { type Case, formedLedger, now, observe } from "../../core/observation-fixture.ts";

const { signal } = new AbortController();
const stamp = toClaimRecord(formedLedger(1), "orders");

/**
 * Reconciles a PVC of size `requested` against the spec's `size`. Returns the sizes that were sent, the number of
 * successful writes and the rejected objects.
 */
async function reconcileSize(requested: string, size: string, rejectWrite = false, hasRecord = true) {
  const spec = {
    licenseKeySecretRef: { name: "licence", key: "key" },
    losslessRestart: { mode: "HotRestart" as const, hotRestart: { storage: { size } } },
  };
  const observation = observe({ size: 1, spec, claims: [{ requested, ...(hasRecord && { stamp }) }] });
  const sizes: unknown[] = [];
  const client = {
    async apply(_: unknown, body: { spec?: { resources?: { requests?: { storage?: string } } } }) {
      sizes.push(body.spec?.resources?.requests?.storage);
      if (rejectWrite) throw new ForbiddenError("PATCH claim", 403, { message: "the storage class cannot resize" });
      return { kind: "PersistentVolumeClaim", metadata: { name: "data-orders-0" } };
    },
  } as unknown as KubeClient;
  const context = { cluster: observation.cluster, engine: observation.engine } as DesiredContext;
  const writes = createRejectedWrites(() => undefined).begin("children", { now, generation: 1 });
  const written = await ensurePvcs(client, context, observation, writes, signal);
  return { sizes, written: written.length, refused: writes.rejected().map(({ object }) => object) };
}

test("writes nothing when the API server has only normalized the size", async () => {
  expect(await reconcileSize("1536Mi", "1.5Gi")).toEqual({ sizes: [], written: 0, refused: [] });
});

test("requests a larger size", async () => {
  expect(await reconcileSize("10Gi", "20Gi")).toEqual({ sizes: ["20Gi"], written: 1, refused: [] });
});

test("does not request a smaller size, because the user may have expanded the PVC", async () => {
  expect(await reconcileSize("20Gi", "10Gi")).toEqual({ sizes: [], written: 0, refused: [] });
});

test("reports a storage class that cannot expand volumes, without failing the reconcile", async () => {
  const refused = ["PersistentVolumeClaim/data-orders-0"];
  expect(await reconcileSize("10Gi", "20Gi", true)).toEqual({ sizes: ["20Gi"], written: 0, refused });
});

test("writes a missing claim record independently of the resize", async () => {
  expect(await reconcileSize("10Gi", "20Gi", false, false)).toEqual({ sizes: ["10Gi"], written: 1, refused: [] });
});

/**
 * Reconciles the archive PVC. Returns, for each write, the record's cluster UID, its archive generation and the number
 * of owner references.
 */
async function writtenRecords(found: ClaimRecord, scenario: Case, more: Partial<ArchiveFacts["claim"]> = {}) {
  const observation = observe({
    archive: { claim: { ...claim, stamp: found, ...more }, work: undefined },
    ...scenario,
  });
  const written: unknown[] = [];
  const client = {
    async apply(
      _: unknown,
      { metadata }: { metadata: { annotations: Record<string, string>; ownerReferences?: unknown[] } },
    ) {
      const { uid, archive } = readStamp(metadata.annotations[annotation.stamp]).stamp!;
      written.push([uid, archive?.generation, metadata.ownerReferences?.length ?? 0]);
      return { kind: "PersistentVolumeClaim", metadata: { name: "orders-archive" } };
    },
  } as unknown as KubeClient;
  const context = { cluster: observation.cluster, engine: observation.engine } as DesiredContext;
  const writes = createRejectedWrites(() => undefined).begin("children", { now, generation: 1 });
  await ensurePvcs(client, context, observation, writes, signal);
  return written;
}

const stoppedRecord = toClaimRecord(
  formedLedger(3, { archive: savedArchive, stopped: { lossless: true, at: "" } }),
  "orders",
);
const { archive: _, stopped: __, ...empty } = stoppedRecord;
const archiving = { size: 3, spec: archiveMode };

test.each<[string, ClaimRecord, Case, unknown[]]>([
  ["of another cluster name stays", { ...stoppedRecord, uid: "old", clusterName: "other" }, archiving, []],
  ["of a predecessor that was stopped with it stays", { ...stoppedRecord, uid: "old" }, archiving, []],
  [
    "is adopted if this cluster was recreated from it",
    { ...stoppedRecord, uid: "old" },
    { ...archiving, ledger: formedLedger(3, { archive: savedArchive }) },
    [["cluster-uid", 4, 0]],
  ],
  [
    "without an archive is free",
    { ...empty, uid: "old", clusterName: "other" },
    archiving,
    [["cluster-uid", undefined, 0]],
  ],
  [
    "stays with this cluster, even after an interval in another mode",
    stoppedRecord,
    archiving,
    [["cluster-uid", undefined, 0]],
  ],
  [
    "is kept up to date in another mode",
    stoppedRecord,
    { size: 3, spec: {}, ledger: formedLedger(3, { archive: savedArchive }) },
    [["cluster-uid", 4, 0]],
  ],
])("a claim record %s", async (_, found, scenario, expected) => {
  expect(await writtenRecords(found, scenario)).toEqual(expected);
});

test("releases a PVC from a JetCluster that is deleted without a StatefulSet, and keeps its archive in the claim record", async () => {
  expect(await writtenRecords(stoppedRecord, { spec: archiveMode }, { deletedWithCluster: true })).toEqual([
    ["cluster-uid", 4, 0],
  ]);
});

test("writes the claim record before the owner reference, which an admission plugin may reject", async () => {
  const deleteWithCluster = {
    spec: { ...archiveMode, persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" as const } },
  };
  const scenario = { size: 3, ledger: formedLedger(3, { archive: savedArchive }), ...deleteWithCluster };
  expect(await writtenRecords({ ...stoppedRecord, uid: "old" }, scenario)).toEqual([["cluster-uid", 4, 0]]);
  const written = toClaimRecord(formedLedger(3, { archive: savedArchive }), "orders");
  expect(await writtenRecords(written, scenario)).toEqual([["cluster-uid", 4, 1]]);
});

test("does not rewrite an equal claim record, whatever the order of its fields", async () => {
  const unsaved = { at: "2026-01-01T12:00:00.000Z", jobs: ["orders (job-1)"] };
  const ledger = formedLedger(3, { archive: savedArchive, clusterId: "cluster-1", unsaved });
  const record = toClaimRecord(ledger, "orders");
  const read = readStamp(writeStamp(record)).stamp;
  const reordered = Object.fromEntries(Object.entries(record).reverse()) as ClaimRecord;
  expect(await writtenRecords(read ?? record, { ...archiving, ledger })).toEqual([]);
  expect(await writtenRecords(reordered, { ...archiving, ledger })).toEqual([]);
});

test.each([
  { holds: "no archive", found: empty, expected: undefined },
  { holds: "an archive from an earlier operator version", found: stoppedRecord, expected: true },
])("after a save, a PVC that held $holds has hasLegacyOwner $expected", async ({ found, expected }) => {
  let live: V1PersistentVolumeClaim = {
    metadata: { name: "orders-archive", annotations: { [annotation.stamp]: JSON.stringify(found) } },
  };
  const facts = () => archiveClaimFacts(live, "cluster-uid");
  const ledger = formedLedger(3, { archive: { ...savedArchive, generation: 5 } });
  const observation = observe({ ...archiving, ledger, archive: { claim: facts(), work: undefined } });
  const client = {
    async apply(_: unknown, patch: V1PersistentVolumeClaim) {
      live = patch;
      return patch;
    },
  } as unknown as KubeClient;
  const context = { cluster: observation.cluster, archiveHasLegacyOwner: facts()?.hasLegacyOwner } as DesiredContext;
  const writes = createRejectedWrites(() => undefined).begin("children", { now, generation: 1 });
  await ensurePvcs(client, context, observation, writes, signal);
  expect(facts()?.stamp?.archive?.generation).toBe(5);
  expect(facts()?.hasLegacyOwner).toBe(expected);
});

test("leaves a PVC alone that a newer operator has stamped", async () => {
  const facts = (text: string) =>
    archiveClaimFacts(
      { metadata: { name: "orders-archive", annotations: { [annotation.stamp]: text } } },
      "cluster-uid",
    );
  expect(await writtenRecords(empty, archiving, facts("damaged"))).toHaveLength(1);
  expect(await writtenRecords(empty, archiving, facts('{"v":99}'))).toEqual([]);
});
