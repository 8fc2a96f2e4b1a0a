import { expect, test } from "vitest";
import { failureExcerpt } from "../../../src/engine/known-or-unknown.ts";

const frames = "\tat com.hazelcast.jet.impl.execution.TaskletExecutionService.run(Unknown Source)\n".repeat(40);

test("adds the innermost cause to a job's failure if the first lines do not show it", () => {
  const wrapped = `JetException: in stage enrich\n${frames}Caused by: CompletionException\n${frames}`;
  const shown = failureExcerpt(`${wrapped}Caused by: java.io.IOException: disk full\n${frames}`);
  expect(shown).toMatch(/^JetException: in stage enrich .* Caused by: java.io.IOException: disk full$/);
  expect(shown.length).toBeLessThan(420);
});

test("does not repeat a cause that the first line already has", () => {
  const shown = failureExcerpt(`JetException: IOException: disk full\n${frames}Caused by: IOException: disk full\n`);
  expect(shown.match(/disk full/g)).toHaveLength(1);
});

test("masks a secret in the innermost cause", () => {
  expect(failureExcerpt(`JetException\n${frames}Caused by: login with password=hunter2`)).not.toContain("hunter2");
});
