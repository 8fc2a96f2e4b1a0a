import { join } from "node:path";
import type { Progress } from "../cluster/binaries.ts";
import { canInstallPackages, installedPackages } from "../cluster/packages.ts";

export interface Jdk {
  /** A path, or a name to look up in PATH. */
  readonly java: string;
  /** Undefined for the machine's JDK. */
  readonly home?: string;
}

/** Java 25, which the public image of the newest engine has as well. */
export const machineJdk: Jdk = { java: "java" };

const olderVersion = "17.0.18";

/** Returns Java 17 for the engines that predate Java 25. Without micromamba, it returns the machine's JDK. */
export async function olderEngineJdk(progress: Progress = () => undefined): Promise<Jdk> {
  if (!(await canInstallPackages())) return machineJdk;
  const links = await installedPackages(`openjdk-${olderVersion}`, [`openjdk=${olderVersion}`], progress);
  const home = join(links, "../lib/jvm");
  return { java: join(home, "bin/java"), home };
}
