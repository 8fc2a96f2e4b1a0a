import { expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../../../src/api/jetcluster/jet-cluster.ts";
import { label } from "../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { startFromCopy } from "../../../../../src/api/jetjob/start-from-copy.ts";
import { importJob } from "../../../../../src/jetjob/core/desired/import-job.ts";
import { taskOf } from "../../../../archive-tasks.ts";
import { desiredContext } from "../../../jetcluster/core/desired/desired-fixture.ts";
import { created, foundCopy } from "../job-fixture.ts";

const encrypted = (name: string): JetClusterSpecInput => ({
  losslessRestart: { archive: { encryption: { keySecretRef: { name, key: "key" } } } },
});

const halfRestored = [{ map: "totals", since: "2026-01-01T10:00:00Z", until: "2026-01-01T11:00:00Z" }];

function build(task: "import" | "load", fields: object, sourceSpec?: JetClusterSpecInput) {
  const source = startFromCopy.parse({ original: "Running", maps: [{ name: "totals" }], ...fields });
  const imported = {
    startFrom: "h",
    token: "1",
    source,
    snapshot: "fraud.copy.1",
    ...(task === "load" && { copy: foundCopy }),
  };
  const other = sourceSpec && desiredContext({ spec: sourceSpec }).cluster;
  const { spec } = importJob(
    { job: created.jetJob, cluster: desiredContext({ spec: encrypted("own-keys") }), clusterName: "orders" },
    { task, attempt: 4, imported, clusterId: "c1" },
    other && { cluster: { ...other, metadata: { ...other.metadata, name: "staging" } }, halfRestored },
  );
  const pod = spec!.template.spec!;
  return { pod, labels: spec!.template.metadata?.labels, task: taskOf(pod.containers[0]) };
}

test("reads a bucket with the named Secret and the keys of the JetJob's cluster, and mounts no volume", () => {
  const s3 = { bucket: "backups", prefix: "test/orders", credentialsSecretRef: { name: "reader" } };
  const { pod, task } = build("import", { s3, name: "latest" });
  expect(task).toMatchObject({
    ...{ kind: "import", writes: "State", job: "fraud", snapshot: "fraud.copy.1", reportKey: "uid/4" },
    place: { location: { bucket: "backups", prefix: "test/orders/" }, specField: "spec.startFrom.copy.s3" },
  });
  expect(task).not.toHaveProperty("name");
  expect(pod.volumes?.flatMap(({ secret }) => secret?.secretName ?? [])).toEqual(["reader", "own-keys"]);
  expect(pod.volumes?.filter((volume) => volume.persistentVolumeClaim)).toEqual([]);
});

test("reads another cluster's volume read-only, as its user and with its keys, but is not admitted to its members", () => {
  const sourceSpec = { ...encrypted("staging-keys"), podSecurityContext: { runAsUser: 1234, fsGroup: 1234 } };
  const { pod, task, labels } = build("load", { cluster: "staging", job: "other" }, sourceSpec);
  expect(task).toMatchObject({
    ...{ writes: "Maps", place: "/archive", job: "other", name: "7-0123456789abcdef", digest: foundCopy.digest },
    encryption: { secret: "staging-keys" },
    halfRestored,
  });
  expect(pod.volumes).toContainEqual({
    name: "archive",
    persistentVolumeClaim: { claimName: "staging-archive", readOnly: true },
  });
  expect(pod.securityContext).toMatchObject({ runAsUser: 1234, fsGroup: 1234 });
  expect(labels).not.toHaveProperty([label.archiveOf]);
});
