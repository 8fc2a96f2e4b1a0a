import { afterAll, afterEach, beforeAll, test } from "vitest";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { port } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { healNetwork, splitNetwork } from "../../cluster/network-split.ts";
import { until } from "../../cluster/run.ts";
import { submitSampleJob } from "../support/jobs/sample-job.ts";
import { importEngineImage, testedEngines } from "../support/members/engines.ts";
import { condition, disposableSpec, type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { signalMembers } from "../support/members/member-processes.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

/**
 * Tests that no condition keeps reporting a healthy state during a failure. It checks on one real cluster what
 * test/sim/conditions.test.ts checks with seeded failures in the simulation. Each test leaves the cluster Ready for the
 * next one.
 */
const namespace = "jet-e2e-conditions";
const version = testedEngines[0]!;
const fastFailureDetection = {
  "hazelcast.heartbeat.interval.seconds": "1",
  "hazelcast.max.no.heartbeat.seconds": "15",
  "hazelcast.mastership.claim.timeout.seconds": "15",
  "hazelcast.merge.first.run.delay.seconds": "10",
  "hazelcast.merge.next.run.delay.seconds": "5",
};
const spec = {
  ...disposableSpec,
  replicas: 3,
  version,
  backupCount: 1,
  resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "400Mi" } },
  losslessRestart: { mode: "Disabled" as const },
  // A job is submitted from a pod that a NetworkPolicy would not admit.
  network: { policy: "None" as const },
  config: { properties: fastFailureDetection },
};
/** Covers the one-minute poll interval for idle members, plus the time that a poll takes on a busy machine. */
const detectionMillis = 120_000;

let operator: Release | undefined;
let failed = false;
const cluster: TestedCluster = testedCluster(namespace, "torn");

beforeAll(async () => {
  await up({}, console.log);
  await healNetwork();
  await importEngineImage(version);
  operator = await installOperator({ name: "conditions", watches: [namespace] });
  await cluster.remove();
  await cluster.apply(spec);
  await cluster.ready(3);
});
afterEach(({ task }) => {
  failed ||= task.result?.state === "fail";
});
afterAll(async () => {
  if (failed) console.error((await operator?.log())?.split("\n").slice(-60).join("\n"));
  await healNetwork();
  await cluster.remove();
  await operator?.end();
});

const healthyStatuses = { StateLost: "False" } as const;
const isHealthy = (seen: JetCluster, type: string) =>
  condition(seen, type)?.status ===
  (type in healthyStatuses ? healthyStatuses[type as keyof typeof healthyStatuses] : "True");

/**
 * Waits until each of these conditions has reported an unhealthy state, not necessarily at the same time. An absent
 * condition does not count.
 */
async function waitForUnhealthy(...types: readonly string[]): Promise<void> {
  const left = new Set(types);
  await cluster.waitFor(
    `${types.join(", ")} to report the fault`,
    (seen) => {
      for (const type of left) if (condition(seen, type) && !isHealthy(seen, type)) left.delete(type);
      return left.size === 0;
    },
    detectionMillis,
  );
}

const allHealthy = (seen: JetCluster) =>
  ["Ready", "SingleView", "PartitionsSafe", "QuorumMet", "StateLost"].every((type) => isHealthy(seen, type));

async function waitForHealthy(): Promise<void> {
  await cluster.ready(3);
  await cluster.waitFor("all conditions to be healthy", allHealthy);
}

/**
 * Runs the acknowledge-loss command from the condition's message, as a user would paste it. It waits until the loss is
 * certain, because the acknowledgment of a possible loss does not cover the partitions that turn out to be lost.
 */
async function acknowledgeLoss(): Promise<void> {
  const command = /kubectl (annotate [^;]*?acknowledge-loss[\d/]*)/;
  const offersCommand = (seen: JetCluster) => {
    const { status, message = "" } = condition(seen, "StateLost") ?? {};
    return status === "True" && command.test(message);
  };
  const lossMessage =
    condition(await cluster.waitFor("the remedy in the StateLost condition", offersCommand), "StateLost")?.message ??
    "";
  const [, words = ""] = command.exec(lossMessage) ?? [];
  await cluster.kubectl(...words.split(" "));
}

/** Sends the signal to the last `count` members as soon as all of them are running. */
async function signal(count: number, name: "SIGKILL" | "SIGSTOP" | "SIGCONT"): Promise<void> {
  const sent = async () => (signalMembers((await cluster.pods()).slice(-count), name) ? true : undefined);
  await until(`${name} to ${count} members`, sent, { timeoutMillis: 60_000, everyMillis: 500 });
}

const kill = (count: number) => signal(count, "SIGKILL");

