import { expect, test } from "vitest";
import type { JetCluster } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { findRisks } from "../../../../../../src/views/blockers-and-risks.ts";
import { naming } from "../../../../../naming.ts";
import { archiveMode, savedArchive } from "../../archive-fixture.ts";
import { at, backedUpCase, succeededBackups } from "../../backup-fixture.ts";
import { statusOf } from "../../jet-job-fixture.ts";
import { type Case, formedLedger, observe } from "../../observation-fixture.ts";

function encrypted(more = {}) {
  const encryption = { keySecretRef: { name: "orders-keys", key: "key-2" }, ...more };
  return { ...archiveMode, replicas: 3, losslessRestart: { mode: "Archive", archive: { encryption } } } as const;
}

const risks = (scenario: Case) =>
  findRisks({ status: statusOf(scenario) } as unknown as JetCluster).map(({ type }) => type);

test("warns about copies whose key was dropped, until a backup finds it again", () => {
  const [warned, cleared] = succeededBackups({ locked: { copies: 3, keys: ["key-1"] } }, {}).backups!;
  const withBackups = (...backups: NonNullable<typeof warned>[]) =>
    backedUpCase({
      spec: encrypted(),
      ledger: formedLedger(3, { archive: { ...savedArchive, at } }),
      archive: { ...succeededBackups(), backups: backups.map((each, endedAt) => ({ ...each, endedAt })) },
    });
  expect(statusOf(withBackups(warned!)).condition("BackedUp")).toMatchObject({
    status: "True",
    message: naming("orders-keys", "key-1", "3 earlier backups"),
  });
  expect(risks(withBackups(warned!))).toContain("BackedUp");
  expect(risks(withBackups(warned!, cleared!))).not.toContain("BackedUp");
});

function stoppedWithBucket(encryption: object, copy: object = {}): Case {
  return backedUpCase({
    size: 0,
    spec: { ...encrypted(encryption), suspend: true, backup: { to: { s3: { bucket: "backups" } } } },
    ledger: formedLedger(3, { archive: { ...savedArchive, ...copy }, stopped: { at, lossless: true } }),
    archive: succeededBackups(),
  });
}

test("says why a stopped cluster's plain archive stays off the bucket, and promises no upload", () => {
  const scenario = stoppedWithBucket({});
  const condition = statusOf(scenario).condition("BackedUp");
  expect(condition).toMatchObject({
    status: "Unknown",
    message: naming("before the encryption", "allowUnencrypted", "start the cluster and make a backup"),
  });
  expect(condition?.message).not.toContain("the operator has updated");
  expect(risks(scenario)).toContain("BackedUp");
});

test.each([
  ["a plain archive", {}, {}, false],
  ["a plain archive that the user has allowed", { allowUnencrypted: true }, {}, true],
  ["an encrypted archive", {}, { encryptedWith: "key-2" }, true],
])("decides whether to upload %s", (_, encryption, copy, isUploaded) => {
  const step = plan(observe(stoppedWithBucket(encryption, copy)));
  expect(step.kind === "effect" && step.effect.kind === "CreateArchiveJob", JSON.stringify(step)).toBe(isUploaded);
});
