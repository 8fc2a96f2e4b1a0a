import { expect, onTestFailed, test } from "vitest";
import { clusterHost } from "../../../cluster/cluster.ts";
import { nextReader } from "../../support/archive/archived-clusters.ts";
import { startClient } from "../../support/clients/clients.ts";
import { submitSampleJob, waitForCount } from "../../support/jobs/sample-job.ts";
import { sample } from "../../support/members/sampler.ts";
import { keys, type Story, stock } from "./story.ts";

export function testFormation(story: Story): void {
  const { cluster, spec, version } = story;

  test("forms, and admits no client until all members have joined one view", async () => {
    await cluster.apply(spec(3));
    const sampler = sample(cluster, 3);
    onTestFailed(() => void sampler.stop());
    await cluster.ready(3);
    const { status: samples } = await sampler.stop();
    expect(samples.filter(({ formed, endpoints }) => !formed && endpoints.length > 0)).toEqual([]);
    // Members were running during that time, so it was the gate that kept clients out.
    const running = samples.filter(({ formed, pods }) => !formed && pods.some((pod) => pod.address !== undefined));
    expect(running.length).toBeGreaterThan(5);
  });

  test("has a status that matches what every member reports", async () => {
    const { status } = await cluster.read();
    const pods = await cluster.pods();
    const views = await Promise.all(pods.map((pod) => cluster.view(pod.metadata.name)));
    expect(status?.members?.map(({ pod, uuid, address }) => ({ pod, uuid, address }))).toEqual(
      pods.map((pod, index) => ({ pod: pod.metadata.name, uuid: views[index]!.uuid, address: pod.status.podIP })),
    );
    for (const view of views) expect(view.uuids).toEqual(status?.members?.map(({ uuid }) => uuid).sort());
    expect(status).toMatchObject({
      replicas: 3,
      readyMembers: 3,
      updatedMembers: 3,
      version,
      clusterState: "ACTIVE",
      quorum: { base: 3, needed: 2, live: 3 },
    });
    expect(status?.members?.filter(({ master }) => master)).toHaveLength(1);
    expect(status?.views).toBeUndefined();
  });
}

export function testClients(story: Story): void {
  const { cluster, target } = story;

  test("lets an ordinary client connect through the client Service and read a job's output", async () => {
    await submitSampleJob(clusterHost, target, { name: "counter", keys }, console.log);
    story.reader = await nextReader(undefined, target);
    story.progress = await waitForCount(story.reader, { count: 100, keys, timeoutMillis: 120_000 });
    expect(story.progress.bad).toBe(0);
    await story.reader.fill("stock", stock);
    expect(await story.reader.members()).toHaveLength(3);
  });

  test("has a NetworkPolicy that admits clients and Prometheus to their own ports and blocks other pods", async () => {
    const host = (await cluster.pods())[0]!.status.podIP!;
    const reach = async (name: string, labels: Record<string, string>) => {
      const probe = await startClient(clusterHost, { namespace: cluster.namespace, name, labels });
      const reached = { member: await probe.canConnect(host, 5701), metrics: await probe.canConnect(host, 8080) };
      await probe.stop();
      return reached;
    };
    const [stranger, prometheus, client] = await Promise.all([
      reach("stranger", {}),
      reach("prometheus", { "app.kubernetes.io/name": "prometheus" }),
      reach("client", target.labels),
    ]);
    expect(stranger).toEqual({ member: false, metrics: false });
    expect(prometheus).toEqual({ member: false, metrics: true });
    expect(client).toEqual({ member: true, metrics: false });
  });
}
