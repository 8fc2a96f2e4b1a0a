import { expect, test } from "vitest";
import { annotation } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { podUids } from "../../support/jobs/job-cluster.ts";
import { sampleHealth } from "../../support/members/health-sampler.ts";
import { condition } from "../../support/members/jet-clusters.ts";
import { findUnsafeDepartures, readDepartures } from "../../support/members/leaving.ts";
import { annotate, expectEvents, masterPod } from "../../support/members/user-steps.ts";
import type { Story } from "./story.ts";

export function testSuspendingRoll(story: Story): void {
  const { cluster, spec } = story;

  test("with duringDisruption Suspend, suspends the job, replaces the members one at a time with the master last, and resumes the job", async () => {
    await cluster.apply(spec(3, { jobs: { duringDisruption: "Suspend" } }));
    await cluster.ready(3);
    const before = await podUids(cluster);
    const last = await masterPod(cluster);
    const since = Date.now();
    const health = sampleHealth(cluster);
    try {
      await health.waitForResponses(3);
      await annotate(cluster, annotation.restartAt, "one");
      await cluster.waitFor("the job to be suspended", ({ status }) =>
        Boolean(status?.jobs?.some((each) => each.name === "counter" && each.status === "SUSPENDED")),
      );
      await cluster.waitFor(
        "the rolling update to end",
        ({ status }) => status?.lastOperation?.kind === "Roll" && !status.operation,
      );
      await cluster.ready(3);
    } finally {
      await health.stop();
    }
    const left = readDepartures(story.operator.user, cluster, since);
    expect(left.map((each) => each.pods[0]).sort()).toEqual(["orders-0", "orders-1", "orders-2"]);
    expect(left.at(-1)?.pods).toEqual([last]);
    expect(findUnsafeDepartures(left, await health.stop(), [3, 3, 3])).toEqual([]);
    expect((await podUids(cluster)).filter((uid) => before.includes(uid))).toEqual([]);
    await story.expectJobProgress();
    await expectEvents(
      cluster,
      /Normal \| WriteTemplate \|/,
      /Normal \| SuspendJob \|.* counter \(/,
      /Normal \| MemberReplaced \|.* orders-\d/,
      /Normal \| ResumeJob \|.* counter \(/,
      /Normal \| RolledOut \|.*\b3\b/,
    );
  });
}

export function testBadImage(story: Story): void {
  const { cluster, spec } = story;

  test("loses only one non-master pod to a bad image, reports the cause, and recovers when the spec is reverted", async () => {
    await cluster.apply(spec(3));
    const oldMaster = await masterPod(cluster);
    expect(oldMaster).not.toBe("orders-0");
    const since = Date.now();
    const repository = "registry.invalid/none";
    await cluster.apply(spec(3, { image: { repository } }));
    const held = await cluster.waitFor("the pod's waiting reason", ({ status }) =>
      /ErrImagePull|ImagePullBackOff/.test(JSON.stringify(status?.blockedBy ?? [])),
    );
    expect(condition(held, "Ready")?.status).toBe("False");
    // The job is protected and once ran on five members, so two members are below its quorum.
    await cluster.waitFor("JobsHealthy to name the job", (now) => {
      const { reason, message = "" } = condition(now, "JobsHealthy") ?? {};
      return reason === "JobsNotRunning" && /counter \(.*\b3\b/.test(message);
    });
    const [first, ...others] = readDepartures(story.operator.user, cluster, since);
    expect(others).toEqual([]);
    expect(first?.pods).not.toEqual([oldMaster]);
    await cluster.apply(spec(3));
    await cluster.ready(3);
    const again = readDepartures(story.operator.user, cluster, since);
    expect(again.map((each) => each.pods)).toEqual([first?.pods, first?.pods]);
    await story.expectJobProgress();
  });
}
