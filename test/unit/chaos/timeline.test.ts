import { expect, test } from "vitest";
import { formatTimeline } from "../../chaos/timeline.ts";
import { history, step } from "./history-fixture.ts";

test("lists events in time order, with details from the given time on and without repeated views", () => {
  const statuses = [50, 140].map((at) => ({ at, summary: `status at ${at}`, reportsLoss: false }));
  const samples = [130, 135].map((at) => ({ at, views: [{ pod: "m-1", members: ["b", "c"], runningJobs: ["job"] }] }));
  const timeline = formatTimeline(history({ steps: [step("killMember", "m-0")], statuses, samples }), 100);
  expect(timeline.split("\n")).toEqual([
    "00:00:00.0 episode 0 begins",
    "00:00:00.0   recovered; nothing of 9 operations undone; 8 new results of job",
    "00:00:00.1 episode 1 begins",
    "00:00:00.1   killMember begins",
    "00:00:00.1     members: m-1 in a view of 2, running job",
    "00:00:00.1     JetCluster: status at 140",
    "00:00:00.1   killMember ends (Done): as planned",
    "00:00:00.1   recovered; nothing of 9 operations undone; 8 new results of job",
  ]);
});
