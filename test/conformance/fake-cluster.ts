import { type ChildProcess, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { stringify } from "yaml";
import type { MemberAddress } from "../../src/engine/rest/client.ts";
import { bundleFakeMember } from "../images/fake-enterprise.ts";
import { httpCall, memberAt } from "./target.ts";

const startTimeoutMillis = 120_000;
const exitTimeoutMillis = 60_000;

/**
 * A cluster of fake Enterprise members that run as processes on loopback addresses. They exit when this process does.
 */
export interface FakeCluster extends AsyncDisposable {
  readonly clusterName: string;
  readonly members: readonly MemberAddress[];
  /** Starts a job. */
  submit(name: string): Promise<void>;
  /**
   * Sends SIGTERM to the members at these indexes and waits for them to exit.
   * @returns their exit codes
   */
  stop(indexes: readonly number[]): Promise<(number | null)[]>;
  /** Sends SIGKILL to the members at these indexes. */
  kill(indexes: readonly number[]): Promise<void>;
  start(indexes: readonly number[]): void;
  /**
   * Waits up to a minute for these members to exit on their own.
   * @returns their exit codes
   * @throws Error with the log of a member that is still running
   */
  ended(indexes: readonly number[]): Promise<(number | null)[]>;
  /** Waits until every member reports this cluster size. */
  formed(size: number): Promise<void>;
  log(index: number): string;
  /** Returns the member's persistence base directory. */
  volume(index: number): string;
}

export interface FakeOptions {
  readonly size: number;
  readonly clusterName: string;
  readonly validationSeconds?: number;
}

/** @throws Error with the members' logs if they do not form a cluster within two minutes */
export async function startFakeCluster(options: FakeOptions): Promise<FakeCluster> {
  const { size, clusterName, validationSeconds = 120 } = options;
  // Use a random subnet, so that members of other tests, including leftover ones, are not mistaken for these.
  const network = `127.${randomInt(1, 255)}.${randomInt(256)}`;
  const directory = mkdtempSync(join(tmpdir(), "jet-fake-"));
  const members = Array.from({ length: size }, (_, index) => ({ host: `${network}.${index + 1}`, port: 5701 }));
  // A bundled member starts much faster.
  const program = join(directory, "hz");
  await bundleFakeMember(program);
  const running = new Map<number, ChildProcess>();
  const home = (index: number) => join(directory, String(index));
  members.forEach((_, index) => {
    mkdirSync(join(home(index), "volume"), { recursive: true });
    const hosts = members.map(({ host }) => host);
    writeFileSync(
      join(home(index), "hazelcast.yaml"),
      configuration({ clusterName, hosts, home: home(index), validationSeconds }),
    );
  });
  const start = (indexes: readonly number[]) => {
    for (const index of indexes) running.set(index, startMember(program, memberAt(members, index).host, home(index)));
  };
  const log = (index: number) => readFileSync(join(home(index), "log"), "utf8");
  const formed = async (count: number) => {
    const until = Date.now() + startTimeoutMillis;
    const reportsSize = async (member: MemberAddress) =>
      (await httpCall(member, { method: "GET", path: "/hazelcast/health" })).includes(
        `"clusterSafe":true,"migrationQueueSize":0,"clusterSize":${count}}`,
      );
    while (
      !(await Promise.all([...running.keys()].map((index) => reportsSize(memberAt(members, index))))).every(Boolean)
    ) {
      if (Date.now() > until)
        throw new Error(`the fake members did not form\n${[...running.keys()].map(log).join("\n")}`);
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  };
  const end = (indexes: readonly number[], signal?: NodeJS.Signals) =>
    Promise.all(indexes.map((index) => ended(running, index, { signal, log })));
  start(members.map((_, index) => index));
  await formed(size);
  return {
    clusterName,
    members,
    start,
    formed,
    log,
    stop: (indexes) => end(indexes, "SIGTERM"),
    ended: (indexes) => end(indexes),
    async kill(indexes) {
      await end(indexes, "SIGKILL");
    },
    volume: (index) => join(home(index), "volume/recovery"),
    async submit(name) {
      const body = JSON.stringify({ name, protection: true, intervalMillis: 2_000 });
      await httpCall(memberAt(members, 0), { method: "POST", path: "/fake/jobs", body });
    },
    async [Symbol.asyncDispose]() {
      await end([...running.keys()], "SIGKILL");
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

function startMember(program: string, host: string, home: string): ChildProcess {
  const log = openSync(join(home, "log"), "a");
  const env = {
    ...process.env,
    HAZELCAST_CONFIG: join(home, "hazelcast.yaml"),
    HZ_LICENSEKEY: "of-a-fake",
    JAVA_OPTS: `-Dhazelcast.local.localAddress=${host}`,
  };
  // The kernel kills the member when the thread that started it exits, even if that thread is killed.
  const argv = ["--pdeathsig", "KILL", "--", process.execPath, program];
  const child = spawn("setpriv", argv, { env, stdio: ["ignore", log, log] });
  closeSync(log);
  return child;
}

async function ended(
  running: Map<number, ChildProcess>,
  index: number,
  { signal, log }: { readonly signal: NodeJS.Signals | undefined; readonly log: (index: number) => string },
): Promise<number | null> {
  const child = running.get(index);
  if (!child || child.exitCode !== null || child.signalCode !== null) {
    running.delete(index);
    return child?.exitCode ?? null;
  }
  const end = new Promise<number | null>((resolve, reject) => {
    const onTimeout = () =>
      reject(new Error(`fake member ${index} still runs after ${exitTimeoutMillis / 1_000} s\n${log(index)}`));
    const timer = setTimeout(onTimeout, exitTimeoutMillis);
    child.once("exit", (code) => {
      clearTimeout(timer);
      resolve(code);
    });
  });
  if (signal) child.kill(signal);
  const code = await end;
  // Remove the entry only after the exit, so that a member that is still running is killed on disposal.
  running.delete(index);
  return code;
}

interface MemberSettings {
  readonly clusterName: string;
  readonly hosts: readonly string[];
  readonly home: string;
  readonly validationSeconds: number;
}

function configuration({ clusterName, hosts, home, validationSeconds }: MemberSettings): string {
  const on = { enabled: true };
  return stringify({
    hazelcast: {
      "cluster-name": clusterName,
      network: {
        port: { port: 5701, "auto-increment": false },
        join: { multicast: { enabled: false }, "tcp-ip": { enabled: true, "member-list": hosts } },
        "rest-api": { enabled: true, "endpoint-groups": { HEALTH_CHECK: on, CLUSTER_READ: on, CLUSTER_WRITE: on } },
      },
      jet: { enabled: true, "lossless-restart-enabled": true },
      persistence: {
        enabled: true,
        "base-dir": join(home, "volume/recovery"),
        "validation-timeout-seconds": validationSeconds,
      },
      properties: { "hazelcast.wait.seconds.before.join": 2 },
    },
  });
}
