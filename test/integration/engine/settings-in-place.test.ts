/** The test plays the kubelet: it replaces each member's `settings.yaml` with the one that the operator builds. */

import { mkdtempDisposableSync, renameSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createSettingsClient } from "../../../src/engine/member-settings.ts";
import { mountedFiles } from "../../../src/jetcluster/core/desired/settings/settings-file.ts";
import { desiredContext } from "../../unit/jetcluster/core/desired/desired-fixture.ts";
import { readReport, startArchiveProgram } from "../archive/program.ts";
import { eventually } from "./eventually.ts";
import {
  clusterName,
  enginesToTest,
  fastStartOptions,
  startCluster,
  type TestCluster,
  type TestMember,
} from "./members.ts";

type Sections = Readonly<Record<string, Readonly<Record<string, object>>>>;

const client = createSettingsClient({ refusal: () => undefined });
const { signal } = new AbortController();
const target = ({ address }: TestMember) => ({ address, clusterName });

/** Only `hazelcast.yaml` has this entry, because of its placeholder. */
const leftOut = { "backup-count": 3, "merge-policy": { "class-name": `\${policy}` } };
const atStart = { map: { sessions: { "backup-count": 1 }, secret: leftOut } };
const replicatedmap = { default: { "async-fillup": false } };

function settingsFile(sections: Sections, template = "first"): string {
  const hazelcast = { ...sections, map: { ...atStart.map, ...sections["map"] } };
  const file = mountedFiles(desiredContext({ spec: { config: { hazelcast } } }))["settings.yaml"] ?? "";
  return file.replace(/^# template: .*/, `# template: ${template}`);
}

async function start(version: string, size: number, ...options: readonly string[]): Promise<TestCluster> {
  const javaOptions = [...(await fastStartOptions(version)), "-Dpolicy=PutIfAbsentMergePolicy", ...options];
  const files = { maps: atStart.map, sections: { replicatedmap }, settingsFile: settingsFile({}) };
  return startCluster({ version, size, partitions: 13, javaOptions, ...files });
}

function mount({ configDirectory }: TestMember, file: string): void {
  writeFileSync(join(configDirectory, "next"), file);
  renameSync(join(configDirectory, "next"), join(configDirectory, "settings.yaml"));
}

async function outcomeOf(member: TestMember, file: string) {
  const read = async () => {
    const answer = await client.report(target(member), signal);
    return answer.known ? answer.value : undefined;
  };
  const report = await eventually(
    read,
    (now) => file.includes(`hash: ${now?.hash}`) && now?.outcome.kind !== "Applying",
    30_000,
  );
  return report?.outcome;
}

describe.each(enginesToTest().filter((version) => !version.startsWith("4.")))("on %s", (version) => {
  let cluster: TestCluster;
  let first: TestMember;
  /** The edits that have been applied. Each test builds on them. */
  let current: Sections = {};

  const edited = (edit: Sections): Sections => ({ ...current, ...edit, map: { ...current["map"], ...edit["map"] } });
  const verdict = async (member: TestMember, file: string) => {
    const ask = () => client.check(target(member), file, signal);
    const answer = await eventually(ask, (now) => !now.known || now.value.kind !== "Checking");
    return answer.known ? answer.value : answer;
  };
  async function apply(sections: Sections): Promise<void> {
    current = sections;
    const file = settingsFile(sections);
    for (const member of cluster.members) expect(await verdict(member, file)).toEqual({ kind: "Accepted" });
    for (const member of cluster.members) mount(member, file);
    for (const member of cluster.members) expect(await outcomeOf(member, file)).toEqual({ kind: "Applied" });
  }
  const timeToLive = async (map: string, key: string) => (await first.command(`view ${map} ${key}`)).split(" ")[0];

  beforeAll(async () => {
    cluster = await start(version, 2);
    first = cluster.members[0]!;
    await first.command("submit count EXACTLY_ONCE false true 1000 10 8");
    await first.command("fill blobs 300 10");
    await first.command("put sessions old -1 -1");
    await first.command("hold queue waiting 0 3");
    await first.command("forgetful theirs");
  }, 240_000);
  afterAll(() => cluster?.[Symbol.asyncDispose]());

  test("a time to live applies to later writes, in a map that is in use and in a new one, until it is removed", async () => {
    await apply({
      map: { sessions: { "time-to-live-seconds": 500 }, "new*": { "max-idle-seconds": 70, "backup-count": 0 } },
    });
    await first.command("put sessions later -1 -1");
    await first.command("put newer key -1 -1");
    expect([await timeToLive("sessions", "old"), await timeToLive("sessions", "later")]).toEqual(["0", "500"]);
    expect(await first.command("view newer key")).toMatch(/^0 70 /);

    await apply(edited({ map: { sessions: {} } }));
    await first.command("put sessions last -1 -1");
    expect([await timeToLive("sessions", "later"), await timeToLive("sessions", "last")]).toEqual(["500", "0"]);
    expect(await first.command("configured map secret BackupCount")).toBe("BackupCount=3");
  });

  test("other structures can be added, and removed while they are not in use", async () => {
    const before = current;
    const others = ["multimap", "list", "set", "ringbuffer"].map((section) => [
      section,
      { more: { "backup-count": 2 } },
    ]);
    const topics = {
      topic: { more: { "global-ordering-enabled": true } },
      "reliable-topic": { more: { "read-batch-size": 5 } },
    };
    await apply(edited({ ...Object.fromEntries(others), ...topics, queue: { more: { "max-size": 7 } } }));
    expect(await first.command("configured queue more MaxSize")).toBe("MaxSize=7");
    await apply(before);
    expect(await first.command("configured list more BackupCount")).toBe("BackupCount=1");
  });

  test("a new index has the existing entries", async () => {
    await apply(edited({ map: { blobs: { indexes: [{ name: "keys", type: "SORTED", attributes: ["__key"] }] } } }));
    for (const member of cluster.members) expect(await member.command("indexes blobs")).toBe("[keys]");
    expect(await first.command("keysBelow blobs 120")).toBe("120 by index");
  });

  test("a map that was opened before the edit, and has never had an entry, gets the index", async () => {
    for (const member of cluster.members) expect(await member.command("indexes unused")).toBe("[]");
    await apply(edited({ map: { unused: { indexes: [{ name: "keys", type: "SORTED", attributes: ["__key"] }] } } }));
    for (const member of cluster.members) expect(await member.command("indexes unused")).toBe("[keys]");
  });

  test("LRU counts the reads of existing entries, and a smaller limit evicts", async () => {
    const blobs = (size: number) => ({
      map: {
        blobs: {
          ...current["map"]?.["blobs"],
          eviction: { "eviction-policy": "LRU", "max-size-policy": "PER_PARTITION", size },
        },
      },
    });
    await apply(edited(blobs(1_000)));
    expect(await first.command("recordsRead blobs 7")).toBe("true");
    expect([await first.command("right blobs 10"), await first.command("keysBelow blobs 120")]).toEqual([
      "300",
      "120 by index",
    ]);

    await apply(edited(blobs(40)));
    await first.command("fill blobs 3000 10");
    expect(Number(await first.command("size blobs"))).toBeLessThanOrEqual(13 * 40);
  });

  test("a backup reads the maps whose settings have changed", async () => {
    using directory = mkdtempDisposableSync(join(tmpdir(), "jet-settings-"));
    const places = { volume: directory.path, terminationMessagePath: join(directory.path, "result") };
    const { ended } = await startArchiveProgram("backup", cluster, places, { size: 2, keep: 1 });
    expect(await ended, readReport(places.terminationMessagePath)).toBe(0);
  });

  const index = (attribute: string, name?: string) => ({
    indexes: [{ ...(name && { name }), attributes: [attribute] }],
  });
  test.each<[string, Sections, string, string]>([
    ["an unknown value", { map: { other: { eviction: { "max-size-policy": "PER_NODEE" } } } }, "Invalid", "PER_NODEE"],
    [
      "a value that fails at the first use",
      { map: { other: { "in-memory-format": "NATIVE" } } },
      "Invalid",
      "map other",
    ],
    ["an index on a missing attribute", { map: { sessions: index("owner") } }, "Invalid", "owner"],
    [
      "a name that a client has configured",
      { map: { theirs: { "max-idle-seconds": 5 } } },
      "NeedsRestart",
      "map theirs",
    ],
    [
      "a bad index beside that name",
      { map: { theirs: { "max-idle-seconds": 5 }, sessions: index("owner") } },
      "Invalid",
      "owner",
    ],
    ["an index on values that have no order", { map: { blobs: index("this") } }, "Invalid", "Comparable"],
    ["another index under the same name", { map: { blobs: index("this", "keys") } }, "Invalid", "another name"],
    ["two patterns that match equally", { map: { "ou*": {}, "*ut": {} } }, "Invalid", "map out"],
    [
      "expiry for the jobs' records",
      { map: { "*jet.records": { "max-idle-seconds": 5 } } },
      "Invalid",
      "__jet.records",
    ],
    [
      "a pattern with other backups for a map in use",
      { map: { "ou*": { "backup-count": 2 } } },
      "NeedsRestart",
      "map out",
    ],
    ["a default for a queue in use", { queue: { default: { "max-size": 1 } } }, "NeedsRestart", "queue waiting"],
  ])("%s is not accepted", async (_, edit, kind, named) => {
    // The builder would drop the pattern for the jobs' records.
    const text = JSON.stringify(edit).replace("*jet.records", "placeholder");
    const file = settingsFile(edited(JSON.parse(text))).replace("placeholder:", '"*jet.records":');
    const verdicts = await Promise.all(cluster.members.map((member) => verdict(member, file)));
    expect(verdicts).toContainEqual({ kind, reason: expect.stringContaining(named) });
  });

  test("a member ignores the file of another template, and refuses one whose map has come into use", async () => {
    mount(first, settingsFile(edited({ map: { sessions: { "time-to-live-seconds": 1 } } }), "second"));
    await new Promise((resolve) => setTimeout(resolve, 1_000));
    const late = settingsFile(edited({ map: { out: { "backup-count": 2 } } }));
    mount(first, late);
    expect(await outcomeOf(first, late)).toMatchObject({ kind: "NeedsRestart" });
    expect(await first.command("configured map sessions TimeToLiveSeconds")).toBe("TimeToLiveSeconds=0");
    expect(await first.command("configured map out BackupCount")).toBe("BackupCount=1");
  });

  test("the job has run all the time", async () => {
    expect(await first.command("jobs")).toContain("RUNNING");
    expect(first.log().filter((line) => line.includes("Start executing job"))).toHaveLength(1);
  });
});

test("with the duty turned off, a member reports nothing and keeps its settings", async () => {
  await using cluster = await start(enginesToTest()[0] ?? "", 1, "-Djetoperator.settingsInPlace=false");
  const member = cluster.members[0]!;
  mount(member, settingsFile({ map: { sessions: { "time-to-live-seconds": 5 } } }));
  await new Promise((resolve) => setTimeout(resolve, 1_000));
  expect(await client.report(target(member), signal)).toEqual({ known: true, value: undefined });
  expect(await member.command("configured map sessions TimeToLiveSeconds")).toBe("TimeToLiveSeconds=0");
});
