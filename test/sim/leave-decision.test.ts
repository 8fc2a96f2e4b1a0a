import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { decideLeave } from "./model/leave-decision.ts";

const cases = readFileSync(new URL("../fixtures/leave-decisions.csv", import.meta.url), "utf8")
  .split("\n")
  .filter((line) => /^\w/.test(line))
  .map((line) => line.split("|").map((cell) => cell.trim()));

test.for(cases)("the model decides as the agent does: %s", (row) => {
  const [, waited, instruction, age, due, active, staying, signaled, quiet, heap, expected] = row;
  const action = decideLeave({
    waitedMillis: Number(waited),
    limitMillis: 600_000,
    instruction: (["hold", "allow", "leave"] as const).find((each) => each.toUpperCase() === instruction),
    instructionAgeMillis: Number(age),
    isHandoverDue: due === "true",
    isClusterActive: active === "true",
    staying: staying ? Number(staying) : undefined,
    signaled: Number(signaled),
    quietMillis: Number(quiet),
    heapShare: heap ? Number(heap) : undefined,
  });
  expect(action).toBe(expected);
});
