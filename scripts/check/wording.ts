import { globSync, readFileSync } from "node:fs";
import { StageFailed } from "../stages.ts";
import { findRejectedPhrases } from "./glossary.ts";

const checkedFiles = [
  "{src,scripts,test}/**/*.{ts,tsx,mjs,java}",
  "{charts,examples}/**/*.{yaml,tpl,txt}",
  "docs/{guide,reference,design,contributing}/*.md",
  "*.{md,ts}",
];

/** The fixtures are frozen output of earlier releases, and the glossary and its test have to spell out the phrases. */
const exemptFiles = ["**/node_modules", "test/fixtures", "**/check/glossary*.ts"];

/** @throws StageFailed with every place where a file's name or text has a phrase that the glossary rejects. */
export function checkWording(): void {
  const problems = globSync(checkedFiles, { exclude: exemptFiles }).flatMap((file) => [
    ...findRejectedPhrases(file).map(({ phrase, instead }) => `${file}: the name has "${phrase}"; use: ${instead}`),
    ...findRejectedPhrases(readFileSync(file, "utf8")).map(
      ({ line, phrase, instead }) => `${file}:${line}: "${phrase}"; use: ${instead}`,
    ),
  ]);
  if (problems.length > 0) throw new StageFailed(problems.join("\n"));
}
