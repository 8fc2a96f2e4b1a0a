/** `npm run chaos` mixes user actions with faults on real members, and checks that nothing is lost or repeated. */

import process from "node:process";
import { parseArgs } from "node:util";
import { parsePositiveInteger } from "../../scripts/bench/arguments.ts";
import { createSchedule, parseSchedule, withLastingFault } from "./schedule.ts";

// A run erases its cluster, so the default is a spare one. The modules below read the name when they are imported.
process.env["JET_CLUSTER"] ??= "b";
const { exposingSchedule, removedGates } = await import("./removed-gates.ts");
const { runChaos } = await import("./run-chaos.ts");

const gateNames = removedGates.map(({ name }) => name).join(", ");

const usage = `npm run chaos -- [--minutes=30 | --episodes=LIST] [--seed=N] [--lasting=FAULT] [--keep]
npm run chaos -- --remove-gate=NAME [--keep]

  --minutes       how long episodes keep starting, without the setup
  --episodes      runs exactly these episodes, such as roll+killMember,stopAndStart
  --seed          selects the episodes; the default is a random seed
  --lasting       adds a fault that lasts for the whole run (absentPod, lostBucket)
  --keep          leaves the test cluster running afterwards
  --remove-gate   runs a fixed schedule against an operator without this safety gate (${gateNames})`;

function parseOptions(args: string[]) {
  const { values } = parseArgs({
    args,
    options: {
      minutes: { type: "string", default: "30" },
      seed: { type: "string", default: String(1 + Math.floor(Math.random() * 1_000_000)) },
      episodes: { type: "string" },
      lasting: { type: "string" },
      keep: { type: "boolean" },
      "remove-gate": { type: "string" },
    },
  });
  const gateName = values["remove-gate"];
  const removedGate = removedGates.find(({ name }) => name === gateName);
  if (gateName !== undefined && !removedGate) {
    throw new RangeError(`--remove-gate "${gateName}": expected one of ${gateNames}`);
  }
  const seed = parsePositiveInteger("seed", values.seed);
  const minutes = parsePositiveInteger("minutes", values.minutes);
  const seeded =
    values.episodes === undefined ? createSchedule({ seed, minutes }) : parseSchedule(values.episodes, seed);
  const chosen = removedGate ? exposingSchedule(removedGate) : seeded;
  const schedule = values.lasting === undefined ? chosen : withLastingFault(chosen, values.lasting);
  return { schedule, removedGate, afterwards: values.keep ? "Keep" : "Remove" } as const;
}

function parseOptionsOrExit(args: string[]) {
  try {
    return parseOptions(args);
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : error}\n\n${usage}`);
    return process.exit(2);
  }
}

const options = parseOptionsOrExit(process.argv.slice(2));
console.log(`The seed is ${options.schedule.seed}, and the test cluster is JET_CLUSTER=${process.env["JET_CLUSTER"]}.`);
const { failure } = await runChaos(options);
if (failure !== undefined) console.error(failure);
process.exitCode = failure === undefined ? 0 : 1;
