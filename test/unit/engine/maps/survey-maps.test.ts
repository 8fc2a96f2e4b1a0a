import { expect, test } from "vitest";
import { createMapSurvey } from "../../../../src/engine/maps/survey-maps.ts";
import { EngineError, NoAnswerError } from "../../../../src/engine/protocol/errors.ts";
import type { Channel } from "../../../../src/engine/protocol/long-lived-member-connection.ts";
import type { MemberSurvey, SurveyedPart } from "../../../../src/engine/protocol/messages/survey-maps.ts";

/** A member that gives these answers in turn. */
function member(...answers: (MemberSurvey | null | Error)[]) {
  const request = async () => {
    const answer = answers.shift();
    if (answer === undefined) throw new NoAnswerError("one request too many");
    return answer instanceof Error ? Promise.reject(answer) : answer;
  };
  return { request } as unknown as Channel;
}

const part = (count: number, partitions: number[], more: Partial<SurveyedPart> = {}) => ({
  ...{ hasStore: false, isObserved: false, count, partitions },
  ...more,
});
const owning = (...owned: number[]) => ({ owned, maps: [part(1, owned.slice(0, 1))] });

test("adds up the members' parts, with one request to each for concurrent calls", async () => {
  const one = member({ owned: [0, 2], maps: [part(5, [0, 2]), part(0, []), part(1, [0], { hasStore: true })] });
  const other = member({ owned: [1], maps: [part(2, [1]), part(0, [], { isObserved: true }), part(0, [])] });
  expect(await Promise.all(["orders", "watched", "stored"].map(createMapSurvey([one, other], 3)))).toEqual([
    { count: 7, partitions: new Set([0, 1, 2]), isObserved: false },
    { count: 0, partitions: new Set(), isObserved: true },
    undefined,
  ]);
});

test("does not answer a call from a request that was sent before it", async () => {
  const survey = createMapSurvey([member(owning(0), { owned: [0], maps: [part(2, [0])] })], 1);
  const first = survey("orders");
  await Promise.resolve();
  expect(await Promise.all([first, survey("orders")])).toMatchObject([{ count: 1 }, { count: 2 }]);
});

test.each([
  ["no member counts a partition", owning(1)],
  ["two members count a partition", owning(0, 1, 2)],
  ["one partition is counted twice and another not at all", owning(0, 1)],
  ["a partition moves during the count", { owned: [], maps: [] }],
])("has no answer while %s, and asks again later", async (_, migrating) => {
  const survey = createMapSurvey([member(owning(0), owning(0)), member(migrating, owning(1, 2))], 3);
  expect([await survey("orders"), await survey("orders")]).toMatchObject([undefined, { count: 2 }]);
});

test.each([
  ["an older agent", new EngineError("HazelcastSerializationException", "jetagent.SurveyMaps")],
  ["the duty turned off", null],
])("asks no member again if one has %s", async (_, answer) => {
  const survey = createMapSurvey([member(owning(0)), member(answer)], 2);
  expect([await survey("orders"), await survey("orders")]).toEqual([undefined, undefined]);
});
