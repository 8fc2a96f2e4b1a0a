import { join } from "node:path";
import { run } from "../../cluster/run.ts";
import { cachedPath } from "../../images/image-cache.ts";
import { contentKey } from "../../images/image-writer.ts";
import { mavenArtifact } from "../../images/maven.ts";

const source = join(import.meta.dirname, "java/Program.java");

/** Returns a jar of `Program.java`, whose manifest names the main class. It runs on every engine version. */
export async function programJar(): Promise<string> {
  const engine = await mavenArtifact("com.hazelcast.jet:hazelcast-jet:4.5.4", () => undefined);
  return cachedPath("launcher-program", contentKey([], [source]), ".jar", async (target, work) => {
    const classes = join(work, "classes");
    await run(["javac", "--release", "11", "-encoding", "UTF-8", "-proc:none", "-cp", engine, "-d", classes, source]);
    await run(["jar", "--create", "--file", target, "--main-class", "programs.Program", "-C", classes, "."]);
  });
}
