/**
 * Starts clusters of real engine members for tests. Each member is a JVM that runs TestMember.java and takes commands
 * on its standard input.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { stripVTControlCharacters } from "node:util";
import type { MemberAddress } from "../../../src/engine/allowed-address-policy.ts";
import { run } from "../../cluster/run.ts";
import { classArchiveOption, hostClassArchive } from "../../images/class-archive/class-archive.ts";
import { cachedPath } from "../../images/image-cache.ts";
import { contentKey } from "../../images/image-writer.ts";
import { mavenArtifact } from "../../images/maven.ts";

const defaultEngine = "5.7.0";

/**
 * Returns the engine versions to test: only the newest, unless JET_TEST_ENGINES lists others, such as
 * `5.7.0,5.5.0,4.5.4`.
 */
export function enginesToTest(): string[] {
  const { JET_TEST_ENGINES: chosen = defaultEngine } = process.env;
  const versions = chosen.split(",").map((version) => version.trim());
  for (const version of versions) {
    if (!/^\d+\.\d+\.\d+$/.test(version)) throw new RangeError(`JET_TEST_ENGINES: "${version}" is no version`);
  }
  return versions;
}

export const clusterName = "orders";
/** Writing a million entries takes minutes while other tests use the processors. */
const commandTimeoutMillis = 300_000;
const stopMillis = 30_000;

/** A real member in its own JVM. */
export interface TestMember {
  readonly address: MemberAddress;
  readonly pid: number;
  readonly configDirectory: string;
  /** Sends one command and returns the response. TestMember.java lists the commands. */
  command(line: string): Promise<string>;
  /** Returns the latest lines of the engine's log. */
  log(): readonly string[];
  /** Kills the member with SIGKILL, which the other members see as a crash. */
  kill(): Promise<void>;
}

export interface TestCluster extends AsyncDisposable {
  readonly name: string;
  readonly members: TestMember[];
  /**
   * Adds a member at the next free address, or at `host` to replace a stopped member. `sections` overrides those that
   * the cluster was started with.
   */
  add(host?: string, sections?: ClusterOptions["sections"]): Promise<TestMember>;
}

export interface ClusterOptions {
  readonly name?: string;
  readonly version: string;
  readonly size: number;
  /** The maximum heap size in JVM notation, such as `192m`. */
  readonly heap?: string;
  /** The partition count. Defaults to the engine's 271. */
  readonly partitions?: number;
  /** Jars and class directories to put on the members' class path in addition to the engine. */
  readonly classPath?: readonly string[];
  /**
   * The first three octets of the members' addresses, which must exist in this network namespace. Defaults to a
   * loopback range.
   */
  readonly network?: string;
  /** Map configurations, by name. */
  readonly maps?: Readonly<Record<string, object>>;
  /** Additional sections of `hazelcast.yaml`. */
  readonly sections?: Readonly<Record<string, object>>;
  /** The text of `settings.yaml`, which each member gets beside its `hazelcast.yaml`. */
  readonly settingsFile?: string;
  /** JVM options for the compiler and the garbage collector. The default favors startup time over throughput. */
  readonly javaOptions?: readonly string[];
  /** Whether the members load the operator's Java agent, as they do in pods. Defaults to true. */
  readonly agent?: boolean;
  /** How long each member may take to start. Defaults to two minutes. */
  readonly startMillis?: number;
}

/**
 * Starts a cluster on 127.0.1.1, 127.0.1.2 and so on. The test must run in its own network namespace. The members are
 * killed when the cluster is disposed of, or at the latest when this process exits.
 */
