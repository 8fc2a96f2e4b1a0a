import { readFile } from "node:fs/promises";
import type * as AssetBuilder from "../build-assets.ts";

export const assetNames = ["app.js", "app.css"] as const;

export type Assets = ReadonlyMap<string, string>;

let loading: Promise<Assets> | undefined;

/** Returns the browser's files by name. They are next to the bundle, or are built on first use when run from source. */
export function loadAssets(): Promise<Assets> {
  loading ??= import.meta.url.endsWith(".ts") ? buildFromSource() : readFromPackage();
  return loading;
}

async function buildFromSource(): Promise<Assets> {
  // The path is computed, so that esbuild does not bundle itself.
  const { buildAssets }: typeof AssetBuilder = await import(new URL("../build-assets.ts", import.meta.url).href);
  return (await buildAssets()).files;
}

async function readFromPackage(): Promise<Assets> {
  const read = async (name: string) =>
    [name, await readFile(new URL(`dashboard/${name}`, import.meta.url), "utf8")] as const;
  return new Map(await Promise.all(assetNames.map(read)));
}
