import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { zipSync } from "fflate";
import { run } from "../../test/cluster/run.ts";
import { mavenArtifact } from "../../test/images/maven.ts";
import type { Output } from "./output.ts";

/** A pinned compiler produces the same bytes on every machine, which the locally installed javac would not. */
export const memberCompiler = () => mavenArtifact("org.eclipse.jdt:ecj:3.47.0", console.log);
export const kafkaClientApi = () => mavenArtifact("org.apache.kafka:kafka-clients:3.9.1", console.log);
/** The oldest supported engine. Classes that link against it also link against all newer ones. */
const engine = "com.hazelcast.jet:hazelcast-jet:4.5.4";
const repositoryRoot = join(import.meta.dirname, "../..");

/** The compiled classes are kept in the repository, so that the operator can be built without Java. */
export const memberClassesOutputs: readonly Output[] = [
  // Members get these classes from their ConfigMap.
  classesOutput("src/member/jetoperator", "src/jetcluster/core/desired/pod/member-classes.json", "none"),
  {
    file: "src/jetcluster/core/desired/pod/agent-jar.json",
    content: agentJar,
    inputs: ["src/agent", "scripts/generate/member-classes.ts"],
  },
  // This class is part of an init container's command.
  classesOutput("src/downloader", "src/jetcluster/core/desired/pod/downloader-class.json", "none"),
  // Preparation pods get these classes from their JetJob's ConfigMap.
  classesOutput("src/launcher", "src/jetjob/core/desired/launcher-classes.json", "lines,source"),
];

/** Classes in a member's pod template have no line numbers, because moving a line would then restart the members. */
type DebugInfo = "none" | "lines,source";

function classesOutput(sources: string, file: string, debugInfo: DebugInfo): Output {
  return {
    file,
    content: async () => base64Json(await compileClasses(join(repositoryRoot, sources), debugInfo)),
    inputs: [sources, "scripts/generate/member-classes.ts"],
  };
}

type Files = Record<string, Uint8Array>;

/** Java loads an agent only from a JAR. The fixed date makes its bytes reproducible. */
async function agentJar(): Promise<string> {
  const files = {
    "META-INF/MANIFEST.MF": Buffer.from("Manifest-Version: 1.0\nPremain-Class: jetagent.Agent\n"),
    ...(await compileClasses(join(repositoryRoot, "src/agent"), "none")),
  };
  return base64Json({ "agent.jar": zipSync(files, { level: 9, mtime: new Date(2000, 0, 1) }) });
}

function base64Json(files: Files): string {
  const encoded = Object.entries(files).map(([path, bytes]) => [path, Buffer.from(bytes).toString("base64")]);
  return `${JSON.stringify(Object.fromEntries(encoded), undefined, 2)}\n`;
}

async function compileClasses(sources: string, debugInfo: DebugInfo): Promise<Files> {
  const classes = mkdtempSync(join(tmpdir(), "jet-member-classes-"));
  try {
    const ecj = await memberCompiler();
    const api = [await mavenArtifact(engine, console.log), await kafkaClientApi()].join(delimiter);
    const options = ["--release", "8", `-g:${debugInfo}`, "-proc:none", "-failOnWarning", "-cp", api, "-d", classes];
    // This compiler does not know the names of Error Prone's checks in @SuppressWarnings.
    await run(["java", "-jar", ecj, "-warn:-warningToken", ...options, sources], { timeoutMillis: 300_000 });
    const files = readdirSync(classes, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".class"));
    return Object.fromEntries(files.sort().map((file) => [file, readFileSync(join(classes, file))]));
  } finally {
    rmSync(classes, { recursive: true, force: true });
  }
}
