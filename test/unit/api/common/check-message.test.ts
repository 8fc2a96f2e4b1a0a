import { expect, test } from "vitest";
import { joinCheckMessage, splitCheckMessage } from "../../../../src/api/common/check-message.ts";

test("returns the parts of a check, although the observation and the remedy have several sentences", () => {
  const parts = { observed: "A pod is gone. It ran 5.7.0", needed: "all members", remedy: "Wait. Then look again" };
  expect(splitCheckMessage(joinCheckMessage(parts))).toEqual(parts);
});

test("leaves other messages alone", () => {
  expect(splitCheckMessage("All members are ready. Nothing is needed.")).toBeUndefined();
});
