/** `npm run compare` runs the same faults against the recommended manifests and the plain engine. */

import process from "node:process";
import { parseArgs } from "node:util";
import { parsePositiveInteger } from "../../scripts/bench/arguments.ts";
import { findFailures, formatResults, variantNames } from "./results.ts";
import type { ComparisonOptions } from "./run-comparison.ts";

// A run erases its cluster, so the default is a spare one. The modules below read the name when they are imported.
process.env["JET_CLUSTER"] ??= "b";
// Every case starts a member in every variant, which takes less CPU time with the class archive.
process.env["JET_TEST_CLASS_ARCHIVE"] ??= "1";
const { allCases, faults, selectCases } = await import("./cases.ts");
const { runComparison } = await import("./run-comparison.ts");

const usage = `npm run compare -- [--cases=LIST] [--variants=LIST] [--partitions=N] [--ping] [--operator=COMMIT]

  --cases        selects faults, durations or single cases, such as frozen,25,isolated:80
                 (${faults.join(", ")})
  --variants     selects what is compared (${variantNames.join(", ")})
  --partitions   replaces the engine's 271 partitions in all variants; fewer need less CPU time
  --ping         adds failureDetection: Ping to the recommended manifests
  --operator     uses the operator of an earlier commit`;

function parseOptions(args: string[]): ComparisonOptions {
  const text = { type: "string" } as const;
  const { values } = parseArgs({
    args,
    options: { cases: text, variants: text, partitions: text, operator: text, ping: { type: "boolean" } },
  });
  const wanted: readonly string[] = values.variants?.split(",") ?? variantNames;
  const variants = variantNames.filter((name) => wanted.includes(name));
  if (variants.length < wanted.length) {
    throw new RangeError(`--variants "${values.variants}": expected a selection of ${variantNames.join(", ")}`);
  }
  const cases = values.cases === undefined ? allCases : selectCases(values.cases);
  const partitions =
    values.partitions === undefined ? undefined : parsePositiveInteger("partitions", values.partitions);
  const properties = { ...(partitions && { "hazelcast.partition.count": String(partitions) }) };
  return { cases, variants, properties, operator: values.operator, failureDetection: values.ping ? "Ping" : undefined };
}

function parseOptionsOrExit(args: string[]) {
  try {
    return parseOptions(args);
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : error}\n\n${usage}`);
    return process.exit(2);
  }
}

const results = await runComparison(parseOptionsOrExit(process.argv.slice(2)));
console.log(
  `\nAcknowledged operations that were undone, with StateLost in parentheses:\n\n${formatResults(results)}\n`,
);
const failures = findFailures(results);
console.log(failures.join("\n") || "The comparison has passed.");
process.exitCode = failures.length === 0 ? 0 : 1;
