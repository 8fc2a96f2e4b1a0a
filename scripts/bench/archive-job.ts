import type { ChildProcess } from "node:child_process";
import { join } from "node:path";
import process from "node:process";
import { archiveProgramPath, type TaskInput } from "../../src/api/archive/task.ts";
import { port } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { ArchiveJobResult } from "../../src/archive/job/build-job-result.ts";
import { archiveProgramContainer } from "../../src/jetcluster/core/desired/archive/archive-pod.ts";
import { completeTask, type PlannedTask } from "../../src/jetcluster/core/desired/archive/fields-from-spec.ts";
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
  readonly environment?: Readonly<Record<string, string>>;
  readonly encryption?: TaskInput<"save">["encryption"];
}

export type JobRun = ArchiveJobResult & Omit<Measured, "output">;

export const defaultBackup = { default: true, giveWayMillis: 300_000 } as const;

export const membersAt = (hosts: readonly string[]) => hosts.map((host) => ({ host, port: port.member }));

const imageEnvironment = Object.fromEntries((operatorImageConfig.Env ?? []).map((line) => line.split("=", 2)));

/**
 * Runs the bundle as the operator's Job would, with the environment of the image and the pod, and the pod's arguments.
 * The process gets a private /dev for its termination message.
 * @throws if the process fails; the error includes its output
 */
export async function runArchiveJob(
  planned: PlannedTask | TaskInput<"restore-one">,
  { program, volume, imitation, node = process.execPath, encryption, environment: own }: JobPaths,
  started?: (child: ChildProcess) => void,
): Promise<JobRun> {
  const context = desiredContext({ spec: { losslessRestart: { mode: "Archive", archive: { keep: 1 } } } });
  const task =
    planned.kind === "restore-one"
      ? planned
      : { ...completeTask(context, planned, undefined), directory: volume, encryption };
  const {
    command = [],
    args = [],
    env = [],
  } = archiveProgramContainer(context, { name: "archive", task: task as TaskInput });
  const argv = [
    ...command.map((each) => (each === archiveProgramPath ? join(program, operatorBundle.archive) : each)),
    ...args,
  ];
  const withPrivateDev = ["unshare", "--mount", "--", "sh", "-c", 'mount -t tmpfs none /dev && exec "$@"', "sh"];
  const environment = {
    ...imageEnvironment,
    ...Object.fromEntries(env.map(({ name, value }) => [name, value])),
    ...own,
    PATH: process.env["PATH"],
    ...(imitation && { JET_BENCH_POD: JSON.stringify(imitation), NODE_OPTIONS: `--import=${imitation.module}` }),
  };
  const commandLine = [...withPrivateDev, node, ...profilingFlags(), ...argv.slice(1)];
  const { output, ...used } = await runMeasured(commandLine, environment, started);
  return { ...(JSON.parse(output) as ArchiveJobResult), ...used };
}

/** With `JET_BENCH_PROFILE=<directory>`, each Job writes a CPU profile to that directory. */
function profilingFlags(): string[] {
  const { JET_BENCH_PROFILE: directory } = process.env;
  return directory === undefined ? [] : ["--cpu-prof", `--cpu-prof-dir=${directory}`];
}
