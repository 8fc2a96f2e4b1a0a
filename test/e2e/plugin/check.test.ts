/**
 * Runs `kubectl jet check` on examples/production.yaml, reduced to one small member. The items that need five members
 * in three zones are in failures/example-claims.test.ts. Each test depends on the one before.
 */
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { nodeProcesses } from "../../cluster/holder.ts";
import { nodePlans } from "../../cluster/paths.ts";
import { standardClass } from "../../cluster/volumes.ts";
import { type UserShell, userShell } from "../../integration/cli/user-shell.ts";
import { read } from "../../unit/docs/pages.ts";
import { createSecrets, startBucket, type TestedBucket } from "../support/archive/bucket.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { uploadVersionedJar, versionedSpec } from "../support/jobs/versioned-job.ts";
import { newestEngine } from "../support/members/engines.ts";
import { condition, disposableSpec, testedCluster } from "../support/members/jet-clusters.ts";
import { documentedCommands } from "../support/operator/documented-commands.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const namespace = "jet-e2e-check";
const cluster = testedCluster(namespace, "payments");
const job = testedJob(cluster, "settlement", () => operator);
const [clusterSpec, jobSpec] = parseAllDocuments(read("examples/production.yaml")).map((each) => each.toJS().spec);

let operator: Release | undefined;
let bucket: TestedBucket;
let shell: UserShell;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "check", version: newestEngine });
  shell = userShell(clusterHost.kubeconfigPath);
  bucket = await startBucket();
  await createSecrets(cluster);
  await cluster.apply({
    ...clusterSpec,
    ...{ replicas: 1, backupCount: 0, zoneAware: false },
    resources: { requests: { cpu: "50m", memory: "600Mi" }, limits: { memory: "600Mi" } },
    losslessRestart: { archive: { storage: { size: "1Gi" } } },
    backup: { ...clusterSpec.backup, to: { s3: bucket.s3() } },
  });
  await uploadVersionedJar(cluster, newestEngine);
  await job.apply({ ...jobSpec, jar: versionedSpec(job.name, { version: "v1" }).jar });
  await cluster.ready(1);
});
afterAll(async () => {
  shell?.end();
  await cluster.kubectl(
    "patch",
    "jetcluster",
    cluster.name,
    "--type=merge",
    "-p",
    JSON.stringify({ spec: disposableSpec }),
  );
  await cluster.remove();
  await clusterHost.kubectl(["delete", "storageclass", "broken", "fast", "--ignore-not-found"]);
  await bucket?.[Symbol.asyncDispose]();
  await operator?.end();
});

const runLine = (line: string) => shell.run(`${line} -n ${namespace}; echo "exit code $?"`);
const plugin = (command: string) => runLine(`kubectl jet ${command}`);

test("finds the port open while the network plugin does not enforce NetworkPolicies", async () => {
  await nodeProcesses(nodePlans[0]).stop("network-policies");
  onTestFinished(() => up({}, console.log));
  const printed = await plugin("check payments --skip=image");
  expect(printed).toMatch(/^network\tFailed\t.*payments-0.*does not enforce the cluster's NetworkPolicy/m);
  expect(printed).toMatch(/^backups\tFailed\t.*kubectl jet backup create payments/m);
  expect(printed).toContain("exit code 3");
});

test("passes with enforcement, a running JetJob and a first backup, and leaves no pod behind", async () => {
  await job.ready();
  const lines = documentedCommands("docs/guide/production.md").flatMap(({ code }) => code.trim().split("\n"));
  const [backUp = "", check, ...others] = lines;
  expect(others).toEqual([]);
  expect(await runLine(backUp)).toContain("exit code 0");
  await cluster.waitFor("the backup", ({ status }) => status?.backupInBucket !== undefined);
  const printed = await runLine(`${check} --skip=image,operator,members,zones`);
  expect(printed).toMatch(/^network\tPassed\t.*payments-0/m);
  expect(printed).toContain("exit code 0");
  await expect
    .poll(() => cluster.kubectl("get", "pods", "-o=name"), { timeout: 60_000, interval: 1_000 })
    .not.toContain("-check-");
});

/** Creates a StorageClass, sets it in the spec, and returns the commands that the status then gives. */
async function changeStorageClass(name: string, provisioner: string): Promise<string> {
  const storageClass = { ...standardClass, metadata: { name }, provisioner };
  await cluster.api.request("POST", "/apis/storage.k8s.io/v1/storageclasses", storageClass);
  const spec = { losslessRestart: { archive: { storage: { storageClassName: name } } } };
  await cluster.kubectl("patch", "jetcluster", cluster.name, "--type=merge", "-p", JSON.stringify({ spec }));
  const steps = async () => condition(await cluster.read(), "LosslessReady")?.message.split("To replace it: ")[1] ?? "";
  await expect.poll(steps, { timeout: 120_000 }).toContain(name);
  return await steps();
}

test("the printed steps replace the archive PVC only if the new StorageClass works, and only once", async () => {
  const classes = () => cluster.kubectl("get", "pvc", "-o=jsonpath={.items[*].spec.storageClassName}");
  const doomed = await changeStorageClass("broken", "example.com/absent");
  expect(await shell.run(`${doomed.replace(" &&", " --timeout=10s &&")} || true`)).toContain("Do not delete");
  await expect.poll(classes, { timeout: 60_000, interval: 1_000 }).toBe("standard");
  const steps = await changeStorageClass("fast", standardClass.provisioner);
  expect(await shell.run(steps)).toMatch(/^storage-class\tPassed/m);
  await expect.poll(classes, { timeout: 120_000, interval: 1_000 }).toBe("fast");
  expect(await plugin("backup create payments")).toContain("exit code 0");
  expect(await shell.run(`${steps} || true`)).toContain("Do not delete");
});

test("stop --wait and start --wait return when the operator has finished", async () => {
  expect(await plugin("stop jetjob settlement --wait")).toContain("exit code 0");
  expect((await job.read()).status?.jobStatus).toBe("SUSPENDED");
  expect(await plugin("start jetjob settlement --wait")).toContain("exit code 0");
  expect((await job.read()).status?.jobStatus).toBe("RUNNING");
  expect(await plugin("stop payments --wait")).toContain("exit code 0");
  expect(await cluster.pods()).toEqual([]);
});
