import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { type BackupTask, parseTask } from "../../../../src/archive/job/arguments.ts";
import { retainOrdinaryBackups } from "../../../../src/archive/job/interim-backups.ts";
import { countDoubtfulApart, prepareVolume } from "../../../../src/archive/job/prune-and-check-free-space.ts";
import {
  isInterim,
  listGenerations,
  markDoubtful,
  markInterim,
  prune,
} from "../../../../src/archive/volume/generation-directories.ts";
import { openBackups } from "../../../../src/archive/volume/volume-ownership.ts";
import { saveRandom } from "../object-storage/random-archive.ts";

const flags = ["--namespace=shop", "--name=orders", "--uid=u", "--cluster-name=orders", "--health-port=1", "--keep=2"];
let base: BackupTask;
let directory: string;
let nonces: string[];

beforeEach(async () => {
  const volume = mkdtempSync(join(tmpdir(), "jet-interim-"));
  base = parseTask("backup", [...flags, `--directory=${volume}`, "--member=127.0.0.1:5701"]) as BackupTask;
  directory = await openBackups(volume, base.owner);
  nonces = [];
  return () => rmSync(volume, { recursive: true });
});

async function addCopy(parent: string) {
  const generation = await saveRandom(parent, 0, { createdAt: new Date(nonces.length * 1_000).toISOString() });
  nonces.push(generation.nonce);
  return generation;
}

/** Makes one backup for each letter, which is `o` for an ordinary one and `i` for an interim one. */
async function backUp(kinds: string, keep: number): Promise<void> {
  for (const kind of kinds) {
    const task = await retainOrdinaryBackups({
      ...base,
      directory,
      keep,
      interim: kind === "i",
      noted: nonces.at(-1) ?? "",
    });
    await prepareVolume(task);
    const generation = await addCopy(directory);
    if (task.interim) await markInterim(generation);
    await prune(directory, keep, [task.noted, ...(task.retained ?? [])]);
  }
}

async function remaining(): Promise<string> {
  const names = (await listGenerations(directory)).map((each) => `${isInterim(each) ? "i" : "o"}${each.number}`);
  return names.reverse().join(" ");
}

test("interim backups displace only each other, whatever their `keep`", async () => {
  await backUp("ooo", 3);
  await backUp("iiii", 1);
  expect(await remaining()).toBe("o1 o2 o3 i6 i7");
});

test("they take no place from later backups, which remove them", async () => {
  await backUp("ooiio", 3);
  expect(await remaining()).toBe("o1 o2 i4 o5");
  await backUp("o", 3);
  expect(await remaining()).toBe("o2 o5 o6");
  expect(readdirSync(directory).filter((name) => name.endsWith(".interim"))).toEqual([]);
});

test("a doubtful backup keeps the newest of them, which the ledger may have recorded since its Job was created", async () => {
  await backUp("ooii", 2);
  const task = await countDoubtfulApart({ ...base, directory, doubtful: true, noted: nonces[2]! });
  await prepareVolume(task);
  await markDoubtful(await addCopy(directory));
  await prune(directory, task.keep, [task.noted, ...(task.retained ?? [])]);
  expect(await remaining()).toBe("o1 o2 i3 i4 o5");
});

test("a save removes those that are older than the recorded copy, unless they are needed", async () => {
  await backUp("oii", 3);
  const [ordinary, first, second] = nonces as [string, string, string];
  const doubtful = await addCopy(base.directory);
  await markDoubtful(doubtful);
  const { nonce } = await addCopy(base.directory);
  for (const noted of [ordinary, doubtful.nonce]) await prepareVolume({ ...base, noted });
  await prepareVolume({ ...base, noted: nonce, pinned: [first], retained: [second] });
  expect(await remaining()).toBe("o1 i2 i3");
  await prepareVolume({ ...base, noted: nonce });
  expect(await remaining()).toBe("o1");
});
