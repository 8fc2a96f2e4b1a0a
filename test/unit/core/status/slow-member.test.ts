import { expect, test } from "vitest";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../src/jetcluster/core/status/assessment.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { type Case, observe, seen } from "../observation-fixture.ts";

/**
 * What three members of 5.7.0 said, in this order, while the process of the last one stood still for longer than the engine's heartbeat
 * timeout, and then went on. Nothing was wrong with the network.
 */
const silent = "NoAnswer: no complete answer within 5000 ms";
const dropped = { 0: { view: seen(0, 1) }, 1: { view: seen(0, 1) } };
const stood: readonly (readonly [when: string, NonNullable<Case["member"]>, check: string])[] = [
  ["it does not answer", { 2: silent }, "MembersUnknown"],
  ["the others have dropped it", { ...dropped, 2: silent }, "MembersUnknown"],
  ["it is back, and has not noticed", { ...dropped, 2: { view: seen(0, 1, 2) } }, "ViewsDiffer"],
  ["it is alone", { ...dropped, 2: { view: seen(2) } }, "ViewsDiffer"],
];

test.each(stood)("the network is not the only suspect of a member that is slow: %s", (_, member, check) => {
  const observation = observe({ size: 3, member });
  const { blockedBy = [], conditions = [] } = buildStatus(assess(observation, plan(observation)));
  expect(blockedBy.map((blocked) => blocked.check)).toEqual([check]);
  const told = [...blockedBy.map(({ remedy }) => remedy), ...conditions.map(({ message }) => message)];
  const suspecting = told.filter((text) => /network/i.test(text));
  expect(suspecting).not.toEqual([]);
  for (const text of suspecting) expect(text).toMatch(/slow|processor|CPU/i);
});
