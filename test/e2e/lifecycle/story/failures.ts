import { expect, onTestFailed, test } from "vitest";
import type { JetCluster } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost } from "../../../cluster/cluster.ts";
import { nodePlans } from "../../../cluster/paths.ts";
import { run, until } from "../../../cluster/run.ts";
import { waitForProgressSince } from "../../support/jobs/counting-job.ts";
import { submitSampleJob, waitForCount } from "../../support/jobs/sample-job.ts";
import { condition, type TestedCluster } from "../../support/members/jet-clusters.ts";
import { type Sample, sample } from "../../support/members/sampler.ts";
import { keys, type Story } from "./story.ts";

export function testDeletedPod(story: Story): void {
  const { cluster } = story;

  test("replaces a manually deleted pod, and never reports Ready while a member is missing", async () => {
    const victim = (await cluster.pods())[1]!.metadata;
    const isMissing = ({ pods }: Sample) => !pods.some(({ name, ready }) => name === victim.name && ready);
    const sampler = sample(cluster, 3);
    onTestFailed(() => void sampler.stop());
    await sampler.until("the first sample", (samples) => samples.length > 0);
    // Keep the replacement pod unschedulable for a while. On a fast machine it would otherwise be back before any
    // sample is taken.
    await clusterHost.kubectl(["cordon", nodePlans[0].name]);
    try {
      await cluster.kubectl("delete", "pod", victim.name, "--grace-period=1", "--wait=false");
      await cluster.waitFor("Ready to no longer be True", (now) => condition(now, "Ready")?.status !== "True", 60_000);
      await sampler.until("samples without the member", (samples) => {
        const missingSince = samples.find(isMissing)?.at ?? Number.POSITIVE_INFINITY;
        return samples.filter(({ at }) => at >= missingSince + 5_000).length > 3;
      });
    } finally {
      await clusterHost.kubectl(["uncordon", nodePlans[0].name]);
    }
    await cluster.ready(3);
    // Wait for a complete view. A premature Ready status would appear in the samples before it.
    await sampler.whole();
    const { status: samples, views } = await sampler.stop();
    expect((await cluster.pods()).map(({ metadata }) => metadata.uid)).not.toContain(victim.uid);
    const gone = samples.findIndex(isMissing);
    const last = samples.findLastIndex(isMissing);
    expect(gone).toBeGreaterThan(0);
    // The pod was ready in the previous sample, so that is the earliest time at which it can have stopped.
    const from = samples[gone - 1]!.at + 5_000;
    const back = views.find(({ at, whole }) => at > samples[last]!.at && whole)!.at;
    const between = samples.filter(({ at }) => at >= from && at < back);
    expect(between.length).toBeGreaterThan(3);
    expect(between.filter(({ ready }) => ready === "True")).toEqual([]);
    await story.expectJobProgress();
  });
}

export function testKilledMember(story: Story): void {
  const { cluster, target } = story;

  test("resumes a job without auto-scaling, which a member loss suspends, once all members are back", async () => {
    const fixed = { name: "fixed", map: "fixed", keys, snapshotMillis: 20_000, autoScaling: false };
    await submitSampleJob(clusterHost, target, fixed, console.log);
    const runs = (now: JetCluster) => now.status?.jobs?.find(({ name }) => name === "fixed")?.status === "RUNNING";
    await cluster.waitFor("the status to report the job", runs, 120_000);
    const counted = (count: number) =>
      waitForCount(story.reader, { count, keys, map: "fixed", timeoutMillis: 300_000 });
    // The job counts 100 numbers per second and takes a snapshot every 20 s. Wait until the last snapshot is so old
    // that only a member loss can explain the suspension (docs/design/failures.md#who-suspended-a-job).
    const before = await counted(3_100);
    await killMember(cluster, (await cluster.pods())[1]!.metadata.name);
    const waits = (now: JetCluster) => now.status?.jobs?.find(({ name }) => name === "fixed")?.status === "SUSPENDED";
    await cluster.waitFor("the job to wait", waits, 120_000);
    await cluster.ready(3);
    const isHealthy = (now: JetCluster) => runs(now) && condition(now, "JobsHealthy")?.status === "True";
    await cluster.waitFor("the job to resume and all jobs to be healthy", isHealthy, 120_000);
    await waitForProgressSince(story.reader, before, { map: "fixed" });
    await story.expectJobProgress();
  }, 900_000);
}

export function testDeletedStatefulSet(story: Story): void {
  const { cluster } = story;

  test("recreates a manually deleted StatefulSet at the same size, and adopts its members", async () => {
    const before = (await cluster.pods()).map(({ metadata }) => metadata.uid);
    const set = cluster.at("apps/statefulsets", "orders");
    const read = async () =>
      (await cluster.api.request("GET", set)) as { metadata: { uid: string }; spec: { replicas: number } };
    const { uid } = (await read()).metadata;
    await cluster.kubectl("delete", "statefulset", "orders", "--cascade=orphan");
    const again = async () => {
      const found = await read();
      return found.metadata.uid === uid ? undefined : found;
    };
    const made = await until("another StatefulSet", again, { timeoutMillis: 60_000 });
    expect(made.spec.replicas).toBe(before.length);
    await cluster.ready(before.length);
    expect((await cluster.pods()).map(({ metadata }) => metadata.uid)).toEqual(before);
    await story.expectJobProgress();
  });
}

/** Sends SIGKILL to the engine process, as the kernel would. The pod remains and its container restarts. */
async function killMember({ api, namespace: where }: TestedCluster, pod: string): Promise<void> {
  const { status } = (await api.request("GET", `/api/v1/namespaces/${where}/pods/${pod}`)) as {
    status: { containerStatuses: readonly { containerID: string }[] };
  };
  const id = status.containerStatuses[0]!.containerID.replace("containerd://", "");
  await run(clusterHost.enter(["/usr/bin/ctr", "-n", "k8s.io", "tasks", "kill", "-s", "SIGKILL", id]));
}
