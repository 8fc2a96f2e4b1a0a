import { describe, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import { parseTask } from "../../../../../../src/archive/job/arguments.ts";
import { parseStorageTask } from "../../../../../../src/archive/object-storage/arguments.ts";
import { backupCronJob } from "../../../../../../src/jetcluster/core/desired/archive/backup-cron-job.ts";
import { kubernetesSchedule } from "../../../../../../src/lib/cron.ts";
import { desiredContext } from "../desired-fixture.ts";

const source = {
  clusterName: "orders",
  mapStores: {},
  clusterId: "id-1",
  retainedNonce: "0123456789abcdef",
  retainedAt: "2026-01-01T00:00:00.000Z",
};

function buildCronJob(backup: NonNullable<JetClusterSpecInput["backup"]>, more: Partial<typeof source> = {}) {
  const spec = { losslessRestart: { mode: "Archive" as const }, backup };
  const { spec: made } = backupCronJob(desiredContext({ spec }), { ...source, ...more });
  const [container] = made?.jobTemplate.spec?.template.spec?.containers ?? [];
  return { ...made, args: container?.args ?? [] };
}

describe("the backup CronJob", () => {
  test("uses the schedule and its time zone, and forbids concurrent runs", () => {
    const made = buildCronJob({ schedule: "0 */6 * * *", timeZone: "Europe/Berlin" });
    expect(made).toMatchObject({ schedule: "0 0,6,12,18 * * *", timeZone: "Europe/Berlin" });
    expect(made).toMatchObject({ suspend: false, concurrencyPolicy: "Forbid" });
  });

  test("passes arguments that the archive program accepts", () => {
    const [kind, ...args] = buildCronJob({ keep: 12, bytesPerSecond: "20Mi" }).args;
    expect(kind).toBe("backup");
    expect(parseTask("backup", args)).toMatchObject({
      kind: "backup",
      directory: "/archive",
      keep: 12,
      bytesPerSecond: 20 * 2 ** 20,
      clusterId: "id-1",
      noted: source.retainedNonce,
      notedAt: Date.parse(source.retainedAt),
      membersOf: { name: "orders-members", port: 5701 },
      owner: { namespace: "shop", name: "orders" },
    });
  });

  test("uploads from a second container of the same pod, and mounts the credentials only there", () => {
    const s3 = {
      bucket: "backups",
      endpoint: "https://store",
      credentialsSecretRef: { name: "keys" },
      serviceAccountName: "up",
    };
    const spec = { losslessRestart: { mode: "Archive" as const }, backup: { keep: 3, to: { s3 } } };
    const pod = backupCronJob(desiredContext({ spec }), source).spec?.jobTemplate.spec?.template.spec;
    expect(pod?.serviceAccountName).toBe("up");
    const [copy] = pod?.initContainers ?? [];
    const [send] = pod?.containers ?? [];
    expect(copy).toMatchObject({ name: "archive", args: expect.arrayContaining(["backup"]) });
    expect(copy).not.toHaveProperty("readinessProbe");
    expect(copy?.volumeMounts?.map(({ name }) => name)).not.toContain("credentials");
    expect(send?.volumeMounts?.map(({ name }) => name)).toContain("credentials");
    expect(parseStorageTask(send?.args ?? [])).toMatchObject({
      kind: "upload",
      directory: "/archive/backups",
      retention: { keep: 3 },
      location: { bucket: "backups", prefix: "shop/orders/" },
      access: { endpoint: "https://store", credentials: "/etc/jet-operator/credentials" },
    });
  });

  test("applies the same retention, by count and by age, to the volume and the bucket", () => {
    const made = buildCronJob({ keep: 3, keepDays: 14, to: { s3: { bucket: "backups" } } });
    expect(parseStorageTask(made.args)).toMatchObject({
      retention: { keep: 3, days: 14, noted: source.retainedNonce },
    });
    const [, ...args] = made.jobTemplate?.spec?.template.spec?.initContainers?.[0]?.args ?? [];
    expect(parseTask("backup", args)).toMatchObject({ keep: 3, keepDays: 14 });
  });

  test("does not upload a cluster that has lost its state, because that would become the newest backup", () => {
    const spec = { losslessRestart: { mode: "Archive" as const }, backup: { to: { s3: { bucket: "backups" } } } };
    const lost = backupCronJob(desiredContext({ spec }), { ...source, clusterId: undefined });
    expect(JSON.stringify(lost)).not.toContain("s3://");
  });

  test("accepts a bucket URL and a prefix with slashes around it", () => {
    const { args } = buildCronJob({ to: { s3: { bucket: "s3://backups/", prefix: "/team/" } } });
    expect(parseStorageTask(args)).toMatchObject({
      location: { bucket: "backups", prefix: "team/" },
      specField: "spec.backup.to.s3",
    });
  });

  test("passes the bucket's environment variables and proxy to the upload container only", () => {
    const env = [
      { name: "HTTPS_PROXY", valueFrom: { secretKeyRef: { name: "proxy", key: "url" } } },
      { name: "NO_PROXY", value: ".svc" },
    ];
    const { args, jobTemplate } = buildCronJob({ to: { s3: { bucket: "backups", env } } });
    const pod = jobTemplate?.spec?.template.spec;
    expect(pod?.containers[0]?.env).toEqual(expect.arrayContaining(env));
    expect(pod?.initContainers?.[0]?.env).not.toContainEqual(env[0]);
    expect(parseStorageTask(args).access.envProxy).toBe(true);
    expect(parseStorageTask(buildCronJob({ to: { s3: { bucket: "backups" } } }).args).access.envProxy).toBe(false);
  });

  test("does not pass a rate limit that the archive program rejects", () => {
    const [, ...args] = buildCronJob({ bytesPerSecond: "10Gi" }).args;
    expect(parseTask("backup", args)).toHaveProperty("bytesPerSecond");
  });

  test("is suspended if there is no schedule or the cluster has no state to back up", () => {
    expect(buildCronJob({ schedule: "Never" }).suspend).toBe(true);
    const spec = { losslessRestart: { mode: "Archive" as const }, backup: { schedule: "0 * * * *" } };
    const lost = backupCronJob(desiredContext({ spec }), { ...source, clusterId: undefined });
    expect(lost.spec?.suspend).toBe(true);
  });
});

test.each([
  ["0 2 * * 6", "0 2 * * 6"],
  ["@daily", "@daily"],
  [" 0  2 ? * mon-wed", "0 2 * * 1,2,3"],
  ["30 22 * * FRI-MON", "30 22 * * 0,1,5,6"],
  ["0 0 1 JAN-MAR 7", "0 0 1 1,2,3 0"],
  ["*/20 5/6 * * *", "0,20,40 5,11,17,23 * * *"],
  // If both day fields are restricted, either one may match. A wildcard with a step of 1 does not count as a
  // restriction.
  ["0 0 */1 * MON", "0 0 * * 1"],
])("converts %s to the Kubernetes schedule %s", (given, expected) => expect(kubernetesSchedule(given)).toBe(expected));
