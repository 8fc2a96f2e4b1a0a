import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Progress } from "./binaries.ts";
import { withLock } from "./lock.ts";
import neededPrograms from "./needed-programs.json" with { type: "json" };
import { run, succeeds } from "./run.ts";

/** The components of a version number, most significant first. */
type Version = readonly number[];

/** The machine whose prerequisites are checked. */
export interface Machine {
  /** The operating system and architecture, such as `linux-x64`. */
  readonly platform: string;
  readonly root: boolean;
  has(program: string): Promise<boolean>;
  /** Returns the command's output, or an empty string if it fails. */
  message(argv: readonly string[]): Promise<string>;
}

const thisMachine: Machine = {
  platform: `${process.platform}-${process.arch}`,
  root: process.getuid?.() === 0,
  has: (program) => succeeds(["sh", "-c", `command -v ${program}`]),
  // Run inside a Go module, so that Go reports the toolchain that it would build with. An older Go may download the
  // toolchain that a module requires.
  message: (argv) => run(argv, { cwd: join(import.meta.dirname, "go/coredns") }).catch(() => ""),
};

interface Program {
  readonly program: string;
  readonly what: string;
  readonly how: string;
  /** The commands that provide it. */
  readonly commands?: readonly string[];
  /** Another program that makes this one unnecessary. */
  readonly unless?: string;
  /** The minimum version, and the command that prints the installed version. */
  readonly least?: { readonly version: Version; readonly ask: readonly string[] };
}

/** `scripts/run.mjs` reads the same list to check that the programs exist before it installs anything. */
const prerequisites: { readonly platform: string; readonly root: string; readonly programs: readonly Program[] } =
  neededPrograms;

/** Lists what the user has to provide, why, and with which commands. The list is empty if the cluster can be started. */
export async function missingPrerequisites(machine = thisMachine): Promise<string[]> {
  if (machine.platform !== "linux-x64") return [prerequisites.platform];
  // scripts/run.mjs sets this variable to the command that the user typed.
  const command = process.env["JET_COMMAND"] ?? "npm test";
  const missing = machine.root ? [] : [prerequisites.root.replace("COMMAND", command)];
  for (const program of prerequisites.programs) {
    const problem = await findProblem(program, machine);
    const { what, how, commands = [] } = program;
    if (problem) missing.push([`${what} (${problem}), ${how}`, ...commands].join("\n      "));
  }
  return missing;
}

async function findProblem({ program, unless, least }: Program, machine: Machine): Promise<string | undefined> {
  if (unless !== undefined && (await machine.has(unless))) return undefined;
  if (!(await machine.has(program))) return `${program} not found in PATH`;
  if (!least) return undefined;
  const versionOutput = await machine.message(least.ask);
  const [found] = /\d+(\.\d+)*/.exec(versionOutput) ?? [];
  if (found === undefined) return `"${least.ask.join(" ")}" tells no version`;
  return isOlder(found.split(".").map(Number), least.version) ? `${program} in PATH is ${found}` : undefined;
}

function isOlder(found: Version, least: Version): boolean {
  const at = least.findIndex((number, index) => (found[index] ?? 0) !== number);
  return at >= 0 && (found[at] ?? 0) < (least[at] ?? 0);
}

/** @throws Error that lists the prerequisites that the user has to provide */
export async function requirePrerequisites(): Promise<void> {
  const missing = await missingPrerequisites();
  if (missing.length > 0) throw new Error(`This machine lacks:\n${missing.map((m) => `  - ${m}`).join("\n")}`);
}

const packages: Record<string, string> = {
  containerd: "/usr/bin/containerd",
  runc: "/usr/sbin/runc",
  "containernetworking-plugins": "/usr/lib/cni/bridge",
  iptables: "/usr/sbin/iptables",
  nftables: "/usr/sbin/nft",
  conntrack: "/usr/sbin/conntrack",
  socat: "/usr/bin/socat",
  iproute2: "/usr/sbin/ip",
  openssl: "/usr/bin/openssl",
  busybox: "/bin/busybox",
  catatonit: "/usr/bin/catatonit",
};

/**
 * Installs the Debian packages whose programs are missing, without starting any service. Calls are serialized, because
 * apt fails instead of waiting for its lock.
 */
export async function ensurePackages(progress: Progress, wanted: Record<string, string> = packages): Promise<void> {
  if (missingPackages(wanted).length > 0)
    await withLock("debian-packages", () => install(missingPackages(wanted), progress));
}

function missingPackages(wanted: Record<string, string>): string[] {
  const isInstalled = (file: string) => existsSync(file) || existsSync(file.replace("/usr", ""));
  return Object.entries(wanted).flatMap(([name, file]) => (isInstalled(file) ? [] : [name]));
}

async function install(names: readonly string[], progress: Progress): Promise<void> {
  if (names.length === 0) return;
  progress("updating the lists of Debian packages");
  await run(["apt-get", "update", "-q"], { timeoutMillis: 300_000 });
  progress(`installing Debian packages: ${names.join(" ")}`);
  const policy = "/usr/sbin/policy-rc.d";
  const createsPolicy = !existsSync(policy);
  if (createsPolicy) writeFileSync(policy, "#!/bin/sh\nexit 101\n", { mode: 0o755 });
  try {
    const env = { DEBIAN_FRONTEND: "noninteractive" };
    await run(["apt-get", "install", "-y", "-q", "--no-install-recommends", ...names], { env, timeoutMillis: 600_000 });
  } finally {
    if (createsPolicy) rmSync(policy, { force: true });
  }
}
