import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { run } from "../../../test/cluster/run.ts";
import { newestEngineJdk } from "../../../test/images/jdk.ts";
import { engineClassPath, writeAgent } from "../../../test/integration/engine/members.ts";
import { parsePositiveInteger } from "../arguments.ts";

/** Compares the time of a Compact read with the agent and on the plain engine, in alternating JVMs. */
export async function benchCompact(argv: readonly string[], signal: AbortSignal): Promise<void> {
  const { values } = parseArgs({ args: [...argv], options: { rounds: { type: "string", default: "5" } } });
  const rounds = parsePositiveInteger("rounds", values.rounds);
  const { java } = await newestEngineJdk();
  const program = ["-cp", await engineClassPath("5.7.0"), join(import.meta.dirname, "CompactReads.java")];
  const directory = mkdtempSync(join(tmpdir(), "jet-compact-"));
  const plain: string[] = [];
  const patched: string[] = [];
  try {
    while (plain.length < rounds && !signal.aborted) {
      plain.push(await run([java, ...program]));
      patched.push(await run([java, writeAgent(directory), ...program]));
    }
  } finally {
    rmSync(directory, { recursive: true });
  }
  if (!patched.every((output) => output.includes("classes of jobs apart")))
    throw new Error("the patch is not installed");
  console.table(
    ["Key", "Payment", "Total"].map((name) => {
      const [before, after] = [medianNanos(plain, name), medianNanos(patched, name)];
      return {
        class: name,
        "ns plain": before.toFixed(1),
        "ns patched": after.toFixed(1),
        ratio: (after / before).toFixed(2),
      };
    }),
  );
}

function medianNanos(outputs: readonly string[], name: string): number {
  const nanos = outputs.map((output) => Number(new RegExp(`^${name}=(.*)$`, "m").exec(output)?.[1]));
  return nanos.sort((a, b) => a - b)[nanos.length >> 1] ?? Number.NaN;
}
