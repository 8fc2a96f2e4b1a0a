/** For any copies that releases up to 0.6.0 may have left, today's rules choose the same one or ask, and delete no other. */

import { cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ArchiveError } from "../../../src/archive/format/errors.ts";
import { encodeManifest, manifestDigest } from "../../../src/archive/format/manifest.ts";
import type { BackupTask, SaveTask } from "../../../src/archive/job/arguments.ts";
import { openVolume, pruneVolume } from "../../../src/archive/job/prune-and-check-free-space.ts";
import type { GenerationContent } from "../../../src/archive/volume/generation-directories.ts";
import { factsOf, listVolume } from "../../../src/archive/volume/volume-catalog.ts";
import { claimDirectory } from "../../../src/archive/volume/volume-ownership.ts";
import { choose } from "../../../src/copies/choose.ts";
import { prune } from "../../../src/copies/prune.ts";
import * as release from "../../fixtures/planners/835acd9c-copies.mjs";
import { sampleManifest } from "../archive/format/manifest-fixture.ts";
import { temporaryDirectory } from "../archive/format/map-file-fixture.ts";
import { commonTaskOptions } from "../archive/job/attempt-task.ts";
import { freshVolume, owner } from "../archive/volume/volume-fixture.ts";
import { dayMillis } from "./copy-fixture.ts";

const parent = temporaryDirectory();
const mostly = <T>(usual: T, ...others: T[]) => fc.constantFrom(usual, usual, usual, ...others);
const optional = <T>(values: fc.Arbitrary<T>) => fc.option(values, { nil: undefined });
const nonceOf = (index: number) => String(index).padStart(16, "0");
const someNonce = fc.nat(7).map(nonceOf);
const limits = fc.record({
  keep: fc.integer({ min: 1, max: 3 }),
  days: optional(fc.integer({ min: 1, max: 6 })),
  noted: optional(someNonce),
  pinned: fc.array(someNonce, { maxLength: 1 }),
});

/** The copies are one day apart, oldest first. The last one is the new one, and is of today. */
function histories<M extends string>(...marks: M[]) {
  const copy = fc.record({
    kind: fc.constantFrom("backup" as const, "backup" as const, "archive" as const),
    state: mostly("complete", "interrupted", "damaged", "unverified"),
    uid: mostly("ours", "other"),
    marks: mostly<M[]>([], ...marks.map((mark) => [mark])),
  });
  return fc.tuple(fc.array(copy, { maxLength: 8, size: "max" }), copy).map(([earlier, last]) =>
    [...earlier, { ...last, state: "complete", uid: "ours" }].map((each, index) => {
      const generation = { number: index + 1, nonce: nonceOf(index) };
      const createdAt = new Date(Date.now() - (earlier.length - index + 0.1) * dayMillis);
      const cluster = { ...sampleManifest().cluster, uid: each.uid };
      const manifest = sampleManifest({ generation, cluster, createdAt: createdAt.toISOString() });
      return { ...each, ...generation, createdAt, manifest };
    }),
  );
}

const buckets = histories("abandoned", "foreign", "extra").map((history) =>
  history.toReversed().map(({ state, manifest, marks, ...copy }) => {
    const contents: Record<string, GenerationContent> = {
      interrupted: { kind: "interrupted" },
      damaged: { kind: "unreadable", error: new ArchiveError("manifest.json", "damaged") },
    };
    const content = contents[state] ?? { kind: "complete", verified: true, marks: [], digest: "", manifest };
    const isStop = copy.kind === "archive";
    const facts = factsOf(content, copy.createdAt.getTime());
    return {
      ...copy,
      ...facts,
      content,
      isStop,
      marks: marks.filter((mark) => mark !== "extra" || !isStop),
      place: "bucket" as const,
    };
  }),
);

test("a recovery from the bucket returns the same copy, or asks", async () => {
  await fc.assert(
    fc.property(buckets, (bucket) => {
      const { chosen, rival } = choose(bucket, { kind: "recovery" });
      if (chosen && !rival) expect(release.chooseDownload("bucket", bucket, undefined).chosen).toBe(chosen);
    }),
    { numRuns: 1_000 },
  );
});

