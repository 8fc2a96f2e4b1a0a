/** A partition backup drops its write-behind queue without knowing what the owner has written. */

import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, describe, expect, test } from "vitest";
import { run } from "../../cluster/run.ts";
import { naming } from "../../naming.ts";
import { enginesToTest, fastStartOptions } from "../engine/members.ts";
import { archiveVolumes } from "./archives.ts";
import { createJobControl } from "./jobs.ts";
import { shopJar } from "./shop-classes.ts";
import { RestartedMember } from "./stop-and-start.ts";

const directories = archiveVolumes();
afterAll(() => directories[Symbol.dispose]());

type Agent = "current" | "0.6.0";

/** An operator upgrade leaves the members with this agent. */
async function agentOfRelease060(): Promise<string[]> {
  const file = "835acd9c:src/jetcluster/core/desired/pod/agent-jar.json";
  const jar = join(directories.next(), "agent.jar");
  writeFileSync(jar, JSON.parse(await run(["git", "show", file], { cwd: import.meta.dirname }))["agent.jar"], "base64");
  return [`-javaagent:${jar}=30`, "-Djetoperator.hold=false"];
}

describe.each(enginesToTest())("with a write delay of an hour on %s", (version) => {
  /** Returns the store's directory. The store is down until that exists. */
  async function start(member: RestartedMember, agent: Agent): Promise<string> {
    const directory = join(directories.next(), "slow");
    const store = { "class-name": "shop.DirectoryStore", "write-delay-seconds": 3_600, properties: { directory } };
    const hazelcast = { map: { slow: { "map-store": { enabled: true, ...store } } } };
    const javaOptions = [...(await fastStartOptions(version)), ...(agent === "0.6.0" ? await agentOfRelease060() : [])];
    await member.start({ version, classPath: [await shopJar()], hazelcast, agent: agent === "current", javaOptions });
    return directory;
  }

  async function addMember({ cluster }: RestartedMember): Promise<void> {
    await cluster.add();
    await createJobControl(cluster).safe(2);
  }

  async function storedAfterCrash(member: RestartedMember, directory: string): Promise<number> {
    await member.cluster.members.shift()?.kill();
    await createJobControl(member.cluster).safe(1);
    mkdirSync(directory);
    expect(await member.save()).not.toBeTypeOf("string");
    return readdirSync(directory).length;
  }

  test.each(["current", "0.6.0"] as const)(
    "a refused stop keeps the backups' queues with the %s agent",
    async (agent) => {
      await using member = new RestartedMember();
      const directory = await start(member, agent);
      await addMember(member);
      await member.run("fill slow 30 10");
      expect(await member.save("--store-patience-millis=3000")).toEqual(naming(/^UnwrittenEntries/, "slow has 30"));
      const wasPaused = member.cluster.members[0]?.log().some((line) => line.includes("PASSIVE"));
      expect(wasPaused).toBe(agent === "0.6.0");
      expect(await storedAfterCrash(member, directory)).toBe(30);
    },
  );

  test("a new member keeps the queue", async () => {
    await using member = new RestartedMember();
    const directory = await start(member, "current");
    await member.run("fill slow 30 10");
    // The plain engine drops the entries that are five seconds older than the new member, and checks that once a second.
    await pause(5_000);
    await addMember(member);
    await pause(3_000);
    expect(await storedAfterCrash(member, directory)).toBe(30);
  });
});
