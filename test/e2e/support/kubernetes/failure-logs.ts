/** Runs around every end-to-end file. After a failure, it saves the logs of all pods, including replaced ones. */
import { join } from "node:path";
import { afterEach, aroundAll, type RunnerTask } from "vitest";

const startedAt = new Date();
let failures = 0;

// A test file may select another cluster while it is imported, and the rig reads the cluster's name only once.
let logs: typeof import("../../../cluster/logs.ts");

// biome-ignore lint/correctness/noEmptyPattern: Vitest requires a destructuring pattern for the fixtures.
aroundAll(async (runFile, {}, file) => {
  logs = await import("../../../cluster/logs.ts");
  using _links = logs.keepPodLogs();
  await runFile();
  // A failed beforeAll or afterAll belongs to no test.
  if (failures === 0 && hasFailed(file)) await save(file);
});

afterEach(async ({ task }) => {
  if (hasFailed(task)) await save(task);
});

function hasFailed(task: Readonly<RunnerTask>): boolean {
  return task.result?.state === "fail" || (task.type === "suite" && task.tasks.some(hasFailed));
}

async function save({ file }: Readonly<RunnerTask>): Promise<void> {
  failures += 1;
  const name = file.name.replaceAll(/^test\/e2e\/|\.test\.ts$/g, "");
  const time = startedAt.toISOString().replaceAll(/[-:]|\.\d+/g, "");
  const directory = join(import.meta.dirname, "../../../../test-reports/logs", name, `${time}-${failures}`);
  await logs.saveLogs(directory, startedAt.getTime());
  console.error(`The logs of all pods are in ${directory}.`);
}
