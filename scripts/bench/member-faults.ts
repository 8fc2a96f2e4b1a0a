import { join } from "node:path";
import process from "node:process";
import { sampleClasses } from "../../test/integration/archive/sample-classes.ts";
import { engineClassPath, enginesToTest } from "../../test/integration/engine/members.ts";
import { inNetworkNamespace } from "../isolated.ts";
import { command } from "../stages.ts";

/** Measures how long a job pauses after connection resets and after the death of a member. */
export async function benchMemberFaults(argv: readonly string[], signal: AbortSignal): Promise<void> {
  // Do this outside the network namespace, because it downloads.
  for (const version of enginesToTest()) await Promise.all([sampleClasses(version), engineClassPath(version)]);
  const program = join(import.meta.dirname, "member-faults-isolated.ts");
  await command(inNetworkNamespace([process.execPath, program, ...argv]), { signal });
}
