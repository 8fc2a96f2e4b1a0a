import { runStorageCommand } from "../../../../src/archive/object-storage/command.ts";
import { signal } from "./stores.ts";

/** Runs the storage program against `s3://backups/demo/orders` of a store on loopback, with the test credentials. */
export async function runCommand(endpoint: string, command: string, ...more: readonly string[]) {
  const text = { stdout: "", stderr: "" };
  const output = {
    print: (some: string) => (text.stdout += some),
    complain: (some: string) => (text.stderr += some),
  };
  const argv = [command, "s3://backups/demo/orders", "--endpoint", endpoint, "--path-style", "--json", ...more];
  const code = await runStorageCommand(argv, { output, signal, lastWords: undefined });
  return { code, error: text.stderr.split("\n")[0], result: text.stdout === "" ? undefined : JSON.parse(text.stdout) };
}
