/** Shows the race that the warning about entry processor sinks describes. The agent leaves that sink as it is. */

import { expect, test } from "vitest";
import type { Case, Sink } from "../../restarts/cases.ts";
import { orderedEvents, plainJob } from "../../restarts/known-defects.ts";
import { startRig } from "../../restarts/rig.ts";
import { runCase } from "../../restarts/run-case.ts";
import { enginesToTest } from "../engine/members.ts";

/** Each key is counted from 1 to 8. A slow sink is still busy with that when a member joins. */
const countWhileScaling = (sink: Sink): Case => ({
  job: {
    ...plainJob,
    steps: ["flatMap", "flatMap", "flatMap"],
    stage: { kind: "rolling", key: "integer", aggregate: "count" },
    sink,
  },
  events: orderedEvents(2_000, 2_000),
  restarts: [{ kind: "scale", after: 2_000, isCaughtUp: false, backlog: 0 }],
});

test.each(enginesToTest())("on %s, a migration reorders the updates of an entry processor", async (version) => {
  await using rig = await startRig(version);
  async function countInto(sink: Sink) {
    await rig.send({ do: "resize", members: 1 });
    return runCase(rig, countWhileScaling(sink));
  }
  await expect
    .poll(() => countInto("slowEntryProcessor"), { timeout: 300_000 })
    .toEqual({ warnings: ["RepeatedUpdates"], differences: expect.arrayContaining([expect.toSatisfy(isReordered)]) });
  expect(await countInto("map")).toEqual({ warnings: [], differences: [] });
});

/** The entry processor appends each count to the value. */
function isReordered(difference: string): boolean {
  const counts = /^unexpected \d+=(.*)/.exec(difference)?.[1]?.split("+");
  return counts?.sort().join("+") === "1+2+3+4+5+6+7+8";
}
