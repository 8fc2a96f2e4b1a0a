/** Each line of a fixture has a ledger that a release wrote, with the facts that were observed at that step. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readJobLedger } from "../../../../../src/jetjob/core/ledger/ledger.ts";
import { type Change, created, edit } from "../job-fixture.ts";
import { commands } from "../run-planner.ts";

interface Stored {
  readonly story: string;
  readonly ledger: object;
  readonly facts: Change;
  /** The engine commands that remain, and the last step. */
  readonly remaining: readonly string[];
}

const directory = join(import.meta.dirname, "../../../../fixtures/job-ledgers");
const stored = readdirSync(directory).flatMap((file) =>
  readFileSync(join(directory, file), "utf8")
    .trim()
    .split("\n")
    .map((line) => ({ file, ...(JSON.parse(line) as Stored) })),
);

test.each(stored)("reads all of the ledger and continues: $story in $file", ({ ledger, facts, remaining }) => {
  const reading = readJobLedger(JSON.stringify(ledger));
  expect(reading).toEqual({ kind: "ledger", ledger });
  expect(commands(edit(created, facts, { observation: { ledger: reading } }))).toEqual(remaining);
});
