/** Restores single maps and jobs of one backup into real members that keep running. */

import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { unchangedExitCode } from "../../../src/api/archive/restored-part.ts";
import { type TaskInput, taskArguments } from "../../../src/api/archive/task.ts";
import { openCluster } from "../../../src/archive/cluster/connection.ts";
import { runProgram } from "../../../src/archive/program.ts";
import { listGenerations, type ReadManifest } from "../../../src/archive/volume/generation-directories.ts";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { readProgress } from "../../../src/jetcluster/core/model/archive/archive-job-progress.ts";
import { naming } from "../../naming.ts";
import { eventually } from "../engine/eventually.ts";
import { enginesToTest, startCluster, type TestCluster } from "../engine/members.ts";
import { archiveVolumes, memberAddresses } from "./archives.ts";
import { createJobControl, readSampleCounts, waitForHigherCounts } from "./jobs.ts";
import { nonce, startArchiveProgram } from "./program.ts";
import { sampleClasses } from "./sample-classes.ts";
import { shopJar } from "./shop-classes.ts";

const addresses = podOrLoopbackAddresses();
const job = "name=counts map=totals protected=false rate=50 keys=10 snapshotMillis=2000";
const refused = (...words: (string | RegExp)[]) => ({ code: unchangedExitCode, text: naming(...words) });

