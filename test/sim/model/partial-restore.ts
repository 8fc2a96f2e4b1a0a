import type { RestoreOneTask } from "../../../src/archive/partial/arguments.ts";
import { ProgramAborted } from "./program-aborted.ts";
import type { Subcluster } from "./subcluster.ts";

const partialRestoreSteps = 60;

/** Models `archive restore-one` as two minutes of writes, each of which needs the same ACTIVE members. Its map has no content. */
export async function restoreOne(
  task: RestoreOneTask,
  currentSubcluster: () => Subcluster,
  step: (name: string, millis: number) => Promise<void>,
) {
  const members = () => String(currentSubcluster().members.map(({ uuid }) => uuid));
  const before = members();
  for (let written = 0; written < partialRestoreSteps; written++) {
    const { clusterId, state } = currentSubcluster();
    if (clusterId !== task.clusterId || state !== "ACTIVE" || members() !== before)
      throw new ProgramAborted("the cluster has changed");
    await step(`writes ${task.target}`, 2_000);
  }
  return { entries: partialRestoreSteps, warnings: [] };
}
