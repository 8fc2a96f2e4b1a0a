import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Progress } from "../cluster/binaries.ts";
import { run } from "../cluster/run.ts";
import { cachedPath } from "./image-cache.ts";
import { contentKey } from "./image-writer.ts";
import { mavenArtifact } from "./maven.ts";

/** Hazelcast Platform 5.x, or stand-alone Jet 4.x. */
export type EngineProduct = "platform" | "jet";

const builds: Record<EngineProduct, { readonly engine: string; readonly release: string }> = {
  platform: { engine: "com.hazelcast:hazelcast:5.7.0", release: "17" },
  jet: { engine: "com.hazelcast.jet:hazelcast-jet:4.5.4", release: "11" },
};

/** The distributions ship this library with the engine. */
const cacheApi = "javax.cache:cache-api:1.1.1";

const sources = join(import.meta.dirname, "../sample-job");

/**
 * Builds the sample job as a jar with a main class, the form in which users submit jobs with the engine's CLI.
 * @returns the absolute path of the jar
 */
export function sampleJobJar(product: EngineProduct, progress: Progress): Promise<string> {
  return buildJar({ name: "sample-job", mainClass: "sample.SampleJob", parts: ["common"] }, product, progress);
}

/** Builds the program of the JetJob tests. Its jar also contains the sample job, and fits into a ConfigMap. */
export function versionedJobJar(product: EngineProduct, progress: Progress): Promise<string> {
  const program = { name: "versioned-job", mainClass: "sample.VersionedJob", parts: ["common", "versioned"] };
  return buildJar(program, product, progress);
}

/** Builds a job with each stage whose results the agent corrects. */
export function exactResultsJar(progress: Progress): Promise<string> {
  return buildJar(
    { name: "exact-results", mainClass: "sample.ExactResults", parts: ["common", "results"] },
    "platform",
    progress,
  );
}

interface Program {
  readonly name: string;
  readonly mainClass: string;
  /** The source directories that do not depend on the engine. */
  readonly parts: readonly string[];
}

function buildJar({ name, mainClass, parts }: Program, product: EngineProduct, progress: Progress): Promise<string> {
  const { engine, release } = builds[product];
  const files = [...parts, product].flatMap(javaFiles);
  const key = contentKey([engine, cacheApi, release], [import.meta.filename, ...files]);
  return cachedPath(`${name}-${product}`, key, ".jar", async (target, work) => {
    progress(`building ${name} for ${engine}`);
    const classes = join(work, "classes");
    mkdirSync(classes);
    const classPath = [await mavenArtifact(engine, progress), await mavenArtifact(cacheApi, progress)].join(":");
    await run(["javac", "-Xlint:all,-classfile", "--release", release, "-cp", classPath, "-d", classes, ...files]);
    await run(["jar", "--create", "--file", target, "--main-class", mainClass, "-C", classes, "."]);
  });
}

function javaFiles(part: string): string[] {
  const directory = join(sources, part, "sample");
  return readdirSync(directory)
    .sort()
    .map((name) => join(directory, name));
}
