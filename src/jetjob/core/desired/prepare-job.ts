import type { V1Container, V1EnvVar, V1Job } from "@kubernetes/client-node";
import { operatorNamePrefix } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import {
  dryRunJobName,
  type HelperTask,
  helperContainerName,
  jarContainerName,
  jobNameOf,
} from "../../../api/jetjob/labels-annotations-and-names.ts";
import { memberEnvironment } from "../../../jetcluster/core/desired/helper-pod-settings.ts";
import { type PodPart, resourceRequirements } from "../../../lib/pod-template-fragment.ts";
import { isPrivateJar, type Program } from "../model/program.ts";
import { privateJarPart } from "./fetch-private-jar.ts";
import type { ForceTask, HelperContext, PrepareTask } from "./helper-inputs.ts";
import { helperJob, withoutExpansion } from "./helper-pod.ts";
import { jarDirectory, jarFileName, launcherArguments, launcherCommand } from "./launcher-command.ts";
import { launcherPart } from "./launcher-config-map.ts";

/** The limit leaves room for a large jar, which the engine's client holds in memory while it uploads it. */
const defaultResources = { requests: { cpu: "100m", memory: "256Mi" }, limits: { memory: "1Gi" } };

/** The members' variables that add to their class path. */
const classPathVariables = ["CLASSPATH", "JET_MODULES"];

/**
 * Builds the Job that runs the launcher. It uses the engine's image and the members' class path, so that the program
 * sees the classes that its job will see.
 */
export function prepareJob(context: HelperContext, task: PrepareTask): V1Job {
  return launcherJob(context, task, launcherArguments(context, task));
}

/** The Job has a fixed name, because a JetJob that is being deleted cannot record an attempt in its ledger. */
export function forceJob(context: HelperContext, { task, jobId, snapshotId = -1 }: ForceTask): V1Job {
  const withoutProgram = { attempt: 0, program: {} };
  return launcherJob(context, { task, ...withoutProgram }, [
    ...launcherArguments(context, { task: "prepare", ...withoutProgram }),
    `--force-job=${jobId}`,
    `--force-snapshot=${snapshotId}`,
    withoutExpansion(`--force-as=${dryRunJobName(jobNameOf(context.job))}`),
  ]);
}

type LauncherTask = Omit<PrepareTask, "task"> & { readonly task: HelperTask };

function launcherJob(context: HelperContext, task: LauncherTask, args: string[]): V1Job {
  const { job, cluster } = context;
  const { resources = defaultResources, imagePullSecrets = [] } = job.spec.pod ?? {};
  const { engineImage, userId, parts: memberParts } = memberEnvironment(cluster);
  const parts = [
    launcherPart(context),
    task.program.jar && jarPart(context, task.program.jar),
    ...(task.program.files ?? []).map(filePart),
    ...memberParts,
  ].filter((part) => part !== undefined);
  const classPath = parts.flatMap((part) => part.classPath ?? []);
  return helperJob(context, task.task, task.attempt, {
    container: {
      name: helperContainerName,
      ...engineImage,
      command: launcherCommand(context, task.program, classPath),
      args,
      env: environment(context, task.program),
      resources: resourceRequirements(resources),
      volumeMounts: parts.flatMap((part) => part.mounts ?? []),
    },
    initContainers: parts
      .flatMap((part) => part.initContainers ?? [])
      .map((container) => (container.image === undefined ? { ...container, ...engineImage } : container)),
    volumes: parts.flatMap((part) => part.volumes ?? []),
    annotations: Object.assign({}, ...parts.map((part) => part.annotations)),
    imagePullSecrets,
    userId,
  });
}

function jarPart(context: HelperContext, jar: NonNullable<Program["jar"]>): PodPart {
  const mount = { name: `${operatorNamePrefix}job`, mountPath: jarDirectory };
  // The launcher fetches an uploaded jar itself, because it is the container that can connect to the members.
  if (jar.upload !== undefined) return { volumes: [{ name: mount.name, emptyDir: {} }], mounts: [mount] };
  if (isPrivateJar(jar)) return privateJarPart(context, jar, mount);
  const mounts = [{ ...mount, readOnly: true }];
  if (jar.configMap) {
    // The volume is optional, so that the launcher reports a missing jar. Otherwise the pod would stay pending.
    const configMap = {
      name: jar.configMap.name,
      items: [{ key: jar.configMap.key, path: jarFileName }],
      optional: true,
    };
    return { volumes: [{ name: mount.name, configMap }], mounts };
  }
  const { image, path = "", url = "", sha256 = "" } = jar;
  const file = `${jarDirectory}/${jarFileName}`;
  const fetch: Partial<V1Container> =
    image === undefined
      ? memberEnvironment(context.cluster).downloadContainer({ url, sha256, file })
      : { image, command: ["cp", "-L", path, file] };
  return {
    volumes: [{ name: mount.name, emptyDir: {} }],
    mounts,
    initContainers: [{ name: jarContainerName, volumeMounts: [mount], ...fetch }],
  };
}

function filePart({ mountPath, configMap, secret }: NonNullable<Program["files"]>[number], index: number): PodPart {
  const name = `${operatorNamePrefix}file-${index}`;
  const key = (configMap ?? secret)?.key;
  // Kubernetes reports a missing key only if it is listed. Otherwise it would mount an empty directory.
  const items = key === undefined ? {} : { items: [{ key, path: key }] };
  const source = {
    ...(configMap && { configMap: { name: configMap.name, ...items } }),
    ...(secret && { secret: { secretName: secret.name, ...items } }),
  };
  return {
    volumes: [{ name, ...source }],
    mounts: [{ name, mountPath, readOnly: true, ...(key !== undefined && { subPath: key }) }],
  };
}

function environment({ cluster }: HelperContext, { env = [] }: Program): V1EnvVar[] {
  const isInherited = ({ name }: { name: string }) =>
    classPathVariables.includes(name) && !env.some((variable) => variable.name === name);
  return [
    // The cast is safe, because the API server has validated the value, and absent and undefined are the same in JSON.
    ...((cluster.cluster.spec.env ?? []) as V1EnvVar[]).filter(isInherited),
    ...env.map((variable) =>
      variable.value === undefined ? variable : { name: variable.name, value: withoutExpansion(variable.value) },
    ),
  ];
}
