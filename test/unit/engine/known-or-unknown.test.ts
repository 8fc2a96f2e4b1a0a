import { expect, test } from "vitest";
import { failureExcerpt } from "../../../src/engine/known-or-unknown.ts";

const frames = "\tat com.hazelcast.jet.impl.execution.TaskletExecutionService.run(Unknown Source)\n".repeat(40);

test("keeps the exception and the causes of a job's failure, and drops the frames", () => {
  const wrapped = `Execution failure:\nJetException: in stage enrich\n${frames}Caused by: CompletionException\n\t... 4 more\n`;
  const shown = failureExcerpt(`${wrapped}Caused by: java.io.IOException: disk full\n${frames}`);
  expect(shown).toBe(
    "Execution failure: JetException: in stage enrich Caused by: CompletionException Caused by: java.io.IOException: disk full",
  );
});

test("keeps the innermost of many long causes", () => {
  const causes = Array.from({ length: 50 }, (_, at) => `Caused by: Error${at}: ${"word ".repeat(100)}\n${frames}`);
  const shown = failureExcerpt(`JetException\n${frames}${causes.join("")}`);
  expect(shown.match(/Error\d+/g)).toEqual(["Error47", "Error48", "Error49"]);
  expect(shown.length).toBeLessThan(700);
});

test("does not repeat a cause that the first line already has", () => {
  const shown = failureExcerpt(`JetException: IOException: disk full\n${frames}Caused by: IOException: disk full\n`);
  expect(shown.match(/disk full/g)).toHaveLength(1);
});

test("masks a secret in the innermost cause", () => {
  expect(failureExcerpt(`JetException\n${frames}Caused by: login with password=hunter2`)).not.toContain("hunter2");
});

test("a job's error keeps letters of any script, but no control characters", () => {
  expect(failureExcerpt("größe\u202e\u001b 日本")).toBe("größe 日本");
});
