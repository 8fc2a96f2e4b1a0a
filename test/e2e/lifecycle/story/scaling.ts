import { expect, test } from "vitest";
import { annotation } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { nodePlans } from "../../../cluster/paths.ts";
import { until } from "../../../cluster/run.ts";
import { podUids } from "../../support/jobs/job-cluster.ts";
import { readAuditedRequests } from "../../support/kubernetes/api-requests.ts";
import { sampleHealth } from "../../support/members/health-sampler.ts";
import type { TestedCluster } from "../../support/members/jet-clusters.ts";
import { findSimultaneousDepartures, findUnsafeDepartures, readDepartures } from "../../support/members/leaving.ts";
import {
  annotate,
  expectEvents,
  masterPod,
  statefulSetReplicas,
  waitForBlocker,
} from "../../support/members/user-steps.ts";
import type { Story } from "./story.ts";

export function testScaleUp(story: Story): void {
  const { cluster, spec } = story;

  test("rejects an even size in apply and in scale, and gives the reason", async () => {
    const refusal = /\breplicas\b.*\b99\b/;
    await expect(cluster.apply(spec(4))).rejects.toThrow(refusal);
    await expect(cluster.kubectl("scale", "jetcluster", "orders", "--replicas=4")).rejects.toThrow(refusal);
    expect((await cluster.read()).spec.replicas).toBe(3);
  });

  test("keeps the job's count while scaling up from 3 to 5", async () => {
    await cluster.apply(spec(5));
    const grown = await cluster.ready(5);
    expect(grown.status).toMatchObject({ replicas: 5, quorum: { base: 5, needed: 3, live: 5 } });
    const uuids = grown.status?.members?.map(({ uuid }) => uuid).sort();
    for (const pod of await cluster.pods()) expect((await cluster.view(pod.metadata.name)).uuids).toEqual(uuids);
    await story.expectJobProgress();
    await expectEvents(
      cluster,
      /Normal \| ScalingUp \|.*\b3\b.*\b5\b/,
      /Normal \| ScaledUp \|.*\b5\b/,
      /Normal \| Ready \|.*\b5\b/,
    );
  });
}

/** Leaves five PASSIVE members, with a spec that asks for three. */
export function testPause(story: Story): void {
  const { cluster, spec } = story;

  test("only updates the status of a paused cluster, and reports a PASSIVE state set by the user once it is unpaused", async () => {
    await annotate(cluster, annotation.paused, "true");
    await waitForBlocker(cluster, "Paused");
    const since = Date.now();
    await cluster.apply(spec(3));
    await setClusterState(cluster, "passive");
    await cluster.waitFor("PASSIVE in status", ({ status }) => status?.clusterState === "PASSIVE", 120_000);
    const written = readAuditedRequests(story.operator.user, since).filter(
      ({ verb }) => !["get", "list", "watch"].includes(verb),
    );
    expect(written.map(({ resource }) => resource).filter((resource) => resource !== "leases")).toEqual(
      expect.arrayContaining(["jetclusters/status"]),
    );
    const besides = ["leases", "events", "jetclusters/status"];
    expect(written.filter(({ resource }) => !besides.includes(resource))).toEqual([]);
    await cluster.kubectl("annotate", "jetcluster", "orders", `${annotation.paused}-`);
    const { observed, remedy } = await waitForBlocker(cluster, "ForeignClusterState");
    expect(observed).toContain("PASSIVE");
    expect(remedy).toContain("change-state");
    // A passive member must not be treated as dead.
    await waitForPassedProbes(cluster);
    expect(await statefulSetReplicas(cluster)).toBe(5);
    expect((await cluster.read()).status?.clusterState).toBe("PASSIVE");
    const probed = (await cluster.pods()).map(({ status }) => status.containerStatuses?.[0]);
    expect(probed).toEqual(Array.from({ length: 5 }, () => expect.objectContaining({ ready: true, restartCount: 0 })));
    expect(readDepartures(story.operator.user, cluster, since)).toEqual([]);
    await expectEvents(
      cluster,
      /Warning \| Paused \|.*jet-operator\.io\/paused/,
      /Warning \| ForeignClusterState \|.*PASSIVE/,
    );
  });
}

