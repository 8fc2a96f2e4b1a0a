/** The manual names losses that the engine causes. These controls show that they occur without the operator too. */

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

test.for([
  { stage: "counting", read: /^the next entry$/ },
  { stage: "pickAny", read: /^null$/ },
  { stage: "unordered", read: /LAST_EMITTED_WM/ },
])("5.7.0 reads $read after the state that Jet 4.5 wrote for $stage", async ({ stage, read }) => {
  const program = join(import.meta.dirname, "controls/JetState.java");
  const runOn = async (artifact: string, ...args: readonly string[]) => {
    const java = ["java", "-Dhazelcast.logging.type=none", "-cp", await mavenArtifact(artifact, console.log)];
    return (await run([...java, program, ...args], { timeoutMillis: 120_000 })).trim();
  };
  const state = await runOn("com.hazelcast.jet:hazelcast-jet:4.5.4", "write", stage);
  expect(await runOn("com.hazelcast:hazelcast:5.7.0", "read", state)).toMatch(read);
});

test("SQL counts expired entries until the engine's cleanup removes them", async () => {
  const artifacts = ["hazelcast", "hazelcast-sql"].map((name) => `com.hazelcast:${name}:5.7.0`);
  const jars = await Promise.all(artifacts.map((artifact) => mavenArtifact(artifact, console.log)));
  const java = ["java", "-XX:TieredStopAtLevel=1", "-Dhazelcast.logging.type=none", "-cp", jars.join(":")];
  const program = join(import.meta.dirname, "controls/ExpiredRows.java");
  expect((await run(inNetworkNamespace([...java, program]), { timeoutMillis: 120_000 })).trim()).toBe("100 0");
});
