import { expect, test } from "vitest";
import { plan } from "../../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../../src/jetcluster/core/status/condition-inputs.ts";
import { buildStatus } from "../../../../../src/jetcluster/core/status/status.ts";
import { type Case, observe, viewWith } from "../observation-fixture.ts";

/**
 * The responses of three 5.7.0 members, in order, while the process of the last one was paused for longer than the
 * engine's heartbeat timeout and then continued. The network was healthy.
 */
const silent = "NoAnswer: no complete answer within 5000 ms";
const dropped = { 0: { view: viewWith(0, 1) }, 1: { view: viewWith(0, 1) } };
const stages: readonly (readonly [when: string, NonNullable<Case["member"]>, check: string])[] = [
  ["it does not answer", { 2: silent }, "MembersUnknown"],
  ["the others have dropped it", { ...dropped, 2: silent }, "MembersUnknown"],
  ["it is back, and has not noticed", { ...dropped, 2: { view: viewWith(0, 1, 2) } }, "ViewsDiffer"],
  ["it is alone", { ...dropped, 2: { view: viewWith(2) } }, "ViewsDiffer"],
];

test.each(stages)("does not blame only the network for a slow member: %s", (_, member, check) => {
  const observation = observe({ size: 3, member });
  const { blockedBy = [], conditions = [] } = buildStatus(assess(observation, plan(observation)));
  expect(blockedBy.map((blocked) => blocked.check)).toEqual([check]);
  const texts = [...blockedBy.map(({ remedy }) => remedy), ...conditions.map(({ message }) => message)];
  const suspecting = texts.filter((text) => /network/i.test(text));
  expect(suspecting).not.toEqual([]);
  for (const text of suspecting) expect(text).toMatch(/slow|processor|CPU/i);
});

test("two members without a link do not answer, so the advice names that link, and a waiting job is not healthy", () => {
  const observation = observe({
    size: 3,
    member: { 1: silent, 2: silent },
    jobs: [{ id: "a", status: "STARTING" }],
  });
  const { conditions } = buildStatus(assess(observation, plan(observation)));
  expect(conditions?.find(({ type }) => type === "Ready")?.message).toContain("the network between the members");
  expect(conditions?.find(({ type }) => type === "JobsHealthy")).toMatchObject({
    status: "Unknown",
    reason: "MembersUnknown",
  });
});
