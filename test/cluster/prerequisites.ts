import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Progress } from "./binaries.ts";
import { withLock } from "./lock.ts";
import neededPrograms from "./needed-programs.json" with { type: "json" };
import { run, succeeds } from "./run.ts";

/** Numbers of a version, the most important first. */
type Version = readonly number[];

/** What a machine must bring itself: Debian packages we install, these we do not. */
export interface Machine {
  /** The operating system and architecture, such as `linux-x64`. */
  readonly platform: string;
  readonly root: boolean;
  has(program: string): Promise<boolean>;
  /** What it prints; nothing where it fails. */
  says(argv: readonly string[]): Promise<string>;
}

const thisMachine: Machine = {
  platform: `${process.platform}-${process.arch}`,
  root: process.getuid?.() === 0,
  has: (program) => succeeds(["sh", "-c", `command -v ${program}`]),
  // There Go tells the version that it builds with: an older one may fetch what a module needs by itself.
  says: (argv) => run(argv, { cwd: join(import.meta.dirname, "go/coredns") }).catch(() => ""),
};

interface Program {
  readonly program: string;
  readonly what: string;
  readonly how: string;
  /** Another program that makes this one unnecessary. */
  readonly unless?: string;
  /** The oldest version that will do, and how to ask for it. */
  readonly least?: { readonly version: Version; readonly ask: readonly string[] };
}

/** Read by `scripts/run.mjs`, too, which asks before it installs anything whether they are there at all. */
const needed: { readonly platform: string; readonly root: string; readonly programs: readonly Program[] } =
  neededPrograms;

/** All that is missing, each with what it is for; empty when the cluster can be started. */
export async function missingPrerequisites(machine = thisMachine): Promise<string[]> {
  if (machine.platform !== "linux-x64") return [needed.platform];
  const missing = machine.root ? [] : [needed.root];
  for (const program of needed.programs) {
    const wrong = await wrongWith(program, machine);
    if (wrong) missing.push(`${program.what} (${wrong}), ${program.how}`);
  }
  return missing;
}

async function wrongWith({ program, unless, least }: Program, machine: Machine): Promise<string | undefined> {
  if (unless !== undefined && (await machine.has(unless))) return undefined;
  if (!(await machine.has(program))) return `${program} not found in PATH`;
  if (!least) return undefined;
  const said = await machine.says(least.ask);
  const [found] = /\d+(\.\d+)*/.exec(said) ?? [];
  if (found === undefined) return `"${least.ask.join(" ")}" tells no version`;
  return isOlder(found.split(".").map(Number), least.version) ? `${program} in PATH is ${found}` : undefined;
}

function isOlder(found: Version, least: Version): boolean {
  const at = least.findIndex((number, index) => (found[index] ?? 0) !== number);
  return at >= 0 && (found[at] ?? 0) < (least[at] ?? 0);
}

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

/** Installs Debian packages whose program is not there yet, without starting any service. One at a time: apt waits for nobody. */
export async function ensurePackages(progress: Progress, wanted: Record<string, string> = packages): Promise<void> {
  if (absentOf(wanted).length > 0) await withLock("debian-packages", () => install(absentOf(wanted), progress));
}

function absentOf(wanted: Record<string, string>): string[] {
  const isThere = (file: string) => existsSync(file) || existsSync(file.replace("/usr", ""));
  return Object.entries(wanted).flatMap(([name, file]) => (isThere(file) ? [] : [name]));
}

async function install(names: readonly string[], progress: Progress): Promise<void> {
  if (names.length === 0) return;
  progress(`installing Debian packages: ${names.join(" ")}`);
  const policy = "/usr/sbin/policy-rc.d";
  const ours = !existsSync(policy);
  if (ours) writeFileSync(policy, "#!/bin/sh\nexit 101\n", { mode: 0o755 });
  try {
    const env = { DEBIAN_FRONTEND: "noninteractive" };
    await run(["apt-get", "update", "-q"], { timeoutMillis: 300_000 });
    await run(["apt-get", "install", "-y", "-q", "--no-install-recommends", ...names], { env, timeoutMillis: 600_000 });
  } finally {
    if (ours) rmSync(policy, { force: true });
  }
}