describe.each(enginesToTest())("a part of a backup on %s", (version) => {
  const volumes = archiveVolumes();
  const volume = volumes.next();
  const database = join(volumes.next(), "rows");
  let cluster: TestCluster;
  let backup: ReadManifest;
  let sample: Awaited<ReturnType<typeof sampleClasses>>;
  const run = (line: string) => cluster.members[0]!.command(line);

  async function program(
    task: TaskInput<"contents" | "restore-one">,
    signal = AbortSignal.timeout(120_000),
    onProgress = () => {},
  ) {
    let text = "";
    const print = (line: string) => {
      text = line;
      if (readProgress(line).known) onProgress();
    };
    const code = await runProgram(taskArguments(task), {
      output: { print, printError: print },
      signal,
      addresses,
      terminationMessagePath: undefined,
    });
    return { code, text };
  }

  const copyAt = (place: string) => ({ place, generation: 1, nonce, digest: backup.digest });

  async function restoreTask(part: "map" | "job", name: string, target: string, place = volume) {
    const members = memberAddresses(cluster);
    using open = await openCluster({ clusterName: cluster.name, members, addresses }, AbortSignal.timeout(60_000));
    const { clusterId } = await open.maps.readView();
    const connection = { clusterName: cluster.name, clusterId, members };
    return { kind: "restore-one", ...copyAt(place), ...connection, part, name, target } as const;
  }

  const restoreMap = async (name: string, target: string, more: Partial<TaskInput<"restore-one">> = {}) =>
    program({ ...(await restoreTask("map", name, target)), ...more });

  beforeAll(async () => {
    mkdirSync(database);
    sample = await sampleClasses(version);
    const maps = {
      stored: {
        "map-store": { enabled: true, "class-name": "shop.DirectoryStore", properties: { directory: database } },
      },
      journaled: { "event-journal": { enabled: true } },
    };
    cluster = await startCluster({
      version,
      size: 2,
      partitions: 13,
      maps,
      classPath: [...sample.classPath, await shopJar()],
    });
    await createJobControl(cluster).safe(2);
    await run(`sample ${sample.jar} true ${job}`);
    await run("submit idle NONE false false 10000 10 1 false");
    for (const line of [
      "fill stock 500 100",
      "fill large 3000 10000",
      "orders objects 20",
      "put sessions a 3600 0",
      "put sessions b 0 0",
      "size emptied",
      "large queue pending 1",
    ])
      await run(line);
    // The counts pass 300 only after two snapshot intervals.
    await eventually(
      () => readSampleCounts(cluster, "totals"),
      (counts) => [...counts.values()].some(({ number }) => number > 300),
    );
    const places = { volume, terminationMessagePath: join(volumes.next(), "result") };
    const { ended, output } = await startArchiveProgram("backup", cluster, places, { keep: 1 });
    expect(await ended, output.join("")).toBe(0);
    backup = (await listGenerations(join(volume, "backups")))[0]!.content as ReadManifest;
  }, 300_000);
  afterAll(async () => {
    await cluster?.[Symbol.asyncDispose]();
    volumes[Symbol.dispose]();
  });

  test("lists the maps and jobs", async () => {
    const { maps, jobs, otherStructures } = JSON.parse((await program({ kind: "contents", ...copyAt(volume) })).text);
    expect(maps).toContainEqual({ name: "sessions", entries: 2, bytes: expect.any(Number) });
    expect(JSON.stringify(maps)).not.toContain("__jet");
    expect(jobs).toContainEqual({ name: "counts", snapshotAt: expect.any(String), stateBytes: expect.any(Number) });
    expect(jobs).toContainEqual({ name: "idle" });
    // The expiring entries of a map are stored as a structure, but belong to their map.
    expect(otherStructures).toBe(1);
  });

  test("replaces existing entries only on request", async () => {
    await run("fill stock 700 30");
    expect(await restoreMap("stock", "stock")).toEqual(refused("700 entries", "--replace"));
    expect(await run("right stock 30")).toBe("700");
    expect(await restoreMap("stock", "stock", { replace: true })).toEqual({
      code: 0,
      text: '{"formatVersion":1,"outcome":"PartRestored","entries":500,"warnings":[]}\n',
    });
    expect([await run("size stock"), await run("right stock 100")]).toEqual(["500", "500"]);
  });

  test("keeps times to live under another name", async () => {
    await run("clear sessions");
    expect(await restoreMap("sessions", "earlier")).toMatchObject({ code: 0 });
    expect([await run("view earlier a"), await run("view earlier b"), await run("size sessions")]).toEqual([
      naming(/^3[56]\d\d 0 /),
      "0 0 ever",
      "0",
    ]);
  });

  test("shows a listener the expiring entries as added ones", async () => {
    const listen = () =>
      Promise.all(cluster.members.map(async (member) => Number(await member.command("listen watched"))));
    await listen();
    expect(await restoreMap("sessions", "watched")).toMatchObject({ code: 0 });
    const seen = await eventually(listen, ([one = 0, other = 0]) => one + other === 2);
    expect(seen[0]! + seen[1]!).toBe(2);
  });

  test("writes to a MapStore or a journal only on request, and deletes nothing in the database", async () => {
    await run("put stored only-here 0 0");
    expect(await restoreMap("stock", "stored", { replace: true })).toEqual(
      refused("has a MapStore", "--allow-side-effects"),
    );
    expect(await restoreMap("stock", "journaled")).toEqual(refused("has an event journal"));
    expect(readdirSync(database)).toEqual(["only-here"]);
    expect(await restoreMap("stock", "stored", { replace: true, allowSideEffects: true })).toMatchObject({ code: 0 });
    expect([await run("size stored"), readdirSync(database).length]).toEqual(["500", 501]);
  });

  test("refuses what it cannot restore before it touches the target", async () => {
    expect(await restoreMap("stok", "stock", { replace: true })).toEqual(refused('no map "stok"', "stock"));
    expect(await restoreMap("emptied", "stock", { replace: true })).toEqual(refused("empty in this backup"));
    expect(await restoreMap("stock", "stock", { replace: true, clusterId: "earlier" })).toEqual(
      refused("members were replaced"),
    );
    expect(await program(await restoreTask("job", "idle", "idle.x"))).toEqual(refused("no complete snapshot"));
    expect(await run("right stock 100")).toBe("500");
  });

  test("needs only the map's own files, verifies them first, and outlasts their deletion", async () => {
    const place = volumes.next();
    const own = backup.manifest.maps.find(({ name }) => name === "stock")!.files.map(({ path }) => path);
    cpSync(volume, place, {
      recursive: true,
      filter: (path) => !path.endsWith(".entries") || own.some((file) => path.endsWith(file)),
    });
    const task = { ...(await restoreTask("map", "stock", "stock", place)), replace: true };
    const file = join(place, "backups", `generation-1-${nonce}`, own.at(-1)!);
    const intact = readFileSync(file);
    writeFileSync(
      file,
      intact.map((byte, index) => (index === intact.length >> 1 ? ~byte : byte)),
    );
    await run("fill stock 600 30");
    expect(await program(task)).toEqual(refused(file, "damaged"));
    expect(await run("right stock 30")).toBe("600");
    writeFileSync(file, intact);
    expect(await program(task, undefined, () => rmSync(place, { recursive: true, force: true }))).toMatchObject({
      code: 0,
    });
    expect(await run("right stock 100")).toBe("500");
  });

  test("reports an interruption, and can be repeated", async () => {
    const stop = new AbortController();
    const task = { ...(await restoreTask("map", "stock", "again")), replace: true };
    expect(await program(task, stop.signal, () => stop.abort(new Error("SIGTERM")))).toEqual({
      code: 1,
      text: "SIGTERM\n",
    });
    expect(await program(task)).toMatchObject({ code: 0 });
    expect(await run("right again 100")).toBe("500");
  });

  test("continues a job in another cluster, which has other partitions", async () => {
    const before = await readSampleCounts(cluster, "totals");
    await cluster[Symbol.asyncDispose]();
    const maps = { "object*": { "in-memory-format": "OBJECT" } };
    cluster = await startCluster({ version, size: 1, partitions: 7, heap: "128m", maps, classPath: sample.classPath });
    await run("fill __jet.exportedSnapshot.counts.moved 100 10");
    const task = await restoreTask("job", "counts", "counts.moved");
    expect([await program(task), await program(task)]).toMatchObject([{ code: 0 }, { code: 0 }]);
    await run(`sample ${sample.jar}@counts.moved true ${job}`);
    const anyCount = new Map([...before].map(([key, count]) => [key, { ...count, number: 0 }]));
    for (const [key, now] of await waitForHigherCounts(cluster, "totals", anyCount))
      expect(now).toMatchObject({ right: true, origin: before.get(key)!.origin });
  }, 300_000);

  test("keeps the target's entries if the data does not fit, or the members lack its classes", async () => {
    await run("fill objects 50 10");
    expect(await restoreMap("large", "objects", { replace: true })).toEqual(refused("NotEnoughMemory"));
    expect(await restoreMap("objects", "objects", { replace: true })).toMatchObject({
      code: 1,
      text: naming("spec.classPath"),
    });
    expect(await run("right objects 10")).toBe("50");
  }, 180_000);
});
