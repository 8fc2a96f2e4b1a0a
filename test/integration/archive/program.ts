import { runArchiveJob } from "../../../src/archive/job/run-archive-job.ts";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import type { TestCluster } from "../engine/members.ts";
import { freePort } from "../free-port.ts";
import { memberAddresses } from "./archives.ts";

export const nonce = "0123456789abcdef";

/** The paths that the archive program writes to. */
export interface ProgramPaths {
  readonly volume: string;
  readonly terminationMessagePath: string;
}

/** Starts the archive program against a real cluster, with the arguments that the operator's Job passes to it. */
export async function startArchiveProgram(
  taskKind: "save" | "backup" | "restore",
  cluster: TestCluster,
  { volume, terminationMessagePath }: ProgramPaths,
  extraArguments: readonly string[],
) {
  const port = await freePort();
  const output: string[] = [];
  const ended = runArchiveJob(
    taskKind,
    [
      ...[`--directory=${volume}`, "--namespace=shop", "--name=orders", `--nonce=${nonce}`, `--health-port=${port}`],
      ...[`--cluster-name=${cluster.name}`, ...extraArguments],
      ...memberAddresses(cluster).map(({ host, port: at }) => `--member=${host}:${at}`),
    ],
    {
      output: { print: (text) => output.push(text), printError: (text) => output.push(text) },
      signal: AbortSignal.timeout(120_000),
      terminationMessagePath,
      addresses: podOrLoopbackAddresses(),
    },
  );
  const ready = async () => (await fetch(`http://127.0.0.1:${port}/readyz`).catch(() => undefined))?.status === 200;
  return { ended, ready, output };
}
