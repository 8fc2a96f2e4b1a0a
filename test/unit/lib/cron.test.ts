import { expect, test } from "vitest";
import { longestPauseSeconds } from "../../../src/lib/cron.ts";

test.each([
  ["*/15 * * * *", 0.25],
  ["0 1,22 * * *", 21],
  ["0 9-17 ? * mon-fri", 64],
  ["@daily", 24],
  ["@every 1h30m", 1.5],
  ["0 0 30 2 *", undefined],
])("the longest pause of %s is %s hours", (schedule, hours) => {
  expect(longestPauseSeconds(schedule)).toBe(hours && hours * 3_600);
});
