import { runStorageCommand } from "../../../../src/archive/object-storage/command.ts";
import { signal } from "./storage-fixture.ts";

/** Runs the storage program against `s3://backups/demo/orders` of a store on loopback, with the test credentials. */
export async function runCommand(endpoint: string, command: string, ...extraArgs: readonly string[]) {
  const text = { stdout: "", stderr: "" };
  const output = {
    print: (chunk: string) => (text.stdout += chunk),
    printError: (chunk: string) => (text.stderr += chunk),
  };
  const argv = [command, "s3://backups/demo/orders", "--endpoint", endpoint, "--path-style", "--json", ...extraArgs];
  const code = await runStorageCommand(argv, { output, signal, terminationMessagePath: undefined });
  return { code, error: text.stderr.split("\n")[0], result: text.stdout === "" ? undefined : JSON.parse(text.stdout) };
}
