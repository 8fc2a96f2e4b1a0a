import { afterAll, beforeAll, expect, test } from "vitest";
import { clusterHost } from "../../cluster/cluster.ts";
import { until } from "../../cluster/run.ts";
import { type UserShell, userShell } from "../../integration/cli/user-shell.ts";
import { condition, disposableSpec, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

/**
 * Tests common problems of one JetCluster. For each problem, `kubectl jet why` suggests a command, and running that
 * command unchanged resolves it. The first five problems are in the manifest and its namespace from the start, and each
 * appears once the previous one is resolved.
 */
const namespace = "jet-e2e-why";
const version = "5.7.0";
const where = { namespace, name: "shop" };
const cluster = testedCluster(namespace, where.name);
const brokenSpec = {
  ...disposableSpec,
  replicas: 1,
  backupCount: 0,
  version,
  resources: { requests: { cpu: "50m", memory: "900Gi" }, limits: { memory: "900Gi" } },
  image: { tag: `${version}-typo`, pullPolicy: "Never" as const },
  env: [{ name: "GREETING", valueFrom: { secretKeyRef: { name: "greeting", key: "text" } } }],
  config: { hazelcast: { map: { stock: { eviction: { "eviction-policy": "LRU", "max-size-policy": "PER_NODEE" } } } } },
  losslessRestart: { archive: { storage: { size: "1Gi" } } },
};

let operator: Release | undefined;
let shell: UserShell;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "why", version });
  shell = userShell(clusterHost.kubeconfigPath);
  await cluster.remove();
  await cluster.kubectl("delete", "resourcequota/few", "secret/greeting", "--ignore-not-found");
  await cluster.kubectl("create", "quota", "few", "--hard=services=0");
  // Until the quota controller has processed the quota, the API server rejects every request with a different message.
  await cluster.kubectl("wait", "resourcequota", "few", "--for=jsonpath={.status.hard.services}=0", "--timeout=1m");
  await cluster.apply(brokenSpec);
});
afterAll(async () => {
  shell?.end();
  await cluster.remove();
  await operator?.end();
});

interface CommandInput {
  /** A sed expression that stands in for the user's edit in the editor that the command opens. */
  readonly edit?: string;
  /** The text to pass to the command's standard input. */
  readonly type?: string;
}

/** Waits for the problem, runs the suggested command, and waits until the problem is no longer reported. */
async function solve(check: string, seen: RegExp, { edit, type }: CommandInput = {}): Promise<void> {
  const command = await shell.commandFor(where, check, seen);
  await shell.run(type === undefined ? command : `echo '${type}' | ${command}`, edit);
  const isGone = async () => {
    const obstacles = await shell.why(namespace, where.name);
    return obstacles.some((each) => each.check === check && seen.test(each.observed)) ? undefined : true;
  };
  await until(`no ${check} with ${seen}`, isGone, { timeoutMillis: 300_000, everyMillis: 1_000 });
}

const patch = (spec: object) =>
  cluster.kubectl("patch", "jetcluster", where.name, "--type=merge", "-p", JSON.stringify({ spec }));

test("resolves a quota that does not allow a Service", () =>
  solve("ChildRefused", /exceeded quota: few/, { edit: "'s/services: .0./services: 9/'" }));

test("resolves a memory request that no node can satisfy", () =>
  solve("PodsNotReady", /Insufficient memory/, { edit: "s/900Gi/400Mi/" }));

test("resolves a missing image", () => solve("PodsNotReady", /ErrImageNeverPull/, { edit: "s/-typo//" }));

test("resolves a missing Secret", () => solve("PodsNotReady", /secret "greeting" not found/, { type: "text=hello" }));

test("resolves a misspelled engine setting", async () => {
  await solve("PodsNotReady", /PER_NODEE is not a valid enum value/, { edit: "s/PER_NODEE/PER_NODE/" });
  await cluster.ready(1);
  // The command would exit with code 3 if anything still blocked the cluster.
  await shell.run(`kubectl jet why shop -n ${namespace}`);
  expect(await shell.why(namespace, where.name)).toEqual([]);
});

test("resolves a forgotten pause, and shows the command in the text output too", async () => {
  await cluster.kubectl("annotate", "jetcluster", where.name, "jet-operator.io/paused=true");
  const command = await shell.commandFor(where, "Paused", /paused/);
  const output = await shell.run(`kubectl jet why shop -n ${namespace} || test $? = 3`);
  expect(output.split("\n")).toContainEqual(expect.stringMatching(new RegExp(`^  Run +${command}$`)));
  await solve("Paused", /paused/);
});

test("resolves a cluster state that a user changed and did not reset", async () => {
  await shell.run(`kubectl exec -n ${namespace} shop-0 -- hz-cluster-admin -c shop -o change-state -s frozen`);
  await solve("ForeignClusterState", /FROZEN/);
  expect((await cluster.ready(1)).status?.clusterState).toBe("ACTIVE");
});

test("resolves the loss of all members", async () => {
  await cluster.kubectl("delete", "pod", "shop-0", "--grace-period=0", "--force");
  await solve("StateLost", /all members were replaced/);
  expect(condition(await cluster.ready(1), "StateLost")?.status).toBe("False");
});

test("resolves a stop that would lose the jobs' state", async () => {
  await patch({ losslessRestart: { mode: "Disabled" }, backup: null, suspend: true });
  await solve("NotLossless", /losslessRestart\.mode is Disabled/);
  const { status } = await cluster.waitFor(
    "the cluster to be suspended",
    (now) => condition(now, "Suspended")?.status === "True",
  );
  expect(status?.archive?.generation).toBe(1);
});
