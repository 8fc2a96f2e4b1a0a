import { execFile } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import { parseDocument } from "yaml";
import { run } from "../../test/cluster/run.ts";
import { namespace, namespaceObject } from "../generate/manifests.ts";

const source = join(import.meta.dirname, "../../charts/jet-operator");

interface Image {
  readonly repository: string;
  readonly digest: string;
}

/**
 * Packages the chart with the pushed image as its default, so that it can be installed without setting any value. Also
 * writes the manifest for installing without Helm to `output`.
 * @returns the path of the chart archive in `output`
 */
export async function packageChart({ repository, digest }: Image, output: string): Promise<string> {
  const work = mkdtempSync(join(tmpdir(), "chart-"));
  const chart = join(work, "jet-operator");
  try {
    cpSync(source, chart, { recursive: true });
    const values = parseDocument(readFileSync(join(chart, "values.yaml"), "utf8"));
    values.setIn(["image", "repository"], repository);
    values.setIn(["image", "digest"], digest);
    writeFileSync(join(chart, "values.yaml"), String(values));
    const helmOutput = await run(["helm", "package", chart, `--destination=${work}`]);
    const packaged = helmOutput.slice(helmOutput.lastIndexOf(": ") + 2).trim();
    // Rename the archive, because Helm's file name would collide with that of the npm package.
    const file = join(output, basename(packaged).replace("jet-operator-", "jet-operator-chart-"));
    cpSync(packaged, file);
    const rendered = await run([
      "helm",
      "template",
      "jet-operator",
      chart,
      `--namespace=${namespace}`,
      "--include-crds",
      "--kube-version=1.30.0",
    ]);
    writeFileSync(join(output, "install.yaml"), `${namespaceObject}${rendered}`);
    return file;
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** @returns the chart's reference by digest, which is what a signature must name */
export async function pushChart(file: string, repository: string, plainHttp: boolean): Promise<string> {
  const more = plainHttp ? ["--plain-http"] : [];
  const charts = `${dirname(repository)}/charts`;
  // The stream on which Helm prints the digest depends on its version.
  const { stdout, stderr } = await promisify(execFile)("helm", ["push", file, `oci://${charts}`, ...more]);
  const digest = /^Digest: (sha256:\w+)/m.exec(`${stdout}\n${stderr}`)?.[1];
  if (digest === undefined) throw new Error(`helm push printed no digest: ${stdout}${stderr}`);
  return `${charts}/jet-operator@${digest}`;
}
