/** Builds the command that runs the launcher in the engine's image. `Options.java` reads its arguments. */

import { isTestedVersion } from "../../../api/common/tested-versions.ts";
import { port } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { jobNameOf } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { at } from "../../../hazelcast/config-tree.ts";
import type { DesiredContext } from "../../../jetcluster/core/desired/desired-state-inputs.ts";
import { helperPodSettings, memberEnvironment } from "../../../jetcluster/core/desired/helper-pod-settings.ts";
import { partsDirectory, terminationLog } from "../../../lib/pod-template-fragment.ts";
import type { Program } from "../model/program.ts";
import { type HelperContext, type PrepareTask, stagingKey } from "./helper-inputs.ts";
import { withoutExpansion } from "./helper-pod.ts";

export const jarDirectory = `${partsDirectory}/job`;
export const jarFileName = "job.jar";

const maxMainSeconds = 120;
const guaranteeName = { ExactlyOnce: "EXACTLY_ONCE", AtLeastOnce: "AT_LEAST_ONCE", None: "NONE" } as const;

/**
 * Sets `engine` to the class path that the image's start script gives a member. The installation is found through that
 * script, because it is all that the operator requires of a custom image.
 */
const engineClassPath = {
  platform: `
script=$(type -P hz) || { echo "The engine image has no hz command on its PATH."; exit 1; }
home="\${HZ_HOME:-\${script%/*}/..}"
engine="$home/lib:$home/lib/*:$home/bin/user-lib:$home/bin/user-lib/*"`,
  jet: `
script=$(type -P jet-start) || { echo "The engine image has no jet-start command on its PATH."; exit 1; }
home="\${JET_HOME:-\${script%/*}/..}"
engine="$home/lib:$home/lib/*"
for module in \${JET_MODULES//,/ }; do engine="$engine:$home/opt/hazelcast-jet-$module.jar"; done`,
};

/** `$0` is the class path that the pod's volumes provide. The order is the same as in a member. */
const runJava = `
exec "\${JAVA_HOME:+$JAVA_HOME/bin/}java" \\
  -cp "\${CLASSPATH_DEFAULT:+$CLASSPATH_DEFAULT:}\${CLASSPATH:+$CLASSPATH:}$0:$engine" "$@"`;

/**
 * The JVM runs for a few seconds, so the optimizing compiler would only slow it down. Only the encryption of a large JAR
 * needs it, and a ConfigMap cannot hold one.
 */
function compilerOptions({ helpersUseTls }: DesiredContext, { jar }: Program): string[] {
  return helpersUseTls && jar && !jar.configMap ? [] : ["-XX:TieredStopAtLevel=1"];
}

const javaOptions = [
  "-XX:+UseSerialGC",
  "-XX:-UsePerfData",
  "-XX:MaxRAMPercentage=70.0",
  "-Dfile.encoding=UTF-8",
  // Java 8 does not know the module options, which give the engine the access that its own scripts give it.
  "-XX:+IgnoreUnrecognizedVMOptions",
  "--add-opens=java.base/java.lang=ALL-UNNAMED",
  "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
  "--add-opens=java.management/sun.management=ALL-UNNAMED",
  "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED",
];

export function launcherCommand({ cluster }: HelperContext, program: Program, classPath: readonly string[]): string[] {
  const script = `${engineClassPath[cluster.engine.line]}${runJava}`.trim();
  const options = [
    ...compilerOptions(cluster, program),
    ...javaOptions,
    ...memberEnvironment(cluster).jvmOptions,
    ...featureSwitches(cluster),
  ];
  return ["bash", "-c", script, classPath.join(":"), ...options, "jetlauncher.Launcher"];
}

/** Stages are recognized by the names of the engine's classes, so an untested version could block or change a correct job. */
function featureSwitches({ cluster: { spec }, engine }: HelperContext["cluster"]): string[] {
  const fromUser = (spec.jvm.options ?? []).filter((option) => /^-Djetoperator\.\w+=false$/.test(option));
  return isTestedVersion(engine.version)
    ? fromUser
    : [...fromUser, "-Djetoperator.aggregates=false", "-Djetoperator.orderUpdates=false"];
}

