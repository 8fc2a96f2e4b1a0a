import type { V1PersistentVolumeClaim } from "@kubernetes/client-node";
import { expect, test } from "vitest";
import { annotation } from "../../../src/api/jetcluster/names.ts";
import { ensurePvcs } from "../../../src/jetcluster/controller/apply/pvcs.ts";
import { createRejectedWrites } from "../../../src/jetcluster/controller/rejected-writes.ts";
import type { DesiredContext } from "../../../src/jetcluster/core/desired/context.ts";
import { type ClaimRecord, parseClaimRecord, toClaimRecord } from "../../../src/jetcluster/core/ledger/claim-record.ts";
import type { ArchiveFacts } from "../../../src/jetcluster/core/model/archive/archive.ts";
import { archiveClaimFacts } from "../../../src/jetcluster/core/model/archive/kubernetes-objects.ts";
import type { KubeClient } from "../../../src/kube/client/client.ts";
import { ForbiddenError } from "../../../src/kube/errors.ts";
import { archiveMode, claim, saved } from "../core/archive-cases.ts";
import { type Case, formed, now, observe } from "../core/observation-fixture.ts";

const { signal } = new AbortController();
const stamp = toClaimRecord(formed(1), "orders");

/** The sizes that were sent for a claim of `requested`, and how many writes succeeded. */
async function sent(requested: string, size: string, refuse = false, stamped = true) {
  const spec = {
    licenseKeySecretRef: { name: "licence", key: "key" },
    losslessRestart: { mode: "HotRestart" as const, hotRestart: { storage: { size } } },
  };
  const observation = observe({ size: 1, spec, claims: [{ requested, ...(stamped && { stamp }) }] });
  const sizes: unknown[] = [];
  const client = {
    async apply(_: unknown, body: { spec?: { resources?: { requests?: { storage?: string } } } }) {
      sizes.push(body.spec?.resources?.requests?.storage);
      if (refuse) throw new ForbiddenError("PATCH claim", 403, { message: "the storage class cannot resize" });
      return { kind: "PersistentVolumeClaim", metadata: { name: "data-orders-0" } };
    },
  } as unknown as KubeClient;
  const context = { cluster: observation.cluster, engine: observation.engine } as DesiredContext;
  const writes = createRejectedWrites(() => undefined).begin("shop/orders", "children", { now, generation: 1 });
  const written = await ensurePvcs(client, context, observation, writes, signal);
  return { sizes, written: written.length, refused: writes.refused().map(({ object }) => object) };
}

test("a size that the API server wrote in other words is no difference: nothing is written at rest", async () => {
  expect(await sent("1536Mi", "1.5Gi")).toEqual({ sizes: [], written: 0, refused: [] });
});

test("a larger size is asked for", async () => {
  expect(await sent("10Gi", "20Gi")).toEqual({ sizes: ["20Gi"], written: 1, refused: [] });
});

test("a smaller one is not: the claim may have been enlarged by hand", async () => {
  expect(await sent("20Gi", "10Gi")).toEqual({ sizes: [], written: 0, refused: [] });
});

test("a storage class that cannot grow its volumes fails no pass, and is named", async () => {
  const refused = ["PersistentVolumeClaim/data-orders-0"];
  expect(await sent("10Gi", "20Gi", true)).toEqual({ sizes: ["20Gi"], written: 0, refused });
});

test("the stamp is written whatever becomes of the size", async () => {
  expect(await sent("10Gi", "20Gi", false, false)).toEqual({ sizes: ["10Gi"], written: 1, refused: [] });
});

/** What is written about the claim of archives: the uid that it is stamped with, and whose it is. */
async function stampedWith(found: ClaimRecord, about: Case, more: Partial<ArchiveFacts["claim"]> = {}) {
  const observation = observe({
    archive: { claim: { ...claim, stamp: found, ...more }, work: undefined },
    ...about,
  });
  const written: unknown[] = [];
  const client = {
    async apply(
      _: unknown,
      { metadata }: { metadata: { annotations: Record<string, string>; ownerReferences?: unknown[] } },
    ) {
      const { uid, archive } = JSON.parse(metadata.annotations[annotation.stamp] ?? "{}") as ClaimRecord;
      written.push([uid, archive?.generation, metadata.ownerReferences?.length ?? 0]);
      return { kind: "PersistentVolumeClaim", metadata: { name: "orders-archive" } };
    },
  } as unknown as KubeClient;
  const context = { cluster: observation.cluster, engine: observation.engine } as DesiredContext;
  const writes = createRejectedWrites(() => undefined).begin("shop/orders", "children", { now, generation: 1 });
  await ensurePvcs(client, context, observation, writes, signal);
  return written;
}

