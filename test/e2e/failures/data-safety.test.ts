import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { until } from "../../cluster/run.ts";
import { type UserShell, userShell } from "../../integration/cli/user-shell.ts";
import { naming } from "../../naming.ts";
import { cleanCluster, nextReader } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { waitForNewProgress } from "../support/jobs/counting-job.ts";
import {
  connectionTarget,
  podUids,
  smallSpec,
  waitForBlockerContaining,
  waitForWarnings,
} from "../support/jobs/job-cluster.ts";
import { type JobProgress, submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { newestEngine } from "../support/members/engines.ts";
import { condition, type TestedCluster } from "../support/members/jet-clusters.ts";
import { signalMembers } from "../support/members/member-processes.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

/** The status reports the safety that the cluster really has, and a refused edit blocks nothing else. */
const namespace = "jet-e2e-safety";
const content = { entries: 5_000, length: 20 };
const classes = (configMap: string) => ({ classPath: [{ name: "own", configMap: { name: configMap } }] });

let operator: Release;
let cluster: TestedCluster;
let shell: UserShell;
let client: EngineClient;
let progress: JobProgress;
let spec: JetClusterSpecInput = {
  ...smallSpec(newestEngine),
  ...classes("first"),
  replicas: 5,
  backupCount: 2,
  jobs: { quorumRefresh: "Refuse" },
};

function edit(more: JetClusterSpecInput): Promise<void> {
  spec = { ...spec, ...more };
  return cluster.apply(spec);
}

const why = () => shell.run(`kubectl jet why orders -n ${namespace} || true`);

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "safety", version: newestEngine });
  shell = userShell(clusterHost.kubeconfigPath);
  cluster = await cleanCluster(namespace, "orders");
  await cluster.kubectl("delete", "configmap", "first", "second", "--ignore-not-found");
  for (const name of ["first", "second"]) await cluster.kubectl("create", "configmap", name, "--from-literal=a=b");
  await edit({});
  await cluster.ready(5);
  await submitSampleJob(clusterHost, connectionTarget(cluster, newestEngine), {
    name: "count",
    keys: 10,
    protected: true,
  });
  client = await nextReader(undefined, connectionTarget(cluster, newestEngine));
  progress = await waitForCount(client, { count: 100, keys: 10, timeoutMillis: 120_000 });
});
beforeEach(() => onTestFailed(() => printState(cluster, operator)));
afterAll(async () => {
  shell?.end();
  await client?.stop();
  await cluster?.remove();
  await operator?.end();
});

test("a map with fewer partition backups than spec.backupCount is reported before it loses entries", async () => {
  await client.fill("orders", content);
  // An edit of the spec makes the operator query the members immediately.
  await edit({ splitBrain: { settleSeconds: 10 } });
  const named = await cluster.waitFor("the map", (now) =>
    /map orders/.test(condition(now, "MinorityLossSafe")?.message ?? ""),
  );
  expect(condition(named, "MinorityLossSafe")).toMatchObject({
    status: "False",
    reason: "DataHasFewerBackups",
    message: naming("map orders (1)", "spec.config.hazelcast.map.default.backup-count"),
  });
});

test("the loss of two members shows in STATUS and as a warning until it is acknowledged", async () => {
  expect(signalMembers((await cluster.pods()).slice(3), "SIGKILL")).toBe(true);
  await cluster.waitFor("the loss", (now) => condition(now, "Ready")?.reason === "StatePartlyLost");
  expect(await client.differing("orders", content)).toBeGreaterThan(0);
  expect(await cluster.kubectl("get", "jetcluster", "orders")).toContain("StatePartlyLost");
  expect(await waitForWarnings(cluster, "StatePartlyLost")).not.toEqual([]);
  const command = `kubectl jet accept orders acknowledge-loss -n ${namespace}`;
  const explained = await why();
  expect(explained).toContain(command);
  expect(explained).not.toContain("kubectl annotate");
  await shell.run(command);
  await cluster.waitFor("the acknowledgement", (now) => condition(now, "Ready")?.reason === "Ready");
});

test("after a scale-down, the quorum is the one that the protected job needs", async () => {
  await edit({ replicas: 3 });
  const now = await cluster.ready(3);
  expect(now.status?.quorum).toEqual({ base: 3, live: 3, needed: 3, neededBy: naming("job count") });
  expect(await cluster.kubectl("get", "jetcluster", "orders")).toContain("3 of 3, 3 needed");
  expect(await why()).toEqual(naming("Risk", "job count", "quorumRefresh"));
});

test("a refused scale-down blocks neither evictions nor a rolling update", async () => {
  await edit({ replicas: 1 });
  await waitForBlockerContaining(cluster, "cannot restart");
  const allowed = () => cluster.kubectl("get", "pdb", "orders", "-o", "jsonpath={.spec.maxUnavailable}");
  await until("evictions to be allowed", async () => (await allowed()) === "1" || undefined, { timeoutMillis: 60_000 });
  const before = await podUids(cluster);
  const guarded = { "split-brain-protection-ref": "guard" };
  const protection = { guard: { enabled: true, "minimum-cluster-size": 2 } };
  await edit({ config: { hazelcast: { "split-brain-protection": protection, map: { guarded } } } });
  await cluster.waitFor("the rollout", ({ status }) => status?.lastOperation?.kind === "Roll" && !status.operation);
  expect((await podUids(cluster)).filter((uid) => before.includes(uid))).toEqual([]);
  expect((await waitForBlockerContaining(cluster, "cannot restart")).check).toBe("JobsWouldStrand");
});

test("quorumRefresh: Automatic lowers the quorum of an idle cluster without restarting a member", async () => {
  const before = await podUids(cluster);
  await edit({ replicas: 3, jobs: { quorumRefresh: "Automatic" } });
  await cluster.waitFor("the lower quorum", ({ status }) => status?.quorum?.needed === 2 && !status.operation);
  expect((await cluster.ready(3)).status?.jobs).toMatchObject([{ protected: true, quorum: 2 }]);
  expect(await podUids(cluster)).toEqual(before);
  progress = await waitForNewProgress(client, progress);
});

test("a scale-down below the minimum of a data structure's protection is refused", async () => {
  await edit({ replicas: 1 });
  expect(await waitForBlockerContaining(cluster, "guard")).toMatchObject({ check: "BelowProtectionMinimum" });
  expect(await podUids(cluster)).toHaveLength(3);
});

test("a pod whose ConfigMap was pruned gets the new template although the maintenance window is closed", async () => {
  const schedule = `0 ${(new Date().getUTCHours() + 12) % 24} * * *`;
  await edit({
    replicas: 3,
    ...classes("second"),
    maintenanceWindows: [{ name: "later", schedule, durationSeconds: 3_600 }],
  });
  await cluster.waitFor("the window", (now) => condition(now, "Reconciling")?.reason === "WaitingForWindow");
  const before = await podUids(cluster);
  await cluster.kubectl("delete", "configmap", "first");
  await cluster.kubectl("delete", "pod", "orders-2");
  const advice = new Set<string | undefined>();
  await cluster.waitFor("the pod with the new template", ({ status }) => {
    for (const { command } of status?.blockedBy ?? []) advice.add(command);
    return status?.updatedMembers === 1 && status.readyMembers === 3;
  });
  expect([...advice].join()).not.toContain("create configmap");
  expect((await podUids(cluster)).slice(0, 2)).toEqual(before.slice(0, 2));
});
