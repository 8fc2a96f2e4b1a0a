/** The matrix avoids two losses by following docs/guide/limits.md. These controls show that they occur without the operator too. */

import { join } from "node:path";
import { expect, test } from "vitest";
import { inNetworkNamespace } from "../../../scripts/isolated.ts";
import { run } from "../../cluster/run.ts";
import { mavenArtifact } from "../../images/maven.ts";

async function runPlainEngine(...args: readonly string[]): Promise<string> {
  const engine = await mavenArtifact("com.hazelcast:hazelcast:5.7.0", console.log);
  const java = ["java", "-XX:TieredStopAtLevel=1", "-Dhazelcast.logging.type=none", "-cp", engine];
  const program = join(import.meta.dirname, "controls/PlainEngine.java");
  return await run(inNetworkNamespace([...java, program, ...args]), { timeoutMillis: 300_000 });
}

test("a new member lacks entries of a replicated map, unless async-fillup is off", async () => {
  expect(Number(await runPlainEngine("fillup", "true"))).toBeLessThan(20_000);
  expect(Number(await runPlainEngine("fillup", "false"))).toBe(20_000);
});

test("a graceful shutdown ends a durable task that uses its member", async () => {
  expect(await runPlainEngine("task")).toContain("HazelcastInstanceNotActiveException");
});
