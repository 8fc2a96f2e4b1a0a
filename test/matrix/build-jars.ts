import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { run } from "../cluster/run.ts";
import type { EngineVersion } from "../e2e/support/members/engines.ts";
import { cachedPath } from "../images/image-cache.ts";
import { contentKey } from "../images/image-writer.ts";
import { mavenArtifact } from "../images/maven.ts";

export interface MatrixJars {
  /** The client, which is also the program of the jobs. */
  readonly program: string;
  /** The few classes that belong on the members' class path. */
  readonly members: string;
  readonly libraries: readonly string[];
}

/** Compiles the matrix's Java code against one engine version, unless the result is cached. */
export async function buildJars(version: EngineVersion): Promise<MatrixJars> {
  const isJet = version === "4.5.4";
  const engine = isJet
    ? ["com.hazelcast.jet:hazelcast-jet"]
    : ["com.hazelcast:hazelcast", "com.hazelcast:hazelcast-sql"];
  const artifacts = [...engine.map((name) => `${name}:${version}`), "javax.cache:cache-api:1.1.1"];
  const libraries = await Promise.all(artifacts.map((artifact) => mavenArtifact(artifact, console.log)));
  const files = ["common", "member", version, ...(isJet ? [] : ["platform"])].flatMap(javaFiles);
  const key = contentKey(artifacts, [import.meta.filename, ...files]);
  const directory = await cachedPath(`matrix-${version}`, key, "", async (target, work) => {
    const cwd = join(work, "classes");
    const options = ["-J-XX:TieredStopAtLevel=1", "-proc:none", "--release", isJet ? "11" : "17"];
    await run(["javac", ...options, "-cp", libraries.join(":"), "-d", cwd, ...files]);
    mkdirSync(target);
    await run(["jar", "cfe", join(target, "program.jar"), "matrix.MatrixJob", "."], { cwd });
    const onMembers = readdirSync(cwd, { recursive: true, encoding: "utf8" }).filter((name) =>
      name.includes("OnMembers"),
    );
    await run(["jar", "cf", join(target, "members.jar"), ...onMembers], { cwd });
  });
  return { program: join(directory, "program.jar"), members: join(directory, "members.jar"), libraries };
}

function javaFiles(part: string): string[] {
  const directory = join(import.meta.dirname, "java", part, "matrix");
  return readdirSync(directory)
    .sort()
    .map((name) => join(directory, name));
}
