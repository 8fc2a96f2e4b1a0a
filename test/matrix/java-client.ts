/** Runs `matrix.Main` on this machine. One JVM serves a whole run, because starting one costs more than most checks. */

import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { EngineVersion } from "../e2e/support/members/engines.ts";
import type { TestedCluster } from "../e2e/support/members/jet-clusters.ts";
import { buildJars } from "./build-jars.ts";

export interface Row {
  /** A feature of the engine's API, optionally followed by a slash and a variant. */
  readonly name: string;
  /** Whether it is a structure that can fill a heap. */
  readonly grows: boolean;
  /** The job that carries the row. Data has none. */
  readonly job?: string;
  /** For data, as in `Finding`. */
  readonly item?: string;
  /** The query of an SQL job. */
  readonly select?: string;
}

export interface Finding {
  readonly row: string;
  readonly outcome: "Exact" | "Lost" | "Wrong";
  /** The entry of `status.notKept` that would announce the loss, as `kind/name`. */
  readonly item: string;
  readonly detail: string;
}

type Items = { readonly row: string; readonly from: number; readonly to: number; readonly bytes: number };
/** `rows` is separated by commas. */
type Job = { readonly name: string; readonly rows: string };

/** Each command's arguments and result. */
interface Commands {
  features: [object, string[]];
  rows: [object, Row[]];
  connect: [{ clusterName: string; address: string }, null];
  disconnect: [object, null];
  fill: [Items, null];
  checkData: [Items, Finding];
  destroy: [{ row: string }, null];
  fillTables: [object, null];
  prepareJob: [Job, null];
  submitJob: [Job & { readonly jar: string }, null];
  suspendAndResume: [Job, null];
  jobStatus: [Job, string];
  checkJob: [Job & { readonly passage: string }, Finding[]];
}

export interface JavaClient extends Disposable {
  /** @throws Error with the Java exception, or if the JVM has ended or does not respond */
  call<Name extends keyof Commands>(command: Name, args: Commands[Name][0]): Promise<Commands[Name][1]>;
}

type Response = { readonly result?: unknown; readonly error?: string };

const responseMillis = 600_000;
const jvmOptions = ["-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dhazelcast.logging.type=none"];

export async function startJavaClient(version: EngineVersion): Promise<JavaClient> {
  const { program, libraries } = await buildJars(version);
  const argv = [...jvmOptions, "-cp", [program, ...libraries].join(":"), "matrix.Main"];
  const child = spawn("java", argv, { stdio: ["pipe", "pipe", "inherit"] });
  const waiting: ((response: Response) => void)[] = [];
  createInterface({ input: child.stdout }).on("line", (line) => {
    if (!line.startsWith("{")) return;
    const response = JSON.parse(line) as Response & { id: number };
    waiting[response.id]?.(response);
  });
  const failAll = () => {
    for (const respond of waiting) respond({ error: "the JVM has ended" });
  };
  child.on("close", failAll);
  child.stdin.on("error", failAll);
  return {
    async call<Name extends keyof Commands>(command: Name, args: Commands[Name][0]) {
      const { result, error } = await new Promise<Response>((respond) => {
        child.stdin.write(`${JSON.stringify({ ...args, command, id: waiting.length })}\n`);
        waiting.push(respond);
        setTimeout(respond, responseMillis, { error: "no response" }).unref();
      });
      if (error !== undefined) throw new Error(`${command} ${JSON.stringify(args).slice(0, 100)}: ${error}`);
      return result as Commands[Name][1];
    },
    [Symbol.dispose]: () => void child.kill("SIGKILL"),
  };
}

/** Connects through the cluster's Service for the duration of `work`, so that no connection holds up a stop. */
export async function whileConnected<T>(
  client: JavaClient,
  cluster: TestedCluster,
  work: () => Promise<T>,
): Promise<T> {
  const service = (await cluster.api.request("GET", cluster.at("services", cluster.name))) as {
    spec: { clusterIP: string };
  };
  const { clusterName = cluster.name } = (await cluster.read()).spec;
  await client.call("connect", { clusterName, address: `${service.spec.clusterIP}:5701` });
  try {
    return await work();
  } finally {
    await client.call("disconnect", {});
  }
}
