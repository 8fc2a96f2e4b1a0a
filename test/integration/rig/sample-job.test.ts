import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { run } from "../../cluster/run.ts";

const sources = join(import.meta.dirname, "../../sample-job");
let classes: string;

beforeAll(async () => {
  classes = mkdtempSync(join(tmpdir(), "sample-job-"));
  await run([
    "javac",
    "-d",
    classes,
    join(sources, "common/sample/KeyState.java"),
    join(sources, "check/sample/Replay.java"),
  ]);
});
afterAll(() => rmSync(classes, { recursive: true, force: true }));

async function replay(...events: (number | string)[]): Promise<string[]> {
  const output = await run(["java", "-Xshare:auto", "-cp", classes, "sample.Replay", "2", ...events.map(String)]);
  return output.trim().split("\n");
}

describe("the sample job's state for a key", () => {
  test("is correct if every number arrived exactly once", async () => {
    expect(await replay(0, 1, 2, 3, 4)).toEqual(["0:1:ok", "1:1:ok", "2:2:ok", "3:2:ok", "4:3:ok"]);
  });

  test("stays incorrect after a number was lost", async () => {
    expect(await replay(0, 4, 6)).toEqual(["0:1:ok", "4:2:BAD", "6:3:BAD"]);
  });

  test("stays incorrect after a number was repeated", async () => {
    expect(await replay(0, 2, 2, 4)).toEqual(["0:1:ok", "2:2:ok", "2:3:BAD", "4:4:BAD"]);
  });

  test("stays incorrect after the state itself was lost, without affecting the other key", async () => {
    expect(await replay(0, 1, 2, 3, "forget:0", 4, 5, 6)).toEqual(
      expect.arrayContaining(["4:1:BAD", "5:3:ok", "6:2:BAD"]),
    );
  });
});
