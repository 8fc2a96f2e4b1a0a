import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll } from "vitest";
import type { Entry, FileTotals, MapFileHeader } from "../../../../src/archive/format/map-file-binary-layout.ts";
import { checkMapFile, readMapFile } from "../../../../src/archive/format/read-and-verify-map-file.ts";
import type { BlockFileOptions } from "../../../../src/archive/format/write-compressed-blocks.ts";
import { createMapFileWriter } from "./map-file-writer.ts";

export const header: MapFileHeader = { nonce: "00112233445566ff", map: "__jet.snapshot.0000-0000-0000-0001.0" };

/** Creates a temporary directory that is removed after the tests of the calling file. */
export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "archive-"));
  afterAll(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

export function entry(key: string, value: string): Entry {
  return { key: Buffer.from(key), value: Buffer.from(value) };
}

export async function writeMapFile(
  path: string,
  entries: readonly Entry[],
  options: BlockFileOptions & { header?: MapFileHeader } = {},
): Promise<FileTotals> {
  const writer = await createMapFileWriter(path, options.header ?? header, options);
  await writer.add(entries);
  return writer.finish();
}

/** Checks the file as `verify` does, then reads it as a restore does. Both must count the same number of entries. */
export async function readAll(path: string, expected: MapFileHeader & FileTotals): Promise<Entry[]> {
  let checked = 0;
  for await (const counts of checkMapFile(path, expected)) checked += counts.entries;
  const entries: Entry[] = [];
  for await (const block of readMapFile(path, expected)) entries.push(...block);
  if (checked !== entries.length) throw new Error(`${checked} entries checked, ${entries.length} read`);
  return entries;
}

export function asText(entries: readonly Entry[]): string[] {
  return entries.map(({ key, value }) => `${key.toString("hex")}=${value.toString("hex")}`);
}
