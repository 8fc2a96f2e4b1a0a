import { expect, test } from "vitest";
import {
  actionKinds,
  createSchedule,
  type Episode,
  faultKinds,
  finalKinds,
  memberFaultKinds,
  parseSchedule,
  withLastingFault,
} from "../../chaos/schedule.ts";

const schedules = Array.from({ length: 50 }, (_, index) => createSchedule({ seed: index + 1, minutes: 30 }));
const episodes = schedules
  .flatMap((schedule) => schedule.episodes)
  .filter(([step]) => !["scaleDownTooFar", "freezeSink", "deletePods", "resetConnections"].includes(step?.kind ?? ""));
const kindsOf = (episode: Episode) => episode.map(({ kind }) => kind);
const count = (episode: Episode, kinds: readonly string[]) => episode.filter(({ kind }) => kinds.includes(kind)).length;

test("the same seed gives the same schedule, and another seed gives other episodes", () => {
  expect(createSchedule({ seed: 1, minutes: 30 })).toEqual(schedules[0]);
  expect(schedules[1]?.episodes[0]).not.toEqual(schedules[0]?.episodes[0]);
});

test("a short run repeats the beginning of a long one, and stays within the backups", () => {
  const short = createSchedule({ seed: 1, minutes: 3 });
  expect(short.episodes).toEqual(episodes.slice(0, short.episodes.length));
  expect(short.finalEpisode).toBeUndefined();
});

test("a 30-minute run has every kind of step, however slow the machine is", () => {
  for (const { episodes: all, requiredEpisodes } of schedules) {
    const kinds = new Set(all.slice(0, requiredEpisodes).flatMap(kindsOf));
    expect(kinds).toEqual(
      new Set([...actionKinds, ...faultKinds, "scaleDownTooFar", "freezeSink", "deletePods", "resetConnections"]),
    );
  }
  expect(new Set(schedules.flatMap(({ finalEpisode = [] }) => kindsOf(finalEpisode)))).toEqual(new Set(finalKinds));
});

test("every episode has an action and a fault, and many have several", () => {
  expect(episodes.filter((each) => count(each, actionKinds) === 0 || count(each, faultKinds) === 0)).toEqual([]);
  expect(episodes.filter((each) => count(each, faultKinds) > 1).length).toBeGreaterThan(episodes.length / 3);
  expect(episodes.filter((each) => count(each, actionKinds) > 1).length).toBeGreaterThan(episodes.length / 4);
});

test("only the final episode takes away more than one member", () => {
  expect(episodes.filter((each) => count(each, [...memberFaultKinds, ...finalKinds]) > 1)).toEqual([]);
});

test("an outage of the bucket comes with a backup, and a drain never comes with a stop", () => {
  const kinds = episodes.map(kindsOf);
  expect(kinds.filter((each) => each.includes("stopBucket") && !each.includes("backUp"))).toEqual([]);
  expect(kinds.filter((each) => each.includes("drain") && each.includes("stopAndStart"))).toEqual([]);
});

test("runs the episodes that the command line lists, and rejects an unknown step", () => {
  expect(parseSchedule("roll+killMember,drain", 1).episodes.map(kindsOf)).toEqual([["roll", "killMember"], ["drain"]]);
  expect(() => parseSchedule("roll,kill", 1)).toThrow(/"kill".*killMember/);
});

test("a lasting fault leaves out the step that would end it, and an unknown one is refused", () => {
  const schedule = createSchedule({ seed: 1, minutes: 30 });
  const kinds = withLastingFault(schedule, "lostBucket")
    .episodes.flat()
    .map(({ kind }) => kind);
  expect(kinds).toContain("backUp");
  expect(kinds).not.toContain("stopBucket");
  expect(() => withLastingFault(schedule, "flood")).toThrow('--lasting "flood": expected one of absentPod, lostBucket');
});
