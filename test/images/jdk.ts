import { join } from "node:path";
import type { Progress } from "../cluster/binaries.ts";
import { canInstallPackages, installedPackages } from "../cluster/packages.ts";

export interface Jdk {
  /** A path, or a name to look up in PATH. */
  readonly java: string;
  /** Undefined for the machine's JDK. */
  readonly home?: string;
}

export const machineJdk: Jdk = { java: "java" };

const newestVersion = "25.0.2";

/** Returns Java 25, which the public image of the newest engine has. Without micromamba, it returns the machine's JDK. */
export async function newestEngineJdk(progress: Progress = () => undefined): Promise<Jdk> {
  if (!(await canInstallPackages())) return machineJdk;
  const links = await installedPackages(`openjdk-${newestVersion}`, [`openjdk=${newestVersion}`], progress);
  const home = join(links, "../lib/jvm");
  return { java: join(home, "bin/java"), home };
}
