import { createHash } from "node:crypto";
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  symlinkSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { withLock } from "./lock.ts";
import { canInstallPackages, installedPackages } from "./packages.ts";
import { binaryDirectoryFor, cacheDirectory, defaultKubernetes, kubernetesVersion, newestKubernetes } from "./paths.ts";
import { run } from "./run.ts";

export type Progress = (line: string) => void;

/** How to build a program from its Go sources, if conda-forge lacks its version or the machine lacks micromamba. */
interface Program {
  readonly directory: string;
  readonly target: string;
  readonly moduleFile?: string;
  readonly version: string;
  readonly links: readonly string[];
  readonly linkerFlags?: string;
  readonly compilerFlags?: string;
  /** The expected build time on two cores with empty caches, shown in the progress output. */
  readonly minutes: string;
}

const versionPackage = "k8s.io/component-base/version";

function kubernetesProgram(version: string): Program {
  const [major, minor] = version.split(".");
  return {
    directory: "kubernetes",
    target: ".",
    ...(version === newestKubernetes && { moduleFile: "newest.mod" }),
    version,
    links: ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy", "kubectl"],
    // Without these flags, the binary reports a placeholder version, which the kubelet rejects.
    linkerFlags: `-X ${versionPackage}.gitVersion=v${version} -X ${versionPackage}.gitMajor=${major} -X ${versionPackage}.gitMinor=${minor}`,
    minutes: "8 to 20",
  };
}

const programs = {
  kubernetes: kubernetesProgram(defaultKubernetes),
  etcd: {
    directory: "etcd",
    target: "go.etcd.io/etcd/server/v3",
    version: "3.6.4",
    links: ["etcd"],
    minutes: "1 to 5",
  },
  coredns: { directory: "coredns", target: ".", version: "1.14.7", links: ["coredns"], minutes: "2 to 8" },
  helm: {
    directory: "helm",
    target: "helm.sh/helm/v3/cmd/helm",
    version: "3.19.5",
    links: ["helm"],
    minutes: "2 to 8",
  },
} satisfies Record<string, Program>;

/** Flux's apply code is a library, so no package has it. It runs only briefly, and compiles faster without optimization. */
const flux: Program = {
  directory: "flux",
  target: ".",
  version: "0.88.0",
  links: [],
  compilerFlags: "all=-N -l -dwarf=false",
  minutes: "2 to 8",
};

/** @returns the path of the executable. */
export async function builtFlux(progress: Progress): Promise<string> {
  return (await buildOnce(flux, progress))("flux");
}

export type ProgramName = keyof typeof programs;

/**
 * The small programs share one conda environment, because each call of micromamba spends seconds on the package index.
 */
const toolPackages = ["etcd=3.4.16", "coredns=1.8.4", "kubernetes-helm=3.19.0"];

/**
 * Installs the programs from conda-forge, or builds them if micromamba is missing. Later runs find them in the cache.
 */
export async function ensureBinaries(
  names: readonly ProgramName[],
  progress: Progress,
  kubernetes = kubernetesVersion,
): Promise<void> {
  const links = binaryDirectoryFor(kubernetes);
  mkdirSync(links, { recursive: true });
  for (const name of names) {
    const locate =
      name === "kubernetes" ? await kubernetesFiles(kubernetes, progress) : await toolFiles(name, progress);
    for (const link of programs[name].links) linkTo(locate(link), join(links, link));
  }
}

/** Maps a program name to the path of its executable. */
type ExecutableLocator = (link: string) => string;

async function kubernetesFiles(version: string, progress: Progress): Promise<ExecutableLocator> {
  if (version === newestKubernetes) return buildOnce(kubernetesProgram(version), progress);
  if (await canInstallPackages()) {
    const packages = ["server", "node", "client"].map((part) => `kubernetes-${part}=${version}`);
    const directory = await installedPackages(`kubernetes-${version}`, packages, progress);
    return (link) => join(directory, link);
  }
  if (version === defaultKubernetes) return buildOnce(programs.kubernetes, progress);
  throw new Error(`Kubernetes ${version} comes from conda-forge by micromamba, which this machine does not have`);
}

async function toolFiles(name: ProgramName, progress: Progress): Promise<ExecutableLocator> {
  if (!(await canInstallPackages())) return buildOnce(programs[name], progress);
  const directory = await installedPackages(toolPackages.join("_").replaceAll("=", "-"), toolPackages, progress);
  return (link) => join(directory, link);
}

/** The build produces a single file, which selects its function by the name of the link. */
async function buildOnce(program: Program, progress: Progress): Promise<ExecutableLocator> {
  const file = join(cacheDirectory, "binaries", `${program.directory}-${program.version}-${sourceHash(program)}`);
  if (!existsSync(file)) {
    await withLock(`build-${program.directory}`, async () => {
      if (!existsSync(file)) await build(program, file, progress);
    });
  }
  return () => file;
}

async function build(program: Program, file: string, progress: Progress): Promise<void> {
  mkdirSync(dirname(file), { recursive: true });
  const began = Date.now();
  progress(
    `${program.directory} ${program.version} cannot be installed with micromamba, so it is built from source (${program.minutes} minutes, once)`,
  );
  const ticker = setInterval(
    () => progress(`building ${program.directory}: ${Math.round((Date.now() - began) / 1000)} s`),
    20_000,
  );
  try {
    const flags = `-s -w ${program.linkerFlags ?? ""}`.trim();
    const compiler = `-gcflags=${program.compilerFlags ?? ""}`;
    await run(["go", "build", "-trimpath", compiler, "-ldflags", flags, "-o", `${file}.new`, program.target], {
      cwd: sourceDirectory(program),
      env: { CGO_ENABLED: "0", GOFLAGS: `-mod=readonly -modfile=${program.moduleFile ?? "go.mod"}` },
      timeoutMillis: 3_000_000,
    });
  } finally {
    clearInterval(ticker);
  }
  renameSync(`${file}.new`, file);
  progress(`built ${program.directory} in ${Math.round((Date.now() - began) / 1000)} s`);
}

function sourceHash(program: Program): string {
  const hash = createHash("sha256").update(program.linkerFlags ?? "");
  for (const file of readdirSync(sourceDirectory(program)).sort()) {
    hash.update(file).update(readFileSync(join(sourceDirectory(program), file)));
  }
  return hash.digest("hex").slice(0, 12);
}

function sourceDirectory(program: Program): string {
  return join(import.meta.dirname, "go", program.directory);
}

/** Replaces the link atomically, because another process may be starting the program through it. */
function linkTo(file: string, link: string): void {
  if (lstatSync(link, { throwIfNoEntry: false })?.isSymbolicLink() && readlinkSync(link) === file) return;
  const fresh = `${link}.${process.pid}`;
  symlinkSync(file, fresh);
  renameSync(fresh, link);
}
