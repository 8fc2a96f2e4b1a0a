import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { clusterHost } from "../../../cluster/cluster.ts";
import { cancelJob, submitSampleJob } from "../../support/jobs/sample-job.ts";
import { statefulSetReplicas, waitForBlocker } from "../../support/members/user-steps.ts";
import { runPlugin } from "../../support/operator/plugin-from-source.ts";
import type { Story } from "./story.ts";

export function testUnsavedJob(story: Story): void {
  const { cluster, spec, target } = story;

  /** Returns what `kubectl jet plan` prints for another size. Its exit code is not zero if the edit is refused. */
  async function planSize(replicas: number): Promise<string> {
    const directory = mkdtempSync(join(tmpdir(), "jet-plan-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const live = await cluster.read();
    const file = join(directory, "cluster.json");
    writeFileSync(file, JSON.stringify({ ...live, spec: { ...live.spec, replicas } }));
    return runPlugin(cluster.namespace, "plan", "-f", file).catch(String);
  }

  test("refuses to scale while a client's job without a guarantee has state, and still allows evictions", async () => {
    await submitSampleJob(clusterHost, target, { name: "plain", map: "plain", plain: true });
    const { status } = await cluster.waitFor("the job's state to be named", (now) =>
      Boolean(now.status?.jobs?.some((job) => job.losesStateOnRestart)),
    );
    const id = status?.jobs?.find((job) => job.losesStateOnRestart)?.id ?? "";
    expect(await planSize(5)).toMatch(new RegExp(`${id}.*mayLose`, "s"));
    await cluster.apply(spec(5));
    expect((await waitForBlocker(cluster, "JobStateWouldBeLost")).remedy).toContain(`job/${id}`);
    const allowed = () => cluster.kubectl("get", "pdb", cluster.name, "-o=jsonpath={.spec.maxUnavailable}");
    await expect.poll(allowed, { timeout: 60_000 }).toBe("1");
    expect(await statefulSetReplicas(cluster)).toBe(3);
    await cluster.apply(spec(3));
    await cancelJob(clusterHost, target, id);
    await cluster.ready(3);
  });
}