export function testScaleDown(story: Story): void {
  const { cluster } = story;

  test("scales down from 5 to 3 one member at a time, only while all members are safe, and keeps the job's count", async () => {
    const since = Date.now();
    const first = await masterPod(cluster);
    const health = sampleHealth(cluster);
    try {
      await health.waitForResponses(5);
      // The previous test has changed the spec, and only its PASSIVE state still holds up the scale-down.
      await setClusterState(cluster, "active");
      const { status } = await cluster.ready(3);
      // The protected job has run on five members and keeps their majority as its quorum.
      const neededBy = expect.stringMatching(/^job /);
      expect(status).toMatchObject({ replicas: 3, quorum: { base: 3, needed: 3, live: 3, neededBy } });
      await story.expectJobProgress();
    } finally {
      await health.stop();
    }
    const samples = await health.stop();
    const left = readDepartures(story.operator.user, cluster, since);
    expect(left.map(({ pods }) => pods)).toEqual([["orders-4"], ["orders-3"]]);
    expect(findUnsafeDepartures(left, samples, [5, 4])).toEqual([]);
    expect(findSimultaneousDepartures(samples, left)).toEqual([]);
    const stayed = ["orders-0", "orders-1", "orders-2"];
    for (const pod of stayed) {
      const seen = await membershipLog(cluster, pod);
      expect(seen.filter((each) => each !== "leaves").join(" "), pod).toMatch(/5 (4 ){1,2}3\b/);
      // The master's log shows that each member asked to leave and was gone before the next one asked.
      if (pod === first) expect(seen.join(" "), pod).toMatch(/5 (leaves ){1,2}4 (leaves ){1,2}3\b/);
    }
    await expectEvents(
      cluster,
      /Normal \| ScalingDown \|.*\b5\b.*\b3\b.*\b4\b/,
      /Normal \| ScalingDown \|.*\b4\b.*\b3\b.*\b3\b/,
      /Normal \| ScaledDown \|.*\b3\b/,
    );
  });
}

export function testRefusedScaleDown(story: Story): void {
  const { cluster, spec, version } = story;

  test("refuses a scale-down that would strand a protected job, and reports the job and the remedy", async () => {
    await cluster.apply(spec(1));
    const { observed, remedy } = await waitForBlocker(cluster, "JobsWouldStrand");
    expect(observed).toMatch(/counter \(.*\) .*\b3\b/);
    expect(remedy).toMatch(/\b3\b/);
    // 4.x cannot change the quorum of a job.
    expect(remedy.includes("quorumRefresh")).toBe(version.startsWith("5."));
    expect(await statefulSetReplicas(cluster)).toBe(3);
    await expectEvents(cluster, /Warning \| JobsWouldStrand \|.*counter \(.*\) .*\b3\b/);
    await cluster.apply(spec(3));
    await cluster.ready(3);
    await story.expectJobProgress();
  });
}

/**
 * Returns the view sizes in a member's log, with `leaves` wherever the member, as the master, received a demotion
 * or shutdown request. A member that is demoted sends both.
 */
async function membershipLog(cluster: TestedCluster, pod: string): Promise<string[]> {
  const log = await cluster.kubectl("logs", pod);
  return [...log.matchAll(/Members \{size:(\d+)|(?:Demote|Shutdown) request of/g)].map(([, size]) => size ?? "leaves");
}

/** Changes the cluster state from outside the operator. The engine's own script sends the same request. */
async function setClusterState(cluster: TestedCluster, to: "active" | "passive"): Promise<void> {
  const path = `${cluster.at("pods", "orders-0:5701")}/proxy/hazelcast/rest/management/cluster/changeState`;
  await cluster.api.request("POST", path, `orders&&${to}`, "application/x-www-form-urlencoded");
}

/** Waits until each member has passed two more readiness probes, because the first may have begun before the call. */
async function waitForPassedProbes(cluster: TestedCluster): Promise<void> {
  const uids = await podUids(cluster);
  const counts = async () => {
    const metrics = await cluster.kubectl("get", `--raw=/api/v1/nodes/${nodePlans[0].name}/proxy/metrics/probes`);
    const passed = metrics.split("\n").filter((line) => /^prober_probe_total.*"Readiness".*"successful"/.test(line));
    return uids.map((uid) => Number(passed.find((line) => line.includes(uid))?.split(" ")[1]));
  };
  const before = await counts();
  const havePassed = async () => (await counts()).every((count, index) => count >= before[index]! + 2) || undefined;
  await until("the readiness probes to pass", havePassed, { timeoutMillis: 60_000, everyMillis: 1_000 });
}
