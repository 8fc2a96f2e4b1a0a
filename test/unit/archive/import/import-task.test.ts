import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { unchangedExitCode } from "../../../../src/api/archive/restored-part.ts";
import { type Task, type TaskInput, taskArguments } from "../../../../src/api/archive/task.ts";
import { manifestDigest } from "../../../../src/archive/format/manifest.ts";
import { chooseCopy } from "../../../../src/archive/import/choose-copy.ts";
import { runImportTask } from "../../../../src/archive/import/import-task.ts";
import { markVerified } from "../../../../src/archive/volume/generation-directories.ts";
import { taskOf } from "../../../archive-tasks.ts";
import { signal } from "../object-storage/storage-fixture.ts";
import { archiveCluster, stoppedCluster, temporaryVolume } from "../save-restore-fixture.ts";

const volume = temporaryVolume();
beforeAll(async () => {
  const archive = await archiveCluster(stoppedCluster(), volume.path);
  await markVerified(
    { ...archive, number: 1, nonce: archive.manifest.generation.nonce },
    manifestDigest(readFileSync(join(archive.directory, "manifest.json"), "utf8")),
  );
});
afterAll(() => volume[Symbol.dispose]());

const [past, earlier, future] = ["2001-01-01T00:00:00Z", "2000-01-01T00:00:00Z", "2100-01-01T00:00:00Z"];

function taskWith(halfRestored: TaskInput<"import">["halfRestored"]): Task<"import"> {
  const target = { clusterName: "orders", clusterId: "new", members: [{ host: "127.0.0.1", port: 5701 }] };
  const args = taskArguments({
    ...{ kind: "import", place: volume.path, ...target, reportKey: "uid/1" },
    ...{ job: "fraud", snapshot: "fraud.copy.1", writes: "Maps", maps: [{ name: "orders" }], halfRestored },
  });
  return taskOf({ args }) as Task<"import">;
}

test.each([{ since: past }, { since: past, until: future }])(
  "refuses a copy on a volume whose map was half restored in %j, and reports that it wrote nothing",
  async (times) => {
    const errors: string[] = [];
    const output = { print() {}, printError: (text: string) => void errors.push(text) };
    const options = { output, signal, terminationMessagePath: undefined };
    expect(await runImportTask(taskWith([{ map: "orders", ...times }]), options)).toBe(unchangedExitCode);
    expect(errors.join()).toContain('the map "orders" was half restored');
  },
);

test("takes a copy from before or after that time, or one in which only another map is affected", async () => {
  const task = taskWith([
    { map: "orders", since: future },
    { map: "orders", since: earlier, until: past },
    { map: "prices", since: past },
  ]);
  expect(await chooseCopy(task, signal)).toMatchObject({ generation: 1 });
});
