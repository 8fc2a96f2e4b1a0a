/**
 * Runs the containers of a preparation pod as local processes, with the commands, arguments and variables that the
 * operator builds. Only the paths of mounts and of files in a jar's image are replaced.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import type { V1Container, V1PodSpec } from "@kubernetes/client-node";
import { discoveryDnsName } from "../../../src/jetcluster/core/desired/engine-config/member-discovery-config.ts";
import type { HelperContext, PrepareTask } from "../../../src/jetjob/core/desired/helper-inputs.ts";
import { launcherConfigMap } from "../../../src/jetjob/core/desired/launcher-config-map.ts";
import { prepareJob } from "../../../src/jetjob/core/desired/prepare-job.ts";
import { partsDirectory, terminationLog } from "../../../src/lib/pod-template-fragment.ts";
import { mavenArtifact } from "../../images/maven.ts";
import { expandLikeKubelet } from "../../unit/jetjob/core/desired/preparation-fixture.ts";

/** What exists around the pod. */
export interface Surroundings {
  /** The addresses that the cluster's headless Service resolves to. */
  readonly members: readonly string[];
  /** Base64-encoded content, by name and key. */
  readonly configMaps?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** The values of all Secrets, by key. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** The files of the jar's image, as local paths by their path in the image. */
  readonly imageFiles?: Readonly<Record<string, string>>;
  /** Further JARs of the engine's image, as local paths. */
  readonly libraries?: readonly string[];
  readonly javaOptions?: string;
}

/** The status of the container that ended the pod. */
export interface PodResult {
  readonly container: string;
  readonly exitCode: number;
  readonly message: string;
  readonly log: string;
}

export async function runPreparationPod(
  [context, task]: readonly [HelperContext, PrepareTask],
  surroundings: Surroundings,
): Promise<PodResult> {
  const root = mkdtempSync(join(tmpdir(), "jet-preparation-"));
  try {
    const pod = prepareJob(context, task).spec!.template.spec!;
    const { metadata, binaryData = {} } = launcherConfigMap(context);
    mountVolumes(root, pod, { ...surroundings.configMaps, [metadata!.name!]: binaryData });
    const hosts = surroundings.members.map((address) => `${address} ${discoveryDnsName(context.cluster)}\n`);
    writeFileSync(join(root, "hosts"), hosts.join(""));
    // The image has no locale, so the JVM cannot decode non-ASCII arguments.
    const imageEnv = {
      PATH: `${await installEngine(root, context.cluster.engine.version, surroundings)}:${process.env["PATH"]}`,
      JAVA_TOOL_OPTIONS: `-Djava.io.tmpdir=${root} -Djdk.net.hosts.file=${join(root, "hosts")} ${surroundings.javaOptions ?? ""}`,
    };
    for (const container of pod.initContainers ?? []) {
      const result = await runContainer(root, container, imageEnv, surroundings);
      if (result.exitCode !== 0) return result;
    }
    return await runContainer(root, pod.containers[0]!, imageEnv, surroundings);
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

function mountVolumes(root: string, pod: V1PodSpec, configMaps: NonNullable<Surroundings["configMaps"]>): void {
  for (const { name, mountPath } of pod.containers[0]?.volumeMounts ?? []) {
    if (!mountPath.startsWith(partsDirectory)) continue;
    mkdirSync(join(root, mountPath), { recursive: true });
    const source = pod.volumes?.find((volume) => volume.name === name)?.configMap;
    const data = configMaps[source?.name ?? ""] ?? {};
    for (const { key, path } of source?.items ?? Object.keys(data).map((key) => ({ key, path: key }))) {
      const file = join(root, mountPath, path);
      const content = data[key];
      mkdirSync(dirname(file), { recursive: true });
      if (content !== undefined) writeFileSync(file, content, "base64");
      else if (!source?.optional) throw new Error(`the ConfigMap ${source?.name} has no key ${key}`);
    }
  }
}

/** Lays out the engine as its image does, and returns the directory of the start script. */
async function installEngine(root: string, version: string, { libraries = [] }: Surroundings): Promise<string> {
  const [artifact, script] = version.startsWith("4.")
    ? ["com.hazelcast.jet:hazelcast-jet", "jet-start"]
    : ["com.hazelcast:hazelcast", "hz"];
  const jar = await mavenArtifact(`${artifact}:${version}`, () => undefined);
  const bin = join(root, "engine/bin");
  const lib = join(root, "engine/lib");
  for (const directory of [bin, lib]) mkdirSync(directory, { recursive: true });
  writeFileSync(join(bin, script), "", { mode: 0o755 });
  for (const each of [jar, ...libraries]) symlinkSync(each, join(lib, basename(each)));
  return bin;
}

async function runContainer(
  root: string,
  container: V1Container,
  imageEnv: Readonly<Record<string, string>>,
  { secrets = {}, imageFiles = {} }: Surroundings,
): Promise<PodResult> {
  const env: Record<string, string> = {};
  for (const { name, value, valueFrom } of container.env ?? []) {
    env[name] = value === undefined ? secrets[valueFrom!.secretKeyRef!.key]! : expandLikeKubelet(value, env);
  }
  const messageFile = join(root, "termination-log");
  writeFileSync(messageFile, "");
  const [program = "", ...args] = [...(container.command ?? []), ...(container.args ?? [])].map((text) =>
    expandLikeKubelet(imageFiles[text] ?? text, env)
      .replaceAll(partsDirectory, join(root, partsDirectory))
      .replace(terminationLog, messageFile),
  );
  const child = spawn(program, args, {
    env: { ...imageEnv, ...env },
    stdio: ["ignore", "pipe", "pipe"],
    timeout: 300_000,
    killSignal: "SIGKILL",
  });
  let log = "";
  for (const output of [child.stdout, child.stderr]) output.setEncoding("utf8").on("data", (text) => (log += text));
  const [exitCode] = await once(child, "close");
  const message = readFileSync(messageFile, "utf8") || (exitCode === 0 ? "" : log);
  return { container: container.name, exitCode, message, log };
}
