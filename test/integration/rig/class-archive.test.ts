import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { startCluster } from "../engine/members.ts";

// A JVM ignores an archive that does not match its class path, which would only make the other tests slower.
test("a member of the default engine maps the class archive into its memory", async () => {
  await using cluster = await startCluster({ version: "5.7.0", size: 1 });
  expect(readFileSync(`/proc/${cluster.members[0]?.pid}/maps`, "utf8")).toMatch(/\/class-archive-\w+\.jsa$/m);
});
