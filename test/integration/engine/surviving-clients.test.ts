import { join } from "node:path";
import { expect, test } from "vitest";
import { run } from "../../cluster/run.ts";
import { cacheApi } from "../archive/holdings.ts";
import { engineClassPath } from "./members.ts";

test("Java clients of a PN counter, or of a cache with Compact values, need a restart after a stop and a start", async () => {
  const classPath = `${await engineClassPath("5.7.0")}:${await cacheApi()}`;
  const program = join(import.meta.dirname, "controls/SurvivingClients.java");
  const options = ["-XX:TieredStopAtLevel=1", "-Dhazelcast.logging.type=none", "-cp", classPath];
  const output = await run(["java", ...options, program], { timeoutMillis: 240_000 });
  expect(output.trim().split("\n")).toEqual([
    "PN counter: fails, then works",
    "cache: fails, then works",
    "map: works, then works",
  ]);
}, 300_000);
