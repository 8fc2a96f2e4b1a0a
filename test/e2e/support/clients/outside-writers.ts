import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { OutsideHost } from "../../../cluster/outside.ts";
import { PermanentFailure, until } from "../../../cluster/run.ts";
import { mavenArtifact } from "../../../images/maven.ts";
import { newestEngine } from "../members/engines.ts";

export interface WriterTarget {
  readonly clusterName: string;
  /** The `host:port` that the client connects to first. */
  readonly address: string;
  /** Whether the client connects to each member or uses a single connection. */
  readonly routing: "each" | "one";
}

/** A real client on the outside host that writes continuously. */
export interface Writer {
  /**
   * Waits for 30 more writes.
   * @throws Error with the client's log if any operation has failed since it started.
   */
  expectProgress(): Promise<void>;
  /** Returns the sorted `host:port` peers of the client's open connections, as the kernel lists them. */
  peers(): Promise<string[]>;
  stop(): void;
}

/** Starts one Java writer and one Node writer. */
export async function startWriters(
  host: OutsideHost,
  { clusterName, address, routing }: WriterTarget,
): Promise<Writer[]> {
  const jar = await mavenArtifact(`com.hazelcast:hazelcast:${newestEngine}`, console.log);
  const java = ["java", "-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Djava.net.preferIPv4Stack=true"];
  return [
    [...java, "-cp", jar, join(import.meta.dirname, "java/OutsideClient.java")],
    [process.execPath, join(import.meta.dirname, "outside-client-program.ts")],
  ].map((program) => startWriter(host, [...program, clusterName, address, routing, randomUUID()]));
}

function startWriter(host: OutsideHost, argv: readonly string[]): Writer {
  const [program = "", ...args] = host.enter(argv);
  const child = spawn(program, args, { stdio: ["ignore", "pipe", "pipe"] });
  let written = 0;
  let log = "";
  for (const input of [child.stdout, child.stderr]) {
    createInterface({ input }).on("line", (line) => {
      if (line.startsWith("written ")) written += 1;
      else log = `${log}${line}\n`.slice(-6_000);
    });
  }
  return {
    async expectProgress() {
      const targetCount = written + 30;
      const hasWritten = async () => {
        if (child.exitCode !== null) throw new PermanentFailure(`${argv[0]} ended after ${written} writes:\n${log}`);
        if (written < targetCount) throw new Error(`${written} writes:\n${log}`);
        return true;
      };
      await until(`${argv[0]} to write`, hasWritten, { timeoutMillis: 180_000 });
    },
    async peers() {
      const sockets = (await host.run(["ss", "-Htnp", "state", "established"])).split("\n");
      const own = sockets.filter((line) => line.includes(`pid=${child.pid},`));
      return own.map((line) => line.trim().split(/\s+/)[3] ?? "").sort();
    },
    stop: () => void child.kill("SIGKILL"),
  };
}