export async function startCluster(options: ClusterOptions): Promise<TestCluster> {
  const { name = clusterName, version, size, heap = "192m", partitions = 271, network = "127.0.1" } = options;
  const { startMillis = 120_000, maps = {}, sections = {} } = options;
  const javaOptions = options.javaOptions ?? (await fastStartOptions(version));
  const classPath = [await engineClassPath(version), ...(options.classPath ?? [])].join(":");
  const directory = mkdtempSync(join(tmpdir(), "jet-members-"));
  // No operator releases these members.
  const agentOptions = options.agent === false ? [] : [agentOption, "-Djetoperator.hold=false"];
  const members: TestMember[] = [];
  let next = 1;
  const add = async (host = `${network}.${next++}`, own = sections) => {
    rmSync(join(directory, host), { recursive: true, force: true });
    const java = ["java", ...javaFlags(host, heap, join(directory, host)), ...agentOptions, ...javaOptions];
    const member = await startMember({
      name,
      host,
      network,
      version,
      java,
      partitions,
      classPath,
      directory,
      startMillis,
      sections: { ...own, map: maps },
      settingsFile: options.settingsFile,
    });
    members.push(member);
    return member;
  };
  const stop = async () => {
    await Promise.all(members.map((member) => member.kill()));
    rmSync(directory, { recursive: true, force: true });
  };
  try {
    for (let index = 0; index < size; index++) await add();
  } catch (error) {
    await stop();
    throw error;
  }
  return { name, members, add, [Symbol.asyncDispose]: stop };
}

/** The JVM option that loads the agent. */
export const agentOption = `-javaagent:${join(import.meta.dirname, "../../../src/jars/agent.jar")}=30`;

interface MemberStartOptions {
  readonly name: string;
  readonly host: string;
  readonly network: string;
  readonly version: string;
  /** The program and its flags. */
  readonly java: readonly string[];
  readonly partitions: number;
  readonly classPath: string;
  readonly directory: string;
  readonly startMillis: number;
  readonly sections: Readonly<Record<string, object>>;
  readonly settingsFile: string | undefined;
}

async function startMember({
  name,
  host,
  network,
  version,
  java,
  partitions,
  classPath,
  directory,
  startMillis,
  sections,
  settingsFile,
}: MemberStartOptions): Promise<TestMember> {
  const config = join(directory, host);
  mkdirSync(config);
  writeFileSync(
    join(config, "hazelcast.yaml"),
    `${hazelcastYaml({ name, version, network, partitions })}${Object.entries(sections)
      .map(([name, section]) => `  ${name}: ${JSON.stringify(section)}\n`)
      .join("")}`,
  );
  writeFileSync(join(config, "hazelcast-jet.yaml"), "hazelcast-jet:\n  instance:\n    cooperative-thread-count: 2\n");
  if (settingsFile !== undefined) writeFileSync(join(config, "settings.yaml"), settingsFile);
  // With `--pdeathsig`, the kernel kills the member when the thread that started it ends, even by SIGKILL.
  const argv = ["setpriv", "--pdeathsig", "KILL", "--", ...java, "-cp", classPath, "TestMember"];
  const [program = "", ...args] = argv;
  const child = spawn(program, args, { stdio: ["pipe", "pipe", "pipe"] });
  const memberConsole = attachConsole(child);
  try {
    await memberConsole.next(startMillis);
  } catch (error) {
    child.kill("SIGKILL");
    throw error;
  }
  return {
    address: { host, port: 5701 },
    pid: child.pid ?? 0,
    configDirectory: config,
    async command(line) {
      child.stdin?.write(`${line}\n`);
      const response = await memberConsole.next(commandTimeoutMillis);
      if (response.startsWith("error ")) throw new Error(`${line}: ${response}`);
      return response;
    },
    log: () => memberConsole.log,
    kill: () => killAndWait(child),
  };
}

function javaFlags(host: string, heap: string, config: string): string[] {
  return [
    "-Xms32m",
    `-Xmx${heap}`,
    `-Dhazelcast.config=${join(config, "hazelcast.yaml")}`,
    `-Dhazelcast.jet.config=${join(config, "hazelcast-jet.yaml")}`,
    `-Dhazelcast.local.localAddress=${host}`,
    "-Dhazelcast.phone.home.enabled=false",
    "--add-modules=java.se",
    "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
    "--add-opens=java.base/java.lang=ALL-UNNAMED",
    "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
    "--add-opens=java.management/sun.management=ALL-UNNAMED",
    "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED",
  ];
}

