/** Adds the classes in java/own and their libraries to the matrix's program, as a user's shaded JAR has them. */

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { clusterHost } from "../cluster/cluster.ts";
import { run } from "../cluster/run.ts";
import type { EngineVersion } from "../e2e/support/members/engines.ts";
import { cachedImage, cachedPath } from "../images/image-cache.ts";
import { contentKey } from "../images/image-writer.ts";
import { jarImageRecipe } from "../images/job-images.ts";
import { copyMavenDependencies } from "../images/maven.ts";
import { buildJars } from "./build-jars.ts";

const pom = join(import.meta.dirname, "java/own/pom.xml");
const sources = join(import.meta.dirname, "java/own/matrix");
const runtimeLibraries = /^(kotlin-stdlib-\d|avro-\d|jackson-|slf4j-api)/;

/** The JAR is too large for a ConfigMap. */
export const ownClassImage = { image: "jet.local/matrix-classes:1", path: "/program.jar" };

export const clientJarWithOwnClasses = (version: EngineVersion) => buildJar(version, "amount");

/** Gives the JetJobs classes of the same names as those of the client's jobs, with different fields. */
export async function publishOwnClasses(version: EngineVersion): Promise<void> {
  const recipe = await jarImageRecipe(ownClassImage.image, await buildJar(version, "quantity"), ownClassImage.path);
  await clusterHost.importImage((await cachedImage(recipe, console.log)).tar);
  await clientJarWithOwnClasses(version);
}

async function buildJar(version: EngineVersion, field: string): Promise<string> {
  const { program, libraries } = await buildJars(version);
  const tools = await cachedPath("matrix-compilers", contentKey([], [pom]), "", (to) => copyMavenDependencies(pom, to));
  const shaded = readdirSync(tools).flatMap((name) => (runtimeLibraries.test(name) ? [join(tools, name)] : []));
  const names = readdirSync(sources).sort();
  const key = contentKey([program, tools], [import.meta.filename, ...names.map((name) => join(sources, name))]);
  return await cachedPath(`matrix-${field}-${version}`, key, ".jar", async (target, work) => {
    const classes = join(work, "classes");
    mkdirSync(classes);
    for (const name of names)
      writeFileSync(join(work, name), readFileSync(join(sources, name), "utf8").replaceAll("amount", field));
    for (const jar of [...shaded, program]) await run(["jar", "xf", jar], { cwd: classes });
    rmSync(join(classes, "module-info.class"), { force: true });
    const java = ["java", "-XX:TieredStopAtLevel=1", "-cp", `${tools}/*`];
    const paths = ["-cp", [program, ...shaded, ...libraries, classes].join(":"), "-d", classes];
    const steps = [
      [...java, "org.apache.avro.compiler.specific.SpecificCompiler", "AvroRecord.avpr", "."],
      [...java, "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler", "-no-stdlib", "-no-reflect", ...paths, "KotlinData.kt"],
      ["javac", "-proc:none", "--release", "17", ...paths, "OwnClasses.java", "matrix/AvroRecord.java"],
    ];
    for (const step of steps) await run(step, { cwd: work, timeoutMillis: 300_000 });
    rmSync(join(classes, "META-INF"), { recursive: true });
    await run(["jar", "cfe", target, "matrix.MatrixJob", "."], { cwd: classes });
  });
}
