import { expect, test } from "vitest";
import { isOfPredecessor } from "../../../../src/dashboard/views/event-views.ts";
import { jetJob, since } from "../../cli/jetjob/job-fixture.ts";

test.each([
  [{ kind: "JetJob", uid: "uid-fraud" }, since, false],
  [{ kind: "JetJob", uid: "deleted" }, since, true],
  [{ kind: "Pod", uid: "helper" }, since, false],
  [{ kind: "Pod", uid: "helper" }, "2026-01-01T11:00:00Z", true],
])("an event of %j at %s belongs to a deleted JetJob: %s", (involvedObject, lastTimestamp, expected) => {
  expect(isOfPredecessor({ metadata: { name: "a" }, involvedObject, lastTimestamp }, jetJob("fraud"))).toBe(expected);
});