async function setClusterState(to: "active" | "passive"): Promise<void> {
  const path = `${cluster.at("pods", "torn-0:5701")}/proxy/hazelcast/rest/management/cluster/changeState`;
  await cluster.api.request("POST", path, `torn&&${to}`, "application/x-www-form-urlencoded");
}

async function scaleOperator(replicas: number): Promise<void> {
  const at = ["-n", operator!.namespace, "scale", "deployment/conditions", `--replicas=${replicas}`];
  await clusterHost.kubectl(at);
  const path = `/api/v1/namespaces/${operator!.namespace}/pods`;
  const count = async () =>
    ((await cluster.api.request("GET", path)) as { items: unknown[] }).items.length === replicas ? true : undefined;
  await until(`${replicas} pods of the operator`, count, { timeoutMillis: 120_000, everyMillis: 500 });
}

const failureCases: [string, () => Promise<void>, readonly string[], () => Promise<void>][] = [
  ["a member is killed", () => kill(1), ["Ready"], async () => undefined],
  [
    "a member stands still",
    () => signal(1, "SIGSTOP"),
    ["Ready", "SingleView", "PartitionsSafe"],
    () => signal(1, "SIGCONT"),
  ],
  [
    "the network falls apart",
    async () => {
      const addresses = (await cluster.pods()).map(({ status }) => status.podIP!);
      await splitNetwork([addresses.slice(0, 2), addresses.slice(2)], port.member);
    },
    ["Ready", "SingleView"],
    healNetwork,
  ],
  ["the user makes the cluster PASSIVE", () => setClusterState("passive"), ["Ready"], () => setClusterState("active")],
  [
    "the user clears the status, and a member is killed at the same time",
    async () => {
      await cluster.kubectl(
        "patch",
        "jetcluster",
        "torn",
        "--subresource=status",
        "--type=merge",
        "-p",
        '{"status":null}',
      );
      await kill(1);
    },
    ["Ready"],
    async () => undefined,
  ],
  ["two members are killed, with one backup", () => kill(2), ["Ready", "StateLost"], acknowledgeLoss],
  [
    "two members are replaced while there is no operator",
    async () => {
      await scaleOperator(0);
      const before = (await cluster.pods()).map(({ status }) => status.containerStatuses?.[0]?.containerID);
      await kill(2);
      const whole = async () => {
        const pods = await cluster.pods();
        const ids = pods.map(({ status }) => status.containerStatuses?.[0]?.containerID);
        const ready = pods.every(({ status }) =>
          status.conditions?.some((c) => c.type === "Ready" && c.status === "True"),
        );
        return ready && ids.filter((id) => !before.includes(id)).length === 2 ? true : undefined;
      };
      await until("two new members", whole, { timeoutMillis: 240_000, everyMillis: 1_000 });
      await scaleOperator(1);
    },
    ["StateLost"],
    acknowledgeLoss,
  ],
  ["all members are killed", () => kill(3), ["Ready", "QuorumMet", "StateLost"], acknowledgeLoss],
  [
    "a job comes without split-brain protection",
    async () => {
      const target = { namespace, version, clusterName: "torn", address: `torn.${namespace}.svc.cluster.local:5701` };
      await submitSampleJob(clusterHost, target, { name: "open", protected: false }, console.log);
    },
    ["JobsProtected"],
    async () => undefined,
  ],
];

test.each(failureCases)("%s", { timeout: 900_000 }, async (_, injectFailure, types, repair) => {
  await injectFailure();
  await waitForUnhealthy(...types);
  await repair();
  await waitForHealthy();
});

test("reports in the status that the liveness probe killed a frozen member", { timeout: 900_000 }, async () => {
  await signal(1, "SIGSTOP");
  const reportsProbeFailure = ({ status }: JetCluster) =>
    status?.blockedBy?.some(({ observed }) => /torn-2: [^;]*failed liveness probe/.test(observed));
  await cluster.waitFor("the probe failure in the status", (now) => reportsProbeFailure(now) === true, 400_000);
  await waitForHealthy();
});

test("does not report Suspended while a manually started member of a stopped cluster exists", async () => {
  const losslessRestart = { mode: "Archive" as const, archive: { storage: { size: "1Gi" } } };
  await cluster.apply({ ...spec, losslessRestart, suspend: true });
  await cluster.waitFor("Suspended", (seen) => isHealthy(seen, "Suspended"));
  await cluster.kubectl(
    "patch",
    "statefulset",
    "torn",
    "--field-manager=accept-data-loss",
    '--patch={"spec":{"replicas":1}}',
  );
  await waitForUnhealthy("Suspended");
  await cluster.waitFor("Suspended again", (seen) => isHealthy(seen, "Suspended"));
});
