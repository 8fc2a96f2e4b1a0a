import type { ChildProcess } from "node:child_process";
import { join } from "node:path";
import process from "node:process";
import type { V1Container } from "@kubernetes/client-node";
import type { ArchiveJobResult } from "../../src/archive/job/build-job-result.ts";
import { type ArchiveTask, archiveJob } from "../../src/jetcluster/core/desired/archive/archive-job.ts";
import { operatorImageConfig } from "../../test/images/operator.ts";
import { desiredContext } from "../../test/unit/jetcluster/core/desired/desired-fixture.ts";
import { operatorBundle } from "../bundle.ts";
import type { Imitation } from "./imitated-pod.ts";
import { type Measured, runMeasured } from "./measured-process.ts";

export interface JobPaths {
  readonly node?: string | undefined;
  /** Directory of the bundle that the operator image contains. */
  readonly program: string;
  /** Directory that takes the place of the archive volume. */
  readonly volume: string;
  /** The bundle of imitated-pod.ts, and its settings. */
  readonly imitation?: Imitation & { readonly module: string };
}

export type JobRun = ArchiveJobResult & Omit<Measured, "output">;

export const defaultBackupFlags = ["--default", "--give-way-millis=300000"] as const;

/** Options that make a save Job take a live backup of a running cluster instead. */
export interface LiveBackupOptions {
  readonly flags?: readonly `--${string}`[];
  /** Replaces all arguments, to run another command in the same container. */
  readonly args?: readonly string[];
  readonly started?: (child: ChildProcess) => void;
}

/** Arguments that refer to paths which exist only in the real container. They are replaced with local paths. */
const mountedAt = { program: `/app/${operatorBundle.archive}`, volume: "--directory=/archive" } as const;
const imageEnvironment = Object.fromEntries((operatorImageConfig.Env ?? []).map((line) => line.split("=", 2)));

/**
 * Runs the bundle as the operator's Job would, with the environment of the image and the pod, and the pod's arguments.
 * The process gets a private /dev for its termination message.
 * @throws if the process fails; the error includes its output
 */
export async function runArchiveJob(
  task: ArchiveTask,
  { program, volume, imitation, node = process.execPath }: JobPaths,
  backup?: LiveBackupOptions,
): Promise<JobRun> {
  const { command = [], args = [], env = [] } = jobContainer(task);
  const argv = [...command, ...(backup?.args ?? args), ...(backup?.flags ?? [])].map((argument) => {
    if (argument === "save" && backup) return "backup";
    if (argument === mountedAt.program) return join(program, operatorBundle.archive);
    return argument === mountedAt.volume ? `--directory=${volume}` : argument;
  });
  const withPrivateDev = ["unshare", "--mount", "--", "sh", "-c", 'mount -t tmpfs none /dev && exec "$@"', "sh"];
  const environment = {
    ...imageEnvironment,
    ...Object.fromEntries(env.map(({ name, value }) => [name, value])),
    PATH: process.env["PATH"],
    ...(imitation && { JET_BENCH_POD: JSON.stringify(imitation), NODE_OPTIONS: `--import=${imitation.module}` }),
  };
  const commandLine = [...withPrivateDev, node, ...profilingFlags(), ...argv.slice(1)];
  const { output, ...used } = await runMeasured(commandLine, environment, backup?.started);
  return { ...(JSON.parse(output) as ArchiveJobResult), ...used };
}

function jobContainer(task: ArchiveTask): Partial<V1Container> {
  const losslessRestart = { mode: "Archive", archive: { storage: { size: "1Gi" }, keep: 1 } } as const;
  // A `fetch` task migrates from its first member.
  const restoreFrom = { cluster: { address: task.members[0] ?? "none", clusterName: task.clusterName } };
  const pod = archiveJob(desiredContext({ spec: { losslessRestart, restoreFrom } }), task).spec?.template.spec;
  return pod?.containers[0] ?? {};
}

/** With `JET_BENCH_PROFILE=<directory>`, each Job writes a CPU profile to that directory. */
function profilingFlags(): string[] {
  const { JET_BENCH_PROFILE: directory } = process.env;
  return directory === undefined ? [] : ["--cpu-prof", `--cpu-prof-dir=${directory}`];
}
