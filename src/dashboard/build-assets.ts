/**
 * Bundles the browser code. `npm run build` writes the result to `dist/dashboard`, and a dashboard that runs from
 * source builds it in memory. The page is `<div id="app">` with these two files, under a content security policy that
 * allows no inline scripts or style sheets, and only `data:` images.
 */

import { basename, join } from "node:path";
import { build, type Metafile } from "esbuild";

export interface BuiltAssets {
  /** The contents of `app.js` and `app.css`, by name. */
  readonly files: ReadonlyMap<string, string>;
  readonly metafile: Metafile;
}

export async function buildAssets(): Promise<BuiltAssets> {
  const { outputFiles, metafile } = await build({
    absWorkingDir: join(import.meta.dirname, "../.."),
    entryPoints: [
      { in: "src/dashboard/browser/main.tsx", out: "app" },
      { in: "src/dashboard/browser/styles.css", out: "app" },
    ],
    outdir: "dist/dashboard",
    write: false,
    bundle: true,
    format: "esm",
    target: "es2022",
    minify: true,
    legalComments: "none",
    loader: { ".svg": "dataurl" },
    metafile: true,
    logLevel: "silent",
  });
  return { files: new Map(outputFiles.map(({ path, text }) => [basename(path), text])), metafile };
}
