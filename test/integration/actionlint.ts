import { join } from "node:path";
import type { Progress } from "../cluster/binaries.ts";
import { installedPackages } from "../cluster/packages.ts";

const version = "1.7.12";

/**
 * Installs actionlint, the linter for GitHub workflows, from conda-forge unless it is already installed.
 * @returns the path of the executable.
 */
export async function actionlint(progress: Progress): Promise<string> {
  return join(await installedPackages(`actionlint-${version}`, [`actionlint=${version}`], progress), "actionlint");
}