export function launcherArguments(
  context: HelperContext,
  { attempt, program, uploadLimit, isStandby }: PrepareTask,
): string[] {
  const { job, cluster, clusterName } = context;
  const { processingGuarantee, splitBrainProtection, snapshotIntervalSeconds } = program.config ?? {};
  const variables = program.env ?? [];
  const options: Options = {
    "termination-log": terminationLog,
    "members-of": helperPodSettings(cluster).membersHost,
    port: port.member,
    "cluster-name": clusterName,
    ...helperPodSettings(cluster).tls.options,
    ...serializationOptions(cluster),
    name: jobNameOf(job),
    key: stagingKey(job, attempt),
    held: isStandby,
    guarantee: processingGuarantee && guaranteeName[processingGuarantee],
    "split-brain-protection": splitBrainProtection,
    "snapshot-interval-seconds": snapshotIntervalSeconds,
    variable: variables.map(({ name }) => name),
    secret: variables.filter(({ valueFrom }) => valueFrom?.secretKeyRef).map(({ name }) => name),
    "secret-path": program.files?.filter(({ secret }) => secret).map(({ mountPath }) => mountPath),
    ...(program.jar && jarOptions(context, program.jar)),
    ...uploadOptions(uploadLimit),
    mapping: program.sql?.mappings,
    statement: program.sql?.statement,
  };
  return toArguments(options);
}

/** A standby launcher receives these arguments later, because the heaps are measured after the restore. */
export const uploadArguments = (limit: PrepareTask["uploadLimit"]) => toArguments(uploadOptions(limit));

function uploadOptions(limit: PrepareTask["uploadLimit"]): Options {
  return { "upload-room-bytes": limit?.roomBytes, "upload-share": limit?.share };
}

function toArguments(options: Options): string[] {
  return Object.entries(options).flatMap(([name, values]) =>
    [values ?? []].flat().map((value) => withoutExpansion(`--${name}=${value}`)),
  );
}

/** A list repeats the option, and undefined leaves it out. */
type Options = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>;

function jarOptions({ job, cluster }: HelperContext, jar: NonNullable<Program["jar"]>): Options {
  const { configMap, path, upload } = jar;
  return {
    jar: `${jarDirectory}/${jarFileName}`,
    "jar-source": configMap
      ? `key ${configMap.key} of ConfigMap ${configMap.name}`
      : (path ?? upload ?? `spec.jar.${jar.s3 ? "s3" : "url"}`),
    upload,
    "upload-of": upload && job.metadata.name,
    sha256: jar.sha256?.toLowerCase(),
    "main-class": jar.mainClass,
    "main-seconds": Math.min(maxMainSeconds, job.spec.upgrade.progressDeadlineSeconds),
    // Jet 4.5 always accepts uploads.
    "resource-upload": cluster.engine.line === "jet" || cluster.cluster.spec.resourceUpload,
    // These apply to a streaming job, unless the manifest or the program has chosen.
    "default-guarantee": guaranteeName.ExactlyOnce,
    // Unless the job's quorum is lowered again, protection would prevent a scale-down, or stop the job after one.
    "default-split-brain-protection":
      cluster.engine.jobConfigUpdate && cluster.cluster.spec.jobs.quorumRefresh === "Automatic",
    argument: jar.arguments,
  };
}

/** These settings change the format of Java-serialized objects, so the launcher must share them with the members. */
function serializationOptions({ cluster }: DesiredContext): Options {
  const setting = (key: string) => {
    const value = at(cluster.spec.config?.hazelcast, ["serialization", key]);
    return [key, value === undefined ? undefined : /^(true|yes|on)$/i.test(String(value))];
  };
  return Object.fromEntries(["enable-compression", "enable-shared-object"].map(setting));
}
