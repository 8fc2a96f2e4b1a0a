import { expect, test } from "vitest";
import type { JetCluster } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { annotation } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { clusterHost } from "../../../cluster/cluster.ts";
import { run } from "../../../cluster/run.ts";
import { podUids } from "../../support/jobs/job-cluster.ts";
import { startMillis } from "../../support/members/jet-clusters.ts";
import { annotate } from "../../support/members/user-steps.ts";
import type { Story } from "./story.ts";

/** @param meanwhile declares tests that replace no pod. They give the operator time to replace one by mistake. */
export function testPendingTemplate(story: Story, meanwhile: () => void): void {
  const { cluster, version } = story;
  let before: string[];
  let renamed: string;

  test("reports the new pod template of an upgraded operator as pending", async () => {
    before = await podUids(cluster);
    const image = (await cluster.pods())[0]!.spec.containers[0]!.image;
    renamed = `jet.local/mirror/${image.split("/").at(-1)}`;
    await run(clusterHost.enter(["/usr/bin/ctr", "-n", "k8s.io", "images", "tag", "--force", image, renamed]));
    const setting = version.startsWith("4.") ? "hazelcastJet" : "hazelcast";
    const repository = renamed.slice(0, renamed.lastIndexOf(":"));
    await story.operator.upgrade([`--set=engineImages.${setting}=${repository}`]);
    const pending = await cluster.waitFor("a pending template", ({ status }) => status?.pendingTemplate !== undefined);
    expect(pending.status?.pendingTemplate?.reason).toContain("restart-at");
    await cluster.ready(3);
  });

  meanwhile();

  test("keeps the template pending until the user requests a restart", async () => {
    expect(await podUids(cluster)).toEqual(before);
    await story.expectJobProgress();
    await story.expectRowsKept("Live", async () => {
      await annotate(cluster, annotation.restartAt, "two");
      // The status still describes the previous rolling update until this one begins.
      await cluster.waitFor("the rolling update", ({ status }) => status?.operation?.kind === "Roll");
      await cluster.waitFor("the members to be replaced", isRolledOut, 3 * startMillis);
      await cluster.ready(3);
    });
    const after = await cluster.pods();
    for (const pod of after) expect(pod.spec.containers[0]!.image).toBe(renamed);
    for (const { metadata } of after) expect(before).not.toContain(metadata.uid);
    await story.expectJobProgress();
  }, 2_400_000);
}

function isRolledOut({ status }: JetCluster): boolean {
  return status?.pendingTemplate === undefined && status?.lastOperation?.kind === "Roll" && !status.operation;
}
