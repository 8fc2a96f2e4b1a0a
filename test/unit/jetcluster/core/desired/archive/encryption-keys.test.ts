import { expect, test } from "vitest";
import { withTask } from "../../../../../../src/cli/backup/helper-kubernetes-job.ts";
import { jobFromBackupPod } from "../../../../../../src/cli/backup/job-from-backup-pod.ts";
import { partialRestoreJob } from "../../../../../../src/cli/backup/partial-restore-job.ts";
import { type ArchiveAttempt, archiveJob } from "../../../../../../src/jetcluster/core/desired/archive/archive-job.ts";
import { backupCronJob } from "../../../../../../src/jetcluster/core/desired/archive/backup-cron-job.ts";
import { taskOf } from "../../../../../archive-tasks.ts";
import { desiredContext } from "../desired-fixture.ts";
import { attempts, backupSource, helperKinds, helperPod, withAllHelpers } from "../helper-pod-fixture.ts";

const withEncryption = (more = {}) => {
  const encryption = { keySecretRef: { name: "orders-keys", key: "key-1" }, ...more };
  return desiredContext({ spec: { ...withAllHelpers, losslessRestart: { archive: { encryption } } } });
};
const context = withEncryption();
const encryption = { directory: "/etc/jet-operator/encryption-keys", secret: "orders-keys", key: "key-1" };
const mount = { name: "encryption-keys", mountPath: encryption.directory, readOnly: true };
const volume = { name: mount.name, secret: { secretName: "orders-keys", defaultMode: 0o440, optional: true } };

const {
  run,
  task: { nonce },
} = attempts.save;
const before = "2026-01-01T00:00:00Z";
const tasks: ArchiveAttempt["task"][] = [
  ...Object.values(attempts).map(({ task }) => task),
  { ...attempts.save.task, kind: "backup" },
  { kind: "migrate", nonce, address: "source", clusterName: "dev" },
  { kind: "search", noted: nonce, before },
  { kind: "search-newer", writers: [] },
];

test.each(tasks)("a task of kind $kind gets the keys and the recorded digests", (task) => {
  const recorded = ["ab".repeat(32)];
  const pod = archiveJob(context, { run, task, recorded }).spec!.template.spec!;
  expect(taskOf(pod.containers[0])).toMatchObject({ encryption: { ...encryption, recorded } });
  expect(pod.containers[0]!.volumeMounts).toContainEqual(mount);
  expect(pod.volumes).toContainEqual(volume);
});

test("a scheduled backup gets the keys, and the upload of a stop only the order to refuse plain copies", () => {
  const backup = helperPod(context, "backup").spec!;
  for (const container of [...backup.initContainers!, ...backup.containers]) {
    expect(taskOf(container)).toMatchObject({ encryption });
    expect(container.volumeMounts).toContainEqual(mount);
  }
  const catchUp = archiveJob(context, { run, task: { kind: "catch-up", nonce } }).spec!.template.spec!;
  for (const { containers } of [backup, catchUp]) expect(taskOf(containers[0])).toMatchObject({ onlyEncrypted: true });
  expect(catchUp.containers[0]!.volumeMounts).not.toContainEqual(mount);
  const allowing = helperPod(withEncryption({ allowUnencrypted: true }), "backup").spec!;
  expect(taskOf(allowing.containers[0])).not.toHaveProperty("onlyEncrypted");
});

test("the plugin restores one map with the keys, and lists copies without them", () => {
  const cronJob = withTask(backupCronJob(context, backupSource));
  const copy = { source: "bucket", kind: "backup", number: 7, nonce, digest: "ab".repeat(32) } as const;
  const part = { kind: "map", name: "stock", as: "stock" } as const;
  const pod = partialRestoreJob(context.cluster, cronJob, copy, part)!.spec!.template.spec!;
  expect(taskOf(pod.containers[0])).toMatchObject({ encryption });
  expect(pod.containers[0]!.volumeMounts).toContainEqual(mount);
  expect(pod.volumes).toContainEqual(volume);
  const listing = { name: "volume", task: { kind: "inventory", place: "/archive" } } as const;
  expect(JSON.stringify(jobFromBackupPod(context.cluster, cronJob, [listing], 60))).not.toContain("encryption");
});

test.each(helperKinds)("the %s pod of another cluster has no trace of encryption", (kind) => {
  expect(JSON.stringify(helperPod(desiredContext({ spec: withAllHelpers }), kind))).not.toMatch(/encrypt/i);
});
