import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Progress } from "../cluster/binaries.ts";
import { withLock } from "../cluster/lock.ts";
import { run } from "../cluster/run.ts";
import { cachedPath } from "./image-cache.ts";
import { contentKey } from "./image-writer.ts";

/** Pinned, so that a run does not depend on Maven's current defaults. */
const plugin = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0";

/** Disables the optimizing compiler, which would take most of the CPU time of a JVM that runs for only seconds. */
const mavenOptions = `-XX:TieredStopAtLevel=1 ${process.env["MAVEN_OPTS"] ?? ""}`;

const maxAttempts = 3;

/**
 * Returns the path of a Maven Central artifact, given as `group:artifact:version[:type[:classifier]]`. It is downloaded
 * once and then cached.
 */
export async function mavenArtifact(coordinates: string, progress: Progress): Promise<string> {
  const [, artifact = "", version = "", type = "jar", classifier] = coordinates.split(":");
  const file = `${artifact}-${version}${classifier ? `-${classifier}` : ""}.${type}`;
  const directory = await cachedPath(`maven-${artifact}`, contentKey([coordinates]), "", async (target) => {
    mkdirSync(target);
    progress(`fetching ${coordinates} from Maven Central`);
    await runMaven([`${plugin}:copy`, `-Dartifact=${coordinates}`, `-DoutputDirectory=${target}`]);
    if (!existsSync(join(target, file))) throw new Error(`Maven gave no ${file} for ${coordinates}`);
  });
  return join(directory, file);
}

/** Copies the libraries that a project needs at run time into `target`. */
export function copyMavenDependencies(pom: string, target: string): Promise<void> {
  return runMaven(["-f", pom, `${plugin}:copy-dependencies`, "-DincludeScope=runtime", `-DoutputDirectory=${target}`]);
}

/** Builds a project's jar in the directory target/ next to its POM. */
export function packageMavenProject(pom: string): Promise<void> {
  return runMaven(["-f", pom, "package"]);
}

/**
 * Runs Maven, and runs it again if a download stalls. Maven itself would wait 30 minutes for the next byte. Completed
 * downloads stay in its local repository, so each attempt continues where the previous one stopped.
 */
export async function runMaven(args: readonly string[], stallMillis = 30_000): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    // The limit grows, because a mirror may fetch all of a large file before it sends the first byte.
    const limit = stallMillis * 2 ** (attempt - 1);
    const argv = ["mvn", "-B", "-q", `-Daether.transport.http.requestTimeout=${limit}`, ...args];
    try {
      // Parallel runs would compete for the locks of the local repository, and give up after a while.
      await withLock("maven", () => run(argv, { env: { MAVEN_OPTS: mavenOptions }, timeoutMillis: 600_000 }));
      return;
    } catch (error) {
      if (attempt === maxAttempts || !String(error).includes("Read timed out")) throw error;
    }
  }
}
