import { expect, test, vi } from "vitest";
import { runChaos } from "../../chaos/run-chaos.ts";
import type { Step } from "../../chaos/schedule.ts";

// Use this lane's spare cluster, because the run needs three nodes and erases the cluster.
vi.hoisted(() => {
  const { JET_CLUSTER: lane = "a" } = process.env;
  Object.assign(process.env, { JET_CLUSTER: { c: "d", d: "d", e: "f", f: "f" }[lane] ?? "b", JET_TEST_PINGS: "1" });
});

/** Two members are isolated in turn. Each outage is shorter than the heartbeat timeout. */
const outages = [1, 0].map((choice): Step[] => [{ kind: "splitNetwork", afterSeconds: 0, seconds: 30, choice }]);

test("with pings, an outage of 30 s undoes operations, which is reported, and a protected job delivers each result once", async () => {
  const schedule = { seed: 1, minutes: 0, jobCount: 1, episodes: outages, requiredEpisodes: outages.length };
  const { failure, history } = await runChaos({ schedule });
  if (failure !== undefined) expect.fail(failure);
  const sizes = history.samples.map(({ views }) => views.map(({ members }) => members.length).sort());
  expect(sizes).toContainEqual([1, 2, 2]);
  // The run has passed, so the status has reported each of these.
  const undone = history.episodes.flatMap(({ checkpoint }) => checkpoint?.data?.anomalies ?? []);
  expect(undone.map(({ kind }) => kind)).toContain("delete");
}, 2_400_000);