function hazelcastYaml({
  name,
  version,
  network,
  partitions,
}: Pick<MemberStartOptions, "name" | "version" | "network" | "partitions">): string {
  const members = [1, 2, 3, 4].map((number) => `${network}.${number}`).join(", ");
  const jet = version.startsWith("4.")
    ? ""
    : `
  jet:
    enabled: true
    resource-upload-enabled: true
    cooperative-thread-count: 2`;
  return `hazelcast:
  cluster-name: ${name}
  network:
    port: { port: 5701, auto-increment: false }
    join:
      multicast: { enabled: false }
      tcp-ip: { enabled: true, member-list: [${members}] }
    rest-api:
      enabled: true
      endpoint-groups:
        HEALTH_CHECK: { enabled: true }
        CLUSTER_READ: { enabled: true }
        CLUSTER_WRITE: { enabled: true }
  metrics:
    collection-frequency-seconds: 1
  properties:
    hazelcast.socket.bind.any: "false"
    hazelcast.operation.thread.count: "4"
    hazelcast.io.thread.count: "2"
    hazelcast.partition.count: "${partitions}"${jet}
`;
}

/**
 * Reads a member's output. Lines that start with `> ` are responses from TestMember. All other lines are the engine's
 * log, which is kept for error messages.
 */
export function attachConsole(child: ChildProcess) {
  const log: string[] = [];
  const responses: string[] = [];
  let waiting: { resolve(response: string): void; reject(error: Error): void } | undefined;
  const tail = () => log.slice(-30).join("\n");
  const keep = (line: string) => log.push(line) > 5_000 && log.shift();
  if (child.stderr) createInterface({ input: child.stderr }).on("line", keep);
  if (child.stdout) {
    createInterface({ input: child.stdout }).on("line", (colored) => {
      // Jet 4.5 resets the color of a stack trace at the start of the next line.
      const line = stripVTControlCharacters(colored);
      if (!line.startsWith("> ")) keep(line);
      else if (waiting) waiting.resolve(line.slice(2));
      else responses.push(line.slice(2));
    });
  }
  child.once("error", (error) => waiting?.reject(error));
  child.once("exit", (code, signal) =>
    waiting?.reject(new Error(`the member ended with ${signal ?? code}\n${tail()}`)),
  );
  return {
    log,
    /** Waits up to `millis` for the next response. */
    next(millis: number): Promise<string> {
      const buffered = responses.shift();
      if (buffered !== undefined) return Promise.resolve(buffered);
      let timer: NodeJS.Timeout | undefined;
      return new Promise<string>((resolve, reject) => {
        timer = setTimeout(() => reject(new Error(`no answer within ${millis} ms\n${tail()}`)), millis);
        waiting = { resolve, reject };
      }).finally(() => {
        clearTimeout(timer);
        waiting = undefined;
      });
    },
  };
}

export async function killAndWait(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const gone = new Promise<void>((resolve) => child.once("exit", () => resolve()));
  child.kill("SIGKILL");
  await Promise.race([gone, new Promise((resolve) => setTimeout(resolve, stopMillis).unref())]);
}

function engineJar(version: string): Promise<string> {
  const artifact = version.startsWith("4.") ? "com.hazelcast.jet:hazelcast-jet" : "com.hazelcast:hazelcast";
  const ignoreProgress = () => undefined;
  return mavenArtifact(`${artifact}:${version}`, ignoreProgress);
}

/**
 * Returns JVM options that favor startup time over throughput. Only the default engine starts often enough to be worth
 * a class archive.
 */
export async function fastStartOptions(version: string): Promise<string[]> {
  const options = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"];
  if (version !== defaultEngine) return options;
  return [...options, classArchiveOption(await hostClassArchive(await engineJar(version)))];
}

/** Returns the class path with the engine and TestMember. It is built on first use and then cached. */
export async function engineClassPath(version: string): Promise<string> {
  const jar = await engineJar(version);
  const java = join(import.meta.dirname, "java");
  const sources = readdirSync(java).map((name) => join(java, name));
  const classes = await cachedPath(`test-member-${version}`, contentKey([version], sources), "", async (target) => {
    await run(["javac", "-nowarn", "-d", target, "-cp", jar, ...sources]);
    if (readdirSync(target).length === 0) throw new Error("javac made no classes");
  });
  return `${jar}:${classes}`;
}
