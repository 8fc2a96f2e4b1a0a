import { existsSync } from "node:fs";
import { runCommand } from "./archive/command/inspect-volume.ts";
import { isJobCommand } from "./archive/job/arguments.ts";
import { runArchiveJob } from "./archive/job/run-archive-job.ts";

const output = {
  print: (text: string) => process.stdout.write(text),
  printError: (text: string) => process.stderr.write(text),
};

/** The kubelet copies this file into the pod's status as the termination message. */
const terminationMessagePath = "/dev/termination-log";

/**
 * The object storage program, which is found relative to this file both in the sources and in the bundle. It is loaded
 * on demand because its S3 client library takes 25 MB of memory, which a save or a restore needs for its own work.
 */
const storageProgramUrl = new URL(
  import.meta.url.endsWith(".ts") ? "archive/object-storage/command.ts" : "archive-storage.mjs",
  import.meta.url,
);

/**
 * Entry point of the archive program, which the image contains in addition to the operator. It inspects an archive
 * volume, does the work of the Jobs that save, restore and copy snapshots, and transfers archives to and from object
 * storage.
 */
async function main(argv: readonly string[]): Promise<number> {
  const [first, ...rest] = argv;
  const isStorageCommand =
    ["upload", "catch-up", "download", "search", "search-newer", "fetch-jar", "contents", "restore-one"].includes(
      first ?? "",
    ) || rest.some((each) => /^(s3|azure):\/\//.test(each));
  if (!isJobCommand(first) && !isStorageCommand) return runCommand(argv, output);
  const shutdown = new AbortController();
  for (const name of ["SIGTERM", "SIGINT"] as const) {
    process.once(name, () => shutdown.abort(new Error(`interrupted by ${name} before completion`)));
  }
  const { signal } = shutdown;
  if (isJobCommand(first)) return runArchiveJob(first, rest, { output, signal, terminationMessagePath });
  const storage = (await import(storageProgramUrl.href)) as typeof import("./archive/object-storage/command.ts");
  // Users also run this command outside a pod, where the termination log does not exist.
  return storage.runStorageCommand(argv, {
    output,
    signal,
    terminationMessagePath: existsSync(terminationMessagePath) ? terminationMessagePath : undefined,
  });
}

process.exitCode = await main(process.argv.slice(2));
