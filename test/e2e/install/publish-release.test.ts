import { spawn } from "node:child_process";
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import process from "node:process";
import { afterAll, beforeAll, expect, test } from "vitest";
import { binary } from "../../cluster/control-plane.ts";
import { ensurePackages } from "../../cluster/prerequisites.ts";
import { run, until } from "../../cluster/run.ts";
import { writeBuildah } from "../../images/buildah.ts";

/**
 * Runs the documented release command, with buildah instead of Docker and with Debian's docker-registry on loopback.
 */
const repository = join(import.meta.dirname, "../../..");
let work: string;
let address: string;
let registry: ReturnType<typeof spawn> | undefined;

beforeAll(async () => {
  work = mkdtempSync(join(tmpdir(), "release-test-"));
  await ensurePackages(console.log, { "docker-registry": "/usr/bin/docker-registry" });
  address = `127.0.0.1:${await freePort()}`;
  const config = {
    version: 0.1,
    storage: { filesystem: { rootdirectory: join(work, "registry") } },
    http: { addr: address },
  };
  writeFileSync(join(work, "registry.yml"), JSON.stringify(config));
  registry = spawn("docker-registry", ["serve", join(work, "registry.yml")], { stdio: "ignore" });
  await until("the registry", async () => (await fetch(`http://${address}/v2/`)).ok || undefined, {
    timeoutMillis: 30_000,
  });
});
afterAll(() => {
  registry?.kill();
  rmSync(work, { recursive: true, force: true });
});

function freePort(): Promise<number> {
  return new Promise((resolve, reject) => {
    const server = createServer().once("error", reject);
    server.listen(0, "127.0.0.1", () => {
      const bound = server.address();
      server.close(() => resolve(typeof bound === "object" && bound !== null ? bound.port : 0));
    });
  });
}

/** Clones the committed state, ignoring any other changes in the working tree. */
async function cleanClone(): Promise<string> {
  const clone = join(work, "clone");
  await run(["git", "clone", "--quiet", "--shared", repository, clone]);
  symlinkSync(join(repository, "node_modules"), join(clone, "node_modules"));
  mkdirSync(join(clone, ".git/info"), { recursive: true });
  appendFileSync(join(clone, ".git/info/exclude"), "node_modules\n");
  return clone;
}

test("one command releases the image, chart, npm package, manifest, bill of materials and checksums", async () => {
  const clone = await cleanClone();
  const tools = join(work, "tools");
  mkdirSync(tools);
  await writeBuildah(tools, console.log);
  const PATH = [tools, dirname(process.execPath), dirname(binary("helm")), process.env["PATH"]].join(delimiter);
  const env = { PATH, HELM_CACHE_HOME: join(work, "helm") };
  const image = `${address}/acme/jet-operator`;
  const output = join(work, "out");
  const flags = [
    `--repository=${image}`,
    "--builder=buildah",
    "--platforms=linux/amd64",
    "--plain-http",
    `--output=${output}`,
  ];
  const { version } = JSON.parse(readFileSync(join(clone, "package.json"), "utf8")) as { version: string };

  writeFileSync(join(clone, "forgotten"), "");
  const argv = [process.execPath, "scripts/release.ts", ...flags];
  await expect(run(argv, { cwd: clone, env })).rejects.toThrow(/not committed:[\s\S]*forgotten/);
  rmSync(join(clone, "forgotten"));
  await run(argv, { cwd: clone, env, timeoutMillis: 1_200_000 });

  expect(readdirSync(output).sort()).toEqual(
    [
      ...[
        "SHA256SUMS",
        "digests.json",
        "install.yaml",
        `jet-operator-${version}.cdx.json`,
        `jet-operator-${version}.tgz`,
      ],
      `jet-operator-chart-${version}.tgz`,
    ].sort(),
  );
  expect(await run(["sha256sum", "--check", "SHA256SUMS"], { cwd: output })).not.toContain("FAILED");

  const accept = "application/vnd.oci.image.index.v1+json, application/vnd.docker.distribution.manifest.list.v2+json";
  const index = await fetch(`http://${address}/v2/acme/jet-operator/manifests/${version}`, { headers: { accept } });
  const { manifests } = (await index.json()) as { manifests: { platform: { architecture: string } }[] };
  expect(manifests.map(({ platform }) => platform.architecture)).toEqual(["amd64"]);
  const pushed = `${image}@${index.headers.get("docker-content-digest")}`;
  expect(readFileSync(join(output, "install.yaml"), "utf8")).toContain(`image: ${pushed}`);
  expect(readFileSync(join(output, "install.yaml"), "utf8")).toContain(
    "pod-security.kubernetes.io/enforce: restricted",
  );
  // The chart references the pushed image without any values, both from its file and from the registry.
  const helm = (chart: string) =>
    run(["helm", "template", "jets", chart, "--plain-http", "--kube-version=1.30.0"], { env });
  expect(await helm(join(output, `jet-operator-chart-${version}.tgz`))).toContain(pushed);
  expect(await helm(`oci://${address}/acme/charts/jet-operator`)).toContain(pushed);
  const digests = JSON.parse(readFileSync(join(output, "digests.json"), "utf8"));
  expect(await helm(`oci://${digests.chart}`)).toContain(digests.image);

  const bill = readFileSync(join(output, `jet-operator-${version}.cdx.json`), "utf8");
  const names = (JSON.parse(bill) as { components: { name: string }[] }).components.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(["zod", "yaml"]));
  expect(bill).not.toContain("cdx:npm:package:development");
  expect(names).not.toContain("vitest");
});
