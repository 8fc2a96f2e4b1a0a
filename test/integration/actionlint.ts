import { join } from "node:path";
import type { Progress } from "../cluster/binaries.ts";
import { installedPackages } from "../cluster/packages.ts";

const version = "1.7.12";

/** Installs the linter for GitHub workflows from conda-forge, once. @returns its path. */
export async function actionlint(progress: Progress): Promise<string> {
  return join(await installedPackages(`actionlint-${version}`, [`actionlint=${version}`], progress), "actionlint");
}
