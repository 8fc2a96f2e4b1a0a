/** Runs Shop.java, which is a plain member without the agent and the REST API, or a client. */

import { spawn } from "node:child_process";
import { join } from "node:path";
import { run } from "../cluster/run.ts";
import { cachedPath } from "../images/image-cache.ts";
import { contentKey } from "../images/image-writer.ts";
import { mavenArtifact } from "../images/maven.ts";
import { attachConsole, killAndWait } from "../integration/engine/members.ts";

export const sourceVersions = ["4.2.8", "5.0.5", "5.1.7", "5.3.8"] as const;

export const plainEngineJar = (version: string) => mavenArtifact(`com.hazelcast:hazelcast:${version}`, () => {});

export interface Shop extends AsyncDisposable {
  /** Runs the commands in order, and returns the last response. */
  run(...commands: readonly string[]): Promise<string>;
}

interface ShopOptions {
  readonly jet?: boolean;
  readonly classPath?: readonly string[];
}

export async function startShop(version: string, { jet = false, classPath = [] }: ShopOptions = {}): Promise<Shop> {
  const sources = ["Shop.java", "PlatformShop.java"].map((name) => join(import.meta.dirname, name));
  const classes = await cachedPath("shop", contentKey([], sources), "", async (target) => {
    await run(["javac", "-nowarn", "-proc:none", "-d", target, "-cp", await plainEngineJar("5.7.0"), ...sources]);
  });
  const options = ["-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dhazelcast.phone.home.enabled=false"];
  const path = [await plainEngineJar(version), classes, ...classPath].join(":");
  const child = spawn("java", [...options, `-Djet=${jet}`, "-cp", path, "Shop"], {
    env: { ...process.env, KAFKA_BOOTSTRAP_SERVERS: "kafka:9092" },
  });
  const output = attachConsole(child);
  return {
    async run(...commands) {
      let response = "";
      for (const command of commands) {
        child.stdin.write(`${command}\n`);
        response = await output.next(300_000);
        if (response.startsWith("error ")) throw new Error(`${command}: ${response}`);
      }
      return response;
    },
    [Symbol.asyncDispose]: () => killAndWait(child),
  };
}