const before = toClaimRecord(formed(3, { archive: saved, stopped: { lossless: true, at: "" } }), "orders");
const { archive: _, stopped: __, ...empty } = before;
const archiving = { size: 3, spec: archiveMode };

test.each<[string, ClaimRecord, Case, unknown[]]>([
  ["of another cluster name stays", { ...before, uid: "old", clusterName: "other" }, archiving, []],
  ["of a predecessor that was stopped with it stays", { ...before, uid: "old" }, archiving, []],
  [
    "is taken over where this cluster came from it",
    { ...before, uid: "old" },
    { ...archiving, ledger: formed(3, { archive: saved }) },
    [["cluster-uid", 4, 0]],
  ],
  [
    "without an archive is free",
    { ...empty, uid: "old", clusterName: "other" },
    archiving,
    [["cluster-uid", undefined, 0]],
  ],
  ["of our own is ours, also when another mode came in between", before, archiving, [["cluster-uid", undefined, 0]]],
  [
    "and is kept true in another mode",
    before,
    { size: 3, spec: {}, ledger: formed(3, { archive: saved }) },
    [["cluster-uid", 4, 0]],
  ],
])("a stamp %s", async (_, found, about, expected) => {
  expect(await stampedWith(found, about)).toEqual(expected);
});

test("a claim is untied from a JetCluster that goes without a StatefulSet, and still says what is on it", async () => {
  expect(await stampedWith(before, { spec: archiveMode }, { tied: true })).toEqual([["cluster-uid", 4, 0]]);
});

test("the stamp is written before the owner, which an admission plugin may refuse", async () => {
  const tie = { spec: { ...archiveMode, persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" as const } } };
  const about = { size: 3, ledger: formed(3, { archive: saved }), ...tie };
  expect(await stampedWith({ ...before, uid: "old" }, about)).toEqual([["cluster-uid", 4, 0]]);
  const written = toClaimRecord(formed(3, { archive: saved }), "orders");
  expect(await stampedWith(written, about)).toEqual([["cluster-uid", 4, 1]]);
});

test("a stamp that says the same is not written again, whatever the order of its fields", async () => {
  const unsaved = { at: "2026-01-01T12:00:00.000Z", jobs: ["orders (job-1)"] };
  const ledger = formed(3, { archive: saved, clusterId: "cluster-1", unsaved });
  const made = toClaimRecord(ledger, "orders");
  const read = parseClaimRecord(JSON.stringify(made));
  const turned = Object.fromEntries(Object.entries(made).reverse()) as ClaimRecord;
  expect(await stampedWith(read ?? made, { ...archiving, ledger })).toEqual([]);
  expect(await stampedWith(turned, { ...archiving, ledger })).toEqual([]);
});

test.each([
  { holds: "no archive", found: empty, expected: undefined },
  { holds: "an archive from an earlier operator version", found: before, expected: true },
])("after a save, a PVC that held $holds has hasLegacyOwner $expected", async ({ found, expected }) => {
  let live: V1PersistentVolumeClaim = {
    metadata: { name: "orders-archive", annotations: { [annotation.stamp]: JSON.stringify(found) } },
  };
  const facts = () => archiveClaimFacts(live, "cluster-uid");
  const ledger = formed(3, { archive: { ...saved, generation: 5 } });
  const observation = observe({ ...archiving, ledger, archive: { claim: facts(), work: undefined } });
  const client = {
    async apply(_: unknown, patch: V1PersistentVolumeClaim) {
      live = patch;
      return patch;
    },
  } as unknown as KubeClient;
  const context = { cluster: observation.cluster, archiveHasLegacyOwner: facts()?.hasLegacyOwner } as DesiredContext;
  const writes = createRejectedWrites(() => undefined).begin("shop/orders", "children", { now, generation: 1 });
  await ensurePvcs(client, context, observation, writes, signal);
  expect(facts()?.stamp?.archive?.generation).toBe(5);
  expect(facts()?.hasLegacyOwner).toBe(expected);
});
