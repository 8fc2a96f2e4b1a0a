import { join } from "node:path";
import { Readable } from "node:stream";
import { runPlugin } from "../../../../src/cli/main.ts";

export const fixture = (name: string) => join(import.meta.dirname, "../../../fixtures/import", name);

/** Runs `kubectl jet import` without a kubeconfig. */
export async function runImport(args: readonly string[], input: Iterable<Uint8Array> = []) {
  const output = { printed: "", errors: "" };
  const terminal = {
    columns: undefined,
    colors: false,
    print(text: string) {
      output.printed += text;
    },
    printError(text: string) {
      output.errors += text;
    },
    input: () => Readable.from(input),
  };
  const code = await runPlugin(["import", ...args], { terminal, environment: { KUBECONFIG: "/nonexistent" }, now: 0 });
  return { code, ...output };
}

export const importText = (text: string | Buffer, ...args: readonly string[]) =>
  runImport(["-", ...args], [Buffer.from(text)]);
