/** Shows the race that the warning about entry processor sinks describes. The agent leaves that sink as it is. */

import { expect, test } from "vitest";
import type { Case, Sink } from "../../restarts/cases.ts";
import { orderedEvents, plainJob } from "../../restarts/known-defects.ts";
import { startRig } from "../../restarts/rig.ts";
import { runCase } from "../../restarts/run-case.ts";
import { enginesToTest } from "../engine/members.ts";

/** The job is still busy with its input when a member joins or leaves. */
const countWhileScaling = (sink: Sink): Case => ({
  job: { ...plainJob, steps: ["burst"], stage: { kind: "rolling", key: "integer", aggregate: "count" }, sink },
  events: orderedEvents(3_000, 3_000),
  restarts: [{ kind: "scale", after: 3_000, isCaughtUp: false, backlog: 0 }],
});

test.each(enginesToTest())(
  "on %s, a migration reorders an entry processor's updates, unlike a map's",
  async (version) => {
    await using rig = await startRig(version);
    await rig.send({ do: "resize", members: 2 });
    const outcome = () => runCase(rig, countWhileScaling("entryProcessor"));
    await expect.poll(outcome, { timeout: 300_000 }).toEqual({
      warnings: ["RepeatedUpdates"],
      differences: expect.arrayContaining([expect.toSatisfy(isReordered)]),
    });
    expect(await runCase(rig, countWhileScaling("map"))).toEqual({ warnings: [], differences: [] });
  },
);

/** The entry processor appends each count to the value. */
function isReordered(difference: string): boolean {
  const counts = /^unexpected \d+=(.*)\+/.exec(difference)?.[1]?.split("+").map(Number) ?? [];
  return counts.some(
    (count, index) => count > (counts[index + 1] ?? count) && !counts.slice(0, index).includes(counts[index + 1]!),
  );
}
