import { expect, test } from "vitest";
import { describeLostRecords } from "../../../../src/api/common/lost-records.ts";
import { describeFutureRecords, describeLostOutput } from "../../../../src/hazelcast/kafka/kafka-records.ts";
import { naming } from "../../../naming.ts";

const section = (...lines: string[]) => ({ occasion: "", at: 0, lines });

test("lost output has its period, topic, partition and last offset", () => {
  const content = "between 2026-03-01T08:00:00Z and 2026-03-01T08:00:11Z, to topic out in partition 2 up to offset 41";
  const extent = describeLostOutput({ lostOutput: section("3 jet.job-a", `4 jet.job-b\n${content}`) }) ?? "";
  expect(describeLostRecords("the job", { reason: "OutputLost", extent })).toEqual(naming(/^7 records /, content));
});

test("lost output of an earlier agent stays a number, so that its acknowledgment holds", () => {
  expect(describeLostOutput({ lostOutput: section("3 jet.job-a", "4 jet.job-b") })).toBe("7");
  expect(describeLostOutput({})).toBeUndefined();
});

test.each([
  [999, "offset 1 in partition 0 of topic pay; offset 7 in partition 2 of topic pay"],
  [1_000, "offset 1 in partition 0 of topic pay; offset 7 in partition 2 of topic pay"],
  [2_000, undefined],
])("at the time %i, the records from the future are %s", (now, expected) => {
  const lines = ["1000 offset 1 in partition 0 of topic pay", "2000 offset 7 in partition 2 of topic pay"];
  expect(describeFutureRecords({ futureRecords: section(...lines) }, now)).toBe(expected);
});