test("an upload deletes nothing more", async () => {
  await fc.assert(
    fc.property(buckets, limits, (bucket, retention) => {
      const { nonce: added, kind, isStop } = bucket[0]!;
      const now = Date.now();
      const uncounted = bucket.filter(({ marks }) => marks.includes("extra")).map(({ nonce }) => nonce);
      const [folder, stops] = [bucket.filter((copy) => copy.kind === kind), bucket.filter((copy) => copy.isStop)];
      const before = [
        ...folder.filter(({ state, savedAt }) => state === "interrupted" && now - savedAt > dayMillis),
        ...release.supersededGenerations(folder, { ...retention, uncounted }, now, added),
        ...(isStop ? [] : release.expiredStops(stops, retention, now, "ours")),
      ];
      const removed = prune(bucket, { ...retention, place: "bucket", kind, marks: [], writers: ["ours"], added, now });
      expect(removed.filter((copy) => !before.includes(copy))).toEqual([]);
    }),
    { numRuns: 1_000 },
  );
});

const volumes = histories("doubtful", "interim").map((history) =>
  history.map((copy) => ({
    ...copy,
    marks: copy.marks.filter((mark) => mark !== "interim" || copy.kind === "backup"),
  })),
);
type VolumeCopy = typeof volumes extends fc.Arbitrary<(infer Copy)[]> ? Copy : never;

const folderOf = (volume: string, kind: string) => (kind === "backup" ? join(volume, "backups") : volume);

function store(volume: string, { kind, number, nonce, state, marks, manifest }: VolumeCopy): void {
  const directory = join(folderOf(volume, kind), `generation-${number}-${nonce}`);
  const text = state === "damaged" ? "x" : encodeManifest(manifest);
  mkdirSync(directory);
  if (state !== "interrupted") writeFileSync(join(directory, "manifest.json"), text);
  if (state === "complete") writeFileSync(join(directory, "verified"), manifestDigest(text));
  for (const mark of marks) writeFileSync(`${directory}.${mark}`, "");
}

/** The steps of `runBackupTask` and `runSaveTask` in 0.6.0. */
async function pruneAsReleased(task: BackupTask | SaveTask, added: VolumeCopy): Promise<void> {
  const directory = folderOf(task.directory, added.kind);
  const given = { ...task, directory, retained: await release.findForeignGenerations(task) };
  const counted = await (task.kind === "save"
    ? release.retainGoodArchives(given)
    : release.countDoubtfulApart(await release.retainOrdinaryBackups(given)));
  await release.prepareVolume(counted);
  store(task.directory, added);
  await release.tryPrune(directory, counted.keep, [
    task.nonce,
    task.noted,
    ...(task.pinned ?? []),
    ...counted.retained,
  ]);
  if (task.kind === "backup") await release.removeExpiredBackups(counted, Date.now());
}

test("a save or a backup deletes nothing more on the volume", { timeout: 300_000 }, async () => {
  await fc.assert(
    fc.property(volumes, limits, async (history, { days, ...retention }) => {
      const added = history.at(-1)!;
      const [directory, released] = [await freshVolume(parent), await freshVolume(parent)];
      await claimDirectory(join(directory, "backups"), owner);
      for (const copy of history.slice(0, -1)) store(directory, copy);
      cpSync(directory, released, { recursive: true });
      const task = {
        ...{ ...commonTaskOptions, ...retention, directory, uid: "ours", nonce: added.nonce, keepDays: days },
        ...{
          kind: added.kind === "backup" ? "backup" : "save",
          ...Object.fromEntries(added.marks.map((mark) => [mark, true])),
        },
      } as BackupTask | SaveTask;
      await pruneAsReleased({ ...task, directory: released }, added);
      const policy = await openVolume(task);
      await pruneVolume(policy);
      store(directory, added);
      await pruneVolume({ ...policy, added: added.nonce });
      const nonces = async (volume: string) => (await listVolume(volume)).map(({ nonce }) => nonce);
      expect(await nonces(directory)).toEqual(expect.arrayContaining(await nonces(released)));
      for (const each of [directory, released]) rmSync(each, { recursive: true });
    }),
    { numRuns: 60 },
  );
});
