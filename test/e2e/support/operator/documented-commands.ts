import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { ensureBinaries } from "../../../cluster/binaries.ts";
import { clusterHost } from "../../../cluster/cluster.ts";
import { binaryDirectory } from "../../../cluster/paths.ts";
import { run } from "../../../cluster/run.ts";
import { ensureImage } from "../../../images/images.ts";
import { type CodeBlock, codeBlocks, repositoryRoot } from "../../../unit/docs/pages.ts";

/** A shell in the repository root that runs commands as a reader of the documentation would. */
export interface DocumentationShell {
  /**
   * Runs the code block exactly as it appears on the page.
   * @returns its output.
   * @throws CommandFailed if one of its commands fails.
   */
  run(block: CodeBlock, directory?: string): Promise<string>;
  /** Returns the shell code blocks of the page that have not run successfully, as `page:line`. */
  notRun(page: string): string[];
  close(): void;
}

/** Returns the shell code blocks of a page under this heading, or all of them if no heading is given. */
export const documentedCommands = (page: string, heading?: string) =>
  codeBlocks(page).filter((block) => block.language === "sh" && (heading ?? block.heading) === block.heading);

const placeOf = ({ page, line }: CodeBlock) => `${page}:${line}`;

/**
 * Programs that are not available here and are replaced by no-ops. The image that they would build and load is already
 * on the nodes.
 */
const stubbedPrograms = ["docker", "kind"];

/** @param namespace the default namespace for commands that do not specify one. */
export async function createDocumentationShell(namespace: string): Promise<DocumentationShell> {
  await ensureBinaries(["kubernetes", "helm"], console.log);
  const home = mkdtempSync(join(tmpdir(), "reader-"));
  const programs = join(home, "bin");
  mkdirSync(programs);
  for (const name of stubbedPrograms) {
    writeFileSync(join(programs, name), "#!/bin/sh\n");
    chmodSync(join(programs, name), 0o755);
  }
  const kubeconfig = join(home, "kubeconfig");
  const config = await clusterHost.kubectl(["config", "view", "--raw", "--flatten"]);
  writeFileSync(kubeconfig, config, { mode: 0o600 });
  const env = {
    KUBECONFIG: kubeconfig,
    PATH: [programs, binaryDirectory, process.env["PATH"]].join(delimiter),
    HELM_CACHE_HOME: home,
    HELM_CONFIG_HOME: home,
    HELM_DATA_HOME: home,
    // A global installation then puts its programs beside the stubs, and not on the machine.
    npm_config_prefix: home,
  };
  const runOptions = { env, cwd: repositoryRoot, timeoutMillis: 590_000 };
  await run(["kubectl", "config", "set-context", "--current", `--namespace=${namespace}`], runOptions);
  const succeeded = new Set<string>();
  return {
    async run(block, cwd = repositoryRoot) {
      const output = await run(["bash", "-e", "-c", block.code], { ...runOptions, cwd });
      succeeded.add(placeOf(block));
      return output;
    },
    notRun: (page) =>
      documentedCommands(page)
        .map(placeOf)
        .filter((place) => !succeeded.has(place)),
    close: () => rmSync(home, { recursive: true, force: true }),
  };
}

/**
 * Emulates the page's `docker build -t NAME .` and `kind load` by tagging the operator image with that name on the
 * node.
 */
export async function buildAsDocumented(page: string): Promise<void> {
  const [, name] =
    /^docker build -t (\S+) \.$/m.exec(
      documentedCommands(page)
        .map(({ code }) => code)
        .join(""),
    ) ?? [];
  if (name === undefined) throw new Error(`${page} does not say how to build the image`);
  const { reference, tar } = await ensureImage("operator", console.log);
  await clusterHost.importImage(tar);
  const tag = ["/usr/bin/ctr", "-n", "k8s.io", "images", "tag", "--force", reference, `docker.io/library/${name}`];
  await run(clusterHost.enter(tag));
}
