import { enterNamespaces, nodeProcesses } from "./holder.ts";
import type { NodePlan } from "./paths.ts";
import { run } from "./run.ts";

interface ImageIndex {
  readonly manifests: readonly { readonly digest: string; readonly annotations?: Readonly<Record<string, string>> }[];
}

/**
 * Imports the image from an OCI or Docker archive into the node, under the name recorded in the archive. Does nothing
 * if the node already has the same image under that name.
 * @throws Error if the node is not running; CommandFailed for an invalid file
 */
export async function importImageInto(node: NodePlan, tar: string): Promise<void> {
  const holder = nodeProcesses(node).running("holder");
  if (!holder) throw new Error(`${node.name} does not run: no image can be imported`);
  const ctr = (...args: string[]) => enterNamespaces(holder, "/usr/bin/ctr", "-n", "k8s.io", "images", ...args);
  const content = await readImageIdentity(tar);
  if (content) {
    const known = await run(ctr("list", `name==${content.name}`));
    if (known.split("\n").some((line) => line.startsWith(`${content.name} `) && line.includes(content.digest))) return;
  }
  await run(ctr("import", tar), { timeoutMillis: 600_000 });
}

/** Returns the name and digest of the image in an OCI archive, or undefined for any other format. */
async function readImageIdentity(tar: string): Promise<{ name: string; digest: string } | undefined> {
  let index: ImageIndex;
  try {
    index = JSON.parse(await run(["tar", "-xOf", tar, "--occurrence=1", "index.json"])) as ImageIndex;
  } catch {
    return undefined;
  }
  const [manifest] = index.manifests;
  const name = manifest?.annotations?.["io.containerd.image.name"];
  return manifest && name !== undefined ? { name, digest: manifest.digest } : undefined;
}
