import { expect, test } from "vitest";
import { findRejectedPhrases } from "../../../../scripts/check/glossary.ts";

test.each([
  ["a comment", "// The jobs go on afterwards.", "go on"],
  ["a camel-case name", "poller.onNews(key);", "news"],
  ["a name after an abbreviation", "const readPVCLastWords = 1;", "last words"],
  ["a constant", "JAVA_MACHINE=1", "java machine"],
  ["a file name", "src/core/last-words.ts", "last words"],
])("finds a rejected phrase in %s", (_, text, phrase) => {
  expect(findRejectedPhrases(text)).toMatchObject([{ phrase }]);
});

test.each([
  ["a longer word", "This is recommended, and configures the newsletter."],
  ["a released reason", 'throw refused("JobWentOn");'],
])("accepts %s", (_, text) => {
  expect(findRejectedPhrases(text)).toEqual([]);
});

test("reports the line and the term to use", () => {
  expect(findRejectedPhrases("first\nmend the pod")).toEqual([{ line: 2, phrase: "mend", instead: "repair" }]);
});
